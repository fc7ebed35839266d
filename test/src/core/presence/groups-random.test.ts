/** Whatever happens between users whose groups change, nobody is told of an end twice, and nobody goes on believing in
 *  who is gone. THEOREMS T5, T6. @module */
import { expect, test } from 'vitest';
import { Random } from '../../../../properties/random/world/random.ts';
import { Monitors } from '../../../../src/monitors/monitors.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';
import { all } from '../modules/pubsub/asking.ts';

const names = ['juliet', 'nurse', 'tybalt'];
const everybody = { Verona: ['@all'] };
const groups = [
  {},
  everybody,
  { Capulets: ['juliet@localhost', 'nurse@localhost'] },
  { Capulets: ['juliet@localhost', 'tybalt@localhost'], Fencers: ['tybalt@localhost', 'nurse@localhost'] },
];

/** A client that remembers whom it believes to be there. */
class Believer {
  readonly client: Client;
  readonly name: string;
  isShown = false;
  readonly believed = new Set<string>();
  readonly faults: string[] = [];

  constructor(client: Client, name: string) {
    this.client = client;
    this.name = name;
  }

  show(isShown: boolean): void {
    this.isShown = isShown;
    this.client.send(isShown ? '<presence/>' : '<presence type="unavailable"/>');
  }

  async hear(): Promise<void> {
    for (const {
      name,
      attrs: { from = '', type },
    } of await all(this.client)) {
      if (name !== 'presence' || from.startsWith(`${this.name}@`) || !from.includes('/')) continue;
      if (type === undefined) this.believed.add(from);
      else if (type === 'unavailable' && !this.believed.delete(from))
        this.faults.push(`${this.name} hears twice that ${from} is gone`);
    }
    // Who is not there hears nothing of others, and asks anew when it is back.
    if (!this.isShown) this.believed.clear();
  }
}

test.each(Array.from({ length: 60 }, (_, seed) => ({ seed })))(
  'whatever happens, each believes in those who are there, and hears of an end once: seed $seed',
  async ({ seed }) => {
    const random = new Random(seed);
    const violations: string[] = [];
    const world = new InProcess({
      around: (core) => new Monitors(core, { onViolation: ({ sentence }) => violations.push(sentence) }).core,
    });
    const people: Believer[] = [];
    for (const name of names) {
      await world.account(name);
      const believer = new Believer(await world.connect(name, 'here'), name);
      believer.client.send(`<iq type="get" id="r"><query xmlns="${NS.roster}"/></iq>`);
      people.push(believer);
    }
    const hear = async (): Promise<void> => {
      await world.settle();
      for (const each of people) await each.hear();
    };
    for (let step = 0; step < 40; step += 1) {
      const person = random.pick(people);
      const other = `${random.pick(names)}@localhost`;
      const deeds = [
        () => world.feed({ type: 'groups.changed', groups: random.pick(groups) }),
        () => person.show(!person.isShown),
        () =>
          person.client.send(
            `<presence to="${other}" `
              + `type="${random.pick(['subscribe', 'subscribed', 'unsubscribe', 'unsubscribed'])}"/>`,
          ),
        () =>
          person.client.send(
            `<iq type="set" id="x"><query xmlns="${NS.roster}">`
              + `<item jid="${other}" subscription="remove"/></query></iq>`,
          ),
        () =>
          person.client.send(`<iq type="set" id="b"><block xmlns="${NS.blocking}"><item jid="${other}"/></block></iq>`),
        () =>
          person.client.send(
            `<iq type="set" id="u"><unblock xmlns="${NS.blocking}"><item jid="${other}"/></unblock></iq>`,
          ),
      ];
      random.pick(deeds)();
      // Who shows itself is shown others by what is true then: what is under way is heard first.
      if (random.below(3) > 0) await hear();
    }
    await hear();
    for (const each of people) {
      each.client.send(`<iq type="set" id="u"><unblock xmlns="${NS.blocking}"/></iq>`);
      each.show(true);
    }
    await hear();
    world.feed({ type: 'groups.changed', groups: everybody });
    await hear();
    const others = (name: string): string[] =>
      names.filter((other) => other !== name).map((other) => `${other}@localhost/here`);
    expect(people.map(({ believed }) => [...believed].sort())).toEqual(names.map(others));
    // Without groups and friendships nobody sees anybody.
    world.feed({ type: 'groups.changed', groups: {} });
    await hear();
    for (const { client, name } of people)
      for (const other of names)
        if (other !== name)
          client.send(
            `<iq type="set" id="x"><query xmlns="${NS.roster}"><item jid="${other}@localhost" `
              + `subscription="remove"/></query></iq><presence to="${other}@localhost" type="unsubscribed"/>`,
          );
    await hear();
    expect(people.map(({ believed }) => [...believed])).toEqual([[], [], []]);
    expect([...people.flatMap(({ faults }) => faults), ...violations]).toEqual([]);
    await world.dispose();
  },
);
