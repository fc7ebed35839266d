/** Why a route was closed, and why one does not see another online: each cause and each reason, told from what a real
 *  core has done. @module */
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { defaultFederation } from '../../../../src/core/config/config.ts';
import { listOf, openedOf, queryOf } from '../../../../src/inspector/views/view.ts';
import { peopleLike, seenBy, watchersOf } from '../../../../src/inspector/views/people.ts';
import { Recorder, recorderLimits } from '../../../../src/inspector/record/recorder.ts';
import type { RecorderLimits } from '../../../../src/inspector/record/recorder.ts';
import { visibilityOf } from '../../../../src/inspector/views/sight.ts';
import { closingOf } from '../../../../src/inspector/views/closing.ts';
import type { Reason } from '../../../../src/inspector/views/reason.ts';
import { reasonsOf } from '../../../../src/inspector/views/why.ts';
import { Component } from '../../../support/world/component.ts';
import { Federated } from '../../../support/world/federated.ts';
import { InProcess } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const muc = '<x xmlns="http://jabber.org/protocol/muc"/>';
const ownPresence = '<x xmlns="http://jabber.org/protocol/muc#user"><status code="110"/></x>';
const named = (steps: readonly Reason[]): readonly string[] => steps.map(({ step, verdict, text }) => `${step}${verdict === undefined ? '' : ` ${verdict}`}: ${text}`);

