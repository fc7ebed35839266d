/** The specification on logs that are written out: a race allows each of its outcomes and no other, and a failure
 *  excuses only the loss of a last copy. @module */
import { describe, expect, test } from 'vitest';
import { Failures } from '../../../properties/simulator/failures.ts';
import { Obligations } from '../../../properties/simulator/obligations.ts';
import type {
  Claim,
  Connection,
  Credential,
  Event,
  Item,
  Known,
  Message,
} from '../../../properties/simulator/specification/log.ts';
import { Specification } from '../../../properties/simulator/specification/specification.ts';
import { statements } from '../../../properties/simulator/specification/statements.ts';

const [site, JULIET, ROMEO] = ['verona.test', 'juliet@verona.test', 'romeo@verona.test'];
const connectionOf = (): Connection => ({ site, peer: 'client' });
const [phone, desk, romeo] = [connectionOf(), connectionOf(), connectionOf()];
const on =
  (type: 'consumed' | 'written' | 'read') =>
  (connection: Connection, item: Item): Event => ({ type, connection, item });
const [consumed, written, read] = [on('consumed'), on('written'), on('read')];
const told = (connection: Connection, item: Item) => [written(connection, item), read(connection, item)];
const presence = (priority?: number): Item => ({ is: 'presence', priority });
const idle: Event = { type: 'idle', site };
const rest = (phase: 'acts' | 'last login' = 'acts'): Event => ({ type: 'rest', phase, stalled: new Set() });
const closingTag: Item = { is: 'closing tag' };

function messageOf(isLasting = true, more: Partial<Message> = {}) {
  const kind = { target: 'account', type: 'chat', isChatState: false, isDurable: true, isLasting } as const;
  const way = { from: ROMEO, to: JULIET, origin: site, home: site, isFromProgram: false, sentAt: 0 };
  const message: Message = { id: 'm', name: 'm', ...kind, ...way, ...more };
  const item = {
    is: 'message',
    message,
    isError: false,
    form: 'itself',
    to: JULIET,
    isDelayed: false,
    stanzaId: '1',
  } as const;
  const destroyed = (kind: 'crash' | 'connection', socket?: Connection): Event => {
    return {
      type: 'destroyed',
      failure: { kind, at: site, from: 0, until: 0 },
      stanzas: [item],
      ...(socket && { socket }),
    };
  };
  const sent: Event[] = [{ type: 'sent', message }, consumed(romeo, item), { type: 'accepted', message }];
  return { item, sent, destroyed, stored: { type: 'committed', site, stanza: item, as: 'offline' } as Event };
}

/** The verdicts of one statement, on a log that begins with the logins of Romeo and of Juliet's phone. */
function verdictsOf(judged: keyof typeof statements, log: (Event | Event[])[], hasLimit = false): string[] {
  const [failures, verdicts] = [new Failures(), [] as string[]];
  const ledgers = Object.entries(statements).map(([key, statement]) => {
    const note = (verdict: string) => void (key === judged && verdicts.push(verdict));
    return [key, new Obligations(statement, failures, { settled: note, violated: () => note('violated') })];
  });
  const premises = {
    ...{ accounts: [JULIET, ROMEO], hasArchive: true, savesSessions: false, drainTimeoutMs: 5, lingerMs: 5, failures },
    ...{ hasRoomFor: () => true, longestAbsenceMs: () => 1_000, mayBlock: () => false, wasRemoved: () => false },
    ...{ mayBeDismissed: () => hasLimit, admins: [ROMEO], offlineWaitMs: 3, timerLatenessMs: 0, offlineLimit: 1 },
  };
  const specification = new Specification(premises, Object.fromEntries(ledgers));
  const logins = [
    written(romeo, { is: 'bound', jid: `${ROMEO}/a` }),
    written(phone, { is: 'bound', jid: `${JULIET}/a` }),
  ];
  for (const [step, event] of [logins, rest(), ...log, rest('last login')].flat().entries())
    specification.take({ ...event, step, at: step });
  return verdicts;
}

