/** One act of a walk through an inbox, and how walks are drawn. Not here: what an act does (senders.ts, clients.ts,
 *  walk.ts). @module */
import { Random } from '../../random/world/random.ts';
import type { Profile } from './facts.ts';
import { SENDERS } from './knowledge.ts';
import type { Kind, Link, Message } from './reference/protocol.ts';

/** How often each act is drawn. */
const weights = {
  ...{ message: 20, signal: 4, stanza: 4, unshare: 1, erase: 1 },
  ...{ login: 8, presence: 8, list: 2, speak: 4, enable: 1, fetch: 1, query: 1, receipt: 14, leave: 2 },
  ...{ link: 4, die: 3, end: 3, close: 2, waited: 4, margin: 8, expire: 2 },
  ...{ answer: 16, fail: 2, save: 4, evict: 2, retry: 2, age: 1, crash: 1, hang: 1, rest: 2 },
};

/** Each type reads only some of the fields. */
export interface Act {
  readonly type: keyof typeof weights;
  /** Picks a client or a message, by the remainder. */
  readonly who?: number;
  /** A count from 1 to 3, or a variant. */
  readonly n?: number;
  readonly name?: string;
  readonly profile?: Profile;
  readonly hasCarbons?: boolean;
  /** A login waits for the ledger, where it would otherwise only ask for it. */
  readonly waits?: boolean;
  readonly priority?: number | null;
  readonly denies?: readonly string[];
  readonly link?: Link;
  readonly from?: string;
  readonly to?: string | undefined;
  readonly kind?: Kind;
  readonly isArchived?: boolean;
  readonly isShared?: boolean;
  readonly room?: Message['room'];
}

export interface Walk {
  /** How many messages may wait. */
  readonly limit: number;
  readonly acts: readonly Act[];
}

/** Each walk has its own mix of acts, and leaves some kinds out. */
export function drawWalk(seed: number): Walk {
  const random = new Random(seed);
  const pick = <const T>(...list: readonly T[]): T => list[random.below(list.length)] as T;
  const mix = Object.entries(weights).map(([type, weight]) => {
    const factor = ['message', 'login', 'answer'].includes(type) ? pick(1, 2) : pick(0, 1, 1, 3);
    return [weight * factor, type as Act['type']] as const;
  });
  const names = ['desk', 'phone', 'bot', 'tab'].slice(0, random.between(2, 4));
  const senders = SENDERS.slice(0, random.between(1, 3));
  const archives = pick<boolean[]>([true], [false], [true, true, false]);
  const [carbons, shares] = [pick<boolean[]>([false], [false, false, true]), pick<boolean[]>([false], [true, false])];
  const priorities = pick<(number | null)[]>([null, 0, 0, 5, -1], [null, 0, 5], [null, -1]);
  const profiles = pick<Profile[]>(['acks'], ['plain'], ['plain', 'deaf'], ['acks', 'plain', 'deaf']);
  const rooms = pick<Act['room'][]>([undefined], [undefined, undefined, 'event', 'event', 'invitation']);
  const drawAct = (): Act => ({
    type: random.weighted(mix),
    who: random.below(12),
    n: random.between(1, 3),
    name: pick(...names),
    profile: pick(...profiles),
    hasCarbons: pick(...carbons),
    priority: pick(...priorities),
    denies: pick<string[]>([], [pick(...senders, 'garden')]),
    link: pick<Link>('open', pick('full', 'stalled', 'detached')),
    from: pick(...senders),
    to: pick(pick(...names), undefined, undefined),
    kind: pick<Kind>('chat', 'chat', pick('state', 'headline')),
    isArchived: pick(...archives),
    isShared: pick(...shares),
    room: pick(...rooms),
  });
  return { limit: pick(2, 4, 100, 100), acts: Array.from({ length: random.between(20, 119) }, drawAct) };
}
