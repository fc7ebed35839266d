/** Who is told that a user has missed something, how often, and with which count. Spec: XEP-0357 §7, THEOREMS T16.
 *  Not here: who is a member (rooms/waking.test.ts), crashes (test/properties/simulator). @module */
import { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import { missedDocument } from '../../../../src/core/store/conversation-operations.ts';
import { jid as bare } from '../../stores/fixtures.ts';
import type { CoreConfig } from '../../../../src/core/config/config.ts';
import type { Feature } from '../../../../src/core/kernel/feature.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { all } from '../../../support/world/all.ts';
import { affiliate, configure, enter, leave, privateGroup, room, Venue } from './rooms/venue.ts';

const [PHONE, DESK, ROMEO, JULIET] = ['romeo/phone', 'romeo/desk', 'romeo@localhost', 'juliet@localhost'];
const FAR = 'family@push.localhost';
const own = (payload: string): string => `<iq id="o" type="set">${payload}</iq>`;
const item = (name: string, node: string, id: string, content = ''): string =>
  own(`<pubsub xmlns="${NS.pubsub}"><${name} node="${node}"><item id="${id}">${content}</item></${name}></pubsub>`);
const bookmark = (autojoin: boolean, jid = room): string =>
  item('publish', NS.bookmarks, jid, `<conference xmlns="${NS.bookmarks}" autojoin="${autojoin}"/>`);
const message = (to: string, content: string, id = 'x'): string =>
  `<message to="${to}" type="${to === room ? 'groupchat' : 'chat'}" id="${id}">${content}</message>`;
const marker = (to: string, id: string): string => message(to, `<displayed xmlns="${NS.markers}" id="${id}"/>`);
const position = (to: string, id: string): string =>
  item(
    'publish',
    NS.displayed,
    to,
    `<displayed xmlns="${NS.displayed}"><stanza-id xmlns="${NS.stanzaIds}" id="${id}"/></displayed>`,
  );
const [join, acks] = [enter('romeo'), '<enable xmlns="urn:xmpp:sm:3"/>'];
const sleepy = '<enable xmlns="urn:xmpp:sm:3" resume="true"/>';
const asked: readonly string[] = ['message.missed', 'session.ended'];

/** Juliet is in her group. Romeo is a member, whose phone has push and has logged out. */
async function open(types = asked, config: Partial<CoreConfig> = {}) {
  const counts: string[] = [];
  const service: Feature = {
    name: 'app-server',
    service: (host) => ({
      domain: 'push.localhost',
      receive(stanza) {
        if (stanza.name !== 'iq' || stanza.attrs.to !== 'push.localhost') return;
        counts.push(/message-count.*?<value>(\d+)/.exec(String(stanza))?.[1] ?? 'none');
        const { id } = stanza.attrs;
        host.submit(new Element('iq', { type: 'result', id, from: 'push.localhost', to: 'localhost' }));
      },
    }),
  };
  const listed = types.filter((type) => type === 'session.ended');
  const events = { types: listed, text: false, ...(types.includes('message.missed') && { missed: true as const }) };
  const venue = new Venue({ push: true, pubsub: {}, events, ...config }, [service]);
  await venue.send(PHONE, own(`<enable xmlns="${NS.push}" jid="push.localhost" node="phone"/>`));
  await venue.send('juliet', enter('juliet'), configure(privateGroup), affiliate('romeo', 'member'));
  await venue.logOut(PHONE);
  venue.world.effects.length = 0;
  let said = 0;
  const scene = {
    venue,
    /** The counts of the notifications, and the data of the events that name Romeo, since the last call. */
    async told() {
      const next = () => [...venue.world.timers.keys()].find((name) => /^(wake|push romeo)/.test(name));
      await venue.world.settle();
      for (let timer = next(); timer !== undefined; timer = next()) {
        venue.world.fire(timer);
        await venue.world.settle();
      }
      const stored = venue.world.effects.splice(0).flatMap((effect) => {
        const { op, json } = ('operation' in effect ? effect.operation : {}) as { op?: string; json: string };
        return op === 'event.append' ? (JSON.parse(json) as { type: string; data: Record<string, string> }) : [];
      });
      const named = stored.filter(({ data }) => data['absent']?.includes(ROMEO));
      return { counts: counts.splice(0), events: named.map(({ type, data }) => ({ event: type, ...data })) };
    },
    async say(to: string, content = '<body>Dinner</body>', by = 'juliet') {
      await venue.send(by, message(to, content, `m${(said += 1)}`));
      return scene.told();
    },
    async restart(changes?: Partial<CoreConfig>) {
      venue.restart(changes);
      await venue.send('juliet', enter('juliet'));
    },
  };
  return scene;
}

const nothing = { counts: [], events: [] };
const missedIn = (conversation: string, count: string) => ({
  counts: [count],
  events: [{ event: 'message.missed', user: ROMEO, conversation }],
});
const archiveIdOf = ({ events }: { events: object[] }): string => (events[0] as { archiveId: string }).archiveId;

test('the count is that of all conversations, and the application is told once of each, also by the next core', async () => {
  const { say, restart } = await open();
  expect(await say(ROMEO)).toMatchObject({ counts: ['1'], events: [{ type: 'chat', from: JULIET, id: 'm1' }] });
  expect(await say(ROMEO)).toEqual({ counts: ['2'], events: [] });
  expect(await say(room)).toMatchObject(missedIn(room, '3'));
  await restart();
  expect([await say(room), await say(room)]).toEqual([nothing, nothing]);
  expect(await say(ROMEO, undefined, 'nurse')).toMatchObject(missedIn('nurse@localhost', '6'));
  expect(await say(ROMEO)).toEqual({ counts: ['7'], events: [] });
});

test('a round counts each message that it stands for', async () => {
  const { venue, say, told } = await open();
  await venue.send('juliet', ...['a', 'b', 'c'].map((id) => message(room, '<body>Dinner</body>', id)));
  await told();
  expect((await say(ROMEO)).counts).toEqual(['4']);
});

test('corrections, markers and invitations are not missed', async () => {
  const { say } = await open();
  for (const content of [
    '<body>Lunch</body><replace xmlns="urn:xmpp:message-correct:0" id="m"/>',
    `<displayed xmlns="${NS.markers}" id="m"/>`,
    `<x xmlns="jabber:x:conference" jid="${room}"/>`,
  ])
    expect((await say(ROMEO, content)).events).toEqual([]);
  expect(await say(ROMEO)).toMatchObject(missedIn(JULIET, '1'));
});

describe.each([false, true])('after a restart: %s', (isRestarted) => {
  const hidden = '<presence><priority>-1</priority></presence>';
  test.each<[string, string, string | undefined, (archiveId: string) => string[]]>([
    ['receives the stored messages', ROMEO, '1', () => ['<presence/>']],
    ['only logs in', ROMEO, undefined, () => [hidden]],
    ['marks the last message', ROMEO, '1', () => [hidden, marker(JULIET, 'm2')]],
    ['marks the first', ROMEO, '2', () => [hidden, marker(JULIET, 'm1')]],
    ['marks an unknown one', ROMEO, undefined, () => [hidden, marker(JULIET, 'm0')]],
    ['marks it in another chat', ROMEO, undefined, () => [hidden, marker('nurse@localhost', 'm2')]],
    ['publishes the first as his position', ROMEO, '2', (id) => [hidden, position(JULIET, id)]],
    ['only logs in', room, undefined, () => ['<presence/>']],
    ['enters', room, '1', () => [join]],
    ['publishes the first as his position', room, isRestarted ? '1' : '2', (id) => [position(room, id)]],
    ['mutes it for a while', room, '1', () => [bookmark(false), bookmark(true)]],
  ])('at his desk he %s of %s; the next is notified with the count %s', async (_what, to, count, stanzas) => {
    const { venue, say, restart } = await open();
    const first = archiveIdOf(await say(to));
    await say(to);
    if (isRestarted) await restart();
    await venue.send(DESK, ...stanzas(first));
    await venue.logOut(DESK);
    const still = to === room ? nothing : { counts: ['3'], events: [] };
    expect(await say(to)).toMatchObject(count === undefined ? still : missedIn(to === room ? room : JULIET, count));
  });
});

test('a phone counts what only the desk has got, until it comes', async () => {
  const { venue, say } = await open();
  await venue.send(DESK, '<presence/>');
  expect([await say(ROMEO), await say(ROMEO)]).toEqual(['1', '2'].map((count) => ({ counts: [count], events: [] })));
  await venue.client(PHONE);
  await venue.logOut(PHONE);
  expect((await say(ROMEO)).counts).toEqual(['1']);
});

test('a notification for what the desk has got stands until he reads it, or the desk is gone', async () => {
  const { venue, say } = await open();
  await venue.send(DESK, join);
  expect([await say(room), await say(room)]).toEqual([{ counts: ['1'], events: [] }, nothing]);
  await venue.send(DESK, marker(room, 'm2'));
  expect([await say(room), await say(room)]).toEqual([{ counts: ['1'], events: [] }, nothing]);
  await venue.logOut(DESK);
  expect(await say(room)).toMatchObject(missedIn(room, '3'));
});

test('a session under another name keeps the phone silent only while it is in the room', async () => {
  const { venue, say } = await open();
  await say(room);
  await venue.send(DESK, join);
  expect(await say(room)).toEqual(nothing);
  await venue.send('romeo/f81d', join);
  expect((await say(ROMEO)).counts).toEqual(['1']);
  await venue.logOut('romeo/f81d');
  expect((await say(room)).counts).toEqual(['2']);
  await venue.send('romeo/c3e7', join, marker(room, 'm4'));
  expect((await say(room)).counts).toEqual(['1']);
});

test('what he has read before its round wakes nobody', async () => {
  const { venue, told } = await open();
  await venue.send(DESK, join);
  for (const id of ['a', 'b']) {
    await venue.send('juliet', message(room, '<body>Dinner</body>', id));
    await venue.send(DESK, marker(room, id));
  }
  expect((await told()).counts).toEqual(['1']);
});

describe.each([ROMEO, room])('a tab is closed with a message for %s on its way', (to) => {
  const conversation = to === room ? room : JULIET;
  const ended = { event: 'session.ended', session: `${ROMEO}/tab`, missed: [conversation] };
  async function lose(types: readonly string[], ...others: string[]) {
    const scene = await open(types, { push: false });
    await scene.venue.send('romeo/tab', '<presence/>', join, acks);
    if (others.length > 0) await scene.venue.send(DESK, '<presence/>', join, ...others);
    expect([await scene.say(to), await scene.say(to)]).toEqual([nothing, nothing]);
    return { ...scene, drop: async (user: string) => ((await scene.venue.client(user)).drop(), scene.told()) };
  }

  test('only the end of its session tells an endpoint that has not asked', async () => {
    const { drop } = await lose(['session.ended']);
    expect((await drop('romeo/tab')).events).toMatchObject([ended]);
  });

  test('one that has asked is told once', async () => {
    const { drop, say } = await lose(['message.missed']);
    expect((await drop('romeo/tab')).events).toMatchObject([{ event: 'message.missed', conversation }]);
    expect(await say(to)).toEqual(nothing);
  });

  test('nobody is told if another client has had it, though that has gone', async () => {
    const { drop, venue } = await lose(asked, '<presence/>');
    await venue.logOut(DESK);
    expect(await drop('romeo/tab')).toEqual(nothing);
  });

  test('a session that sleeps does not put it off', async () => {
    const { drop } = await lose(['session.ended'], sleepy);
    expect(await drop(DESK)).toEqual(nothing);
    expect((await drop('romeo/tab')).events).toMatchObject([ended]);
  });
});

describe.each(['a login replaces its session', 'its session opts out'])('a held message is stored as %s', (cause) => {
  const optOut = '<presence><priority>-1</priority></presence>';
  const endOf = (name: string) => ({ event: 'session.ended', session: `${ROMEO}/${name}`, missed: [JULIET] });
  async function store() {
    const { venue, say, told } = await open(['session.ended'], { push: false });
    const { world } = venue;
    await venue.send('romeo/tab', '<presence/>');
    let tab = await venue.client('romeo/tab');
    const { stream } = world.core.standing().find(({ jid }) => jid === tab.jid)!;
    world.feed({ type: 'stream.congested', stream });
    await say(ROMEO);
    if (cause.includes('login')) {
      tab = await world.logIn('romeo');
      tab.send(own(`<bind xmlns="${NS.bind}"><resource>tab</resource></bind>`));
    }
    tab.send(optOut);
    await world.settle();
    world.feed({ type: 'stream.relieved', stream });
    expect(await told()).toEqual(nothing);
    return { venue, tab, told };
  }

  test('the next end names him, and no later one', async () => {
    const { venue, tab, told } = await store();
    await venue.send(DESK, optOut);
    tab.close();
    expect((await told()).events).toMatchObject([endOf('tab')]);
    await venue.logOut(DESK);
    expect(await told()).toEqual(nothing);
  });

  test('an end does not name him while another client may get it', async () => {
    const { venue, tab, told } = await store();
    await venue.send(DESK, acks, '<presence/>');
    tab.close();
    expect(await told()).toEqual(nothing);
    (await venue.client(DESK)).drop();
    expect((await told()).events).toMatchObject([endOf('desk')]);
  });

  test('nobody is told once a client has received it', async () => {
    const { venue, tab, told } = await store();
    expect(String(await venue.send(DESK, '<presence/>'))).toContain('Dinner');
    await venue.logOut(DESK);
    tab.close();
    expect(await told()).toEqual(nothing);
  });
});

describe.each(['is detached', 'opts out'])('only a detached session can take a message, as its own %s', (cause) => {
  async function hold() {
    const { venue, say, told } = await open(['session.ended'], { push: false });
    const { world } = venue;
    const [enabled] = await venue.send(DESK, sleepy);
    const desk = await venue.client(DESK);
    const isOptOut = cause.includes('opts out');
    if (isOptOut) desk.drop();
    const slow = isOptOut ? await venue.client('romeo/tab') : desk;
    slow.send('<presence/>');
    await world.settle();
    const { stream } = world.core.standing().find(({ jid }) => jid === slow.jid)!;
    world.feed({ type: 'stream.congested', stream });
    await say(ROMEO);
    if (isOptOut) slow.send('<presence><priority>-1</priority></presence>');
    else slow.drop();
    expect(await told()).toEqual(nothing);
    return { world, told, id: enabled!.attrs.id };
  }

  test('the end of that session names him', async () => {
    const { world, told } = await hold();
    world.fire([...world.timers.keys()].find((name) => name.startsWith('session '))!);
    const ended = { event: 'session.ended', session: `${ROMEO}/desk`, missed: [JULIET] };
    expect((await told()).events).toMatchObject([ended]);
  });

  test('nobody is told once it has been resumed, and has acknowledged the message', async () => {
    const { world, told, id } = await hold();
    const desk = await world.logIn('romeo');
    desk.send(`<resume xmlns="urn:xmpp:sm:3" previd="${id}" h="0"/>`);
    const stanzas = (await all(desk)).filter(({ name }) => ['message', 'presence', 'iq'].includes(name));
    expect(String(stanzas)).toContain('Dinner');
    desk.send(`<a xmlns="urn:xmpp:sm:3" h="${stanzas.length}"/>`);
    desk.close();
    expect(await told()).toEqual(nothing);
    expect(world.core.standing().map(({ jid }) => jid)).not.toContain(`${ROMEO}/desk`);
  });
});

test('an end does not list a message that came after its session had opted out', async () => {
  const { venue, say, told } = await open(['session.ended'], { push: false });
  await venue.send(DESK, '<presence><priority>-1</priority></presence>');
  await say(ROMEO);
  await venue.logOut(DESK);
  expect(await told()).toEqual(nothing);
});

test.each<[string, string[]]>([
  ['leaves', [leave]],
  ['removes the bookmark', [item('retract', NS.bookmarks, room)]],
])('when he %s at his desk, the end of a sleeping session does not bring him back', async (what, stanzas) => {
  const { venue, say } = await open();
  await venue.send(PHONE, join, sleepy);
  (await venue.client(PHONE)).drop();
  await venue.send(DESK, ...(what === 'leaves' ? [] : [bookmark(true)]), join, ...stanzas);
  await venue.logOut(DESK);
  if (what !== 'leaves') expect(await say(room)).toEqual(nothing);
  (await venue.world.connect('romeo', 'phone')).close();
  expect(await say(room)).toEqual(nothing);
  await venue.send(DESK, join);
  await venue.logOut(DESK);
  expect(await say(room)).toMatchObject(missedIn(room, '1'));
});

describe.each(['at once', 'after a restart'])('a script enters and leaves %s', (when) => {
  const push = own(`<enable xmlns="${NS.push}" jid="push.localhost" node="tablet"/>`);
  /** A session, from its login to its logout. */
  type Visit = [user: string, ...stanzas: string[]];
  test.each<[string, number, ...Visit[]]>([
    ['has stayed until its logout', 1, [PHONE, join]],
    ['has become unavailable', 1, [PHONE, '<presence/>', join, '<presence type="unavailable"/>']],
    ['has stayed, and a tablet has left', 1, [PHONE, join], ['romeo/tablet', push, join, leave]],
    ['has stayed, as has a tablet that got push later', 2, [PHONE, join], ['romeo/tablet', join, push]],
    ['has never entered', 0],
    ['has left', 0, [PHONE, join], [PHONE, join, leave]],
    ['has not entered in its last session', 0, [PHONE, join], [PHONE, '<presence/>']],
    ['has stayed, but the room is muted', 0, [PHONE, join], [DESK, bookmark(false)]],
    ['has stayed, but the bookmark is removed', 0, [PHONE, bookmark(true), join, item('retract', NS.bookmarks, room)]],
  ])('his phone %s: %i devices are woken', async (_what, woken, ...visits) => {
    const { venue, say, restart } = await open();
    const script: Visit = ['romeo/script', join, leave];
    for (const visit of [...visits, script, script]) {
      if (visit === script && when !== 'at once') await restart();
      await venue.send(...visit);
      await venue.logOut(visit[0]);
    }
    const { counts, events } = await say(room);
    expect([counts.length, events.length]).toEqual([woken, Math.min(woken, 1)]);
  });
});

test('a phone that sleeps in the room follows it after a script and a crash; its logins write nothing', async () => {
  const { venue, say, restart } = await open();
  await venue.send(PHONE, join, sleepy);
  (await venue.client(PHONE)).drop();
  await venue.send('romeo/script', join, leave);
  await restart();
  expect(await say(room)).toMatchObject(missedIn(room, '1'));
  await venue.send(PHONE, join);
  await venue.logOut(PHONE);
  expect(JSON.stringify(venue.world.effects)).not.toContain('<followed');
});

const registration = (content: string, to = FAR): string =>
  `<iq id="r" type="set" to="${to}"><query xmlns="${NS.register}">${content}</query></iq>`;
const offline = (value: number): string =>
  `<x xmlns="${NS.dataForms}" type="submit">`
  + `<field var="{http://tigase.org/protocol/muc}offline"><value>${value}</value></field></x>`;
const request = registration(offline(1));

test.each([
  [[request], [missedIn(FAR, '1'), nothing]],
  [
    [request, bookmark(false, FAR)],
    [missedIn(FAR, '1'), nothing],
  ],
  [[registration(offline(1), 'another@push.localhost')], [nothing]],
  [[request, registration(offline(0))], [nothing]],
  [[request, registration('<remove/>')], [nothing]],
  [[bookmark(true, FAR), request, item('retract', NS.bookmarks, FAR)], [nothing]],
  [[bookmark(true, FAR)], [missedIn(FAR, '1'), nothing]],
  [[bookmark(false, FAR)], [nothing, nothing]],
  [[], [nothing, nothing]],
])('a room elsewhere wakes him once, and only with a bookmark or at his request: %#', async (stanzas, expected) => {
  const { venue, told, restart } = await open();
  await venue.send(DESK, ...stanzas);
  await venue.logOut(DESK);
  await restart();
  for (const each of expected) {
    const element = new Element('message', { from: `${FAR}/paris`, to: ROMEO, type: 'groupchat' });
    venue.world.feed({ type: 'stanza.submitted', element: element.c('body').t('Dinner').root() });
    expect(await told()).toMatchObject(each);
  }
});

test('a conversation is forgotten after a week', async () => {
  const { venue, say } = await open();
  await say(ROMEO);
  venue.world.now += 8 * 86_400_000;
  expect(await say(ROMEO)).toMatchObject(missedIn(JULIET, '1'));
});

test.each([
  ['1,000 conversations with other domains are kept, and displace no other', 'push.localhost', '1002'],
  ['all conversations within the server are kept', 'localhost', '1012'],
])('%s, across a restart', async (_, domain, count) => {
  const { venue, say, told, restart } = await open(asked, { offlineLimit: 2_000 });
  await say(ROMEO);
  for (let sender = 0; sender < 1_010; sender += 1) {
    const element = new Element('message', { from: `${sender}@${domain}`, to: ROMEO, type: 'chat' });
    venue.world.now += 5_000;
    venue.world.feed({ type: 'stanza.submitted', element: element.c('body').t('Dinner').root() });
  }
  await told();
  await restart();
  const { counts, events } = await say(ROMEO);
  expect([counts.at(-1), events.length]).toEqual([count, 0]);
});

test('a document with all conversations becomes rows, and its notifications stand', async () => {
  const { venue, say, restart } = await open(asked);
  const [store, account] = [venue.world.store, bare(ROMEO)];
  const read = () => store.perform({ op: 'missed.read', account, limit: 9 });
  await say(room);
  const { rows } = await read();
  await store.perform({ op: 'missed.write', account, rows: rows.map(([key]) => [key, null]) });
  const document = new Element('missed', { xmlns: missedDocument.space, account });
  const xml = String(document.t(`[${rows.map(([, state]) => state).join()}]`));
  await store.perform({ op: 'document.write', account, ...missedDocument, xml });
  await restart();
  expect(await say(ROMEO)).toMatchObject(missedIn(JULIET, '2'));
  const stored = await read();
  expect([stored.rows.length, stored.document]).toEqual([2, null]);
  await restart();
  expect(await say(room)).toEqual(nothing);
});

test('chat between connected clients steps no machine, and touches no document', async () => {
  const { venue } = await open();
  await venue.send(PHONE, '<presence/>', join);
  const machines = new Set<string>();
  venue.world.core.observe({ onTransition: ({ machine }) => machines.add(machine) });
  venue.world.effects.length = 0;
  await venue.send('juliet', message(ROMEO, '<body>Dinner</body>'), message(room, '<body>Dinner</body>'));
  await venue.send(PHONE, marker(JULIET, 'x'));
  expect(venue.world.effects.filter((each) => each.type === 'send' && each.xml.includes('Dinner'))).not.toEqual([]);
  expect(machines.has('missed')).toBe(false);
  expect(JSON.stringify(venue.world.effects)).not.toMatch(/urn:waystate:missed|missed\.(read|write)/);
});

const retract = (id: string): string => `<retract xmlns="${NS.retraction}" id="${id}"/>`;

describe.each([
  [ROMEO, JULIET],
  [room, room],
])('a retraction to %s', (to, conversation) => {
  test('of all that is missed has the next message notified, also by the next core', async () => {
    const { say, restart } = await open();
    await say(to, `<body>Dinner</body><origin-id xmlns="${NS.stanzaIds}" id="first"/>`);
    await say(to);
    for (const id of ['m2', 'first']) expect(await say(to, retract(id))).toEqual(nothing);
    await restart();
    expect(await say(to)).toMatchObject(missedIn(conversation, '1'));
  });

  test('of a part lowers the count once, and the notification stands for the rest', async () => {
    const { say } = await open();
    for (const content of [undefined, undefined, retract('m2'), retract('m2'), retract('unknown')])
      await say(to, content);
    expect((await say(to)).events).toEqual([]);
    expect((await say(ROMEO, undefined, 'nurse')).counts).toEqual(['3']);
  });

  test('of more messages than have names has the next one notified', async () => {
    const { say } = await open();
    for (let n = 1; n <= 18; n += 1) await say(to);
    for (let n = 18; n >= 3; n -= 1) await say(to, retract(`m${n}`));
    expect((await say(to)).events).toHaveLength(1);
  });
});

test("a retraction that overtakes its message's round leaves no notification", async () => {
  const { venue, say, told } = await open();
  for (const id of ['a', 'b'])
    await venue.send('juliet', message(room, '<body>Oops</body>', id), message(room, retract(id)));
  expect((await told()).events).not.toContainEqual(expect.objectContaining({ id: 'b' }));
  expect(await say(room)).toMatchObject(missedIn(room, '1'));
});

test('after a burst whose last message is retracted, the application is told of the next', async () => {
  const { venue, say, told } = await open();
  const text = (id: string): string => message(room, '<body>Oops</body>', id);
  await venue.send('juliet', text('a'), message(room, retract('a')), text('b'), text('c'), message(room, retract('c')));
  await told();
  expect((await say(room)).events).toHaveLength(1);
});

test.each([
  ['her removal', affiliate('romeo', 'none')],
  ['her ban', affiliate('romeo', 'outcast')],
  ['its destruction', `<iq id="d" type="set" to="${room}"><query xmlns="${NS.mucOwner}"><destroy/></query></iq>`],
])("a group leaves a member's stored count with %s", async (_, request) => {
  const { venue, say, restart } = await open();
  await say(room);
  await venue.send('juliet', request);
  await restart();
  expect((await say(ROMEO)).counts).toEqual(['1']);
});