const { item, sent, stored, destroyed } = messageOf();
const optOut = consumed(phone, presence(-1));
const counting = written(phone, { is: 'enabled', token: undefined });

describe('the first guarantee', () => {
  test.each<[string, (Event | Event[])[], string[]]>([
    ['delivered without presence', [sent, told(phone, item)], ['judged']],
    ['stored without presence', [sent, stored], ['violated']],
    ['stored in a race with unavailable presence', [consumed(phone, presence()), sent, stored], ['violated']],
    [
      'stored, and read after a presence',
      [sent, stored, consumed(phone, presence(0)), told(phone, item)],
      ['violated'],
    ],
    ['delivered in a race with an opt-out', [optOut, sent, told(phone, item)], ['judged']],
    ['stored in a race with an opt-out', [sent, optOut, stored], ['judged']],
    ['stored before an opt-out', [sent, stored, optOut], ['violated']],
    ['delivered after an opt-out', [optOut, idle, sent, told(phone, item)], ['violated']],
    ['stored in a race with a logout', [sent, consumed(phone, closingTag), stored], ['judged']],
  ])('%s', (_what, log, verdicts) => expect(verdictsOf('reach', log)).toEqual(verdicts));
});

test.each([
  [1, 'violated'],
  [2, undefined],
])('a bounce for the limit of one, behind %i unreceived messages', (count, verdict) => {
  const earlier = Array.from({ length: count }, (_, id) => messageOf(true, { id: `${id}` }));
  const full = { type: 'committed', site, stanza: item, as: 'full' } as const;
  const log = [...earlier.map((each) => each.sent), sent, full, ...earlier.map((each) => told(phone, each.item))];
  expect(verdictsOf('reach', log)[count]).toBe(verdict);
});

describe('a message for the user that a detached session has', () => {
  const chosen = [written(phone, { is: 'enabled', token: 't' }), consumed(phone, presence(0)), rest()];
  const login = [written(desk, { is: 'bound', jid: `${JULIET}/b` }), rest()];
  const lost = (['released', 'disconnected'] as const).map((type): Event => ({ type, connection: phone }));

  test.each([
    ['reach', messageOf(false, { type: 'headline', isDurable: false })],
    ['promptness', messageOf()],
  ] as const)('is owed at once to a client without presence (%s)', (statement, message) => {
    const [log, reading] = [
      [chosen, login, message.sent, written(phone, message.item), lost],
      told(desk, message.item),
    ];
    expect(verdictsOf(statement, [...log, reading, rest()])).toEqual(['judged']);
    expect(verdictsOf(statement, [...log, rest(), reading])).toEqual(['violated']);
  });
});

