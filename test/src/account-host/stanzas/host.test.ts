/** What only a stanza host has: callbacks that fail or hang, its limits, a crash, its stop, and the embedder's
 *  mistakes. Not here: what clients read of both hosts (test/scenarios). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { describe, expect, test } from 'vitest';
import type { InspectionEvent } from 'xstate';
import { createStanzaHost, memoryAccountsStore, sqliteAccountsStore } from '../../../../machines/index.ts';
import type { StanzaHostOptions } from '../../../../machines/index.ts';
import { SM } from '../../../../src/account-host/stanzas/xml.ts';
import { StanzaHostWorld } from '../../../support/world/stanza-host.ts';
import type { StanzaHostWorldOptions } from '../../../support/world/stanza-host.ts';
import { firstChange } from '../process.ts';
import { MUC, ROOM, chat, join, never, start, summaryOf } from './clients.ts';

describe('callbacks', () => {
  test.for([
    ['throws', () => expect.fail('no database')],
    ['rejects', () => Promise.reject(new Error('no database'))],
    ['hangs', never],
  ] as const)('a message is returned if hasUser %s', async ([, hasUser]) => {
    const { world, connect } = await start({ hasUser });
    const romeo = await connect('romeo', chat('juliet@localhost', 1));
    await world.pass(10_000);
    expect(romeo.read()).toEqual(['message 1 internal-server-error']);
    expect(world.errors).toHaveLength(1);
  });

  test("a sender's stanzas keep their order, and no other sender waits for them", async () => {
    const answer = Promise.withResolvers<boolean>();
    const { world, connect } = await start({ handle: () => answer.promise });
    const juliet = await connect('juliet');
    await connect('romeo', chat('localhost', 1), chat('juliet@localhost', 2), chat('juliet@localhost', 3));
    await connect('nurse', chat('juliet@localhost', 4));
    expect(juliet.read()).toEqual(['message 4 chat']);
    answer.resolve(true);
    await world.settle();
    expect(juliet.read()).toEqual(['message 2 chat', 'message 3 chat']);
  });

  test('only the stanzas to the same domain wait for route, and so does the logout', async () => {
    const [answer, routed] = [Promise.withResolvers<boolean>(), [] as unknown[]];
    const route = ({ attrs: { id } }: Element) => routed.push(id) > 1 || answer.promise;
    const { world, connect } = await start({ route });
    const juliet = await connect('juliet');
    const addresses = ['tybalt@verona.test', 'paris@verona.test', 'friar@padua.test', 'juliet@localhost'];
    const romeo = await connect('romeo', ...addresses.map(chat));
    romeo.end();
    expect([routed, juliet.read(), romeo.read()]).toEqual([['0', '2'], ['message 3 chat'], []]);
    answer.resolve(false);
    await world.settle();
    expect(routed).toEqual(['0', '2', '1']);
    expect(romeo.read()).toEqual(['message 0 remote-server-not-found', 'closed']);
  });

  test('a goodbye overtakes no presence that waits for route', async () => {
    const [answer, routed] = [Promise.withResolvers<boolean>(), [] as string[]];
    const route = (stanza: Element) => routed.push(summaryOf(stanza)) > 1 || answer.promise;
    const { world, connect } = await start({ route });
    (await connect('romeo', chat('tybalt@verona.test', 1), '<presence to="gateway@verona.test"/>')).end();
    answer.resolve(true);
    await world.settle();
    expect(routed).toEqual(['message 1 chat', 'presence', 'presence unavailable']);
  });

  test('the waits of a burst do not add up, and no message is acknowledged before its error', async () => {
    const { world, connect } = await start({ route: never, limits: { waitMs: 3_000 } });
    const burst = [1, 2, 3].map((id) => chat('tybalt@verona.test', id));
    const romeo = await connect('romeo', `<enable xmlns="${SM}"/>`, ...burst, `<r xmlns="${SM}"/>`);
    await world.pass(2_999);
    expect(romeo.read()).toEqual(['enabled']);
    await world.pass(1);
    expect(romeo.read().filter((each) => each !== 'r')).toEqual([
      'message 1 remote-server-timeout',
      'message 2 resource-constraint',
      'message 3 resource-constraint',
      'a 3',
    ]);
  });

  test('an answer that comes after its time delivers nothing', async () => {
    const answer = Promise.withResolvers<boolean>();
    const { world, connect } = await start({ hasUser: () => answer.promise });
    const romeo = await connect('romeo', chat('juliet@localhost', 1));
    await world.pass(10_000);
    answer.resolve(true);
    const juliet = await connect('juliet', '<presence/>');
    expect([romeo.read(), juliet.read()]).toEqual([['message 1 internal-server-error'], ['presence']]);
  });

  test('subscribers get the goodbye although rosterOf has failed', async () => {
    const contacts = ['juliet', 'romeo'].map((name) => ({ jid: `${name}@localhost`, subscription: 'both' as const }));
    let rosterOf: NonNullable<StanzaHostOptions<Element>['rosterOf']> = () => contacts;
    const { world, connect } = await start({ rosterOf: (user) => rosterOf(user) });
    const [romeo, juliet] = [await connect('romeo', '<presence/>'), await connect('juliet', '<presence/>')];
    romeo.read();
    rosterOf = never;
    juliet.lost();
    await world.pass(10_000);
    expect(romeo.read()).toEqual(['presence unavailable']);
  });
});

describe('what waits is bounded', () => {
  const burstOf = (to: string): string[] => [1, 2, 3, 4].map((id) => chat(to, id));
  const refused = ['message 3 resource-constraint', 'message 4 resource-constraint'];

  test.for(['waitingLength', 'totalWaitingLength'])('for a callback, by %s', async (limit) => {
    const answer = Promise.withResolvers<boolean>();
    const { world, connect } = await start({ hasUser: () => answer.promise, limits: { [limit]: 1_000 } });
    const romeo = await connect('romeo', ...burstOf('juliet@localhost'));
    expect(romeo.read()).toEqual(refused);
    answer.resolve(true);
    await world.settle();
    await romeo.send(chat('juliet@localhost', 5));
    const juliet = await connect('juliet', '<presence/>');
    expect(juliet.read()).toEqual(['presence', 'message 1 chat', 'message 2 chat', 'message 5 chat']);
  });

  test.for(['waitingLength', 'totalWaitingLength'])('for the store, by %s', async (limit) => {
    const { world, connect } = await start({ limits: { [limit]: 1_000 } });
    const romeo = await connect('romeo', '<presence/>');
    romeo.read();
    await world.setStore('hangs');
    await romeo.send(...burstOf('juliet@localhost'), '<message to="romeo@localhost/a" type="headline" id="news"/>');
    expect(romeo.read()).toEqual([...refused, 'message news headline']);
    await world.setStore('answers');
    await romeo.send(chat('juliet@localhost', 5));
    const juliet = await connect('juliet', '<presence/>');
    expect(juliet.read()).toEqual(['presence', 'message 1 chat', 'message 2 chat', 'message 5 chat']);
  });

  test('a session has so many rooms', async () => {
    const { connect } = await start({ limits: { rooms: 1 } });
    const juliet = await connect('juliet', join('Juliet'));
    juliet.read();
    await juliet.send(join('Juliet').replace('garden', 'tomb'));
    expect(juliet.read()).toEqual(['presence resource-constraint']);
  });

  test('joins without <x/> are bounded by both limits together', async () => {
    const { connect } = await start({ limits: { rooms: 1, directed: 2 } });
    const juliet = await connect('juliet', ...[1, 2, 3, 4].map((room) => `<presence to="${room}@rooms.localhost/J"/>`));
    expect(juliet.read().filter((each) => each.startsWith('presence'))).toEqual([
      ...['presence', 'presence', 'presence'],
      'presence resource-constraint',
    ]);
  });

  test('a user has so many sessions', async () => {
    const { world } = await start({ limits: { sessions: 1 } });
    await world.connect('juliet', 'phone');
    await expect(world.connect('juliet', 'desk')).rejects.toThrow('resource-constraint');
  });
});

describe('after a crash', () => {
  /** What the next process sends to other domains. */
  async function routedAfter({ database }: StanzaHostWorld, options: StanzaHostWorldOptions = {}): Promise<string[]> {
    const routed: string[] = [];
    const route = ({ attrs: { from, to, type } }: Element) => routed.push(`${type} from ${from} to ${to}`);
    await (await StanzaHostWorld.start({ database, route, ...options })).pass(60_000);
    return routed;
  }
  const selfPresence = (nick: string, code: number, type = ''): Element =>
    parse(
      `<presence from="${ROOM}/${nick}" to="juliet@localhost/a" ${type && `type="${type}"`}>`
        + `<x xmlns="${MUC}#user"><status code="110"/><status code="${code}"/></x></presence>`,
    );

  test.for<[string, Element[], string[], string[]]>([
    ['that she has asked for', [], [], ['Juliet']],
    ['that the room has given her', [selfPresence('Capulet', 210)], [], ['Capulet']],
    [
      'to which she has changed',
      [selfPresence('Juliet', 100), selfPresence('Juliet', 303, 'unavailable'), selfPresence('Jule', 100)],
      [],
      ['Jule'],
    ],
    [
      'that she has, and the one that she asks for',
      [selfPresence('Juliet', 100)],
      [join('Romeo')],
      ['Juliet', 'Romeo'],
    ],
  ])('a room gets the goodbye under the nick %s', async ([, answers, later, nicks]) => {
    const { world, connect } = await start({ route: () => true });
    const juliet = await connect('juliet', join('Juliet'));
    for (const answer of answers) world.host.deliver(answer);
    await juliet.send(...later);
    expect(await routedAfter(world)).toEqual(
      nicks.map((nick) => `unavailable from juliet@localhost/a to ${ROOM}/${nick}`),
    );
  });

  test('so does a gateway that was told by name, and only once', async () => {
    const { world, connect } = await start({ route: () => true });
    await connect('juliet', '<presence to="gateway.verona.test"/>', '<presence to="romeo@localhost"/>');
    expect(await routedAfter(world)).toEqual(['unavailable from juliet@localhost/a to gateway.verona.test']);
    expect(await routedAfter(world)).toEqual([]);
  });

  test('the record of 0.9.0 for a room gives one goodbye', async () => {
    const { world } = await start();
    const text = JSON.stringify({ version: 1, session: 's', resource: 'a', room: ROOM, nick: 'Juliet' });
    await sqliteAccountsStore(world.database).save('juliet@localhost', [{ key: `session ["s","${ROOM}"]`, text }]);
    expect(await routedAfter(world)).toEqual([`unavailable from juliet@localhost/a to ${ROOM}/Juliet`]);
    expect(await routedAfter(world)).toEqual([]);
  });

  test('a subscriber on another server gets the goodbye', async () => {
    const rosterOf = () => [{ jid: 'romeo@verona.test', subscription: 'from' as const }];
    const { world, connect } = await start({ rosterOf, route: () => true });
    await connect('juliet', '<presence/>');
    expect(await routedAfter(world, { rosterOf })).toEqual([
      'unavailable from juliet@localhost/a to romeo@verona.test',
    ]);
  });
});

