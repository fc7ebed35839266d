/** An edit of the shared groups has the result of filling them anew. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { Random } from '../../../../properties/random/world/random.ts';
import { applyEdit, SharedGroups, type GroupsEdit } from '../../../../src/core/state/groups.ts';

const people = [...'abcdef'].map((name) => `${name}@localhost` as BareJid);

const pairs = people.flatMap((account) => people.map((contact) => [account, contact] as const));

/** For each pair, what the roster of the first has of the second. */
const itemsOf = (groups: SharedGroups): string[] =>
  pairs.map(([account, contact]) => {
    const item = [...groups.of(account)].find(({ jid }) => jid === contact);
    return `${item?.name} ${item?.groups.toSorted().join()}`;
  });

test('after any edits, rosters are those of a filling, and their version and the changed accounts tell', () => {
  let edits = 0;
  for (let seed = 0; seed < 100; seed += 1) {
    const random = new Random(seed);
    const [edited, filled, accounts] = [new SharedGroups(), new SharedGroups(), people.slice(0, 3)];
    for (let step = 0; step < 30; step += 1) {
      const members = [...people.filter(() => random.chance(0.4)), ...(random.chance(0.1) ? ['@all'] : [])];
      const edit = random.pick<GroupsEdit>([
        { groups: { [random.pick(['x', 'y', 'constructor'])]: members }, names: { [people[0]!]: `Name ${step}` } },
        { groups: { [random.pick(['x', 'y'])]: members.filter((each) => accounts.includes(each as BareJid)) } },
        { groups: { [random.pick(['x', 'y'])]: [] } },
        { names: { [random.pick(people)]: random.pick(['', 'One', 'Other']) } },
        { added: people[Math.min(accounts.length, 5)]! },
      ]);
      if (edit.added !== undefined && !accounts.includes(edit.added)) accounts.push(edit.added);
      const [before, version] = [itemsOf(edited), edited.version];
      const inPlace = edited.edit(edit);
      const changed = inPlace ?? edited.fill(accounts);
      if (inPlace !== undefined) edits += 1;
      applyEdit(filled, edit);
      filled.fill(accounts);
      const after = itemsOf(edited);
      expect(after, `seed ${seed}`).toEqual(itemsOf(filled));
      const differing = pairs.filter((_, index) => before[index] !== after[index]);
      const untold = differing.filter((pair) => !pair.some((account) => changed.has(account)));
      expect(untold, `seed ${seed}`).toEqual([]);
      if (differing.length > 0) expect(edited.version).not.toBe(version);
    }
  }
  expect(edits).toBeGreaterThan(2_000);
});