describe('what an account knows', () => {
  const plain = {
    jid: `${JULIET}/a`,
    priority: undefined,
    hasCarbons: false,
    isDetached: false,
    isStalled: false,
  };
  const knows = (ofPhone: Partial<Known>, ofDesk: Partial<Known> = {}): Event => ({
    type: 'known',
    account: JULIET,
    sessions: [
      { ...plain, connection: phone, ...ofPhone },
      { ...plain, jid: `${JULIET}/b`, connection: desk, ...ofDesk },
    ],
  });
  const login = written(desk, { is: 'bound', jid: `${JULIET}/b` });
  const nobody: Event = { type: 'known', account: JULIET, sessions: [] };
  const chat = messageOf(true, { isCopied: true });
  const decided: Event = { type: 'decided', message: chat.item.message };
  const [toPhone, toDesk] = [told(phone, chat.item), told(desk, chat.item)];
  const carbon = told(desk, { ...chat.item, form: 'carbon' });
  const [first, withCarbons] = [knows({ priority: 1 }), knows({ priority: 1 }, { hasCarbons: true })];
  const shown = [consumed(phone, presence(1)), idle, first];
  const optedOut = knows({ priority: -1 });
  const full: Event = { type: 'congested', connection: phone };
  const relieved: Event = { type: 'relieved', connection: phone };

  test.each<[keyof typeof statements, string, (Event | Event[])[], string]>([
    ['causes', 'a presence that has come', [consumed(phone, presence(1)), first], 'judged'],
    ['causes', 'a presence that nobody has sent', [first], 'violated'],
    ['causes', 'a presence that waits for the store', [consumed(phone, presence(1)), decided], 'judged'],
    ['causes', 'a presence that is ignored', [consumed(phone, presence(1)), idle, decided], 'violated'],
    ['causes', 'carbons that nobody wants', [knows({ hasCarbons: true })], 'violated'],
    ['causes', 'a connection that is not lost', [knows({ isDetached: true })], 'violated'],
    ['causes', 'an end without a reason', [nobody], 'violated'],
    ['choice', 'a presence before the decision', [first, decided, toPhone], 'judged'],
    ['choice', 'the same, and both read', [first, decided, toPhone, toDesk], 'violated'],
    ['choice', 'a presence after the decision', [decided, first, toPhone, toDesk], 'judged'],
    ['choice', 'the same, and one reads', [decided, first, toPhone], 'violated'],
    ['choice', 'a reading after the next rest', [first, decided, rest(), toPhone], 'violated'],
    ['choice', 'only for one that is away', [knows({ priority: 1, isStalled: true }), decided, toPhone], 'violated'],
    ['choice', 'no decision', [], 'violated'],
    ['choice', 'a first presence that opts out before the write', [decided, optedOut, toDesk], 'opt-out'],
    ['choice', 'the same, and the other session reads nothing', [decided, optedOut], 'violated'],
    ['choice', 'an opt-out after the write', [decided, written(phone, chat.item), optedOut, toDesk], 'violated'],
    ['choice', 'an opt-out after the next rest', [decided, toDesk, rest(), optedOut], 'violated'],
    ['choice', 'an opt-out by a second presence', [decided, toDesk, first, optedOut], 'violated'],
    ['choice', 'an opt-out of a session that was chosen by its presence', [first, decided, optedOut], 'violated'],
    ['choice', 'the same while its socket is full', [first, full, decided, optedOut, relieved], 'opt-out'],
    ['choice', 'the same when its socket has room again', [first, full, decided, relieved, idle, optedOut], 'violated'],
    ['carbons', 'one copy', [withCarbons, decided, toPhone, carbon], 'judged'],
    ['carbons', 'none', [withCarbons, decided, first, toPhone], 'violated'],
    ['carbons', 'two', [withCarbons, decided, toPhone, carbon, carbon], 'violated'],
    ['carbons', 'one that was asked for before the receipt', [first, decided, withCarbons, toPhone, carbon], 'judged'],
    ['carbons', 'one that was asked for too late', [shown, decided, toPhone, rest(), withCarbons, carbon], 'violated'],
    ['carbons', 'one that nobody has asked for', [first, decided, toPhone, carbon], 'violated'],
  ])('%s: %s', (statement, _what, log, verdict) => {
    const verdicts = verdictsOf(statement, [login, knows({}), chat.sent, ...log]);
    expect(verdicts.find((each) => each !== 'judged') ?? verdicts[0]).toBe(verdict);
  });

  test('choice: an opt-out does not excuse a message for the full JID', () => {
    const { item, sent } = messageOf(true, { to: plain.jid });
    const log = [login, knows({}), sent, { ...decided, message: item.message }, optedOut];
    expect(verdictsOf('choice', log)).toEqual(['violated']);
  });

  test('a session that a limit ends has its stream closed in time', () => {
    const ended = [login, knows({}), nobody, rest(), written(desk, closingTag), Array<Event>(6).fill(idle)];
    expect(verdictsOf('drain', ended, true)).toEqual(['judged', 'violated']);
  });
});

