/** `checkServer` on a whole server: ours passes with every part checked, each wrong one is refuted, and the report
 *  names what an adapter leaves unchecked. @module */
import { expect, test } from 'vitest';
import { checkServer, serverTheorems } from '../../../../properties/index.ts';
import type { TestedServer } from '../../../../properties/index.ts';
import { fullCore, offers } from './full-core.ts';
import { naiveServer } from './naive-server.ts';
import { testedCore } from './tested-core.ts';
import { wrongServers } from './wrong-full-cores.ts';

test('our own core passes, with every part checked but restarts', async () => {
  const { verdicts, failures, unchecked, text } = await checkServer(() => fullCore(), { runs: 15, seed: 1, acts: 30 });
  expect([failures, unchecked], text).toEqual([[], [{ part: 'restarts', reason: 'the adapter has no restart' }]]);
  expect(text.match(/^holds /gm)).toHaveLength(14);
  expect(verdicts.every(({ premises }) => premises > 0)).toBe(true);
});

test('the fixed histories alone give each theorem of the plain part something to judge', async () => {
  const { verdicts } = await checkServer(testedCore, { runs: 0, seed: 1, only: ['messages and presence'] });
  expect(verdicts.map(({ premises, failure }) => failure ?? premises > 0)).toEqual(serverTheorems.map(() => true));
});

// No random history is played, so a refutation doesn't depend on the seed.
test.each(wrongServers)('%s: refuted if %s', async (part, _, mutation, fault) => {
  const { failures, text } = await checkServer(() => fullCore(mutation()), { runs: 0, seed: 1, only: [part] });
  expect(failures.map(({ failure }) => failure?.fault)).toEqual([expect.stringMatching(fault)]);
  expect(text).toMatch(/^FAILS .*\n +0 .*\n.*\n +1 {2}\w+\/[ab] connects$/m);
});

test('an adapter that offers nothing is checked as far as it goes, and the report names the rest', async () => {
  const { failures, unchecked, text } = await checkServer(testedCore, { runs: 15, seed: 1, acts: 30 });
  expect(failures).toEqual([]);
  expect(unchecked).toEqual([
    { part: 'a room', reason: 'the adapter has no offers.room' },
    { part: 'stored messages', reason: 'the adapter has no offers.offlineWaitMs' },
    { part: 'a replaced resource', reason: 'the adapter has no offers.replacement' },
    { part: 'stream management', reason: 'the adapter has no offers.resumptionMs' },
    { part: 'a silent room', reason: 'the adapter has no offers.silentRoom' },
    { part: 'restarts', reason: 'the adapter has no restart' },
  ]);
  expect(text).toContain('unchecked  stored messages: the adapter has no offers.offlineWaitMs');
});

test.each<[string, () => TestedServer, RegExp]>([
  ['invisibility', naiveServer, /accepts neither/],
  ['stream management', () => ({ ...testedCore(), offers }), /no connectUnbound/],
  ['a silent room', () => ({ ...fullCore(), offers: { silentRoom: 'no@where.localhost' } }), /nothing to judge/],
])('%s is unchecked, and not passed, where it is out of reach', async (part, server, reason) => {
  const { failures, unchecked } = await checkServer(server, { runs: 0, seed: 1, only: [part] });
  expect(failures).toEqual([]);
  expect(unchecked).toContainEqual({ part, reason: expect.stringMatching(reason) });
  expect(unchecked).toContainEqual({ part: 'own presence', reason: 'the option only leaves it out' });
});

test('a server that does nothing fails each part that it offers', async () => {
  const connect = () => ({ send() {}, cut() {} });
  const only = ['stored messages', 'a replaced resource', 'stream management', 'a silent room'];
  const idle = () => ({ connect, connectUnbound: connect, advance() {}, offers });
  expect((await checkServer(idle, { runs: 0, seed: 1, only })).failures).toHaveLength(only.length);
});

test.each([
  [{ offlineWaitMs: Infinity }, [], 'offers.offlineWaitMs is Infinity'],
  [{ resumptionMs: -1 }, [], 'offers.resumptionMs is -1'],
  [{ silentRoom: 'tomb' }, [], 'not a bare JID'],
  [{}, ['rooms'], '"rooms" is none of: messages and presence'],
])('offers %o and the parts %o are refused', async (given, only, sentence) => {
  const server = () => ({ ...fullCore(), offers: given });
  await expect(checkServer(server, { runs: 1, seed: 1, only })).rejects.toThrow(sentence);
});
