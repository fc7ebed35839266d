/** One user as a pure step: her resources, and her messages from acceptance to receipt. It loads the account from its
 *  JSON, runs the step that the core runs too, and saves it. Not here: that step (advance.ts). @module */
import { STORE_RETRY_MS } from '../messages/cursor.ts';
import { sendersOf } from '../messages/entry.ts';
import type { ResourceObserver } from '../resource/api.ts';
import { MAX_DELAY_MS } from '../resource/clock.ts';
import { messageTypeOf } from '../resource/recipients.ts';
import { acceptMessage, advanceSession, noteMessage, settleAccount } from './advance.ts';
import type { SessionStepEvent } from './advance.ts';
import type { AccountEvent, AccountOptions, AccountSettings, AccountState, AccountStep } from './api.ts';
import { EffectCollector } from './host.ts';
import type { TimerKind } from './lifecycle.ts';
import { AccountRecord, MessageEntry, SessionRecord } from './records.ts';
import { save } from './saved.ts';
import { checkEvent } from './validation.ts';

const defaults: AccountSettings = {
  drainTimeout: 5_000,
  resumptionTimeout: 600_000,
  offlineWait: 3_000,
  pageSize: 100,
  queueLimit: 1_000,
};

/** The state of a user who has no session. Your store may have messages for her.
 *  @typeParam Message your messages, which the step never looks into
 *  @param settings those that are to differ from the defaults
 *  @throws RangeError for a setting that is not a whole number from 0 to 2³¹ - 1, for a `pageSize` that is not
 *  from 1 to `queueLimit`, or for a `storeRanges` that is not true or false
 *  @example
 *  initialAccount<string>({ offlineWait: 1_000 }).sessions; // [] */
export function initialAccount<Message = unknown>(
  settings: Partial<AccountSettings> & AccountOptions = {},
): AccountState<Message> {
  const all = { ...defaults };
  for (const name of Object.keys(defaults) as (keyof AccountSettings)[]) {
    const value = (all[name] = settings[name] ?? defaults[name]);
    if (!Number.isInteger(value) || value < 0 || value > MAX_DELAY_MS)
      throw new RangeError(`${name} must be a whole number from 0 to ${MAX_DELAY_MS}.`);
  }
  if (all.pageSize < 1 || all.pageSize > all.queueLimit) throw new RangeError('pageSize must be from 1 to queueLimit.');
  const { storeRanges = false } = settings;
  if (typeof storeRanges !== 'boolean') throw new RangeError('storeRanges must be true or false.');
  const account = new AccountRecord({ ...all, ...(storeRanges && { storeRanges }) });
  account.inbox.noteStored('unreceived');
  return save(account) as AccountState<Message>;
}

/** Advances a user by one event, and returns her next state and what your server has to do. It performs nothing. Any
 *  event may come in any state; one for a session, request or timer that is gone is `ignored`.
 *  @param observerOf gives the observer of a session's machines, by its id; see `inspectResource`
 *  @throws TypeError if `state` is not an account's state, `event` is not one of its events, or the id of a new session
 *  is in use
 *  @example
 *  // Juliet logs in and sends no presence. Romeo writes, and she gets what is stored first.
 *  const bound = stepAccount(initialAccount<string>(), { type: 'resource.bound', session: 's1', resource: 'balcony' });
 *  const from = 'romeo@mantua.test/orchard';
 *  const written = stepAccount(bound.state, { type: 'message.accepted', message: 'Are you there?', from });
 *  written.effects.at(-1); // { type: 'load', request: 1, after: 0, limit: 100 }
 *  const messages = [{ sequence: 1, message: 'Good night' }];
 *  const { effects } = stepAccount(written.state, { type: 'store.loaded', request: 1, messages, more: false });
 *  effects.flatMap((effect) => (effect.type === 'write' ? effect.message : [])); // ['Good night', 'Are you there?'] */
export function stepAccount<Message>(
  state: AccountState<Message>,
  event: AccountEvent<Message>,
  observerOf?: (session: string) => ResourceObserver | undefined,
): AccountStep<Message> {
  const step = new AccountDraft(state);
  step.observerOf = observerOf;
  checkEvent(event, step.table);
  const ignored = !step.take(event);
  const next = ignored ? state : (step.finish() as AccountState<Message>);
  const isIdle = next.sessions.length + next.messages.length + next.requests.length === 0;
  return { state: next, effects: step.effects as AccountStep<Message>['effects'], ignored, isIdle };
}

type EventOf<Type> = Extract<AccountEvent, { type: Type }>;

