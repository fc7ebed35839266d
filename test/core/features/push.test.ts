/** Who is woken, for what, and how often. XEP-0357. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Service } from '../../../src/core/kernel/service.ts';
import { standardFeatures } from '../../../src/core/features/all.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../world/in-process.ts';
import type { Client } from '../../world/world.ts';
import { ask } from '../pubsub/asking.ts';

let world: InProcess;
let phone: Client;
let romeo: Client;
/** What the app server was told. */
let told: Element[];
/** What it answers with. */
let error: string | undefined;

beforeEach(async () => {
  told = [];
  error = undefined;
  const appServer = {
    name: 'app-server',
    service: (host: Parameters<NonNullable<(typeof standardFeatures)[number]['service']>>[0]): Service => ({
      domain: 'push.localhost',
      receive(stanza, from) {
        // What a test writes to it, it says to Juliet.
        if (stanza.name === 'message')
          return host.submit(
            parse(`<message from="push.localhost" to="juliet@localhost">${stanza.children.join('')}</message>`),
          );
        told.push(stanza);
        const answer = parse(
          `<iq type="${error === undefined ? 'result' : 'error'}" id="${stanza.attrs.id}" `
            + `from="push.localhost" to="${from.bare}">${error ?? ''}</iq>`,
        );
        host.submit(answer);
      },
    }),
  };
  world = new InProcess({
    config: { archive: {}, push: true, pushText: ['romeo@localhost'] },
    features: [...standardFeatures, appServer],
  });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  phone = await world.connect('juliet', 'phone');
  romeo = await world.connect('romeo', 'orchard');
  phone.send(
    `<iq id="e" type="set"><enable xmlns="${NS.push}" jid="push.localhost" node="n1">`
      + `<x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${NS.pubsubPublishOptions}</value>`
      + '</field><field var="secret"><value>s1</value></field></x></enable></iq>',
  );
  await world.settle();
});
afterEach(() => world.dispose());

const say = async (content: string, attributes = 'type="chat" to="juliet@localhost"'): Promise<void> => {
  romeo.send(`<message ${attributes}>${content}</message>`);
  await world.settle();
};
const leave = async (): Promise<void> => {
  phone.close();
  await world.settle();
};

test('whoever is away is woken once for each message, and nobody reads it on the way (§7)', async () => {
  await say('<body>here</body>');
  expect(told).toEqual([]);
  await leave();
  await say('<body>My secret</body>');
  expect(told).toHaveLength(1);
  const [push] = told;
  expect(push?.attrs).toMatchObject({ type: 'set', from: 'localhost', to: 'push.localhost' });
  expect(push?.getChild('pubsub')?.getChild('publish')?.attrs.node).toBe('n1');
  expect(push?.getChild('pubsub')?.getChild('publish-options')?.toString()).toContain('<value>s1</value>');
  expect(String(push)).not.toMatch(/secret<\/body>|My secret|romeo/);
});

test.each([
  ['a chat state', 0, '<composing xmlns="http://jabber.org/protocol/chatstates"/>'],
  ['a receipt', 0, '<received xmlns="urn:xmpp:receipts" id="1"/>'],
  ['words that nobody keeps', 0, '<body>x</body><no-store xmlns="urn:xmpp:hints"/>'],
  ['a call', 1, '<propose xmlns="urn:xmpp:jingle-message:0" id="1"/><store xmlns="urn:xmpp:hints"/>'],
  ['encrypted words', 1, '<encrypted xmlns="eu.siacs.conversations.axolotl"/>'],
])('for %s the phone is woken %i times', async (_what, times, content) => {
  await leave();
  await say(content);
  expect(told).toHaveLength(times);
});

test('a phone is woken although another device is there, and not while it is there itself', async () => {
  const desk = await world.connect('juliet', 'desk');
  desk.send('<presence/>');
  await say('<body>1</body>');
  expect(told).toHaveLength(0);
  await leave();
  await say('<body>2</body>');
  expect(told).toHaveLength(1);
});

test('a connection that is lost with something unread wakes at once, and then for each message that waits (XEP-0198 §5)', async () => {
  phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await world.settle();
  await say('<body>1</body>');
  phone.drop();
  await world.settle();
  expect(told).toHaveLength(1);
  await say('<body>2</body>');
  expect(told).toHaveLength(2);
  // The session ends: both go to the store, and have been told.
  for (const timer of [...world.timers.keys()]) if (timer.startsWith('session')) world.fire(timer);
  await world.settle();
  expect(told).toHaveLength(2);
});

