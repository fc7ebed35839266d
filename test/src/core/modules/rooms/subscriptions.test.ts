/** Subscriptions to rooms (MUC/Sub), by what clients read. Not here: processes and stores
 *  (test/system/backend/subscriptions.long.test.ts). @module */
import { Element, parse } from 'ltx';
import { describe, expect, test } from 'vitest';
import { publishedMessageIn } from '../../../../../properties/random/world/copies.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import type { Feature } from '../../../../../src/core/kernel/feature.ts';
import { accountsIn, sharingIn } from '../../../../../src/core/store/shared-operations.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import * as to from './venue.ts';
import { affiliate, configure, enter, outcomeOf, room, subscribe, subscriptions, unsubscribe, Venue } from './venue.ts';

const [SERVICE, DESK, AVAILABLE] = ['rooms.localhost', 'romeo/desk', '<presence/>'];
const DAY = 86_400_000;
const acks = `<enable xmlns="${NS.streamManagement}"/>`;
const say = (text: string): string => to.groupchat(`<body>${text}</body>`, text);
const chat = (text: string): string => `<message to="romeo@localhost" type="chat"><body>${text}</body></message>`;
const own = (payload: string): string => `<iq id="o" type="set">${payload}</iq>`;
const allow = (is: number): string => to.owner('set', to.form(NS.mucRoomConfig, [['allow_subscription', is]]));
const locked = { passwordprotectedroom: 1, roomsecret: 'rose' };

/** The texts among stanzas; that of an event in brackets. */
const textsIn = (heard: readonly Element[]): string[] =>
  heard.flatMap((stanza) => {
    const published = publishedMessageIn(stanza);
    if (published) return `[${published.getChildText('body') ?? published.getChildText('subject') ?? ''}]`;
    return stanza.getChild('overflow') ? 'overflow' : (stanza.getChildText('body') ?? []);
  });

const listedIn = ([answer]: readonly Element[]) =>
  answer
    ?.getChild('subscriptions')
    ?.getChildren('subscription')
    .map(({ attrs }) => attrs);

/** Juliet is in her room. Romeo has subscribed, and has sent no presence. */
async function open(options: to.Options = {}, config: Partial<CoreConfig> = {}, features: Feature[] = []) {
  const venue = new Venue(config, features);
  await venue.send('juliet', enter('juliet'), configure({ persistentroom: 1, ...options }));
  expect(outcomeOf(await venue.send('romeo', subscribe('Romeo', 'password="rose"')))).toBe('ok');
  const fire = async (name: RegExp): Promise<void> => {
    for (const timer of [...venue.world.timers.keys()]) if (name.test(timer)) venue.world.fire(timer);
    await venue.world.settle();
  };
  const read = async (user = 'romeo') => textsIn(await venue.heard(user));
  const comeBack = async (user = 'romeo') => textsIn(await venue.send(user, AVAILABLE));
  return { venue, fire, read, comeBack, tell: (...texts: string[]) => venue.send('juliet', ...texts.map(say)) };
}

