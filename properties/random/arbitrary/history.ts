/** Histories: what the clients of a few users do, and when the store answers. A history is a list of
 *  small plain things, so that it shrinks to what matters and reads as a dialogue. @module */
import * as fc from 'fast-check';
import { wordsAtNodes } from './deeds-at-nodes.ts';
import type { DeedAtNodes } from './deeds-at-nodes.ts';
import type { DeedOfPresence } from './deeds-of-presence.ts';

/** Who acts: a user's resource. */
export interface Actor {
  readonly name: string;
  readonly resource: string;
}

/** One thing that is done. Whoever is not connected connects instead. */
export type DeedOfChat =
  | { readonly do: 'close' }
  | { readonly do: 'cut' }
  | { readonly do: 'available'; readonly priority: number }
  | { readonly do: 'unavailable' }
  | { readonly do: 'directed'; readonly to: string; readonly isAvailable: boolean }
  /** `isTyping`: it has no words, and is kept nowhere (XEP-0085). */
  | { readonly do: 'message'; readonly to: string; readonly type: 'chat' | 'normal' | 'headline' | 'groupchat'; readonly isTyping?: boolean }
  | { readonly do: 'subscription'; readonly to: string; readonly type: 'subscribe' | 'subscribed' | 'unsubscribe' | 'unsubscribed' }
  | { readonly do: 'remove'; readonly to: string }
  | { readonly do: 'roster' }
  | { readonly do: 'block' | 'unblock'; readonly jid: string }
  /** Makes one of some privacy lists the active list, by its number; none of them: declines it. */
  | { readonly do: 'list'; readonly list: number }
  | { readonly do: 'invisible'; readonly probe: boolean }
  | { readonly do: 'visible' }
  /** From now on the store answers only when it is told to. */
  | { readonly do: 'hold' }
  /** The store answers this many requests, or all of them from now on. */
  | { readonly do: 'answer'; readonly requests: number | 'all' };

/** What is done where there are archives, beside the rest: only `conversations` has it. */
export type DeedWithArchive =
  /** From now on it has copies of what its user sends and gets elsewhere (XEP-0280). */
  | { readonly do: 'carbons' }
  /** Reads its archive, page after page (XEP-0313). */
  | { readonly do: 'read' }
  /** From now on the two count, and it comes back to its session when it was cut off (XEP-0198). */
  | { readonly do: 'enable' }
  | { readonly do: 'acknowledge' }
  /** So much time passes that nobody can come back to a session any more. */
  | { readonly do: 'wait' };

/** What is done only on a server that `checkServer` checks. */
export type DeedOfConnection =
  /** Binds its full JID anew over another connection, and does not resume (RFC 6120 §7.7.2.2). */
  | { readonly do: 'replace' }
  /** If it can resume, its connection dies without the server's knowing, and loses all that is written to it. */
  | { readonly do: 'stall' }
  /** What it has sent just before it stalled arrives only now: an acknowledgement of what it had heard, or an iq. */
  | { readonly do: 'late'; readonly what: 'acknowledgement' | 'request' }
  /** If it is away, it resumes, and stalls again before it has read anything. */
  | { readonly do: 'resumeAndStall' }
  /** Sends so many chat messages at once. */
  | { readonly do: 'burst'; readonly to: string; readonly count: number }
  /** The server crashes and starts again, and no client comes back to its session. */
  | { readonly do: 'restart' };

/** The act, after which `checkServer` plays the next one without letting the server come to rest. */
export const racing = (act: Act): Act => ({ ...act, isRacing: true }) as Act;
export const isRacing = (act: Act): boolean => 'isRacing' in act;

/** How a room on another server takes it that somebody leaves: it says so (XEP-0045 §7.14), it says nothing, or its server's connections break. */
export type RoomManner = 'answers' | 'silent' | 'dies';

/** What is done where there is another server, beside messages: only `visits` has it. */
export type DeedElsewhere =
  /** Enters a room there, or leaves that room and no other. */
  | { readonly do: 'enter' | 'leave'; readonly room: RoomManner };

