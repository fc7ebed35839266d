/** Who is woken, for what, and how often. XEP-0357. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { parseConfig } from '../../../../../src/config/config.ts';
import type { Service } from '../../../../../src/core/kernel/service.ts';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import { accountsOf } from '../../../../../src/server/changes/accounts.ts';
import { passwordChange } from '../../../../../src/core/modules/features/register.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';
import { ask } from '../pubsub/asking.ts';

let world: InProcess;
let phone: Client;
let romeo: Client;
/** What the app server was told. */
let told: Element[];
/** The same for the notifications without a text. */
let silent: Element[];
/** What it answers with. */
let error: string | undefined;

beforeEach(async () => {
  told = [];
  silent = [];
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
        (String(stanza).includes('last-message-body') ? told : silent).push(stanza);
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
    features: [...standardFeatures, passwordChange, appServer],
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

test('a headline that the full queue of a sleeping phone gives back is not offered to it without end', async () => {
  const fates: string[] = [];
  world.core.observe({ onFate: ({ fate }) => void fates.push(fate) });
  phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/>');
  await world.settle();
  phone.drop();
  for (let count = 0; count < 24; count += 1)
    await say(`<body>${'x'.repeat(200_000)}</body>`, 'type="headline" to="juliet@localhost"');
  expect(fates).toEqual(Array(24).fill('dropped'));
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
  ['an outage of Apple’s', 20, `<error type="cancel"><bad-request xmlns="${NS.stanzas}"/></error>`],
  ['refusals', 16, '<error type="cancel"><item-not-found xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/></error>'],
])('a service that answers with %s is told of %i of 20 messages', async (_what, times, answer) => {
  await leave();
  error = answer;
  for (let n = 0; n < 20; n += 1) {
    world.now += 5_000;
    await say('<body>x</body>');
  }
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

const withResumption = async (): Promise<string> => {
  phone.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await world.settle();
  return /id="([^"]+)"/.exec(sentToClients().findLast((xml) => xml.startsWith('<enabled')) ?? '')?.[1] ?? '';
};
const sentToClients = (): string[] => world.effects.flatMap((effect) => (effect.type === 'send' ? effect.xml : []));
const timerOf = (kind: string) => [...world.timers].find(([name]) => name.startsWith(kind));
/** Lets the time of a timer pass, if it runs. */
const pass = async (kind: string): Promise<void> => {
  const [name, delayMs = 0] = timerOf(kind) ?? [];
  world.now += delayMs;
  if (name !== undefined) world.fire(name);
  await world.settle();
};
const drop = async (): Promise<void> => {
  phone.drop();
  await world.settle();
};

const BODY = '<body>x</body>';
const CALL = '<propose xmlns="urn:xmpp:jingle-message:0" id="1"/>';
const kinds = [
  ['text', 1, BODY, 'chat'],
  ['encrypted text', 1, '<encrypted xmlns="urn:xmpp:omemo:2"/>', 'chat'],
  ['a photo without a caption', 1, '<x xmlns="jabber:x:oob"><url>https://a.example/b</url></x>', 'chat'],
  ['a call', 1, CALL, 'chat'],
  ['a direct invitation', 1, '<x xmlns="jabber:x:conference" jid="a@b"/>', 'normal'],
  ['a mediated invitation', 1, `<x xmlns="${NS.mucUser}"><invite from="a@b"/></x>`, 'normal'],
  ['text that claims to be old', 1, `${BODY}<delay xmlns="${NS.delay}" from="localhost"/>`, 'chat'],
  ['a declined invitation', 0, `<x xmlns="${NS.mucUser}"><decline from="a@b"/></x>`, 'normal'],
  ['a correction', 0, `${BODY}<replace xmlns="urn:xmpp:message-correct:0" id="1"/>`, 'chat'],
  ['a retraction', 0, `${BODY}<retract xmlns="urn:xmpp:message-retract:1" id="1"/>`, 'chat'],
  ['a reaction', 0, `${BODY}<reactions xmlns="urn:xmpp:reactions:0" id="1"/>`, 'chat'],
  ['a marker', 0, '<displayed xmlns="urn:xmpp:chat-markers:0" id="1"/>', 'chat'],
  ['a headline', 0, BODY, 'headline'],
  ['an error', 0, BODY, 'error'],
] as const;
/** What happens to the phone before a message, and after it. */
const situations: Record<string, readonly [before: () => Promise<unknown>, after: () => Promise<unknown>]> = {
  'is gone': [leave, async () => {}],
  'is detached': [() => withResumption().then(drop), async () => {}],
  'is frozen': [withResumption, () => pass('push')],
  'is frozen, and then given up': [withResumption, () => pass('push').then(drop)],
  'loses its connection': [withResumption, drop],
  'closes its stream without acknowledging': [withResumption, leave],
  'loses a session that it could not resume': [async () => phone.send('<enable xmlns="urn:xmpp:sm:3"/>'), drop],
};

describe.each(Object.entries(situations))('a phone that %s', (_situation, [before, after]) => {
  test.each(kinds)('is woken for %s %i times', async (_what, times, content, type) => {
    await before();
    await say(content, `type="${type}" to="juliet@localhost"`);
    await after();
    expect(told).toHaveLength(times);
    // Wherever the message goes when the session ends, it has had its notification.
    await pass('session');
    expect(told).toHaveLength(times);
  });
});

test('a connected phone is woken for a call at once, and not for text that it acknowledges in time', async () => {
  await withResumption();
  await say(BODY);
  expect(timerOf('push')?.[1]).toBe(15_000);
  phone.send('<a xmlns="urn:xmpp:sm:3" h="1"/>');
  expect([timerOf('push'), told]).toEqual([undefined, []]);
  await say(CALL);
  expect(String(told)).toContain('Incoming call');
});

test('all that is unacknowledged when a connection drops is one notification, whatever came last', async () => {
  await withResumption();
  for (const content of [CALL.replace('propose', 'retract'), '<encrypted xmlns="urn:xmpp:omemo:2"/>', BODY])
    await say(content);
  await say('<received xmlns="urn:xmpp:receipts" id="1"/>');
  await drop();
  expect(told).toHaveLength(1);
});

test('a frozen phone is woken for a copy, but not for what its user writes on another device', async () => {
  await ask(phone, 'set', `<enable xmlns="${NS.carbons}"/>`);
  await withResumption();
  const desk = await world.connect('juliet', 'desk');
  desk.send('<presence/>');
  for (const to of ['romeo', 'juliet']) desk.send(`<message type="chat" to="${to}@localhost">${BODY}</message>`);
  await world.settle();
  expect(timerOf('push')).toBeUndefined();
  await say(BODY);
  await pass('push');
  expect(told).toHaveLength(1);
});

test('a stored call that wakes a device by its copy is not said to wake nobody', async () => {
  const codes: string[] = [];
  world.core.observe({ onFollowUp: ({ event }) => void codes.push(event.code) });
  await ask(phone, 'set', `<enable xmlns="${NS.carbons}"/>`);
  phone.send('<presence><priority>-1</priority></presence>');
  await world.settle();
  await say(CALL);
  expect(codes).toEqual(['push-sent']);
});

test('a device is woken for a message that was on its way when it enabled push', async () => {
  await ask(phone, 'set', `<disable xmlns="${NS.push}" jid="push.localhost"/>`);
  await withResumption();
  await say(BODY);
  phone.send(`<iq id="e" type="set">${enabling('n1')}</iq>`);
  await world.settle();
  await drop();
  expect(told).toHaveLength(1);
});

test('a device has push in a later session without asking again', async () => {
  await leave();
  phone = await world.connect('juliet', 'phone');
  await withResumption();
  await drop();
  expect(timerOf('session')?.[1]).toBe(72 * 3_600_000);
});

describe('a phone that sleeps in a room', () => {
  const room = 'family@rooms.localhost';
  let id: string;
  const chat = (text: string) => say(`<body>${text}</body>`, `type="groupchat" to="${room}"`);
  const resume = async (): Promise<string[]> => {
    const client = await world.logIn('juliet');
    world.effects.length = 0;
    client.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
    await world.settle();
    return sentToClients();
  };
  const enter = (client: Client, nick: string) =>
    client.send(`<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`);

  beforeEach(async () => {
    enter(romeo, 'romeo');
    const form = '<x xmlns="jabber:x:data" type="submit"/>';
    romeo.send(`<iq id="c" type="set" to="${room}"><query xmlns="${NS.mucOwner}">${form}</query></iq>`);
    await chat('history');
    id = await withResumption();
    enter(phone, 'juliet');
    await world.settle();
    phone.send(`<message type="groupchat" to="${room}"><body>her own</body></message>`);
    await world.settle();
    await drop();
  });

  test('is woken for each message for 72 hours, and has them all when it resumes', async () => {
    expect([told, timerOf('session')?.[1]]).toEqual([[], 72 * 3_600_000]);
    for (const text of ['first', 'second']) {
      await pass('push');
      await chat(text);
    }
    expect(told).toHaveLength(2);
    expect((await resume()).join()).toMatch(/^<resumed.*first.*second/);
  });

  test('keeps a message from the account’s other clients for no longer than without push', async () => {
    await pass('push');
    await say('<body>for Juliet</body>');
    expect(timerOf('push')?.[1]).toBe(600_000);
    await pass('push');
    const desk = await world.connect('juliet', 'desk');
    desk.send('<presence/>');
    await world.settle();
    expect(sentToClients().join()).toContain('for Juliet');
    expect(told).toHaveLength(1);
  });

  test('sleeps on when another client has received a message', async () => {
    await world.connect('juliet', 'desk');
    await say(BODY);
    await pass('push');
    expect((await resume())[0]).toMatch(/^<resumed/);
  });

  test('is still woken when more was said than is kept, and then begins a new session without losing its own', async () => {
    await pass('push');
    for (let n = 0; n < 100; n += 1) await chat('x'.repeat(50_000));
    await say('<body>for Juliet</body>');
    await pass('push juliet');
    expect(told).toHaveLength(6);
    expect(await resume()).toEqual([
      expect.stringMatching(/^<presence[^>]* type="unavailable" to="romeo@/),
      expect.stringMatching(/^<failed[^>]* h="2"/),
    ]);
    phone = await world.connect('juliet', 'phone');
    phone.send('<presence/>');
    await world.settle();
    expect(sentToClients().join()).toContain('for Juliet');
  });

  test('is woken when its session ends, silently', async () => {
    await pass('session');
    expect([told.length, silent.length]).toEqual([0, 1]);
  });

  test('is not woken for the end of a session that it replaces itself', async () => {
    await world.connect('juliet', 'phone');
    expect(silent).toEqual([]);
  });

  test('is woken for a request, and rung for a call that begins with one (RFC 6120 §8.2.3)', async () => {
    const desk = await world.connect('juliet', 'desk');
    const request = (payload: string) => desk.send(`<iq type="set" id="q" to="${phone.jid}">${payload}</iq>`);
    request('<query xmlns="urn:example"/>');
    expect([told.length, silent.length]).toEqual([0, 1]);
    request('<jingle xmlns="urn:xmpp:jingle:1" action="session-initiate"/>');
    expect(String(told)).toContain('Incoming call');
  });

  test('gets five notifications for 300 lines, and one more for the last; a call does not wait', async () => {
    for (let n = 0; n < 300; n += 1) await chat(`line ${n}`);
    expect([told.length, timerOf('push juliet')?.[1]]).toEqual([5, 5_000]);
    await say(CALL);
    expect(told).toHaveLength(6);
    await pass('push juliet');
    expect([told.length, timerOf('push juliet')]).toEqual([7, undefined]);
  });

  test('is told again after an outage of its service, unless it has come by itself', async () => {
    error = `<error type="cancel"><bad-request xmlns="${NS.stanzas}"/></error>`;
    await chat('anybody?');
    const pauses = [];
    for (let n = 0; n < 3; n += 1) {
      pauses.push(timerOf('push juliet')?.[1]);
      await pass('push juliet');
    }
    expect([told.length, pauses]).toEqual([4, [2_000, 4_000, 8_000]]);
    await resume();
    expect(timerOf('push juliet')).toBeUndefined();
  });

  test('has the usual time once its push service is disabled', async () => {
    await ask(await world.connect('juliet', 'desk'), 'set', `<disable xmlns="${NS.push}" jid="push.localhost"/>`);
    expect([timerOf('push'), timerOf('session')?.[1]]).toEqual([undefined, 600_000]);
  });
});

describe('a new password ends the notifications of a lost phone (§9)', () => {
  const account = 'juliet@localhost' as BareJid;
  const change = `<query xmlns="${NS.register}"><username>juliet</username><password>another one</password></query>`;

  test('also for what it has not acknowledged, and the client that changes it keeps its own', async () => {
    await withResumption();
    await say(BODY);
    const desk = await world.connect('juliet', 'desk');
    await ask(desk, 'set', enabling('desk'));
    await ask(desk, 'set', change);
    desk.send('<presence/>');
    await world.settle();
    desk.close();
    await say(BODY);
    expect(woken()).toEqual(['desk']);
  });

  test('also of one that had the same resource as the client that changes it', async () => {
    await leave();
    phone = await world.connect('juliet', 'phone');
    await ask(phone, 'set', change);
    await leave();
    await say(BODY);
    expect(woken()).toEqual([]);
  });

  test.each([true, false])('when the operator changes it, in the store too (push: %s)', async (push) => {
    const other = new InProcess({ store: world.store, config: { push } });
    other.feed({ type: 'password.changed', account });
    await other.settle();
    expect(await world.store.perform({ op: 'document.read', account, space: NS.push, key: '' })).not.toContain('n1');
  });

  test('when the command line changes it while no server runs', async () => {
    const stopped = { endSessions() {}, setGroups() {}, removeAccount: async () => false };
    const credentials = await world.store.perform({ op: 'credentials.read', account });
    const config = () => parseConfig('{}', 'waystate.json');
    const mentionsOf = async () => [];
    const server = { store: world.store, runtime: stopped, engine: {}, audit: { record() {} }, config, mentionsOf };
    await accountsOf(server, { by: 'command line' }).changePassword(account, credentials!, true);
    expect(await world.store.perform({ op: 'document.read', account, space: NS.push, key: '' })).not.toContain('n1');
  });

  test('also of one that has taken over a node of the client that changes it', async () => {
    const desk = await world.connect('juliet', 'desk');
    await ask(desk, 'set', enabling('n1'));
    await ask(phone, 'set', change);
    await leave();
    await say(BODY);
    expect(woken()).toEqual([]);
  });

  test('but not of devices that have the new one and leave before a failed revocation is repeated', async () => {
    const desk = await world.connect('juliet', 'desk');
    await ask(desk, 'set', enabling('desk'));
    const { perform } = world.store;
    world.store.perform = (request) =>
      request.op === 'document.write' ? Promise.reject(new Error('full')) : perform.call(world.store, request);
    await ask(desk, 'set', change);
    world.store.perform = perform;
    const tablet = await world.connect('juliet', 'tablet');
    await ask(tablet, 'set', enabling('tablet'));
    for (const device of [desk, tablet]) device.close();
    await world.settle();
    await pass('revoke');
    await say(BODY);
    expect(woken()).toEqual(['desk', 'tablet']);
  });

  test('also when the store fails at first', async () => {
    const { perform } = world.store;
    world.store.perform = () => Promise.reject(new Error('full'));
    world.feed({ type: 'password.changed', account });
    await world.settle();
    world.store.perform = perform;
    await pass('revoke');
    await say(BODY);
    expect(woken()).toEqual([]);
  });
});

test.each([
  ['plain', 'hello'],
  ['plain', NS.delay],
  ['plain', 'a type="groupchat"'],
  [NS.delay, 'hello'],
])('a message with the id %s and the text %s wakes a device that enables push meanwhile', async (id, text) => {
  const tablet = await world.connect('juliet', 'tablet');
  tablet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/>');
  await say(`<body>${text}</body>`, `id="${id}" type="chat" to="${tablet.jid}"`);
  tablet.send(`<iq id="e" type="set"><enable xmlns="${NS.push}" jid="push.localhost" node="n2"/></iq>`);
  await world.settle();
  tablet.drop();
  await world.settle();
  expect(told.map((push) => push.getChild('pubsub')?.getChild('publish')?.attrs.node)).toEqual(['n2']);
});

test('an eleventh registration is refused, unless it replaces one of its device at that service', async () => {
  const enable = async (client: Client, node: string): Promise<string[]> =>
    (await ask(client, 'set', `<enable xmlns="${NS.push}" jid="push.localhost" node="${node}"/>`)).errors;
  const [tablet, laptop] = [await world.connect('juliet', 'tablet'), await world.connect('juliet', 'laptop')];
  for (let node = 0; node < 9; node += 1) expect(await enable(tablet, `t${node}`)).toEqual([]);
  expect(await enable(laptop, 'l')).toEqual(['resource-constraint']);
  expect([await enable(tablet, 'renewed'), await enable(laptop, 'l')]).toEqual([[], []]);
  for (const client of [tablet, laptop]) client.close();
  await leave();
  await say('<body>Wake up</body>');
  expect([...told, ...silent].join('')).toContain('node="n1"');
});