describe('why a route was closed', () => {
  const rooms = 'rooms.mantua.test';
  let net: Federated;
  let here: InProcess;
  let there: InProcess;
  let service: Component;
  let recorder: Recorder;
  let juliet: Client;

  /** @param limits of what is kept */
  async function begin(limits: Partial<RecorderLimits> = {}): Promise<void> {
    net = new Federated();
    const around = (core: Recorder['core']): Recorder['core'] => (recorder = new Recorder(core, { keepBodies: false }, { ...recorderLimits, ...limits })).core;
    here = net.add({ domain: 'verona.test', certified: ['verona.test'], config: { drainingLimit: 1 }, around });
    there = net.add({ domain: 'mantua.test', certified: ['mantua.test', rooms], config: { components: [{ domain: rooms, secret: 's' }] } });
    service = new Component(there, rooms, 's');
    for (const name of ['juliet', 'romeo']) await here.account(name);
    juliet = await here.connect('juliet', 'balcony');
    recorder.begin(0);
  }
  beforeEach(() => begin());
  afterEach(async () => {
    await here.dispose();
    await there.dispose();
  });

  const occupant = `verona@${rooms}/jules`;
  const room = `verona@${rooms}`;
  async function enter(): Promise<void> {
    juliet.send(`<presence to="${occupant}">${muc}</presence>`);
    await net.settle();
    service.say(`<presence from="${occupant}" to="juliet@verona.test/balcony">${ownPresence}</presence>`);
    await net.settle();
  }
  async function leave(): Promise<void> {
    service.say(`<presence from="${occupant}" to="juliet@verona.test/balcony" type="unavailable">${ownPresence}</presence>`);
    await net.settle();
  }
  function closing(): readonly Reason[] {
    const subject = [...recorder.roll.subjects].find(({ name, kind }) => kind === 'session' && name === 'juliet@verona.test/balcony');
    return subject === undefined ? [] : closingOf(subject);
  }
  const steps = (step: string): readonly string[] => closing().filter((reason) => reason.step === step).map(({ text }) => text);

  test('a session whose client is away goes on, with what waits for it, until it comes back or its time is over (XEP-0198 §5)', async () => {
    const session = (): unknown => {
      const subject = [...recorder.roll.subjects].filter(({ kind, name, isOver }) => kind === 'session' && !isOver && name.startsWith('juliet@')).at(-1);
      recorder.count();
      return subject === undefined ? 'over' : [subject.states.get('session'), subject.states.get('acknowledged'), recorder.waiting.get(subject)];
    };
    juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/>');
    const enabled = await juliet.next();
    juliet.drop();
    expect(session()).toEqual(['detached', 'waiting', 1]);
    expect(closing().map(({ step }) => step)).toEqual(['cause', 'session']);
    juliet = await here.logIn('juliet');
    juliet.send(`<resume xmlns="urn:xmpp:sm:3" h="1" previd="${enabled === 'closed' ? '' : enabled.attrs['id']}"/>`);
    await juliet.next();
    expect(session()).toEqual(['resumable', 'counting', undefined]);
    juliet.drop();
    for (const timer of [...here.timers.keys()]) if (timer.startsWith('session')) here.fire(timer);
    expect(session()).toBe('over');
    expect([...recorder.roll.subjects].flatMap((subject) => closingOf(subject)).map(({ text }) => text)).toContain('The client did not resume the session in time. First, the server delivered the unacknowledged messages elsewhere.');
  });

  test.each([
    ['after a cut', true, ['The connection was lost, without a closing tag.']],
    ['over an open stream', false, []],
  ])('a session that is resumed %s is in one row, and counts once', async (_, isCut, cause) => {
    const rows = (q: string) => listOf(recorder, queryOf(new URLSearchParams({ kind: 'session', q })));
    juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/><presence to="nurse@verona.test"/>');
    const enabled = await juliet.next();
    const before = rows('juliet@ route:open').rows;
    if (isCut) juliet.drop();
    juliet = await here.logIn('juliet');
    juliet.send(`<resume xmlns="urn:xmpp:sm:3" h="1" previd="${enabled === 'closed' ? '' : enabled.attrs['id']}"/>`);
    await net.settle();
    expect(rows('juliet@ route:').rows.map(({ states }) => states)).toEqual([{ ...before[0]?.states, acknowledged: 'counting' }]);
    expect(rows('juliet@').facets).not.toContainEqual(expect.objectContaining({ state: 'route:detached' }));
    expect(rows('juliet@').facets).toContainEqual({ state: 'presence:available', count: 1 });
    expect(closing().map(({ text }) => text)).toEqual([...cause, 'The client has resumed the session on another stream.']);
  });

  test('a lost session that a new login replaces is shown as ended', async () => {
    juliet.send('<enable xmlns="urn:xmpp:sm:3" resume="true"/><presence/>');
    juliet.drop();
    juliet = await here.connect('juliet', 'balcony');
    const { rows } = listOf(recorder, queryOf(new URLSearchParams({ kind: 'session', q: 'juliet@' })));
    expect(rows.map(({ states }) => states['route']).sort()).toEqual(['closed', 'open']);
  });

  test('while the stream goes on there is nothing to say', async () => {
    juliet.send('<presence/>');
    await net.settle();
    expect(closing()).toEqual([]);
  });

  test('the closing tag of an available client with nothing owed: every step, with its section', async () => {
    juliet.send('<presence/>');
    juliet.close();
    await net.settle();
    expect(named(closing())).toEqual([
      'cause: The client closed its stream.',
      'session: The session ends in order. Its route accepts no new messages, but still delivers the answers that the client is waiting for.',
      'presence: Its unavailable presence went to the client itself first, then to the user\'s other resources and to the subscribers.',
      'owed: The client was not waiting for the last presence of any room.',
      'route: The client was not waiting for any answer, so the route closed at once.',
      'stream: Then the server sent the closing tag.',
    ]);
    expect(closing().map(({ spec }) => spec)).toEqual(['RFC 6120 §4.4, DESIGN D5', 'RFC 6121 §4.5.2, DESIGN D5', 'RFC 6121 §4.5.2', 'XEP-0045 §7.14, DESIGN D5', 'RFC 6120 §4.4, DESIGN D5', 'RFC 6120 §4.4, DESIGN D5']);
  });

  const causes: readonly (readonly [string, () => void | Promise<void>, cause: string, route: string])[] = [
    ['the connection is lost', () => juliet.drop(), 'The connection was lost, without a closing tag.', 'Nothing can be delivered any more, so the route closed at once.'],
    ['the client breaks a rule', () => juliet.send('<nonsense/>'), 'The server ended the stream with the error unsupported-stanza-type.', 'The client was not waiting for any answer, so the route closed at once.'],
    ['the server stops', () => here.feed({ type: 'server.stopping' }), 'The server is stopping.', 'The client was not waiting for any answer, so the route closed at once.'],
    ['the full JID is bound anew', async () => void (await here.connect('juliet', 'balcony')), 'Conflict: another stream has bound the same full JID, and the newer one wins.', 'The full JID has a new route, so the route closed at once.'],
  ];
  test.each(causes)('what ended it: %s', async (_title, end, cause, route) => {
    const first = [...recorder.roll.subjects].find(({ name }) => name === 'juliet@verona.test/balcony');
    await end();
    await net.settle();
    const all = first === undefined ? [] : closingOf(first);
    expect(all.find(({ step }) => step === 'cause')?.text).toBe(cause);
    expect(all.find(({ step }) => step === 'route')?.text).toBe(route);
    expect(all.filter(({ spec }) => spec === '')).toEqual([]);
  });

  test('who never logged in had no route', () => {
    const stream = here.open();
    here.feed({ type: 'stream.lost', stream });
    const subject = recorder.roll.get(`session ${stream}`);
    expect(subject === undefined ? [] : named(closingOf(subject))).toEqual(['cause: The connection was lost, without a closing tag.', 'route: The client had not bound a resource, so there was no route to close.']);
  });

  test('a room that answers settles what was owed, and until then it is said who is waited for (DESIGN D5)', async () => {
    await enter();
    juliet.close();
    await net.settle();
    expect([steps('owed'), steps('route')]).toEqual([[`The client was waiting for the last presence of ${room}.`], [`The route is draining: it waits for ${room}, until the deadline at the latest (drainTimeoutMs).`]]);
    expect(steps('presence')[1]).toBe(`The server sent unavailable presence to everybody who had received directed presence: ${occupant}.`);
    await leave();
    expect([steps('settled'), steps('route')]).toEqual([[`${room} has confirmed that the occupant has left.`], ['That was the last answer, so the route closed.']]);
    expect(closing().find(({ step }) => step === 'settled')?.spec).toBe('XEP-0045 §7.14');
  });

  test('a leave that comes back as an error: the server speaks for the room at once', async () => {
    await enter();
    juliet.close();
    await net.settle();
    const addresses = `from="${occupant}" to="juliet@verona.test/balcony"`;
    const condition = '<remote-server-not-found xmlns="urn:ietf:params:xml:ns:xmpp-stanzas"/>';
    service.say(`<presence ${addresses} type="error"><error type="cancel">${condition}</error></presence>`);
    await net.settle();
    expect([steps('settled'), steps('route')]).toEqual([
      [`The leave came back as an error, so the server sent the last presence on behalf of ${room}.`],
      ['That was the last answer, so the route closed.'],
    ]);
  });

  test('a room that was left before is not waited for', async () => {
    await enter();
    juliet.send(`<presence to="${occupant}" type="unavailable"/>`);
    await leave();
    juliet.close();
    await net.settle();
    expect(steps('owed')).toEqual(['The client was not waiting for the last presence of any room.']);
  });

  test('a room that does not answer: at the deadline the server speaks in its name (status 333)', async () => {
    await enter();
    juliet.close();
    await net.settle();
    here.fire([...here.timers.keys()].find((timer) => timer.startsWith('route ')) ?? '');
    await net.settle();
    expect([steps('settled'), steps('route')]).toEqual([[], [`The deadline had passed (drainTimeoutMs). The server sent the last presence on behalf of ${room}, with status 333, and closed the route.`]]);
  });

  test('more drain than may: the oldest is told in the rooms\' names', async () => {
    await enter();
    const romeo = await here.connect('romeo', 'orchard');
    romeo.send(`<presence to="verona@${rooms}/r">${muc}</presence>`);
    await net.settle();
    juliet.close();
    romeo.close();
    await net.settle();
    expect(steps('route')[0]).toMatch(/^Too many routes were draining \(drainingLimit\), and this was the oldest\. The server sent the last presence on behalf of verona@/);
  });

  test('the connection that is lost while the route drains leaves the room\'s word unheard', async () => {
    await enter();
    juliet.close();
    await net.settle();
    juliet.drop();
    await net.settle();
    expect(steps('route')[0]).toBe(`Nothing can be delivered any more, so the route closed at once, without the last presence of ${room}.`);
  });

  test('a room that was entered before anybody looked is known too', async () => {
    await enter();
    recorder.end();
    recorder.begin(0);
    juliet.close();
    await net.settle();
    expect(steps('owed')).toEqual([`The client was waiting for the last presence of ${room}.`]);
  });

  test('where the beginning was dropped it says so, and does not guess', async () => {
    await here.dispose();
    await there.dispose();
    await begin({ entries: 2 });
    juliet.send('<presence/>');
    juliet.close();
    await net.settle();
    expect(steps('cause')[0]).toMatch(/^The cause is unknown, because the inspector has dropped \d+ earlier steps\.$/);
  });

  test('what waits for the store is counted when a page looks, and sorts the list (RFC 6120 §10.1)', async () => {
    recorder.end();
    here.isStoreHeld = true;
    juliet.send('<message to="romeo@verona.test" type="chat"><body>o</body></message><presence/><presence/>');
    recorder.begin(0);
    const rows = (query: string): unknown => listOf(recorder, queryOf(new URLSearchParams(query))).rows.map(({ name, waiting }) => [name, waiting]);
    expect(rows('kind=session&sort=waiting')).toEqual([['juliet@verona.test/balcony', 2]]);
    const before = recorder.version;
    recorder.count();
    expect(recorder.version).toBe(before);
    await here.releaseStore();
    await net.settle();
    recorder.count();
    expect([recorder.version > before, rows('kind=session')]).toEqual([true, [['juliet@verona.test/balcony', 0]]]);
  });
});

