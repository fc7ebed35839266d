/** The cases of `waystate verify --replay` as text, and what a bug report makes of a server's words. @module */
import { parse } from 'ltx';
import MarkdownIt from 'markdown-it';
import { expect, test } from 'vitest';
import { labelsOf } from '../../../../properties/random/arbitrary/history.ts';
import { noEcho, repeated } from '../../../../properties/conformance/server/discrepancy.ts';
import { inOrder, noLeak } from '../../../../properties/conformance/server/explained.ts';
import { readHistory, writeHistory } from '../../../../properties/conformance/server/notation.ts';
import { isTakenAsBroadcast, withBroadcasts } from '../../../../properties/conformance/server/own-bare-jid.ts';
import { fullMailbox, historiesFor } from '../../../../properties/conformance/server/profile.ts';
import { accountsByName } from '../../../../properties/conformance/verify/accounts.ts';
import { Addresses } from '../../../../properties/conformance/verify/addresses.ts';
import { bugReportOf } from '../../../../properties/conformance/verify/bug-report.ts';
import { excerptOf } from '../../../../properties/conformance/verify/excerpt.ts';
import { readReplay } from '../../../../properties/conformance/verify/replay.ts';
import { roomHistories } from '../../../../properties/conformance/verify/room.ts';
import { Transcript } from '../../../../properties/conformance/verify/transcript.ts';
import type { Run } from '../../../../properties/random/world/run.ts';

test('every history that verify plays is read back from its text', () => {
  const room = 'hall@rooms.localhost';
  for (const history of [...historiesFor(60, 1, true), ...roomHistories(room), fullMailbox])
    expect(labelsOf(readHistory(writeHistory(history), room))).toEqual(labelsOf(history));
});

test.for([
  ['report.md', 'it needs a case from a report'],
  ['echo:', '"" is no step'],
  ['echo: tybalt/a connect', 'is no step'],
  ['once: juliet/a connect, juliet/a chat admin@localhost', 'is no step'],
  ['once: juliet/a connect, juliet/a burst romeo 100000', 'is no step'],
  ['echo: juliet/a unavailable', 'needs "connect" before it'],
  ['kept: juliet/a connect', 'none of the checks of --profile rfc6121'],
  ['room: juliet/a connect, juliet/a available room', 'needs --room'],
  ['remote-room: juliet/a connect, juliet/a enter answers', 'needs --as-server'],
  ['order: juliet/a connect, juliet/a available -1', 'does not judge such steps'],
] as const)('"%s" is refused', ([text, complaint]) => {
  expect(readReplay(text, 'rfc6121', false)).toContain(complaint);
});

const [juliet, romeo] = ['juliet@localhost/a', 'romeo@localhost/a'];
const runOf = (heard: Record<string, string[]>): Run => ({
  sessions: Object.entries(heard).map(([jid, stanzas]) => ({ jid, heard: stanzas.map((xml) => parse(xml)) })),
  messages: [1, 2].map(() => ({ by: romeo, to: juliet, type: 'chat' })),
  fates: [
    { id: '1', type: 'chat', fate: 'stored' },
    { id: '2', type: 'chat', fate: 'delivered' },
  ],
  last: undefined,
  steps: [],
});

test('one message is no trial of the order, and that a new one overtakes a stored one breaks no RFC', () => {
  const [one, both] = [
    runOf({ [juliet]: ['<message id="1"/>'] }),
    runOf({ [juliet]: ['<message id="2"/>', '<message id="1"/>'] }),
  ];
  expect([inOrder.witness(one, []), inOrder.witness(both, [])]).toEqual([0, 1]);
  expect(inOrder.explain(both, [])?.rule.level).toBe('own');
});

test('a user’s own presence is no trial of a leak, and a leak is quoted', () => {
  const xml = `<presence from="${juliet}"/>`;
  const [alone, leak] = [runOf({ [juliet]: [xml] }), runOf({ [juliet]: [xml], [romeo]: [xml] })];
  expect([noLeak.witness(alone, []), noLeak.witness(leak, [])]).toEqual([0, 2]);
  expect(noLeak.explain(leak, [])?.stanza).toEqual({ is: 'unexpected', reader: romeo, xml });
});

test('what a server says stays inside the code of a report, and an unsteady fault is called so', () => {
  const cast = accountsByName(['a', 'b', 'c'].map((username) => ({ username, password: 'x' })));
  const transcript = new Transcript(new Addresses(cast, 'localhost', 't'));
  const odd = '`\n```\n*loud*\u001b';
  transcript.add(juliet, 'receives', `<presence><status>${odd}</status></presence>`);
  const discrepancy = noEcho(juliet, 'closes its stream');
  const finding = { fault: '', history: [], run: undefined, again: { failed: 1, played: 3 }, discrepancy, transcript };
  const report = bugReportOf(finding, { software: odd, choices: undefined, played: 1, judgements: [] }, 'waystate');
  expect(new MarkdownIt().render(report)).not.toContain('<em>');
  expect(report).not.toContain('\u001b');
  expect(report).toContain('again in 1 of 3 attempts');
});

test('presence to the own bare JID counts as a broadcast only where its sender has read it', () => {
  const reading = (xml: string): boolean => isTakenAsBroadcast(runOf({ [romeo]: [xml] }));
  expect(reading(`<presence from="${romeo}"/>`)).toBe(true);
  expect(reading(`<presence from="${romeo}" type="unavailable"/>`)).toBe(false);
  expect(reading('<presence from="romeo@localhost/collector"/>')).toBe(false);
  const others = 'romeo/a connect, romeo/a available juliet, romeo/a available romeo/b';
  const history = readHistory(`${others}, romeo/a available romeo, romeo/a unavailable romeo`);
  expect(writeHistory(withBroadcasts(history))).toBe(`${others}, romeo/a available 0, romeo/a unavailable`);
});

test('a report has all that was sent, and of the rest what bears on the stanza at fault', () => {
  const cast = accountsByName(['a', 'b', 'c'].map((username) => ({ username, password: 'x' })));
  const transcript = new Transcript(new Addresses(cast, 'localhost', 't'));
  const [message, end] = [`<message from="${romeo}" to="${juliet}"/>`, '</stream:stream>'];
  const [own, other] = [juliet, 'nurse@localhost/a'].map((from) => `<presence from="${from}"/>`) as [string, string];
  const [result, error, sent] = ['<iq type="result"/>', '<iq type="error"/>', '<presence/>'];
  const there = (xml: string | undefined) => xml && transcript.addresses.sent(xml);
  transcript.add(juliet, 'sends', sent);
  for (const xml of [own, other, result, error, message]) transcript.add(juliet, 'receives', there(xml));
  for (const name of ['nurse', 'juliet']) transcript.add(`${name}@localhost/collector`, 'sends', sent);
  for (const jid of [romeo, juliet]) transcript.add(jid, 'receives', end);
  const shown = (fault: Parameters<typeof excerptOf>[1]) =>
    excerptOf(transcript, fault).map((entries) => entries.map(({ xml }) => xml));
  expect(shown(repeated(juliet, message))).toEqual([[sent, error, there(message)], [sent]]);
  expect(shown(noEcho(juliet, 'closes its stream'))).toEqual([
    [sent, there(own), error],
    [sent, end],
  ]);
});
