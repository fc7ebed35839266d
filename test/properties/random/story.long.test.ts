/** The stories of failures: their steps, their last sentence and their text. Not here: those of the two guarantees
 *  (../guarantees) and of the simulation (../commands/campaign.full.test.ts), the page (test/src/inspector/browser).
 *  @module */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { beforeEach, expect, test, vi } from 'vitest';
import { startServers } from '../../../properties/guarantees/servers.ts';
import { assertProperty } from '../../../properties/guarantees/assert-property.ts';
import { endingOfAssertion } from '../../../properties/guarantees/story.ts';
import { checkServer, serverTheorems } from '../../../properties/conformance/server/check.ts';
import { endingOfFault } from '../../../properties/random/story/fault.ts';
import { Narrator } from '../../../properties/random/story/narrator.ts';
import { withBroken } from '../../../properties/random/story/step-at-fault.ts';
import { storyText } from '../../../properties/random/story/text.ts';
import { decodeTrace } from '../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';

const [JULIET, ROMEO] = ['juliet@verona.test/phone', 'romeo@verona.test/desk'];

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'waystate-story-'));
  vi.stubEnv('WAYSTATE_TRACES', directory);
  return () => {
    vi.unstubAllEnvs();
    rmSync(directory, { recursive: true });
  };
});

const savedBy = (text: string) => decodeTrace(readFileSync(/ inspect (\S+)$/m.exec(text)?.[1] ?? '', 'utf8'));

test('a property without a scheduler tells its failure, and saves the same story', async () => {
  const tamper = (xml: string) => (xml.startsWith('<message') ? [] : [xml]);
  const property = fc.property(fc.constant('Hi'), async (text) => {
    await using servers = await startServers([JULIET, ROMEO], { tamper });
    servers.client(JULIET).send('<presence/>');
    await servers.settle();
    servers.client(ROMEO).send(`<message to="${JULIET}"><body>${text}</body></message>`);
    await servers.settle();
    expect(servers.client(JULIET).read.flatMap((stanza) => stanza.getChildText('body') ?? [])).toEqual([text]);
  });
  const text = await assertProperty(property, { seed: 1 }).then(String, ({ message }: Error) => message);
  expect(text.split('\n').slice(6, -2)).toEqual([
    '  1  Juliet becomes available',
    '       Juliet: presence connected → available',
    '       Juliet reads “You are available”',
    '  2  Romeo writes “Hi” to Juliet/phone',
    '  ✗  “Hi” was owed, and never came.',
  ]);
  const { header, steps } = savedBy(text);
  expect(text).toContain(storyText(header.story!));
  expect(header.story?.steps.at(-1)?.until).toBe(steps.length);
});

test('the printed seed and path go straight to the shrunk failure, with its schedule', async () => {
  let plays = 0;
  const tamper = (xml: string) => (/<body>\d\d/.test(xml) ? [] : [xml]);
  const property = fc.property(fc.nat(15), fc.scheduler(), async (number, scheduler) => {
    plays += 1;
    await using servers = await startServers([JULIET, ROMEO], { tamper, scheduler });
    servers.client(JULIET).send('<presence/>');
    servers.client(ROMEO).send(`<message to="${JULIET}"><body>${number}</body></message>`);
    await servers.settle();
    expect(servers.client(JULIET).read.flatMap((stanza) => stanza.getChildText('body') ?? [])).toEqual([`${number}`]);
  });
  const linesOf = async (parameters: object) =>
    (await assertProperty(property, parameters).then(String, ({ message }: Error) => message)).split('\n').slice(1);
  const found = await linesOf({ seed: 3 });
  const path = /^ {2}again: \{ seed: 3, path: '(\d+:[\d:]+)', endOnFailure: true \}$/.exec(found.at(-1) ?? '')?.[1];
  plays = 0;
  expect(await linesOf({ seed: 3, path, endOnFailure: true })).toEqual(found);
  expect(plays).toBe(2); // The second play records the story.
});

test('a property whose hooks the runner would skip is refused', async () => {
  const property = Object.assign(
    fc.property(fc.nat(), () => true),
    { runBeforeEach: () => {} },
  );
  await expect(assertProperty(property)).rejects.toThrow('This is no property of fast-check 5.');
});

test('a property that starts no servers fails as fc.assert does', async () => {
  const property = fc.property(fc.nat(), async (number) => number < 5);
  await expect(assertProperty(property, { seed: 1 })).rejects.toThrow('Counterexample: [5]');
});

