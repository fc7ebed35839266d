/** What is saved of the board "The whole server" passes on each server that runs scenarios. @module */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Act } from '../../../../src/inspector/play/acts.ts';
import { cardRows, clockButtons } from '../../../../src/inspector/play/buttons.ts';
import { readScenario, runScenario } from '../../../scenarios/scenario.ts';
import { isWhole } from '../../../support/effort.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import { played, presses, runEverywhere } from './presses.ts';

const [juliet, romeo] = ['juliet/balcony', 'romeo/orchard'];
const send = (who: string, xml: string): Act => ({ do: 'send', who, xml });
const toRomeo = send(juliet, '<message to="romeo@localhost" type="chat"><body>Ay me!</body></message>');
const resumable = send(romeo, '<enable xmlns="urn:xmpp:sm:3" resume="true"/>');

/** What a visitor may type, the page's example first. */
const typed = [
  '<iq type="get" id="1"><ping xmlns="urn:xmpp:ping"/></iq>',
  '<presence/>\n<message to="romeo@localhost" type="chat"><body>Two\n  lines</body></message>',
  '<iq type="get" id="2" to="romeo@localhost/orchard"><ping xmlns="urn:xmpp:ping"/></iq>',
  '<iq type="get" id="3" to="localhost"><time xmlns="urn:xmpp:time"/></iq>',
  '<iq type="get" id="4"><query xmlns="jabber:iq:roster"/></iq><presence to="romeo@localhost" type="subscribe"/>',
  '<message to="nurse@localhost" type="chat" xmlns:p="urn:p" p:a="b"><body>Are you there?</body></message>',
  '<unknown/>',
  '<message',
  '</stream:stream>',
];

async function saved(acts: readonly Act[]): Promise<string> {
  const server = await played([]);
  for (const act of acts) await server.act(act);
  return server.scenario();
}

test('any run of the buttons, once saved, passes on each server', async () => {
  const pressed = new Set<string>();
  // A run with typed XML is not for a stanza host, so half of the runs have none.
  const property = fc.asyncProperty(fc.oneof(presses([]), presses(typed)), async (run) =>
    runEverywhere((await played(run, pressed)).scenario()),
  );
  await fc.assert(property, { numRuns: isWhole ? 150 : 6 });
  // Only the whole campaign is long enough to press each button, whatever the seed.
  if (!isWhole) return;
  const buttons = [...cardRows.flat().filter((part) => typeof part !== 'string'), ...clockButtons(undefined)];
  expect(pressed).toEqual(new Set([...buttons.map(({ title }) => title), 'To the next timer', 'Connect another']));
}, 900_000);

test.each<[string, readonly Act[], string]>([
  [
    'a client connects again',
    [{ do: 'close', who: romeo }, { do: 'return', who: romeo }, toRomeo],
    'romeo/orchard#2 receives\n  <message',
  ],
  ['a client enters the room', [{ do: 'enter', who: juliet }], '<status code="201"/>'],
  [
    'the clock is moved past the end of a session',
    [resumable, { do: 'cut', who: romeo }, toRomeo, { do: 'wait', ms: 600_000 }, { do: 'return', who: romeo }],
    'romeo/orchard#2 receives\n  <failed',
  ],
  [
    'two stanzas are sent at once',
    [{ do: 'send', who: juliet, xml: typed[1] ?? '', isTyped: true }],
    'romeo/orchard receives\n  <message',
  ],
])('%s: the scenario expects the result, and passes on each server', async (_, acts, result) => {
  const text = await saved(acts);
  expect(text).toContain(result);
  await runEverywhere(text);
});

test('a saved scenario fails on a server that differs', async () => {
  const { lines } = readScenario(
    await saved([{ do: 'close', who: romeo }, toRomeo, { do: 'return', who: romeo }, send(romeo, '<presence/>')]),
  );
  await runScenario(lines, new InProcess());
  await expect(runScenario(lines, new InProcess({ config: { offlineLimit: 0 } }))).rejects.toThrow(
    'receives nothing more',
  );
});