test('a message that 0.9.0 has stored with a broken namespace comes without that element', async () => {
  const { world, connect } = await start();
  const xml = chat('juliet@localhost', 1).replace('</body>', '</body><x xmlns="urn:example" xmlns:p=""/>');
  await sqliteAccountsStore(world.database).saveLedger('juliet@localhost', firstChange({ xml, acceptedAt: 0 }));
  const { texts } = await connect('juliet', '<presence/>');
  expect(texts.at(-1)).toMatch(/ id="1".*><body>Good night<\/body><delay [^>]*><\/message>$/);
});

test("the error for a session's goodbye doesn't reach the next one with that resource", async () => {
  const answer = Promise.withResolvers<boolean>();
  const { world, connect } = await start({ route: ({ attrs }) => attrs.type === undefined || answer.promise });
  await connect('juliet', '<presence to="gateway.verona.test"/>');
  const next = await connect('juliet');
  answer.resolve(false);
  await world.settle();
  expect(next.read()).toEqual([]);
});

test.for([
  [{}, [false, false]],
  [{ screensStanzaIds: false }, [false, true]],
] as const)(
  'a stanza id in her name never passes from a client, and passes deliver by choice: %j',
  async ([options, kept]) => {
    const { world, connect } = await start(options);
    const juliet = await connect('juliet', '<presence/>');
    const xml = chat('juliet@localhost', 1).replace(
      '<body>',
      '<stanza-id xmlns="urn:xmpp:sid:0" by="Juliet@localhost"/>$&',
    );
    await connect('romeo', xml);
    world.host.deliver(parse(xml.replace('to=', 'from="tybalt@verona.test" to=')));
    await world.settle();
    expect(juliet.texts.slice(-2).map((each) => each.includes('Juliet@localhost'))).toEqual(kept);
  },
);