describe('a stored message', () => {
  const absent = [consumed(phone, closingTag), idle, sent, stored, written(desk, { is: 'bound', jid: `${JULIET}/b` })];
  // Each event takes a millisecond, and the wait three.
  const waited = [rest(), idle, idle, idle, rest()];
  const busy = (requests: number): Event[] =>
    Array.from({ length: requests }, (): Event[] => [{ type: 'requested', connection: desk }, rest()]).flat();
  test.each<[string, (Event | Event[])[], string[]]>([
    ['read without presence', [rest(), idle, told(desk, item), rest()], ['judged']],
    ['read only after a late presence', [waited, consumed(desk, presence(0)), told(desk, item)], ['violated']],
    ['read after an early presence', [rest(), consumed(desk, presence(0)), told(desk, item), waited], []],
    ['kept while a client sends requests', [busy(10), told(desk, item)], ['judged']],
    ['kept after its last request', [busy(3), waited, told(desk, item)], ['violated']],
    ['kept for more than ten waits', [busy(17), told(desk, item)], ['violated']],
    ['kept from a client that has opted out', [consumed(desk, presence(-1)), waited], []],
  ])('%s', (_what, log, verdicts) => expect(verdictsOf('stored', [...absent, ...log])).toEqual(verdicts));
});

describe('a message that a client without presence has confirmed', () => {
  const had = [sent, told(phone, item), rest(), consumed(phone, closingTag), idle];
  const login = (name: string) => written(desk, { is: 'bound', jid: `${JULIET}/${name}` });
  test.each<[string, (Event | Event[])[], string[]]>([
    ['not sent to the next login', [login('b')], ['judged']],
    ['sent to the same name again', [login('a'), told(desk, item)], ['violated']],
    ['sent to a new name', [login('b'), told(desk, item)], ['violated']],
    [
      'sent to a new name before its presence',
      [login('b'), told(desk, item), consumed(desk, presence(0))],
      ['violated'],
    ],
    ['sent to a new name after its presence', [login('b'), consumed(desk, presence(0)), told(desk, item)], []],
  ])('%s', (_what, log, verdicts) => expect(verdictsOf('laterLogins', [...had, ...log])).toEqual(verdicts));
});

describe('a headline whose only copy is lost with its session', () => {
  const alert = messageOf(false, { type: 'headline', isDurable: false });
  const ends = (['released', 'disconnected'] as const).map((type): Event => ({ type, connection: phone }));
  const lost = [counting, alert.sent, written(phone, alert.item), ends].flat();
  const other = written(desk, { is: 'bound', jid: `${JULIET}/b` });
  test.each<[string, (Event | Event[])[], string[]]>([
    ['goes to another client', [other, lost, told(desk, alert.item)], ['judged']],
    ['is dropped beside another client', [other, lost], ['violated']],
  ])('%s', (_what, log, verdicts) => expect(verdictsOf('reach', log)).toEqual(verdicts));
});

describe('the second guarantee', () => {
  const visit = (isInside: boolean): Item => ({ is: 'visit', room: 'hall@rooms.mantua.test', isInside });
  const entered = [consumed(phone, visit(true)), ...told(phone, visit(true))];
  test.each<[string, (Event | Event[])[], string]>([
    ['the goodbye, and then the closing tag', [entered, told(phone, visit(false))], 'judged'],
    ['no goodbye of the room', [entered], 'violated'],
    ['a goodbye that is written and never read', [entered, written(phone, visit(false))], 'violated'],
    ['no goodbye of its own', [told(phone, presence(0))], 'violated'],
  ])('%s', (_what, log, verdict) =>
    expect(verdictsOf('goodbye', [...log, told(phone, closingTag)])).toEqual([verdict]),
  );
});

