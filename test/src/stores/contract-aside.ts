/** The package's stores join the requests that set messages aside, and may remember how many there are. Neither may
 *  show (DESIGN D10). Not here: what one such request does (contract-lists.ts). @module */
import { expect, test } from 'vitest';
import { Random } from '../../../properties/random/world/random.ts';
import type { Store } from '../../../src/core/store/store.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { sharingOn } from './contract-shared.ts';
import { create, juliet, romeo, verona as room } from './fixtures.ts';

type Perform = Store['perform'];
type Step = () => Promise<unknown>;

/** Plays bursts of requests that a seed decides, and lists all that the store answers.
 *  @param carryOut makes the requests of a burst, in their order */
async function play(perform: Perform, seed: number, carryOut: (steps: Step[]) => Promise<unknown[]>) {
  const random = new Random(seed);
  const { open, share, read, remove, texts } = sharingOn(perform);
  const below = (end: number): number => Math.floor(random.fraction() * end);
  const answers: unknown[] = [];
  await open();
  for (let at = 1; at <= 60; at += 1) {
    const account = below(4) === 0 ? romeo : juliet;
    const entries = [1, 2, 3].map((n) => ({ owner: account, peer: room, at, xml: `${at}.${n}` }));
    const outcomes = await perform({ op: 'archive.append', entries });
    const ids = outcomes.map((outcome) => (typeof outcome === 'string' ? 0 : outcome.id));
    const terms = { had: ['bot'], at, since: below(4) === 0 ? at - 3 : 0, limit: random.pick([0, 2, 5, 5, 5, 5]) };
    const steps = Array.from({ length: 1 + below(10) }, (_, index): Step => {
      const aside = below(8) === 0 ? { ...terms, had: ['page'] } : terms;
      const common = { at, limit: aside.limit, screened: below(12) > 0, aside };
      const append = { op: 'offline.append', account, xml: '', archived: random.pick(ids), ...common } as const;
      const usual: Step[] = [
        () => perform(append),
        () => perform(append),
        () => perform({ ...append, room }),
        () => share(`${at}.${index}`, { accounts: [account], ...common }),
      ];
      const rare: Step[] = [
        () => perform({ ...append, archived: 1 }).catch(() => 'refused'),
        () => perform({ op: 'offline.append', account, xml: `own ${at}`, ...common }),
        () => perform({ op: 'offline.append', account, at, xml: `waits ${at}`, limit: 9, screened: true }),
        () => share(`${at}.${index}`, common),
        () => remove(account, { aside }),
        () => remove(account),
        () => perform({ op: 'privacy.write', account, xml: at % 2 === 0 ? '<lists/>' : null }),
        () => perform({ op: 'account.read', account }),
      ];
      return random.pick(below(4) === 0 ? rare : usual);
    });
    answers.push(await carryOut(steps));
    if (below(8) === 0) await perform({ op: 'archive.expire', before: at - 1, limit: 999 });
    if (below(20) === 0) await Promise.all([perform({ op: 'account.remove', account }), create(perform, account)]);
    const kept = (await read(account)).map(({ xml, aside }) => [xml, aside?.at, aside?.had.toSorted()]);
    answers.push({ at, kept, texts: await texts() });
  }
  return answers;
}

export function asideRunsContract(perform: Perform): void {
  test.for([1, 2, 3])(
    'aside: bursts leave what the store in memory keeps of single requests (seed %i)',
    async (seed) => {
      const plain = memoryStore();
      const expected = await play(plain.perform, seed, async (steps) => {
        const replies: unknown[] = [];
        for (const step of steps) replies.push(await step());
        return replies;
      });
      // The read spares the last requests their wait for a commit.
      const flushed = (replies: Promise<unknown>[]) =>
        perform({ op: 'account.read', account: juliet }).then(() => replies);
      const atOnce = async (steps: Step[]) => Promise.all(await flushed(steps.map((step) => step())));
      expect(await play(perform, seed, atOnce)).toEqual(expected);
    },
  );

  test('aside: an archived message is set aside without any later request', async () => {
    await create(perform);
    const [entry] = await perform({ op: 'archive.append', entries: [{ owner: juliet, peer: romeo, at: 1, xml: '1' }] });
    const [archived, aside] = [(entry as { id: number }).id, { had: ['bot'], at: 1, since: 0, limit: 9 }];
    const append = { op: 'offline.append', account: juliet, at: 1, xml: '', limit: 9, archived, aside } as const;
    expect([await perform(append), await perform(append)]).toEqual(['stored', 'stored']);
  }, 4_000);
}