test.each([
  [
    'errors that may pass',
    20,
    '<error type="wait"><resource-constraint xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>',
  ],
  ['refusals', 16, '<error type="cancel"><item-not-found xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>'],
])('a service that answers with %s is told of %i of 20 messages', async (_what, times, answer) => {
  await leave();
  error = answer;
  for (let n = 0; n < 20; n += 1) await say('<body>x</body>');
  expect(told).toHaveLength(times);
});

test('a client that wants no more is not woken, and what it wants is known after a restart (§6)', async () => {
  phone.send(`<iq id="e" type="set"><disable xmlns="${NS.push}" jid="push.localhost" node="another"/></iq>`);
  await leave();
  await say('<body>1</body>');
  expect(told).toHaveLength(1);
  const again = new InProcess({ store: world.store, config: { archive: {}, push: true } });
  phone = await again.connect('juliet', 'phone');
  phone.send(`<iq id="e" type="set"><disable xmlns="${NS.push}" jid="push.localhost"/></iq>`);
  await again.settle();
  const kept = await again.store.perform({
    op: 'document.read',
    account: 'juliet@localhost' as never,
    space: NS.push,
    key: '',
  });
  expect(kept).toBe(`<services xmlns="${NS.push}"/>`);
});

const enabling = (node: string, jid = 'push.localhost'): string =>
  `<enable xmlns="${NS.push}" jid="${jid}" node="${node}"/>`;
const woken = (): unknown[] => told.map((iq) => iq.getChild('pubsub')?.getChild('publish')?.attrs.node);

test('the phone of a removed account is not woken for whoever takes its name (XEP-0077 §3.2)', async () => {
  world.feed({ type: 'account.removing', account: 'juliet@localhost' as BareJid });
  await world.settle();
  await world.account('juliet');
  await say('<body>for another Juliet</body>');
  expect(woken()).toEqual([]);
});

test('two devices that ask at the same time are both woken (§5)', async () => {
  const devices = [await world.connect('juliet', 'tablet'), await world.connect('juliet', 'watch')];
  world.isStoreHeld = true;
  for (const [n, device] of devices.entries()) device.send(`<iq id="e" type="set">${enabling(`d${n}`)}</iq>`);
  await world.releaseStore();
  for (const device of devices) device.close();
  await leave();
  await say('<body>x</body>');
  expect(woken()).toEqual(['n1', 'd0', 'd1']);
});

test.each([
  [' node="n1"', ['n2']],
  ['', []],
])('a service that gives up <pubsub%s/> is still told for %j (§8)', async (node, left) => {
  await ask(phone, 'set', enabling('n2'));
  await say(
    `<pubsub xmlns="${NS.pubsub}"${node}><affiliation jid="juliet@localhost" affiliation="none"/></pubsub>`,
    'to="push.localhost"',
  );
  await leave();
  await say('<body>x</body>');
  expect(woken()).toEqual(left);
});

test('nobody but the service gives a node up (§8)', async () => {
  await say(`<pubsub xmlns="${NS.pubsub}" node="n1"><affiliation jid="juliet@localhost" affiliation="none"/></pubsub>`);
  await leave();
  await say('<body>x</body>');
  expect(woken()).toEqual(['n1']);
});

test.each([
  ['nobody', enabling('n', ''), 'jid-malformed'],
  ['what is no address', enabling('n', 'a@@b'), 'jid-malformed'],
  ['a node without end', enabling('n'.repeat(5_000)), 'resource-constraint'],
])('notifications to %s are refused (§5)', async (_whom, payload, condition) => {
  expect((await ask(phone, 'set', payload)).errors).toEqual([condition]);
});

test.each([
  ['its text', '<body>Good night</body>', 'Good night'],
  ['the beginning of a long text, in whole characters', `<body>a${'🌹'.repeat(300)}</body>`, `a${'🌹'.repeat(199)}`],
  [
    'no text where it is encrypted',
    '<body>Your client lacks OMEMO</body><encrypted xmlns="eu.siacs.conversations.axolotl"/>',
    'New message',
  ],
])('who wants it is told the sender of a message, and %s (§7, §9)', async (_what, content, text) => {
  await ask(romeo, 'set', enabling('his'));
  romeo.close();
  await world.settle();
  phone.send(`<message type="chat" to="romeo@localhost">${content}</message>`);
  await world.settle();
  const fields = told.flatMap(
    (iq) =>
      iq
        .getChild('pubsub')
        ?.getChild('publish')
        ?.getChild('item')
        ?.getChild('notification')
        ?.getChild('x')
        ?.getChildren('field') ?? [],
  );
  expect(Object.fromEntries(fields.map((field) => [field.attrs.var, field.getChildText('value')]))).toMatchObject({
    'last-message-sender': 'juliet@localhost/phone',
    'last-message-body': text,
  });
});