describe('a name', () => {
  const claim = (peer: Claim['peer'], name: string, from: string, needs: Claim['needs'] = 'sender'): Event => {
    return { type: 'claimed', claim: { id: 'c', site, peer, names: [name], from, needs } };
  };
  test.each<[string, Event, string]>([
    ['of a server, by its certificate', claim('server', 'padua.test', 'friar@padua.test'), 'judged'],
    ['of another server', claim('server', 'padua.test', 'nurse@mantua.test'), 'violated'],
    ['of ours, by a certificate for it', claim('server', site, ROMEO), 'violated'],
    ['of our rooms, by a certificate for them', claim('server', `rooms.${site}`, `hall@rooms.${site}`), 'violated'],
    ['of a component', claim('component', `gateway.${site}`, `bot@gateway.${site}`), 'judged'],
    ['of another user', claim('client', JULIET, ROMEO), 'violated'],
    ['of the administrator, by her session', claim('client', ROMEO, `${ROMEO}/a`, 'administrator'), 'judged'],
    ['of the administrator, by a component', claim('component', site, ROMEO, 'administrator'), 'violated'],
    ['of a user, for a command', claim('client', JULIET, JULIET, 'administrator'), 'violated'],
  ])('%s', (_what, claimed, verdict) =>
    expect(verdictsOf('names', [claimed, told(phone, { is: 'claim', id: 'c' })])).toEqual([verdict]),
  );
});

describe('a right', () => {
  const login = (credential: Omit<Credential, 'account'>, since = 100): Event => {
    return {
      type: 'authenticated',
      connection: desk,
      credential: { account: JULIET, ...credential },
      since,
      clock: 50,
    };
  };
  const token = { device: 'desk', readAt: 0 };
  const removed = [{ type: 'removed', account: JULIET }, rest()] as Event[];
  const revoked = (device: string) => [{ type: 'revoked', account: JULIET, device, since: 1 }, rest()] as Event[];
  const room = `hall@rooms.${site}`;
  const asMember = written(desk, { is: 'visit', room, isInside: true, isAppointed: true });
  test.each<[string, (Event | Event[])[], string]>([
    ['by a token in time', [login({ token, validUntil: 51 })], 'judged'],
    ['by a token that has expired', [login({ token, validUntil: 50 })], 'violated'],
    ['by a token that was revoked', [revoked('desk'), login({ token })], 'violated'],
    ['by a token, when that of another device was revoked', [revoked('phone'), login({ token })], 'judged'],
    ['by a token of the former account', [removed, login({ token })], 'violated'],
    ['to a room of the former account', [removed, login({}), asMember], 'violated'],
    ['to a room that has granted it anew', [removed, { type: 'administered', room }, login({}), asMember], 'granted'],
  ])('%s', (_what, log, verdict) => expect(verdictsOf('rights', log)).toEqual([verdict]));
});

describe('a loss', () => {
  const passing = messageOf(false);
  const returned: Event = { type: 'returned', connection: phone, stanzas: [item], inDoubt: 0 };
  test.each<[string, (Event | Event[])[], string]>([
    ['of an archived message in a crash', [sent, destroyed('crash')], 'violated'],
    ['of another message in a crash', [passing.sent, passing.destroyed('crash')], 'in-memory'],
    ['of one that the store had at the crash', [passing.sent, passing.stored, passing.destroyed('crash')], 'violated'],
    ['of one that the store got after it', [passing.sent, passing.destroyed('crash'), passing.stored], 'violated'],
    ['in a dead socket', [sent, written(phone, item), destroyed('connection', phone)], 'dead-socket'],
    [
      'in one that has given it back',
      [sent, written(phone, item), returned, destroyed('connection', phone)],
      'violated',
    ],
    ['with acknowledgements', [counting, sent, written(phone, item), destroyed('connection', phone)], 'violated'],
  ])('%s', (_what, log, verdict) => expect(verdictsOf('conservation', log)).toEqual([verdict]));
});

describe('a repetition for a later session', () => {
  const first = [counting, consumed(phone, presence(0)), idle, ...sent, ...told(phone, item)];
  const again = [written(desk, { is: 'bound', jid: `${JULIET}/b` }), ...told(desk, item)];
  const acknowledged: Event = { type: 'acknowledged', connection: phone };
  test.each<[string, Event[], string]>([
    ['before an acknowledgement', [], 'judged'],
    ['after it', [acknowledged], 'violated'],
    ['after a crash right behind it', [acknowledged, destroyed('crash')], 'repeated'],
    ['after a later crash', [acknowledged, rest(), destroyed('crash')], 'violated'],
  ])('%s', (_what, between, verdict) => expect(verdictsOf('once', [first, between, again]).at(-1)).toBe(verdict));
});