/** The domain of the other server, as histories call it. The server that is looked at is `localhost`. */
export const ELSEWHERE = 'other.test';
/** Who has an account there. */
export const VISITED = 'friar';

/** The full JID of somebody who acts. */
export const jidOf = ({ name, resource }: Actor): string => `${name}@${name === VISITED ? ELSEWHERE : 'localhost'}/${resource}`;

/** The address that somebody has in a room there: all clients of a user share it. */
export const occupantOf = (name: string, room: RoomManner): string => `${room}@${ELSEWHERE}/${name}`;

/** Somebody does something. */
export interface Act {
  readonly by: Actor;
  readonly deed: Deed;
}

/** What is done, in order. */
export type History = readonly Act[];

export const NAMES = ['juliet', 'romeo', 'nurse'] as const;
const RESOURCES = ['a', 'b'] as const;

/** The items of some privacy lists (XEP-0016 §2.1). */
export const LISTS: readonly string[] = [
  '<item action="deny" order="1"><presence-out/></item>',
  '<item action="deny" order="1"><presence-in/></item>',
  '<item type="subscription" value="none" action="deny" order="1"/>',
  '<item type="jid" value="juliet@localhost" action="deny" order="1"><presence-out/></item><item type="jid" value="romeo@localhost/a" action="deny" order="2"/>',
  '<item action="deny" order="1"/>',
];

/** How much of what is in a history. */
export interface HistoryOptions {
  readonly steps: number;
  readonly negative?: boolean;
  /** Whether the store may be slow. */
  readonly slow?: boolean;
  /** Whether users block each other, and whether they also have lists and become invisible. */
  readonly privacy?: 'blocks' | 'all';
  /** Whether clients may come back to a session that they have lost. */
  readonly returns?: boolean;
  /** Whether users are told that somebody types to them. */
  readonly typing?: boolean;
}

export const actor = fc.record({ name: fc.constantFrom(...NAMES), resource: fc.constantFrom(...RESOURCES) });
export const contact = fc.constantFrom(...NAMES).map((name) => `${name}@localhost`);
const address = fc.oneof(contact, actor.map(({ name, resource }) => `${name}@localhost/${resource}`));

/** The generators of the fields of a deed. */
type Fields<Each> = Each extends unknown ? { readonly [Key in keyof Each]: fc.Arbitrary<Each[Key]> } : never;

/** One kind of deed, for `fc.oneof`. */
export const kind = (weight: number, fields: Fields<Deed>): fc.WeightedArbitrary<Deed> =>
  ({ weight, arbitrary: fc.record<object>(fields) as fc.Arbitrary<Deed> });

export const oneOf = <const T>(...values: readonly T[]): fc.Arbitrary<T> => fc.constantFrom(...values);

/** Histories of up to so many acts. */
export const actsOf = (by: fc.Arbitrary<Actor>, deed: fc.Arbitrary<Deed>, steps: number): fc.Arbitrary<History> =>
  fc.array(fc.record({ by, deed: deed as fc.Arbitrary<Deed> }), { minLength: 1, maxLength: steps, size: 'max' });

export const slowness = [{ weight: 3, arbitrary: fc.oneof(fc.constant<Deed>({ do: 'hold' }), fc.record({ do: fc.constant('answer' as const), requests: fc.constantFrom<(number | 'all')[]>(1, 2, 'all') })) }];

/** Makes histories.
 *  @param options the number of steps at most, and what may be in them
 *  @example
 *  import * as fc from 'fast-check';
 *  const [history = []] = await fc.sample(histories({ steps: 5, slow: false }), { numRuns: 1, seed: 1 });
 *  history.length <= 5; // true */
