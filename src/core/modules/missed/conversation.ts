/** What is kept of one conversation in which an account is behind: its machine, its unread messages, and the devices
 *  that were woken. Not here: who advances the machine (conversations.ts). @module */
import { stepMissed } from '../../../../machines/account/missed.ts';
import type { MissedEvent } from '../../../../machines/account/missed.ts';
import type { Position, Unread } from '../../state/parcel.ts';
import { numberOf } from './unread.ts';

/** So many of the last messages can be named by a read position or a receipt. */
const MOST_NAMED = 16;

/** One of the last messages, and how many are unread up to it. */
interface Named extends Position {
  readonly count: number;
  readonly originId?: string | undefined;
  /** The message itself doesn't count, only the earlier ones that it stands for. */
  readonly isRetracted?: true;
}

/** Whether a retraction names a message. */
const isNamedBy = ({ id, number }: Position, message: Omit<Named, 'count'>): boolean =>
  number !== undefined && message.number !== undefined
    ? message.number === number
    : id !== undefined && (message.id === id || message.originId === id);

/** The events that lead to each state in which a conversation is stored. */
const ways = {
  sent: ['message.sent'],
  missed: ['message.missed'],
  notified: ['message.missed', 'notification.sent'],
} as const satisfies Record<string, readonly MissedEvent['type'][]>;
const phases = Object.keys(ways) as (keyof typeof ways)[];

type Phase = keyof typeof ways | 'caughtUp';

/** A conversation as the store has it. */
export interface StoredConversation extends Pick<
  Conversation,
  'type' | 'address' | 'isGroup' | 'at' | 'named' | 'visitor'
> {
  readonly phase: keyof typeof ways;
  readonly woken: readonly (readonly [string, number])[];
}

/** What tells a conversation from the others of its account. */
export const keyOf = (type: Unread['type'], address: string): string => `${type} ${address}`;

export class Conversation {
  readonly type: Unread['type'];
  readonly address: string;
  readonly key: string;
  #state = stepMissed.initial;
  #phase: Phase = 'caughtUp';
  /** It is a room that wakes the account's absent devices, and not only one that a session is in. */
  isGroup = false;
  /** When the last message came, in milliseconds since the epoch. */
  at = 0;
  /** The oldest first. */
  named: readonly Named[] = [];
  /** The devices for which a notification stands, each with its time. */
  woken = new Map<string, number>();
  /** The full JID of a session that has entered the group while other devices were woken. Their notifications stand
   *  while it is in the room: it may be one of them under a new resource. */
  visitor: string | undefined;

  constructor(type: Unread['type'], address: string) {
    this.type = type;
    this.address = address;
    this.key = keyOf(type, address);
  }

  static restore({ type, address, phase, woken, ...rest }: StoredConversation): Conversation {
    const conversation = Object.assign(new Conversation(type, address), rest, { woken: new Map(woken) });
    for (const event of ways[phase]) conversation.state = stepMissed(conversation.state, { type: event }).state;
    return conversation;
  }

  get state(): typeof stepMissed.initial {
    return this.#state;
  }

  /** The phase is worked out here, since each message to a group reads that of each member several times. */
  set state(state) {
    if (state !== this.#state) this.#phase = phases.find((phase) => state.hasTag(phase)) ?? 'caughtUp';
    this.#state = state;
  }

  get phase(): Phase {
    return this.#phase;
  }

  /** How many messages are unread. */
  get count(): number {
    return this.named.at(-1)?.count ?? 0;
  }

  /** Counts a message, unless it has been counted: one that is decided about again comes twice.
   *  @param count how many it stands for, with the earlier ones of its round
   *  @returns whether it is new */
  add(unread: Unread, at: number, count = 1): boolean {
    const [{ id, originId }, number] = [unread, numberOf(unread)];
    const isKnown =
      number === undefined
        ? id !== undefined && this.named.some((each) => each.id === id)
        : this.named.some((each) => (each.number ?? 0) >= number);
    if (isKnown) return false;
    this.at = at;
    const named = { id, number, count: Math.max(1, this.count + count), originId };
    this.named = [...this.named.slice(1 - MOST_NAMED), named];
    return true;
  }

  /** How many of the unread messages lie at or before a position; undefined if it is before all, or not known. */
  countUpTo({ id, number }: Position): number | undefined {
    const isBefore = (each: Named): boolean =>
      number !== undefined && each.number !== undefined ? each.number <= number : id !== undefined && each.id === id;
    return this.named.findLast(isBefore)?.count;
  }

  /** Takes a retracted message out of the count. One without a name of its own is found by its number.
   *  @returns whether it has counted */
  retract(position: Position): boolean {
    const { named } = this;
    const own = named.findLastIndex((each) => isNamedBy(position, each));
    const index = own >= 0 ? own : named.findIndex(({ number = 0 }) => number > (position.number ?? Infinity));
    const found = named[index];
    if (found === undefined) return false;
    const share = found.count - (named[index - 1]?.count ?? 0);
    const unnamed = found.isRetracted ? share : share - 1;
    if (share === 0 || (own >= 0 ? found.isRetracted : unnamed === 0)) return false;
    const rest = share === 1 ? [] : [own >= 0 ? { ...found, isRetracted: true as const } : found];
    const later = [...rest, ...named.slice(index + 1)].map((each) => ({ ...each, count: each.count - 1 }));
    this.named = [...named.slice(0, index), ...later];
    return true;
  }

  /** No notification stands any more. */
  withdraw(): void {
    this.woken.clear();
    this.visitor = undefined;
  }

  /** Takes the oldest messages out of the count. */
  drop(count: number): void {
    this.named = this.named.flatMap((each) => (each.count > count ? { ...each, count: each.count - count } : []));
  }

  toJSON(): Omit<StoredConversation, 'phase'> & Pick<Conversation, 'phase'> {
    const { type, address, phase, isGroup, at, named, visitor, woken } = this;
    return { type, address, phase, isGroup, at, named, visitor, woken: [...woken] };
  }
}