describe('why one does not see another online', () => {
  let world: InProcess;
  let recorder: Recorder;
  let romeo: Client;
  let juliet: Client;
  beforeEach(async () => {
    const config = { federation: { ...defaultFederation, deny: ['denied.test'] } };
    world = new InProcess({ config, around: (core) => (recorder = new Recorder(core, { keepBodies: false })).core });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    romeo = await world.connect('romeo', 'orchard');
    juliet = await world.connect('juliet', 'balcony');
    recorder.begin(0);
  });
  afterEach(() => world.dispose());

  async function says(client: Client, ...xml: readonly string[]): Promise<void> {
    for (const each of xml) {
      client.send(each);
      await world.settle();
    }
  }
  /** Juliet is subscribed to Romeo, and he to her. */
  async function befriend(): Promise<void> {
    await says(juliet, '<presence/>', '<presence to="romeo@localhost" type="subscribe"/>');
    await says(romeo, '<presence/>', '<presence to="juliet@localhost" type="subscribed"/>');
    await says(romeo, '<presence to="juliet@localhost" type="subscribe"/>');
    await says(juliet, '<presence to="romeo@localhost" type="subscribed"/>');
  }
  const list = (action: string, items: string): string => `<iq type="set" id="${action}"><query xmlns="jabber:iq:privacy"><list name="l">${items}</list></query></iq><iq type="set" id="d${action}"><query xmlns="jabber:iq:privacy"><default name="l"/></query></iq>`;
  const denied = (kind: string, jid: string): string => list(kind, `<item type="jid" value="${jid}" action="deny" order="7"><${kind}/></item>`);

  const cases: readonly (readonly [string, () => Promise<void>, 'yes' | 'no' | 'unknown', step: string, text: string])[] = [
    ['both are there and subscribed', befriend, 'yes', 'subscription yes', 'In the roster of romeo@localhost, juliet@localhost is subscribed to its presence (both).'],
    ['he is not connected', async () => { await befriend(); romeo.close(); await world.settle(); }, 'no', 'connected no', 'romeo@localhost has no connected resource.'],
    ['he has sent no presence', () => says(juliet, '<presence/>'), 'no', 'presence no', 'romeo@localhost/orchard is not available: it has sent no presence, or has become unavailable. It still receives messages.'],
    ['his roster is not in memory', () => says(juliet, '<presence/>'), 'no', 'subscription unknown', 'The roster of romeo@localhost is not in memory. The server loads it when a resource becomes available or requests it.'],
    ['he has gone unavailable', async () => { await befriend(); await says(romeo, '<presence type="unavailable"/>'); }, 'no', 'presence no', 'romeo@localhost/orchard is not available: it has sent no presence, or has become unavailable. It still receives messages.'],
    ['he is invisible', async () => { await befriend(); await says(romeo, '<iq type="set" id="i"><invisible xmlns="urn:xmpp:invisible:1"/></iq>', '<presence/>'); }, 'no', 'presence no', 'romeo@localhost/orchard is in invisible mode, so the server broadcasts its presence to nobody.'],
    ['a negative priority has no part in it', async () => { await befriend(); await says(romeo, '<presence><priority>-1</priority></presence>'); }, 'yes', 'presence yes', 'romeo@localhost/orchard is available, with priority -1; the priority affects only messages, not presence.'],
    ['she is not subscribed', async () => { await says(juliet, '<presence/>'); await says(romeo, '<presence/>'); }, 'no', 'subscription no', 'In the roster of romeo@localhost, juliet@localhost is not subscribed to its presence (none).'],
    ['she has asked, and has no answer', async () => { await says(romeo, '<presence/>'); await says(juliet, '<presence/>', '<presence to="romeo@localhost" type="subscribe"/>'); }, 'no', 'subscription no', 'juliet@localhost has asked romeo@localhost for a subscription, but has no answer yet (nonePendingIn).'],
    ['he has told her directly', async () => { await says(juliet, '<presence/>'); await says(romeo, '<presence to="juliet@localhost"/>'); }, 'yes', 'directed yes', 'romeo@localhost/orchard has sent directed presence to juliet@localhost.'],
    ['he has withdrawn from her directly', async () => { await befriend(); await says(romeo, '<presence to="juliet@localhost" type="unavailable"/>'); }, 'no', 'directed no', 'romeo@localhost/orchard has sent directed unavailable presence to juliet@localhost.'],
    ['his privacy list keeps it from her', async () => { await befriend(); await says(romeo, denied('presence-out', 'juliet@localhost')); }, 'no', 'lists no', 'romeo@localhost/orchard: item 7 of its privacy list hides its presence from juliet@localhost.'],
    ['he has blocked her', async () => { await befriend(); await says(romeo, '<iq type="set" id="b"><block xmlns="urn:xmpp:blocking"><item jid="juliet@localhost"/></block></iq>'); }, 'no', 'lists no', 'romeo@localhost/orchard: the block list hides its presence from juliet@localhost.'],
    ['her privacy list stops what comes from his resource', async () => { await befriend(); await says(juliet, denied('presence-in', 'romeo@localhost/orchard')); }, 'no', 'lists no', 'juliet@localhost/balcony: item 7 of its privacy list blocks presence from romeo@localhost/orchard.'],
    ['she has sent no presence herself', async () => { await befriend(); await says(juliet, '<presence type="unavailable"/>'); }, 'no', 'watcher no', 'juliet@localhost/balcony is not available, and presence that is sent to an account goes only to available resources.'],
    ['she is not connected', async () => { await befriend(); juliet.close(); await world.settle(); }, 'no', 'watcher no', 'juliet@localhost has no connected resource that could receive presence.'],
  ];
  test.each(cases)('%s', async (_title, prepare, answer, step, text) => {
    await prepare();
    const found = seenBy(recorder, 'juliet@localhost', 'romeo@localhost');
    expect(named(found?.steps ?? [])).toContain(`${step}: ${text}`);
    expect(found?.answer).toBe(answer);
    expect(found?.steps.filter(({ spec, step: of }) => spec === '' && of !== 'sent')).toEqual([]);
  });

  test.each([
    ['another server', 'romeo@mantua.test', 'no', 'In its own roster, juliet@localhost is not subscribed to romeo@mantua.test (none), so it does not get that presence when it comes online.'],
    ['a server that is not spoken with', 'romeo@denied.test', 'no', 'This server does not connect with the server of romeo@denied.test.'],
    ['a room', 'verona@rooms.localhost/romeo', 'unknown', 'verona@rooms.localhost/romeo is not an account. The service of its domain, such as the rooms, decides who sees whom.'],
  ])('of %s it is said who knows', async (_title, contact, answer, text) => {
    await says(juliet, '<presence/>');
    const found = seenBy(recorder, 'juliet@localhost', contact);
    expect([found?.answer, found?.steps.some((step) => step.text === text)]).toEqual([answer, true]);
  });

  test('the state of the link is told where one of them is on another server, and what waits for it', async () => {
    await says(juliet, '<presence/>', '<presence to="romeo@mantua.test" type="subscribe"/>');
    const found = seenBy(recorder, 'juliet@localhost', 'romeo@mantua.test');
    expect(named(found?.steps ?? [])).toContain('link unknown: The link to the other server is opening: 1 stanza waits for it.');
    // A page that comes later has the link from the start.
    recorder.end();
    recorder.begin(0);
    const rows = (kind: string): unknown => listOf(recorder, queryOf(new URLSearchParams({ kind, sort: 'waiting' }))).rows.map(({ name, waiting, states }) => [name, waiting, states]);
    expect([rows('link'), rows('account')]).toEqual([[['localhost → mantua.test', 1, { link: 'opening.connecting' }]], [['juliet@localhost', 0, { 'subscription romeo@mantua.test': 'nonePendingOut' }]]]);
  });

  test('what she was seen to be sent counts where the rest is not known', () => {
    const party = { jid: '', bare: '', exists: undefined, subscription: undefined, isUnshown: false, resources: [] } as const;
    const sight = { watcher: { ...party, jid: 'juliet@localhost', home: 'elsewhere' }, contact: { ...party, jid: 'romeo@mantua.test', home: 'elsewhere' }, link: undefined } as const;
    expect([undefined, 'available' as const, 'unavailable' as const].map((sent) => visibilityOf(sight, sent).answer)).toEqual(['unknown', 'yes', 'no']);
  });

  test('a session that is open on a page shows what it was sent', async () => {
    recorder.open([...recorder.roll.subjects].find(({ name }) => name === 'juliet@localhost/balcony')?.key ?? '');
    await befriend();
    const last = (): string | undefined => seenBy(recorder, 'juliet@localhost', 'romeo@localhost')?.steps.at(-1)?.text;
    expect(last()).toBe('The last recorded presence from romeo@localhost to juliet@localhost is available.');
    await says(romeo, '<presence type="unavailable"/>');
    expect(last()).toBe('The last recorded presence from romeo@localhost to juliet@localhost is unavailable.');
    await says(romeo, `<presence id=" type='unavailable'"/>`);
    expect(last()).toBe('The last recorded presence from romeo@localhost to juliet@localhost is available.');
  });

  test('who may see somebody, and who is there to be asked about', async () => {
    await befriend();
    expect(watchersOf(recorder, 'romeo@localhost/orchard').map(({ jid, answer }) => [jid, answer])).toEqual([['juliet@localhost', 'yes']]);
    expect([peopleLike(recorder.core, 'JUL'), peopleLike(recorder.core, 'nobody')]).toEqual([['juliet@localhost'], []]);
  });

  test.each(['', '@', 'juliet@', 'long', '__proto__@@'])('what is no address is not answered: %j', (name) => {
    const address = name === 'long' ? `${'a'.repeat(4000)}@localhost` : name;
    expect(seenBy(recorder, address, 'romeo@localhost')).toBeUndefined();
    expect(seenBy(recorder, 'romeo@localhost', address)).toBeUndefined();
  });
});