export function histories(
  { steps, negative = true, slow = true, privacy }: HistoryOptions,
): fc.Arbitrary<History> {
  const deed: fc.Arbitrary<Deed> = fc.oneof(
    { weight: 2, arbitrary: fc.constantFrom<Deed>({ do: 'close' }, { do: 'cut' }) },
    { weight: 5, arbitrary: fc.record({ do: fc.constant('available' as const), priority: fc.integer({ min: negative ? -1 : 0, max: 1 }) }) },
    { weight: 3, arbitrary: fc.constant<Deed>({ do: 'unavailable' }) },
    { weight: 3, arbitrary: fc.record({ do: fc.constant('directed' as const), to: address, isAvailable: fc.boolean() }) },
    { weight: 7, arbitrary: fc.record({ do: fc.constant('message' as const), to: address, type: fc.constantFrom('chat', 'chat', 'normal', 'headline', 'groupchat') }) },
    { weight: 5, arbitrary: fc.record({ do: fc.constant('subscription' as const), to: contact, type: fc.constantFrom('subscribe', 'subscribed', 'unsubscribe', 'unsubscribed') }) },
    { weight: 1, arbitrary: fc.record({ do: fc.constant('remove' as const), to: contact }) },
    { weight: 1, arbitrary: fc.constant<Deed>({ do: 'roster' }) },
    ...(privacy === undefined ? [] : privacyDeeds(privacy)),
    ...(slow ? slowness : []),
  );
  return actsOf(actor, deed, steps);
}

/** Two who see each other, which chance alone seldom brings about; it goes on as it may. */
export function amongFriends(history: fc.Arbitrary<History>): fc.Arbitrary<History> {
  const [juliet, romeo] = [{ name: 'juliet', resource: 'a' }, { name: 'romeo', resource: 'a' }];
  const subscription = (by: Actor, type: 'subscribe' | 'subscribed', to: Actor): Act => ({ by, deed: { do: 'subscription', to: `${to.name}@localhost`, type } });
  const beginning: History = [
    { by: juliet, deed: { do: 'roster' } }, { by: romeo, deed: { do: 'roster' } },
    subscription(juliet, 'subscribed', romeo), subscription(romeo, 'subscribe', juliet), subscription(romeo, 'subscribed', juliet), subscription(juliet, 'subscribe', romeo),
    { by: romeo, deed: { do: 'available', priority: 0 } }, { by: juliet, deed: { do: 'available', priority: 0 } },
  ];
  return history.map((rest) => [...beginning, ...rest]);
}

function privacyDeeds(privacy: 'blocks' | 'all'): { weight: number; arbitrary: fc.Arbitrary<Deed> }[] {
  const blocks = { weight: 5, arbitrary: fc.record({ do: fc.constantFrom('block' as const, 'block' as const, 'unblock' as const), jid: privacy === 'all' ? address : contact }) };
  if (privacy === 'blocks') return [blocks];
  return [
    blocks,
    { weight: 3, arbitrary: fc.record({ do: fc.constant('list' as const), list: fc.integer({ min: 0, max: LISTS.length }) }) },
    { weight: 2, arbitrary: fc.record({ do: fc.constant('invisible' as const), probe: fc.boolean() }) },
    { weight: 1, arbitrary: fc.constant<Deed>({ do: 'visible' }) },
  ];
}

/** Whatever may be done. */
export type Deed = DeedOfChat | DeedWithArchive | DeedElsewhere | DeedAtNodes | DeedOfPresence | DeedOfConnection;

/** Makes histories of users who write to each other, each from two clients, which want copies, read their archives, come back or don't.
 *  @param options the number of steps at most, and what may be in them */
