/** Two whole servers over real sockets, whose wires are cut while people write to each other (XEP-0198 §4, §5).
 *  @module */
import { afterEach, expect, test } from 'vitest';
import { createAuthority } from './authority.ts';
import { startLink } from './link.ts';
import { hasLoopbackRange } from '../../support/loopback.ts';
import { both, loopback } from './loopback.ts';
import { Writer, correspond, numbers } from './numbered.ts';
import { settle } from './person.ts';
import { startWaystate } from './waystate.ts';

const started: { stop(): Promise<void> }[] = [];
const keep = <T extends { stop(): Promise<void> }>(each: T): T => (started.push(each), each);

afterEach(async () => {
  for (const each of started.splice(0).reverse()) await each.stop();
});

test.runIf(hasLoopbackRange).each(['external', 'dialback'] as const)(
  'by %s: each message arrives once, in its order, and none comes back (THEOREMS T3, T4)',
  async (auth) => {
    const authority = await createAuthority();
    const wires = [
      keep(await startLink(loopback.link, { host: loopback.spare, port: 5269 })),
      keep(await startLink(loopback.ejabberd, { host: loopback.waystate, port: 5269 })),
    ];
    const here = keep(
      await startWaystate('verona.test', {
        address: loopback.waystate,
        hosts: both('mantua.test', loopback.link),
        auth,
        authority,
      }),
    );
    const there = keep(
      await startWaystate('mantua.test', {
        address: loopback.spare,
        hosts: both('verona.test', loopback.ejabberd),
        auth,
        authority,
      }),
    );
    const people = await Promise.all([settle(here, 'juliet'), settle(there, 'romeo')]);
    keep({ stop: () => Promise.resolve(people.forEach((person) => person.leave())) });
    const [juliet, romeo] = [new Writer(people[0]), new Writer(people[1])];
    await correspond(juliet, romeo, () => wires.forEach((wire) => wire.cut()));
    expect([juliet, romeo].map(({ heard, returned }) => ({ heard, returned }))).toEqual([
      { heard: numbers, returned: [] },
      { heard: numbers, returned: [] },
    ]);
    expect(wires.reduce((sum, { connections }) => sum + connections, 0)).toBeGreaterThan(4);
  },
);