describe('stop', () => {
  async function stopping(options: StanzaHostWorldOptions = {}) {
    const { world, connect } = await start(options);
    const juliet = await connect('juliet', join('Juliet'));
    juliet.read();
    let isStopped = false;
    void world.host.stop().then(() => (isStopped = true));
    await world.settle();
    return { world, connect, juliet, isStopped: () => isStopped };
  }

  test('it waits for a socket to close, and leaves no timer', async () => {
    const { world, juliet, isStopped } = await stopping();
    expect(juliet.read()).toEqual(['presence unavailable', 'stream:error system-shutdown', 'closed']);
    expect(isStopped()).toBe(false);
    juliet.lost();
    await world.settle();
    expect([isStopped(), world.clock.timerCount]).toEqual([true, 0]);
  });

  test('it destroys a socket after two seconds', async () => {
    const { world, juliet, isStopped } = await stopping();
    await world.pass(2_000);
    expect([juliet.read().at(-1), isStopped()]).toEqual(['destroyed', true]);
  });

  test('it ends although route hangs', async () => {
    const { world, juliet, isStopped } = await stopping({ route: never });
    await world.pass(30_000);
    expect([juliet.read().slice(-3), isStopped()]).toEqual([
      ['stream:error system-shutdown', 'closed', 'destroyed'],
      true,
    ]);
  });

  test("afterwards a room's answer is ignored, a message is returned, and a client is sent away", async () => {
    const routed: string[] = [];
    const { world, connect } = await stopping({ route: (stanza) => routed.push(summaryOf(stanza)) });
    await world.pass(30_000);
    routed.length = 0;
    const x = `<x xmlns="${MUC}#user"><status code="110"/></x>`;
    world.host.deliver(parse(`<presence from="${ROOM}/J" to="juliet@localhost/a" type="unavailable">${x}</presence>`));
    world.host.deliver(parse(chat('juliet@localhost', 1).replace('to=', 'from="tybalt@verona.test" to=')));
    const late = await world.logIn('romeo');
    expect([summaryOf((await late.next()) as Element), await late.next()]).toEqual([
      'stream:error system-shutdown',
      'closed',
    ]);
    await connect('romeo');
    expect([routed, world.errors]).toEqual([['message 1 internal-server-error'], []]);
  });
});