describe('a request', () => {
  test('is answered with the nodes that are served, and only these bring events', async () => {
    const { venue, read } = await open();
    const answer = String(await venue.send('nurse', subscribe('Nurse', '', ['presence', 'subject', 'subject'])));
    expect(answer.match(/nodes:\w+/g)).toEqual(['nodes:subject']);
    await venue.send(
      'juliet',
      say('a to="" b'.replaceAll('"', '&quot;')),
      to.groupchat('<subject>Balconies</subject>'),
    );
    expect([await read(), await read('nurse')]).toEqual([['[a to="" b]', '[Balconies]'], ['[Balconies]']]);
  });

  test.for<[string, string, string]>([
    ['forbidden', affiliate('nurse', 'outcast'), subscribe('Nurse')],
    ['registration-required', configure({ membersonly: 1 }), subscribe('Nurse')],
    ['not-authorized', configure(locked), subscribe('Nurse', 'password="lily"')],
    ['not-allowed', allow(0), subscribe('Nurse')],
    ['not-allowed', configure({ persistentroom: 0 }), subscribe('Nurse')],
    ['forbidden', affiliate('nurse', 'owner'), subscribe('Paris', 'jid="paris@localhost"')],
    ['conflict', '', subscribe('JULIET')],
    ['conflict', '', subscribe('romeo')],
    ['conflict', '', enter('romeo')],
    ['bad-request', '', subscribe('').replace('nick=""', '')],
    ['jid-malformed', '', subscribe('Nurse', 'jid="@"')],
    ['forbidden', '', unsubscribe('jid="romeo@localhost"')],
    ['forbidden', '', subscriptions()],
  ])('is refused with %s (%$)', async ([condition, change, request]) => {
    const { venue } = await open();
    await venue.send('juliet', change);
    expect(outcomeOf(await venue.send('nurse', request))).toBe(condition);
  });

  test('needs the consent of an owner in a room without an archive', async () => {
    const venue = await Venue.open({ persistentroom: 1, enablearchiving: 0 });
    expect(outcomeOf(await venue.send('romeo', subscribe('Romeo')))).toBe('not-allowed');
    await venue.send('juliet', allow(1));
    expect(textsIn(await venue.send('romeo', subscribe('Romeo'), say('one')))).toEqual(['[one]']);
  });

  test('of a stranger finds a full room, and that of a member a place', async () => {
    const { venue } = await open({}, { rooms: { domain: SERVICE, limits: { affiliations: 1 } } });
    expect(outcomeOf(await venue.send('nurse', subscribe('Nurse')))).not.toBe('ok');
    expect(outcomeOf(await venue.send('juliet', subscribe('juliet')))).toBe('ok');
  });

  test('lists her rooms page by page', async () => {
    const { venue } = await open({}, { sizes: { removalBatch: 1 } });
    for (const name of ['a', 'b']) {
      const steps = [enter('Romeo'), configure({ persistentroom: 1 }), ...(name === 'b' ? [subscribe('R')] : [])];
      await venue.send('romeo', ...steps.map((xml) => xml.replace('verona', name)));
    }
    const page = (set: string) =>
      venue.send('romeo', subscriptions(SERVICE, `<set xmlns="${NS.resultSets}">${set}</set>`));
    const first = await page('<max>1</max>');
    expect(listedIn(first)).toEqual([{ jid: `b@${SERVICE}`, nick: 'R' }]);
    expect(String(first)).toContain(`<last>b@${SERVICE}</last>`);
    expect(listedIn(await page(`<after>b@${SERVICE}</after>`))).toEqual([{ jid: room, nick: 'Romeo' }]);
  });
});