describe('messages: found by their fields, with where they went', () => {
  test('words ask of one field; fates and states are counted, and one of several chosen', async () => {
    let recorder: Recorder | undefined;
    const world = new InProcess({ around: (core) => (recorder = new Recorder(core, { keepBodies: false })).core });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    const romeo = await world.connect('romeo', 'orchard');
    await world.connect('juliet', 'balcony');
    if (recorder === undefined) throw new Error('there is no recorder');
    const looking = recorder;
    looking.begin(0);
    romeo.send('<message to="juliet@localhost" type="chat" id="romeo"><body>o</body></message><message to="nobody@localhost" type="chat" id="b"><body>o</body></message>');
    await world.settle();
    const asked = (query: string): ReturnType<typeof listOf> => listOf(looking, queryOf(new URLSearchParams(query)));
    const ids = (q: string): readonly string[] => asked(`kind=message&q=${q}`).messages.map(({ id, to }) => `${id} ${to}`);
    expect(ids('id:romeo')).toEqual(['romeo juliet@localhost']);
    expect(ids('from:romeo+to:nobody')).toEqual(['b nobody@localhost']);
    expect(ids('fate:bounced+id:b')).toEqual(['b nobody@localhost']);
    expect(ids('from:juliet')).toEqual([]);
    expect(asked('kind=message&state=fate:bounced').facets).toEqual(expect.arrayContaining([{ state: 'fate:delivered', count: 1 }, { state: 'fate:bounced', count: 1 }]));
    expect(asked('kind=message&state=fate:bounced').messages.map(({ fate }) => fate)).toEqual(['bounced']);
    const [message] = asked('kind=message&q=id:romeo').messages;
    expect(message?.stops.map(({ name, part }) => [part, name])).toEqual([['sender', 'romeo@localhost/orchard'], ['receiver', 'juliet@localhost/balcony']]);
    expect([asked(`open=message+${message?.n}`).message, asked('open=message+999').message]).toEqual([message, null]);
    expect(asked('state=presence:connected&state=route:closed').matched).toBe(0);
    expect(asked('state=presence:connected&state=presence:available&state=route:open').matched).toBe(2);
    const opened = openedOf(looking, message?.stops[0]?.key ?? '', 0);
    expect(opened?.closing).toEqual([]);
    await world.dispose();
  });
});

test('a message says who has copies of it, and where it can be read later (XEP-0280 §6.1, XEP-0313 §3.5)', async () => {
  let recorder: Recorder | undefined;
  const world = new InProcess({ config: { archive: {} }, around: (core) => (recorder = new Recorder(core, { keepBodies: false })).core });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const [phone, , romeo, orchard] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'laptop'), await world.connect('romeo', 'street'), await world.connect('romeo', 'orchard')];
  for (const client of [phone, orchard]) client.send('<iq id="c" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq>');
  recorder?.begin(0);
  romeo.send('<message id="m" to="juliet@localhost/laptop" type="chat"><body>Lady</body></message>');
  await world.settle();
  const [entry] = recorder?.messages.ring.items.slice(-1) ?? [];
  expect(entry && named(reasonsOf(entry)).slice(-3)).toEqual([
    'fate: Delivered to juliet@localhost/laptop.',
    'copies: Copied to romeo@localhost/orchard, juliet@localhost/phone: connected clients of both sides that asked for copies.',
    expect.stringMatching(/^archive: Archived for juliet@localhost as \w+-\w+: each client of this account can read it later\.$/),
  ]);
  await world.dispose();
});