test.for([
  [['a', 'a'], ['a'], '“a” was owed once, and came twice.'],
  [['a', 'b'], ['a'], '“b” was not owed, and came once.'],
  [['b', 'a'], ['a', 'b'], '“a” was owed before “b”, and came behind it.'],
  [1, 2, 'expected 1 to deeply equal 2'],
] as const)('%j in place of %j: %s', ([actual, expected, sentence]) => {
  let thrown: unknown;
  try {
    expect(actual).toEqual(expected);
  } catch (error) {
    thrown = error;
  }
  expect(endingOfAssertion(thrown).sentence(String)).toBe(sentence);
});

test('a server that is checked from outside has a story without states', async () => {
  const silent = { connect: () => ({ send() {}, cut() {} }), advance() {} };
  const reached = serverTheorems.find(({ name }) => name === 'a connected resource is reached at its full JID')!;
  const { failure } = await checkServer(reached, () => silent, { runs: 100, seed: 1, traces: directory });
  const { header } = savedBy(failure?.story ?? '');
  expect(header).toEqual(decodeTrace(failure?.trace ?? '').header);
  expect(failure?.story).toMatch(/not known[^]* 3 {2}Nurse\/a writes a chat message to Romeo\/a\n/);
  expect(header.story).toMatchObject({ ending: failure?.fault, about: 'Romeo/a' });
  expect(header.story?.steps.flatMap(({ machines }) => machines)).toEqual([]);
});

test.for(['message 1 is lost', 'message m1 (chat) comes twice'])('the step at fault of “%s” is its last', (fault) => {
  const id = fault.split(' ')[1];
  const message = `<message to="${JULIET}" id="${id}"/>`;
  const outputs = [message, message, `<message id="a"><forwarded>${message}</forwarded></message>`, '<r/>'];
  const steps: TraceStep[] = [];
  const narrator = new Narrator(steps);
  for (const what of outputs) {
    narrator.begin('Time passes');
    steps.push({ step: steps.length + 1, label: '', transitions: [], shown: [{ to: JULIET, what }] });
  }
  const story = narrator.finish({ situation: String, ending: endingOfFault(fault) });
  expect(withBroken(steps, 'T3', story).map(({ broken }) => broken)).toEqual([undefined, ['T3'], undefined, undefined]);
});

test('a bystander is no step, and what others read behind its action is kept', () => {
  const narrator = new Narrator([]);
  for (const jid of [JULIET, ROMEO]) narrator.meet(jid);
  narrator.begin('closes the stream', ROMEO);
  narrator.read(JULIET, '<message from="romeo@verona.test"><body>\u001b[2J</body></message>');
  narrator.begin('closes the stream', JULIET);
  const hasPart = (client: string) => client === JULIET;
  const story = narrator.finish({ situation: (names) => names, ending: { sentence: () => 'The end' }, hasPart });
  expect(story.steps.map(({ label, read }) => [label, read.length])).toEqual([
    ['Juliet (1 idle client is left out)', 0],
    ['Juliet closes the stream', 1],
  ]);
  expect(storyText(story)).not.toContain('\u001b');
});

const LAPTOP = 'juliet@verona.test/laptop';

test.for([
  [`message m1 (chat, body) from ${ROMEO} to ${JULIET} is lost`, [], 'Juliet/phone'],
  [`message 1 (chat from ${ROMEO} to juliet@verona.test) is stored`, [JULIET], 'Juliet/laptop'],
  [`message 1 (chat from ${ROMEO} to juliet@verona.test) is lost`, [], undefined],
  [`message m1 from ${ROMEO} to ${JULIET} is read by ${JULIET}, and again by ${LAPTOP}`, [], 'Juliet/laptop'],
  [`${ROMEO} has 0 copies of message m1 from ${LAPTOP} to ${JULIET}`, [], 'Romeo'],
] as const)('a story marks whoever was owed something: %s', ([fault, gone, about]) => {
  const end = { machine: 'session', event: { type: 'stream.closed' }, from: 'connected', to: 'ended', effects: [] };
  const transitions = gone.map((of) => ({ ...end, of, ignored: false }));
  const narrator = new Narrator([{ step: 1, label: '', shown: [], transitions }]);
  for (const jid of [ROMEO, JULIET, LAPTOP]) narrator.meet(jid);
  expect(narrator.finish({ situation: String, ending: endingOfFault(fault) }).about).toBe(about);
});