describe('a subscription', () => {
  test.for<[string, string, ...string[]]>([
    ['her request', 'romeo', unsubscribe()],
    ["an owner's request", 'juliet', unsubscribe('jid="romeo@localhost"')],
    ['a ban', 'juliet', affiliate('romeo', 'outcast'), affiliate('romeo', 'none')],
    ['a closed door', 'juliet', configure({ membersonly: 1 }), configure({ membersonly: 0 })],
    [
      'her membership',
      'juliet',
      affiliate('romeo', 'member'),
      configure({ membersonly: 1 }),
      affiliate('romeo', 'none'),
    ],
    ['a new password', 'juliet', configure(locked)],
    ['the option', 'juliet', allow(0), allow(1)],
    ['persistence', 'juliet', configure({ persistentroom: 0 }), configure({ persistentroom: 1 })],
    ['the room', 'juliet', to.owner('set', '<destroy/>'), enter('juliet'), configure({ persistentroom: 1 })],
    ['her account', 'romeo', own(`<query xmlns="${NS.register}"><remove/></query>`)],
  ])('ends with %s', async ([, user, ...stanzas]) => {
    const { venue, tell, comeBack } = await open();
    await venue.send(user, ...stanzas);
    await venue.client(DESK);
    await tell('secret');
    expect(await comeBack(DESK)).toEqual([]);
    expect(listedIn(await venue.send(DESK, subscriptions(SERVICE)))).toEqual([]);
    expect(outcomeOf(await venue.send(DESK, say('hello')))).toBe('not-acceptable');
  });

  test('outlasts a leave, a restart and other changes, and opens the archive behind a password', async () => {
    const { venue } = await open(locked);
    await venue.send('romeo', enter('Romeo', 'rose'), to.leave, '<presence type="unavailable"/>');
    await venue.send(
      'juliet',
      configure({ roomname: 'V', ...locked }),
      affiliate('romeo', 'member'),
      affiliate('romeo', 'none'),
    );
    venue.restart();
    expect(textsIn(await venue.send('romeo', say('one')))).toEqual(['[one]']);
    expect(outcomeOf(await venue.send('romeo', to.readArchive))).toBe('ok');
  });

  test('gives no voice that a moderator has withheld, and ends with a kick', async () => {
    const { venue } = await open({ moderatedroom: 1 });
    expect(outcomeOf(await venue.send('romeo', say('one')))).toBe('forbidden');
    await venue.send('romeo', enter('Romeo'));
    await venue.send('juliet', affiliate('romeo', 'member'), to.admin('set', 'nick="Romeo" role="visitor"'));
    expect(outcomeOf(await venue.send(DESK, say('two')))).toBe('forbidden');
    await venue.send('juliet', to.admin('set', 'nick="Romeo" role="none"'));
    expect(outcomeOf(await venue.send(DESK, say('three')))).toBe('not-acceptable');
  });

  test('shows no address that the room hides', async () => {
    const { venue } = await open();
    await venue.send('nurse', subscribe('Nurse'), say('one'));
    const heard = String([await venue.heard('romeo'), await venue.send('romeo', subscriptions())]);
    expect(heard).toContain(`${room}/Nurse`);
    expect(heard).not.toContain('nurse@');
    expect(listedIn(await venue.send('juliet', subscriptions()))).toContainEqual({
      jid: 'nurse@localhost',
      nick: 'Nurse',
    });
  });
});

