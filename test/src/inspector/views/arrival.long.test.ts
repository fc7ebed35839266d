/** What the inspector lists for messages that wait in the core or end there, and what it keeps while nobody looks. Not
 *  here: the page (browser/browser-arrival.full.test.ts), random histories (properties/simulator). @module */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { afterEach, expect, test } from 'vitest';
import { defaultFederation, StanzaError, standardFeatures } from '../../../../src/core/index.ts';
import type { Core, CoreConfig, Feature } from '../../../../src/core/index.ts';
import { recorded } from '../../../../src/core/traces/recording.ts';
import type { TraceStep } from '../../../../src/core/traces/trace.ts';
import { Recorder, recorderLimits } from '../../../../src/inspector/record/recorder.ts';
import { codes } from '../../../../src/inspector/views/reason-text.ts';
import { listOf, queryOf } from '../../../../src/inspector/views/view.ts';
import { InProcess } from '../../../support/world/in-process.ts';

let world: InProcess;
let recorder: Recorder;
afterEach(() => world?.dispose());

async function begin(
  config: Partial<CoreConfig> = {},
  features: readonly Feature[] = [],
  inner = (core: Core) => core,
) {
  world = new InProcess({
    config: { archive: {}, ...config },
    features: [...standardFeatures, ...features],
    around: (core) =>
      (recorder = new Recorder(inner(core), { keepBodies: false }, { ...recorderLimits, fates: 5 })).core,
  });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  return world.connect('romeo', 'orchard');
}

const chat = (to: string, id = '', type = 'chat') =>
  `<message to="${to}" type="${type}"${id && ` id="${id}"`}><body>Lady</body></message>`;

async function list() {
  await world.settle();
  recorder.count();
  return listOf(recorder, queryOf(new URLSearchParams({ kind: 'message' })));
}
const rows = async () => (await list()).messages.map(({ id, fate, reason }) => `${id} ${fate} ${reason}`.trim()).sort();
const texts = async () => (await list()).messages.flatMap(({ why }) => why.map(({ text }) => text)).join(' ');

test('the reference lists exactly the codes that have words', () => {
  const page = readFileSync(new URL('../../../../docs/reference/reasons.md', import.meta.url), 'utf8');
  const listed = [...page.matchAll(/^\| `([a-z-]+)` \|/gm)].map(([, code]) => code).filter((code) => code !== 'code');
  expect(listed.sort()).toEqual([...codes].sort());
});

test('a slow store: one message waits for it, the next behind that, and both keep their numbers', async () => {
  const romeo = await begin();
  await world.connect('juliet', 'balcony');
  recorder.begin(world.now);
  world.isStoreHeld = true;
  romeo.send(chat('juliet@localhost', 'a') + chat('juliet@localhost', 'b', 'headline'));
  expect(await rows()).toEqual(['a waiting store', 'b waiting sender-queue']);
  const numbers = (await list()).messages.map(({ n }) => n);
  await world.releaseStore();
  expect(await rows()).toEqual(['a delivered written', 'b delivered written']);
  expect((await list()).messages.map(({ n }) => n)).toEqual(numbers);
});

test('a message waits for a room that waits for the store', async () => {
  const romeo = await begin();
  world.isStoreHeld = true;
  romeo.send(chat('verona@rooms.localhost', 'a', 'groupchat'));
  expect(await rows()).toEqual(['a waiting room']);
  await world.releaseStore();
  expect(await rows()).toEqual(['a bounced no-such-room']);
});

test('a message waits for a first presence, and for the stored messages of its session', async () => {
  const romeo = await begin({ archive: { accounts: false } });
  const juliet = await world.connect('juliet', 'balcony');
  world.heldAccount = 'juliet@localhost';
  juliet.send('<presence/>');
  romeo.send(chat('juliet@localhost', 'a'));
  expect(await rows()).toEqual(['a waiting first-presence']);
  await world.releaseStore();
  juliet.send('<presence><priority>-1</priority></presence>');
  romeo.send(chat('juliet@localhost', 'b'));
  expect(await texts()).toContain('A negative priority opts out of messages to the bare JID: juliet@localhost/balcony');
  world.heldAccount = 'juliet@localhost';
  juliet.send('<presence/>');
  romeo.send(chat('juliet@localhost', 'c'));
  expect(await rows()).toEqual(['b stored offline', 'c waiting stored-first']);
});

test('a message waits for a session that has come after it, and for the presence of another session', async () => {
  const romeo = await begin({ archive: { accounts: false } });
  const phone = await world.connect('juliet', 'phone');
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  romeo.send(chat('juliet@localhost/phone', 'a'));
  await world.settle();
  await world.connect('juliet', 'desk');
  phone.send('</stream:stream>');
  expect(await rows()).toEqual(['a waiting offline-wait']);
  expect(await texts()).toContain('juliet@localhost/desk has come after it');
  const tablet = await world.connect('juliet', 'tablet');
  world.heldAccount = 'juliet@localhost';
  tablet.send('<presence/>');
  romeo.send(chat('juliet@localhost', 'b'));
  expect(await rows()).toEqual(['a waiting first-presence', 'b waiting first-presence']);
  expect((await texts()).match(/(?<=first presence of )\S+/g)).toEqual(Array(2).fill('juliet@localhost/tablet'));
});