export function conversations({ steps, negative = true, slow = true, returns = true, typing = true, privacy }: HistoryOptions): fc.Arbitrary<History> {
  const names = NAMES.slice(0, 2);
  const by = fc.record({ name: fc.constantFrom(...names), resource: fc.constantFrom(...RESOURCES) });
  const to = fc.oneof(fc.constantFrom(...names).map((name) => `${name}@localhost`), by.map(({ name, resource }) => `${name}@localhost/${resource}`));
  const deed: fc.Arbitrary<Deed> = fc.oneof(
    { weight: 12, arbitrary: fc.record({ do: fc.constant('message' as const), to, type: fc.constantFrom('chat', 'chat', 'chat', 'normal', 'headline') }) },
    ...(typing ? [{ weight: 4, arbitrary: fc.record({ do: fc.constant('message' as const), to, type: fc.constant('chat' as const), isTyping: fc.constant(true) }) }] : []),
    { weight: 4, arbitrary: fc.record({ do: fc.constant('available' as const), priority: fc.integer({ min: negative ? -1 : 0, max: 1 }) }) },
    { weight: 1, arbitrary: fc.constant<Deed>({ do: 'unavailable' }) },
    { weight: 4, arbitrary: fc.constant<Deed>({ do: 'carbons' }) },
    { weight: 3, arbitrary: fc.constant<Deed>({ do: 'read' }) },
    { weight: 2, arbitrary: fc.constantFrom<Deed>({ do: 'cut' }, { do: 'close' }) },
    ...(returns ? [{ weight: 4, arbitrary: fc.constantFrom<Deed>({ do: 'enable' }, { do: 'enable' }, { do: 'acknowledge' }, { do: 'wait' }) }] : []),
    ...(privacy === undefined ? [] : [{ weight: 3, arbitrary: fc.record({ do: fc.constantFrom('block' as const, 'unblock' as const), jid: fc.constantFrom(...names).map((name) => `${name}@localhost`) }) }]),
    ...(slow ? slowness : []),
  );
  return actsOf(by, deed, steps);
}

/** Makes histories of two users who go to rooms on another server, and write with somebody there.
 *  @param rooms how they take it that somebody leaves */
export function visits({ steps, rooms }: { readonly steps: number; readonly rooms: readonly RoomManner[] }): fc.Arbitrary<History> {
  const here = fc.record({ name: fc.constantFrom(...NAMES.slice(0, 2)), resource: fc.constantFrom(...RESOURCES) });
  const friar: Actor = { name: VISITED, resource: 'a' };
  const messageTo = (to: fc.Arbitrary<string>): fc.Arbitrary<Deed> => fc.record({ do: fc.constant('message' as const), to, type: fc.constantFrom('chat', 'normal') });
  const visit = (what: 'enter' | 'leave'): fc.Arbitrary<Deed> => fc.record({ do: fc.constant(what), room: fc.constantFrom(...rooms) });
  const deed: fc.Arbitrary<Deed> = fc.oneof(
    { weight: 8, arbitrary: visit('enter') },
    { weight: 2, arbitrary: visit('leave') },
    { weight: 6, arbitrary: fc.constantFrom<Deed>({ do: 'close' }, { do: 'close' }, { do: 'cut' }, { do: 'unavailable' }, { do: 'unavailable' }, { do: 'available', priority: 0 }) },
    { weight: 4, arbitrary: messageTo(fc.constantFrom(`${VISITED}@${ELSEWHERE}`, jidOf(friar))) },
  );
  const act = fc.oneof(
    { weight: 4, arbitrary: fc.record({ by: here, deed: deed as fc.Arbitrary<Deed> }) },
    { weight: 1, arbitrary: fc.record({ by: fc.constant(friar), deed: messageTo(here.chain(({ name, resource }) => fc.constantFrom(`${name}@localhost`, `${name}@localhost/${resource}`))) }) },
  );
  return fc.array(act, { minLength: 1, maxLength: steps, size: 'max' }).map((rest) => [{ by: friar, deed: { do: 'roster' } }, ...rest]);
}

/** A history as a person reads it.
 *  @example
 *  const juliet: Actor = { name: 'juliet', resource: 'a' };
 *  const history: History = [{ by: juliet, deed: { do: 'roster' } }, { by: juliet, deed: { do: 'available', priority: 0 } }];
 *  dialogueOf(history); // '    1  juliet/a connects\n    2  juliet/a: available, priority 0' */
export function dialogueOf(history: History): string {
  return labelsOf(history).map((label, index) => `  ${String(index + 1).padStart(3)}  ${label}`).join('\n');
}

