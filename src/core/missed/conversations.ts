/** The conversations in which one account is behind: advances their machines, and carries out the effects. Spec:
 *  THEOREMS T16. Not here: where they are kept (documents.ts), where the events come from (chats.ts, group-messages.ts,
 *  positions.ts). @module */
import { stepMissed } from '../../../machines/account/missed.ts';
import type { MissedEvent } from '../../../machines/account/missed.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { isReported } from '../kernel/missed.ts';
import type { Unread } from '../state/parcel.ts';
import { Conversation } from './conversation.ts';
import type { Position } from './conversation.ts';

/** Anybody can begin a conversation, so an account keeps so many, each for so long after its last message. Forgetting
 *  one lowers the unread count, and repeats a notification. */
const MOST_CONVERSATIONS = 100;
const KEPT_MS = 7 * 86_400_000;

export class Conversations {
  readonly account: BareJid;
  /** The store lacks a change. */
  isChanged = false;
  readonly #kernel: Kernel;
  #all: readonly Conversation[];

  constructor(kernel: Kernel, account: BareJid, all: readonly Conversation[] = []) {
    this.#kernel = kernel;
    this.account = account;
    this.#all = all;
  }

  /** None of them is caught up. */
  get all(): readonly Conversation[] {
    return this.#all;
  }

  /** How many messages are unread in all of them. */
  get count(): number {
    return this.#all.reduce((sum, { count }) => sum + count, 0);
  }

  find(type: Unread['type'], address: string): Conversation | undefined {
    return this.#all.find((each) => each.address === address && each.type === type);
  }

  /** The conversation of a message. A new one is kept once an event has put it behind. */
  of({ type, conversation }: Unread): Conversation {
    return this.find(type, conversation) ?? new Conversation(type, conversation);
  }

  /** @param unread the message that the event is about
   *  @returns whether devices are to be woken for it */
  advance(conversation: Conversation, event: MissedEvent, unread?: Unread): boolean {
    const { account } = this;
    const before = conversation.phase;
    const name = `${account} ${conversation.address}`;
    const { state, effects } = this.#kernel.transit('missed', name, stepMissed, conversation.state, event);
    conversation.state = state;
    this.isChanged ||= conversation.phase !== before;
    if (before === 'caughtUp' && conversation.phase !== before) this.#keep(conversation);
    for (const { type } of effects) {
      if (type === 'withdraw') conversation.withdraw();
      if (type === 'forget') this.#all = this.#all.filter((each) => each !== conversation);
      if (type === 'report' && unread !== undefined) this.#report(conversation, unread);
    }
    return effects.some(({ type }) => type === 'wake');
  }

  /** A device has been woken for a conversation. */
  noteWoken(conversation: Conversation, device: string): void {
    conversation.woken.set(device, this.#kernel.at);
    this.isChanged = true;
    if (conversation.phase === 'missed') this.advance(conversation, { type: 'notification.sent' });
  }

  /** Takes a read position. One that lies before all unread messages, or is unknown, changes nothing. */
  read(conversation: Conversation, position: Position): void {
    const count = conversation.countUpTo(position);
    if (count === undefined) return;
    conversation.drop(count);
    this.isChanged = true;
    this.advance(conversation, { type: 'position.read', isLast: conversation.count === 0 });
  }

  /** A session has entered a room, and its client reads the archive. */
  enter(conversation: Conversation, session: string, device: string): void {
    const { type, address, isGroup, at, named, woken } = conversation;
    woken.delete(device);
    this.advance(conversation, { type: 'conversation.opened' });
    if (!isGroup || woken.size === 0) return;
    // Nothing counts as unread now, but a read position can still end the other devices' notifications.
    const last = named.slice(-1).map((each) => ({ ...each, count: 0 }));
    const rest = { isGroup, at, named: last, woken, visitor: session };
    this.advance(Object.assign(new Conversation(type, address), rest), { type: 'message.sent' });
  }

  expire(): void {
    for (const each of this.#all)
      if (this.#kernel.at - each.at > KEPT_MS) this.advance(each, { type: 'conversation.expired' });
  }

  #keep(conversation: Conversation): void {
    if (this.#all.length >= MOST_CONVERSATIONS) {
      const oldest = this.#all.reduce((one, other) => (other.at < one.at ? other : one));
      this.advance(oldest, { type: 'conversation.expired' });
    }
    this.#all = [...this.#all, conversation];
  }

  #report(conversation: Conversation, unread: Unread): void {
    const { account: user } = this;
    const { events } = this.#kernel;
    if (isReported(this.#kernel)) events.reportMissed({ user, absent: [user], ...unread });
    else if (conversation.woken.size === 0) return;
    this.advance(conversation, { type: 'notification.sent' });
  }
}