describe('an event', () => {
  test('waits in order, without chat states and markers, and stays out of her archive', async () => {
    const { venue, comeBack } = await open();
    await venue.logOut('romeo');
    const passing = [`<composing xmlns="${NS.chatStates}"/>`, `<displayed xmlns="${NS.markers}" id="one"/>`];
    await venue.send('juliet', say('one'), ...passing.map((xml) => to.groupchat(xml)), say('two'));
    expect(await comeBack()).toEqual(['[one]', '[two]']);
    expect(await venue.send('romeo', own(`<query xmlns="${NS.archive}"/>`))).toHaveLength(1);
  });

  test('comes once to a client without presence, and is kept for one with it', async () => {
    const { venue, tell, read, comeBack } = await open();
    await tell('one');
    await venue.logOut('romeo');
    await venue.client('romeo/other');
    await tell('two');
    expect(await read('romeo/other')).toEqual(['[two]']);
    expect(await comeBack(DESK)).toEqual(['[one]', '[two]']);
  });

  test.for(['', AVAILABLE])(
    'is the plain message for a session in the room, beside one with "%s"',
    async (presence) => {
      const { venue, tell, read, comeBack } = await open();
      await venue.send('romeo', enter('Romeo'));
      await venue.send(DESK, presence);
      await tell('one');
      expect([await read(), await read(DESK), await comeBack()]).toEqual([['one'], ['[one]'], []]);
    },
  );

  test.for([
    ['no presence', '', ['[one]', '[]']],
    ['a lower priority', AVAILABLE, ['[one]', '[]']],
    ['a negative priority', '<presence><priority>-1</priority></presence>', []],
  ] as const)('goes to a second session with %s, unless that opts out', async ([, presence, expected]) => {
    const { venue, read, comeBack } = await open();
    await venue.send('romeo', presence);
    await venue.send(DESK, '<presence><priority>5</priority></presence>');
    await venue.send('juliet', say('one'), to.groupchat(`<composing xmlns="${NS.chatStates}"/>`));
    expect([await read(), await read(DESK)]).toEqual([expected, ['[one]', '[]']]);
    expect([await comeBack(), await comeBack('romeo/third')]).toEqual([[], []]);
  });

  test('is kept for an available client, where only the session without presence receives it', async () => {
    const { venue, tell, read, comeBack } = await open();
    await venue.send(DESK, acks, AVAILABLE);
    await tell('one');
    (await venue.client(DESK)).drop();
    await venue.world.settle();
    expect([await read(), await comeBack('romeo/third')]).toEqual([['[one]'], ['[one]']]);
  });

  test("of another domain's room goes to every session too, and a user's imitation does not", async () => {
    const content = (text: string) =>
      `<event xmlns="${NS.pubsubEvent}"><items node="urn:xmpp:mucsub:nodes:messages"><item>`
      + `<message xmlns="${NS.client}" type="groupchat"><body>${text}</body></message></item></items></event>`;
    const service: Feature = {
      name: 'far-rooms',
      service: (host) => ({
        domain: 'far.localhost',
        receive: () =>
          host.submit(parse(`<message from="a@far.localhost" to="romeo@localhost">${content('far')}</message>`)),
      }),
    };
    const { venue } = await open({}, {}, [service]);
    await venue.send(DESK, AVAILABLE);
    await venue.send('juliet', '<message to="far.localhost"/>');
    await venue.send('juliet', `<message to="romeo@localhost">${content('forged')}</message>`);
    const [page, desk] = [String(await venue.heard('romeo')), String(await venue.heard(DESK))];
    expect([page, desk].map((heard) => heard.match(/(?<=<body>)\w+/g))).toEqual([['far'], ['far', 'forged']]);
  });

  test('is not read again by a session in the room that had opted out', async () => {
    const { venue, tell, read, comeBack } = await open();
    await venue.send('romeo', '<presence><priority>-1</priority></presence>', enter('Romeo'));
    await tell('one');
    expect([await read(), await comeBack()]).toEqual([['one'], []]);
  });

  test('is read in the room by a session that opts out while it is held', async () => {
    const { venue, tell, read } = await open();
    await venue.send(DESK, '');
    await venue.send('romeo', enter('Romeo'));
    const { jid } = await venue.client('romeo');
    const stream = venue.world.core.standing().find((each) => each.jid === jid)?.stream ?? '';
    venue.world.feed({ type: 'stream.congested', stream });
    await tell('one');
    await venue.send('romeo', '<presence><priority>-1</priority></presence>');
    venue.world.feed({ type: 'stream.relieved', stream });
    expect(await read()).toEqual(['one']);
  });

  test('comes after all if the session in the room ends without a receipt', async () => {
    const { venue, tell, comeBack } = await open();
    await venue.send('romeo', acks, AVAILABLE, enter('Romeo'));
    await tell('one', 'two');
    (await venue.client('romeo')).drop();
    expect(await comeBack(DESK)).toEqual(['[one]', '[two]']);
  });

  test.for([room, `${room}/juliet`])('keeps to the block of %s, which ends no subscription', async (jid) => {
    const { venue, tell, read, comeBack } = await open();
    const blocking = (name: string) => own(`<${name} xmlns="${NS.blocking}"><item jid="${jid}"/></${name}>`);
    await venue.send('romeo', blocking('block'));
    expect([outcomeOf(await tell('one')), await read()]).toEqual(['ok', []]);
    await venue.logOut('romeo');
    await tell('two');
    await venue.send('romeo', blocking('unblock'));
    expect(await comeBack()).toEqual([]);
    await tell('three');
    expect(await read()).toEqual(['[three]']);
  });

  test('beyond half the limit gives way to one notice, also across a restart, and bounces no chat', async () => {
    const { venue, tell, comeBack } = await open({}, { offlineLimit: 4 });
    await venue.logOut('romeo');
    await tell('1', '2', '3', '4');
    venue.restart();
    expect(outcomeOf(await venue.send('juliet', enter('juliet'), say('5'), ...[...'abcd'].map(chat)))).toBe('ok');
    expect(await comeBack()).toEqual(['[1]', '[2]', 'overflow', ...'abcd']);
    await venue.logOut('romeo');
    await venue.send('juliet', chat('e'), chat('f'), say('6'), say('7'));
    expect(await comeBack()).toEqual(['e', 'f', 'overflow']);
  });

  test.for([
    ['after', 0, ['[5]', 'overflow']],
    ['shortly before', 6, ['overflow']],
  ] as const)('that overflows %s the expiry of a notice brings a new one', async ([when, day, expected]) => {
    const { venue, tell, fire, comeBack } = await open({}, { offlineLimit: 2, offlineTime: 7 * DAY });
    await venue.logOut('romeo');
    await tell('1', '2');
    venue.world.now += day * DAY;
    await tell('3');
    venue.world.now += (8 - day) * DAY;
    for (let pause = 0; pause < 6; pause += 1) await fire(/offline expiry/);
    if (when === 'after') await tell('5', '6');
    expect(await comeBack()).toEqual(expected);
  });

  test('that is kept pushes out no kept chat', async () => {
    const { venue, comeBack } = await open({}, { offlineLimit: 2 });
    await venue.send('juliet', chat('a'), ...[...'1234'].map(say));
    expect(await comeBack(DESK)).toContain('a');
  });

  test.for(['stored', 'kept', 'unacknowledged'])('that is %s loses a retracted text', async (how) => {
    const { venue } = await open();
    if (how === 'stored') await venue.logOut('romeo');
    if (how === 'unacknowledged') await venue.send('romeo', acks);
    const [, echo] = await venue.send('nurse', subscribe('Nurse'), to.groupchat('<body>secret</body>'));
    await venue.send('nurse', to.retract(to.stanzaIdIn([publishedMessageIn(echo!)!])));
    if (how === 'unacknowledged') (await venue.client('romeo')).drop();
    const heard = String(await venue.send(DESK, AVAILABLE));
    expect(heard).toContain('<retract ');
    expect(heard).not.toContain('secret');
  });

  test.for([1_000, 1])(
    'is reported as missed until she is back, and wakes her, with a limit of %i',
    async (offlineLimit) => {
      const woken: Element[] = [];
      const service: Feature = {
        name: 'app-server',
        service: (host) => ({
          domain: 'push.localhost',
          receive(stanza) {
            woken.push(stanza);
            host.submit(
              new Element('iq', { type: 'result', id: stanza.attrs.id, from: 'push.localhost', to: 'localhost' }),
            );
          },
        }),
      };
      const events = { types: [], text: false, missed: true } as const;
      const { venue, tell, comeBack, fire } = await open({}, { push: true, events, offlineLimit }, [service]);
      const missed = () =>
        venue.world.effects.flatMap((effect) => {
          const { json } = (effect.type === 'store' ? effect.operation : {}) as { json?: string };
          return json === undefined ? [] : (JSON.parse(json) as { data: object }).data;
        });
      await venue.send('juliet', affiliate('romeo', 'member'), configure({ membersonly: 1 }));
      await venue.send(
        'romeo',
        own(`<enable xmlns="${NS.push}" jid="push.localhost" node="n"/>`),
        enter('Romeo'),
        to.leave,
      );
      await venue.logOut('romeo');
      await venue.send(DESK, '<presence><priority>-1</priority></presence>', say('his own'));
      expect([missed(), woken]).toEqual([[], []]);
      await tell('one');
      await fire(/^wake/);
      expect(woken).toHaveLength(1);
      await tell('two');
      expect(missed()).toMatchObject([
        { user: 'romeo@localhost', type: 'groupchat', conversation: room, from: 'juliet@localhost' },
      ]);
      await comeBack();
      await venue.logOut('romeo');
      await tell('three');
      expect(missed()).toHaveLength(2);
    },
  );
});