/** What happens in each act, in words; whoever is not connected connects instead. */
export function labelsOf(history: History): readonly string[] {
  const connected = new Set<string>();
  /** Who can come back, and who is away. */
  const counting = new Set<string>();
  const away = new Set<string>();
  return history.map((act) => {
    const { by } = act;
    const deed = act.deed;
    const who = `${by.name}/${by.resource}`;
    if (deed.do === 'hold') return 'the store stops answering';
    if (deed.do === 'answer') return deed.requests === 'all' ? 'the store answers again' : `the store answers ${deed.requests}`;
    if (deed.do === 'wait') {
      away.clear();
      return 'time passes, and nobody can come back any more';
    }
    if (deed.do === 'restart') {
      connected.clear();
      away.clear();
      return wordsOf(deed);
    }
    if (deed.do === 'late' || deed.do === 'resumeAndStall')
      return `${who}: ${away.has(who) ? wordsOf(deed) : 'does nothing'}`;
    if (deed.do === 'replace' && (away.delete(who) || connected.has(who))) {
      connected.add(who);
      counting.delete(who);
      return `${who}: ${wordsOf(deed)}`;
    }
    if (away.delete(who)) {
      connected.add(who);
      return `${who} comes back to its session`;
    }
    if (!connected.has(who)) {
      connected.add(who);
      counting.delete(who);
      return `${who} connects`;
    }
    if (deed.do === 'enable') counting.add(who);
    if (deed.do === 'close' || deed.do === 'cut') connected.delete(who);
    if (deed.do === 'renew') for (const each of connected) if (each.startsWith(`${by.name}/`)) connected.delete(each);
    if ((deed.do === 'cut' || deed.do === 'stall') && counting.has(who)) away.add(who);
    if (away.has(who)) connected.delete(who);
    return `${who}: ${wordsOf(deed)}${isRacing(act) ? ', and at once:' : ''}`;
  });
}

/** A deed as a person reads it. */
export function wordsOf(deed: Deed): string {
  switch (deed.do) {
    case 'available': return `available, priority ${deed.priority}`;
    case 'directed': return `${deed.isAvailable ? 'available' : 'unavailable'} to ${deed.to}`;
    case 'message': return deed.isTyping === true ? `types a message to ${deed.to}` : `${deed.type} message to ${deed.to}`;
    case 'subscription': return `${deed.type} to ${deed.to}`;
    case 'remove': return `removes ${deed.to}`;
    case 'block': return `blocks ${deed.jid}`;
    case 'unblock': return `unblocks ${deed.jid}`;
    case 'list': return LISTS[deed.list] === undefined ? 'declines its active list' : `makes a list active: ${LISTS[deed.list]}`;
    case 'invisible': return `becomes invisible, ${deed.probe ? 'with' : 'without'} probes`;
    case 'visible': return 'becomes visible';
    case 'carbons': return 'wants copies of what is sent and received elsewhere';
    case 'read': return 'reads its archive';
    case 'enable': return 'acknowledges from now on';
    case 'acknowledge': return 'acknowledges what it has heard';
    case 'enter': return `enters the room ${deed.room}@${ELSEWHERE}`;
    case 'leave': return `leaves the room ${deed.room}@${ELSEWHERE}`;
    case 'probe': return `probes ${deed.to}`;
    case 'reject': return `presence error to ${deed.to}`;
    case 'last': return `asks when ${deed.to} was there last`;
    case 'share': return `the shared group is now [${deed.members.join(', ')}]`;
    case 'renew': return 'its account is removed, and made anew';
    case 'close': return 'closes its stream';
    case 'cut': return 'is cut off';
    case 'stall': return 'loses its connection, and the server does not know';
    case 'late': return `has sent a last ${deed.what}, which arrives now`;
    case 'resumeAndStall': return 'resumes, and loses that connection before it has read anything';
    case 'burst': return `${deed.count} chat messages to ${deed.to}`;
    case 'restart': return 'the server crashes and starts again';
    case 'replace': return 'logs in anew, over another connection';
    case 'unavailable': case 'roster': case 'hold': case 'answer': case 'wait': return deed.do;
    default: return wordsAtNodes(deed);
  }
}

/** The generator of most theorems. A run plays each of its histories once for all of them. */
export const usualHistories = histories({ steps: 50 });