test('another server: the link is awaited, fails, or is not allowed', async () => {
  const romeo = await begin({ federation: { ...defaultFederation, deny: ['denied.test'], queueLimit: 1 } });
  let stream = '';
  world.onConnect = (effect) => void (stream = effect.stream);
  romeo.send(chat('x@mantua.test', 'a') + chat('x@mantua.test', 'b') + chat('x@denied.test', 'c'));
  expect(await rows()).toEqual(['a waiting link', 'b bounced link-queue-full', 'c bounced server-denied']);
  world.feed({ type: 'connect.failed', stream, condition: 'remote-server-not-found', cause: 'dns' });
  expect((await rows())[0]).toBe('a bounced link-failed');
  expect(await texts()).toContain('No link to mantua.test: the DNS has no address for it.');
});

test('a component that is away, and an extension that refuses', async () => {
  const filter: Feature = {
    name: 'filter',
    stanza: (_, { stanza }) => (stanza.attrs.id === 'b' ? new StanzaError('policy-violation', 'Hush.') : undefined),
  };
  const romeo = await begin({ components: [{ domain: 'gate.localhost', secret: 's' }] }, [filter]);
  romeo.send(chat('x@gate.localhost', 'a') + chat('juliet@localhost', 'b'));
  expect(await rows()).toEqual(['a bounced component-offline', 'b bounced extension']);
  expect(await texts()).toContain('The extension filter has stopped it: "Hush."');
});

test("a component's message waits behind its earlier stanza", async () => {
  await begin({ components: [{ domain: 'gate.localhost', secret: 's' }] });
  let heard = '';
  const end = { write: (text: string) => void (heard += text), startTls() {}, disconnect() {} };
  const channel = { secure: true, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] };
  const stream = world.join(end, channel, 'component');
  const namespaces = 'xmlns="jabber:component:accept" xmlns:stream="http://etherx.jabber.org/streams"';
  world.hear(stream, `<stream:stream ${namespaces} to="gate.localhost">`);
  const proof = createHash('sha1').update(`${/ id="([^"]+)"/.exec(heard)?.[1]}s`);
  world.hear(stream, `<handshake>${proof.digest('hex')}</handshake>`);
  world.isStoreHeld = true;
  const messages = chat('romeo@localhost', 'a') + chat('romeo@localhost', 'b', 'headline');
  world.hear(stream, messages.replaceAll('<message', '<message from="gate.localhost"'));
  expect(await rows()).toEqual(['a waiting store', 'b waiting sender-queue']);
  await world.releaseStore();
  expect(await rows()).toEqual([]);
});

test("one session's list denies a message that another gets; a trace has no item of the list", async () => {
  const steps: TraceStep[] = [];
  const romeo = await begin({}, [], (core) => recorded(core, (step) => steps.push(step) > 0, { keepBodies: false }));
  const [phone] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'desk')];
  const set = (xml: string) => `<iq type="set" id="p"><query xmlns="jabber:iq:privacy">${xml}</query></iq>`;
  phone.send(set('<list name="quiet"><item action="deny" order="2"/></list>') + set('<active name="quiet"/>'));
  await world.settle();
  recorder.begin(world.now);
  romeo.send(chat('juliet@localhost', 'a'));
  expect(await texts()).toContain('juliet@localhost/phone is not eligible: item 2 of the privacy list "quiet"');
  const routes = steps.flatMap(({ decisions = [] }) => decisions).flatMap((decision) => decision.routes);
  expect(routes.map((route) => Object.keys(route).length)).toEqual([5, 5]);
});

test('messages without an id are told apart by their order', async () => {
  const romeo = await begin();
  romeo.send(chat('juliet@localhost').repeat(2) + chat('nobody@localhost').repeat(2));
  await world.settle();
  (await world.connect('juliet', 'balcony')).send('<presence/>');
  expect(await rows()).toEqual([
    ...Array(2).fill('bounced no-such-account'),
    ...Array(2).fill('delivered sent-from-store'),
  ]);
  const steps = (await list()).messages.map(({ why }) => why.map(({ step }) => step).join(' '));
  expect(new Set(steps)).toEqual(new Set(['reason fate error', 'reason fate push later archive']));
});

test('a failure outlasts any number of other messages; failures are bounded, and the horizon follows', async () => {
  const romeo = await begin();
  recorder.begin(world.now);
  romeo.send(chat('nobody@localhost', 'early'));
  romeo.send(chat('romeo@localhost', 'delivered').repeat(20) + chat('juliet@localhost', 'stored').repeat(20));
  expect(await rows()).toContain('early bounced no-such-account');
  recorder.end();
  world.now = Date.now() + 60_000;
  romeo.send(chat('nobody@localhost', 'late').repeat(20));
  expect((await rows()).filter((row) => row.includes('bounced'))).toEqual(
    Array(5).fill('late bounced no-such-account'),
  );
  expect((await list()).knownSince.failures).toBe(world.now);
});

test('of an address that is too long only the beginning is kept', async () => {
  const romeo = await begin();
  romeo.send(chat(`${'x'.repeat(50_000)}@localhost`, 'a'));
  expect(await rows()).toEqual(['a bounced malformed-address']);
  expect(JSON.stringify(await list()).length).toBeLessThan(2_000);
});