test("inspect is shown each login's machines until its route closes", async () => {
  const routes = new Set<unknown>();
  const inspect = (event: InspectionEvent): void => {
    if (event.type !== '@xstate.snapshot' || !('id' in event.actorRef)) return;
    const { context } = event.snapshot as { context?: { route?: { value: unknown } } };
    if (event.actorRef.id === 'juliet@localhost/a/resource') routes.add(context?.route?.value);
  };
  const { world, connect } = await start({ inspect, isLate: true });
  (await connect('juliet', join('Juliet'))).end();
  await world.settle();
  expect([...routes].slice(-3)).toEqual(['open', 'draining', 'closed']);
});

describe("the embedder's mistakes", () => {
  const options = { domain: 'localhost', store: memoryAccountsStore<never>(), parse, hasUser: () => true };
  const connection = { send() {}, close() {}, destroy() {} };

  test.for<[object, string]>([
    [{ domain: 'juliet@localhost' }, 'needs a `domain`'],
    [{ hasUser: undefined }, 'needs the function `hasUser`'],
    [{ route: true }, 'must be a function'],
    [{ limits: { waitMs: 0 } }, 'whole number from 1 on'],
    [{ limits: { wait: 1 } }, 'There is no limit `wait`'],
  ])('a wrong option is refused: $1', ([wrong, message]) => {
    expect(() => createStanzaHost({ ...options, ...wrong })).toThrow(message);
  });

  test('attach needs a started host, a user of its domain, and a whole connection', async () => {
    const host = createStanzaHost(options);
    expect(() => host.attach('juliet@localhost', connection)).toThrow('Await start()');
    await host.start();
    expect(() => host.attach('juliet', connection)).toThrow('a bare JID');
    expect(() => host.attach('juliet@localhost', { ...connection, close: undefined as never })).toThrow('`close`');
    await host.stop();
  });

  test.for(['<message/>', '<letter to="juliet@localhost"/>', '<message to="juliet@localhost"><a:b/></message>'])(
    'deliver refuses %s',
    async (xml) => {
      const { world } = await start();
      expect([world.host.deliver(parse(xml)), world.errors]).toEqual([false, [expect.any(TypeError)]]);
    },
  );
});