describe('the text of an event', () => {
  const names = ['nurse', 'paris', 'tybalt'];
  const requestsOf = (venue: Venue, from: number) =>
    venue.world.effects.slice(from).flatMap((effect) => (effect.type === 'store' ? effect.operation : []));

  /** Romeo and three others are away, and Tybalt has a block list. */
  async function away(config: Partial<CoreConfig> = {}) {
    const opened = await open({}, config);
    const { venue } = opened;
    for (const name of names) await venue.send(name, subscribe(name));
    await venue.send('tybalt', own(`<block xmlns="${NS.blocking}"><item jid="mercutio@localhost"/></block>`));
    for (const name of ['romeo', ...names]) await venue.logOut(name);
    venue.restart();
    await venue.send('juliet', enter('juliet'));
    return opened;
  }

  test.for([
    [{}, [4, 1]],
    [{ sizes: { requestAccounts: 3 } }, [3, 1, 1]],
  ] as const)('goes to the store once for all who are away, with %j', async ([config, sizes]) => {
    const { venue, tell, comeBack } = await away(config);
    const from = venue.world.effects.length;
    await tell('one');
    const sharing = requestsOf(venue, from).flatMap((request) => sharingIn(request) ?? []);
    expect(sharing.map(({ accounts }) => accounts.length)).toEqual(sizes);
    await venue.send('juliet', chat('direct'), say('two'));
    expect(await comeBack()).toEqual(['[one]', 'direct', '[two]']);
    for (const name of names) {
      const events = (await venue.send(name, AVAILABLE)).filter(publishedMessageIn);
      const addresses = events.flatMap((event) => [event.attrs.to, publishedMessageIn(event)?.attrs.to]);
      expect([textsIn(events), addresses]).toEqual([['[one]', '[two]'], Array(4).fill(`${name}@localhost`)]);
    }
  });

  test('is missed by all with one write, and a further one with none', async () => {
    const { venue, tell } = await away({ events: { types: [], text: false, missed: true } });
    const writes = async (text: string) => {
      const from = venue.world.effects.length;
      await tell(text);
      return requestsOf(venue, from).flatMap((each) => (/^missed.write/.test(each.op) ? accountsIn(each) : []));
    };
    expect([(await writes('one')).length, await writes('two')]).toEqual([4, []]);
  });

  test('that only her page has read ends with the room, and one that nobody has read waits', async () => {
    const { venue, tell, read, comeBack } = await open();
    await venue.send('nurse', subscribe('Nurse'));
    await venue.logOut('nurse');
    await tell('one');
    expect(await read()).toEqual(['[one]']);
    await venue.send('juliet', chat('direct'), to.owner('set', '<destroy/>'));
    expect([await comeBack(DESK), await comeBack('nurse')]).toEqual([['direct'], ['[one]']]);
  });

  test('that only her page has read ends with the time of the archive', async () => {
    const { venue, tell, comeBack } = await open({}, { archive: { time: 3_600_000 } });
    await tell('old');
    venue.world.now += 3_600_001;
    await tell('new');
    expect(await comeBack(DESK)).toEqual(['[new]']);
  });

  test('is not that of a notice, which differs for each subscriber', async () => {
    const { venue } = await open();
    for (const name of names) await venue.send(name, subscribe(name, '', ['subscribers']));
    for (const name of names) await venue.logOut(name);
    await venue.send('juliet', allow(0));
    for (const name of names)
      expect(to.noticesIn(await venue.send(name, AVAILABLE)).at(-1)).toBe(`subscribers: unsubscribe ${name}`);
  });
});