export class AccountDraft extends EffectCollector {
  /** @returns whether the event means anything */
  take(event: AccountEvent): boolean {
    const { account } = this;
    account.at += 1;
    switch (event.type) {
      case 'resource.bound':
        return this.#bind(event);
      case 'message.accepted':
        return this.#accept(event);
      case 'messages.received':
        return this.#receive(event);
      case 'store.loaded':
      case 'store.done':
      case 'store.failed':
        return this.#takeReply(event);
      case 'timer.expired':
        return this.#expire(event.timer);
      case 'room.entered':
      case 'room.refused':
      case 'room.left':
        return this.#advance(this.#latest(event.resource), event);
      default:
        return this.#advance(account.sessions.get(event.session), event);
    }
  }

  /** Does what the event has left due, and returns the next state. */
  finish(): AccountState {
    settleAccount(this, this.account);
    for (const { id: session, isDraining, isDetached, received, written } of this.unasked)
      if (!isDraining && !isDetached && received < written) this.effects.push({ type: 'requestAck', session });
    return save(this.account);
  }

  /** The session that has a resourcepart, or had it last. */
  #latest(resource: string): SessionRecord | undefined {
    return [...this.account.sessions.values()].findLast(({ resourcepart }) => resourcepart === resource);
  }

  #bind({ session: id, resource }: EventOf<'resource.bound'>): boolean {
    const { account } = this;
    if (account.sessions.has(id))
      throw new TypeError(`The user has a session '${id}' already. Give each login its own id.`);
    const former = this.#latest(resource);
    const session = new SessionRecord(account, id, resource);
    account.sessions.set(id, session);
    return this.#advance(session, { type: 'resource.bound', former });
  }

  #accept({ message, from, messageType, resource, isStorable: isLasting = true }: EventOf<'message.accepted'>): true {
    const { account } = this;
    const routingType = messageTypeOf(messageType);
    const isStorable = isLasting && (routingType === 'chat' || routingType === 'normal');
    const traits = { isStorable, isForTheMoment: !isStorable, routingType };
    const arrival = { resource: resource || undefined, senders: sendersOf({ from, type: routingType }), traits };
    const entry = account.inbox.add(new MessageEntry(account, account.inbox.nextPosition(), message, arrival));
    acceptMessage(this, entry, message);
    return true;
  }

  #receive({ session: id, upTo }: EventOf<'messages.received'>): boolean {
    const session = this.account.sessions.get(id);
    if (session === undefined || session.isDraining || upTo <= session.received) return false;
    if (upTo > session.written)
      throw new TypeError(`Only ${session.written} messages were written to '${id}', not ${upTo}.`);
    session.received = upTo;
    return this.#advance(session, { type: 'messages.received', conclude: () => this.conclude(session, upTo, true) });
  }

  #takeReply(event: EventOf<`store.${string}`>): boolean {
    const { requests } = this.account;
    const request = requests.get(event.request);
    if (request === undefined) return false;
    const isDone = event.type !== 'store.failed';
    if (isDone && (request.type === 'load') !== (event.type === 'store.loaded'))
      throw new TypeError("Answer 'load' with 'store.loaded', and other requests with 'store.done'.");
    requests.delete(event.request);
    if (request.type === 'remove') this.#advance(request.session, { ...request, type: 'store.removed', isDone });
    else if (request.type === 'load')
      this.#advance(request.session, { ...request, type: 'store.loaded', page: isDone ? pageOf(event) : undefined });
    else if (request.type === 'store') {
      const { entry } = request;
      noteMessage(this, entry, isDone ? 'store.confirmed' : 'store.refused');
      if (!isDone) this.effects.push({ type: 'return', message: entry.message });
      if (!isDone) noteMessage(this, entry, 'message.refused');
    }
    return true;
  }

  #expire(timer: string): boolean {
    const { account } = this;
    const kind = timer.slice(0, timer.indexOf(' ')) as TimerKind;
    const session = account.sessions.get(timer.slice(kind.length + 1));
    if (!account.timers.delete(timer) || session === undefined) return false;
    if (kind === 'storeRetry') account.at += STORE_RETRY_MS;
    return this.#advance(session, { type: 'timer.expired', timer: kind });
  }

  #advance(session: SessionRecord | undefined, event: SessionStepEvent): boolean {
    return session !== undefined && advanceSession(this, session, event) === true;
  }
}

function pageOf(event: EventOf<`store.${string}`>) {
  const { messages, more } = event as EventOf<'store.loaded'>;
  return { messages: messages.map(({ had, ...rest }) => ({ ...rest, aside: had && { had } })), more };
}
