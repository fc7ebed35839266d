/** A link to Prosody whose wires are cut while people write to each other. Prosody acknowledges and resumes nothing, so
 *  that what was on its way goes out once more, or comes back (XEP-0198 §4). @module */
import { afterEach, describe, expect, onTestFailed, test } from 'vitest';
import { createAuthority } from './authority.ts';
import { installedPeers } from './installed.ts';
import { startLink } from './link.ts';
import { both, loopback } from './loopback.ts';
import { Writer, correspond, numbers } from './numbered.ts';
import { settle } from './person.ts';
import { startProsody } from './prosody.ts';
import { startWaystate } from './waystate.ts';

const { prosody: lacks } = installedPeers();
const started: { stop(): Promise<void> }[] = [];
const keep = <T extends { stop(): Promise<void> }>(each: T): T => (started.push(each), each);

/** The streams that Prosody has opened and uses, and on which it has not asked for acknowledgements yet. */
const uncountedStreams = (log: string): string[] =>
  [...log.matchAll(/(s2sout\w+)\s+info\s+Outgoing s2s connection \S+ complete/g)].flatMap(({ 1: stream, index }) => {
    const end = new RegExp(`${stream}\\s+debug\\s+(Sending\\[s2sout\\]: <enable |Destroying)`);
    return end.test(log.slice(index)) ? [] : [String(stream)];
  });

afterEach(async () => {
  for (const each of started.splice(0).reverse()) await each.stop();
});

describe.skipIf(lacks !== undefined)(
  lacks === undefined ? 'Waystate and Prosody' : `not tested, for want of ${lacks}`,
  () => {
    test.each([
      { how: 'each on the streams of the other', modules: ['smacks'] },
      { how: 'on one stream in both directions (XEP-0288)', modules: ['smacks', 's2s_bidi'] },
    ])('acknowledge what they get, $how; no message is lost without a word', async ({ modules }) => {
      const authority = await createAuthority();
      const wires = [
        keep(await startLink(loopback.link, { host: loopback.prosody, port: 5269 })),
        keep(await startLink(loopback.spare, { host: loopback.waystate, port: 5269 })),
      ];
      const prosody = keep(
        await startProsody({
          address: loopback.prosody,
          hosts: both('waystate.test', loopback.spare),
          auth: 'external',
          authority,
          modules,
        }),
      );
      onTestFailed(() => console.log(prosody.log()));
      const waystate = keep(
        await startWaystate('waystate.test', {
          address: loopback.waystate,
          hosts: both('prosody.test', loopback.link),
          auth: 'external',
          authority,
        }),
      );
      const people = await Promise.all([settle(waystate, 'juliet'), settle(prosody, 'romeo')]);
      keep({ stop: () => Promise.resolve(people.forEach((person) => person.leave())) });
      const [juliet, romeo] = [new Writer(people[0]), new Writer(people[1])];
      // Prosody uses a new stream before it enables acknowledgements, and loses what a cut takes of those stanzas.
      const ready = () => expect.poll(() => uncountedStreams(prosody.log()), { timeout: 10_000 }).toEqual([]);
      await correspond(juliet, romeo, () => wires.forEach((wire) => wire.cut()), ready);
      for (const [from, to] of [
        [juliet, romeo],
        [romeo, juliet],
      ] as const) {
        expect(numbers.filter((number) => !to.heard.includes(number) && !from.returned.includes(number))).toEqual([]);
      }
      // Who has little to acknowledge is asked a second later.
      await expect.poll(() => prosody.log()).toMatch(/Sending\[s2s(in|out)\]: <a /);
      await expect.poll(() => prosody.log()).toMatch(/Received\[s2s(in|out)\]: <a /);
      expect(prosody.log()).not.toContain('The client says it handled');
    });
  },
);