describe('after a failure', () => {
  const recovery = { epoch: 1 };

  async function crash(venue: Venue): Promise<void> {
    venue.restart({ recovery: { epoch: 2 } });
    venue.world.feed({ type: 'server.starting' });
    await venue.world.settle();
  }

  test.for<[string, string, string]>([
    ['goes on', 'juliet', ''],
    ['ends by a ban', 'juliet', affiliate('romeo', 'outcast')],
    ['ends by a kick', 'juliet', to.admin('set', 'nick="Romeo" role="none"')],
    ['ends by a password', 'juliet', configure(locked)],
    ['ends with all others', 'juliet', allow(0)],
    ['is cancelled', 'romeo', unsubscribe()],
    ['is changed to another node', 'romeo', subscribe('Romeo', '', ['subject'])],
  ])('the events without a receipt come again, and no later ones, if a subscription %s', async ([, user, change]) => {
    const { venue, tell, fire, comeBack } = await open({}, { recovery });
    await venue.send('romeo', AVAILABLE, acks);
    await tell('one', 'two', 'three');
    await venue.send('romeo', `<a xmlns="${NS.streamManagement}" h="1"/>`);
    await fire(/unreceived/);
    await venue.send(user, change);
    await tell('later');
    await crash(venue);
    expect(await comeBack()).toEqual(['[two]', '[three]', ...(change === '' ? ['[later]'] : [])]);
  });

  test('a room forgets a former subscriber after a week, and never stores her address', async () => {
    const { venue } = await open();
    const stored = async () =>
      JSON.stringify(await venue.world.store.perform({ op: 'room.read', room: room as never }));
    await venue.send('romeo', unsubscribe());
    expect((await stored()).match(/formerSubscribers|romeo/gi)).toEqual(['formerSubscribers']);
    venue.world.now += 8 * DAY;
    await venue.send('juliet', configure({ roomname: 'Verona' }));
    expect(await stored()).not.toContain('formerSubscribers');
  });

  test.for([0, 20])('lines that a client sends again days later are said once, behind %i others', async (others) => {
    const { venue, tell, read } = await open({}, { recovery, sizes: { pageLength: 300 } });
    await venue.send('romeo', say('one'), say('taken back'));
    const id = to.stanzaIdIn((await venue.heard('juliet')).slice(-1));
    expect(outcomeOf(await venue.send('juliet', to.moderate(id)))).toBe('ok');
    await tell(...Array.from({ length: others }, (_, index) => `other ${index}`));
    venue.world.now += 3 * DAY;
    const page = await venue.world.logIn('romeo');
    page.send(`<resume xmlns="${NS.streamManagement}" previd="friday" h="0"/>`);
    await venue.world.settle();
    page.send(own(`<bind xmlns="${NS.bind}"/>`));
    await venue.world.settle();
    page.send(['one', 'taken back', 'new'].map(say).join(''));
    await venue.world.settle();
    expect(await read('juliet')).toEqual(['new']);
  });

  test.for(['archive.append', 'offline.share'])('an event comes once, where the last write was %s', async (last) => {
    const { venue, comeBack } = await open({}, { recovery });
    await venue.logOut('romeo');
    const { store } = venue.world;
    const perform = store.perform.bind(store);
    let isDead = false;
    store.perform = (request) => {
      const reply = isDead ? Promise.reject(new Error('killed')) : perform(request);
      isDead ||= request.op === last;
      return reply;
    };
    await venue.send('juliet', say('one'));
    store.perform = perform;
    await crash(venue);
    expect(await comeBack()).toEqual(['[one]']);
  });

  test.for([false, true])('an event that the store has refused is stored later; banned since: %s', async (isBanned) => {
    const { venue, tell, fire, comeBack } = await open();
    await venue.logOut('romeo');
    const { store } = venue.world;
    const perform = store.perform.bind(store);
    store.perform = (request) =>
      String(request.op) === 'offline.share' ? Promise.reject(new Error('full')) : perform(request);
    await tell('one', 'two');
    await fire(/retry events/);
    store.perform = perform;
    if (isBanned) await venue.send('juliet', affiliate('romeo', 'outcast'), say('secret'));
    await fire(/retry events/);
    expect(await comeBack()).toEqual(['[one]', '[two]']);
  });
});
