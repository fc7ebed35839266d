/** An embedder's account, changed in place: turns the events of `stepAccount` into the steps that the core runs too.
 *  Not here: those steps (advance.ts), the effects (host.ts). @module */
import { sendersOf } from '../inbox/senders.ts';
import type { Arrival } from '../messages/entry.ts';
import { STORE_RETRY_MS } from '../resource/clock.ts';
import { messageTypeOf } from '../resource/recipients.ts';
import { acceptMessage, advanceSession, noteMessage, settleAccount } from './advance.ts';
import type { SessionStepEvent } from './advance.ts';
import type { AccountEffect, AccountEvent, AccountState } from './api.ts';
import { EffectCollector } from './host.ts';
import type { TimerKind } from './lifecycle.ts';
import { MessageEntry, SessionRecord, retryTimerOf, timerOf } from './records.ts';
import { restart } from './restart.ts';
import { save } from './saved.ts';
import { checkEvent } from './validation.ts';

type EventOf<Type> = Extract<AccountEvent, { type: Type }>;

export class AccountDraft extends EffectCollector {
  /** The account holds nothing. */
  get isIdle(): boolean {
    const { sessions, inbox, requests } = this.account;
    return sessions.size + inbox.size + requests.size === 0;
  }

  toState(): AccountState {
    return save(this.account);
  }

  /** @returns the effects; undefined if the event means nothing
   *  @throws TypeError for a malformed event */
  step(event: AccountEvent): readonly AccountEffect[] | undefined {
    const { account } = this;
    checkEvent(event, account.table, account.log !== undefined);
    account.at += 1;
    if (!this.takeEvent(event)) return void (account.at -= 1);
    settleAccount(this, account);
    return this.finish();
  }

  /** Ends a step, and hands over its effects. */
  protected finish(): readonly AccountEffect[] {
    const { account, effects, unasked } = this;
    for (const { id: session, isDraining, isDetached, received, written, login } of unasked)
      if (!isDraining && !isDetached && (received < written || login.hasTag('awaitsAck')))
        effects.push({ type: 'requestAck', session });
    unasked.clear();
    for (const session of account.sessions.values()) if (!this.isKept(session)) account.sessions.delete(session.id);
    return effects.splice(0);
  }

  /** A closed session is kept while a room or the store may still answer. */
  protected isKept(session: SessionRecord): boolean {
    const { timers, requests } = this.account;
    if (session.isReachable || timers.has(timerOf(session, 'formerTimeout'))) return true;
    for (const each of requests.values()) if ('session' in each && each.session === session) return true;
    return false;
  }

  protected takeEvent(event: AccountEvent): boolean {
    const { account } = this;
    switch (event.type) {
      case 'server.restarted':
        restart(this, event.resumable ?? []);
        return true;
      case 'resource.bound':
        return this.#bind(event);
      case 'message.accepted':
        return this.#accept(event);
      case 'messages.received':
        return this.#receive(event);
      case 'messages.read':
        return this.#read(event);
      case 'store.loaded':
      case 'store.done':
      case 'store.failed':
        return this.#takeReply(event);
      case 'timer.expired':
        return this.#expire(event.timer);
      case 'room.entered':
      case 'room.refused':
      case 'room.left':
        return this.#advance(this.latest(event.resource), event);
      case 'session.resumed':
      case 'close.received':
        return this.#confirmLogin(event);
      default:
        return this.#advance(account.sessions.get(event.session), event);
    }
  }

  /** The session that has a resourcepart, or had it last. */
  protected latest(resource: string): SessionRecord | undefined {
    return [...this.account.sessions.values()].findLast(({ resourcepart }) => resourcepart === resource);
  }

  #bind({ session: id, resource, roundTripMs }: EventOf<'resource.bound'>): boolean {
    const { account } = this;
    if (account.sessions.has(id))
      throw new TypeError(`The user has a session '${id}' already. Give each login its own id.`);
    const former = this.latest(resource);
    const session = new SessionRecord(account, id, resource);
    account.sessions.set(id, session);
    return this.#advance(session, { type: 'resource.bound', former, roundTripMs });
  }

  #accept(event: EventOf<'message.accepted'>): true {
    const [{ account }, { message }, arrival] = [this, event, arrivalOf(event)];
    const entry = account.inbox.add(new MessageEntry(account, account.inbox.nextPosition(), message, arrival));
    acceptMessage(this, entry);
    return true;
  }

  #receive({ session: id, upTo }: EventOf<'messages.received'>): boolean {
    const session = this.account.sessions.get(id);
    if (session === undefined || session.isDraining) return false;
    if (upTo <= session.received && !session.login.hasTag('awaitsAck')) return false;
    checkWritten(session, upTo);
    return this.#advance(session, { type: 'messages.received', upTo: Math.max(upTo, session.received) });
  }

  /** These events may be the receipt of early messages, which a page then waits for no longer. */
  #confirmLogin(event: SessionStepEvent & { readonly session: string }): boolean {
    const session = this.account.sessions.get(event.session);
    if (session === undefined || !this.#advance(session, event)) return false;
    const { queue, received: upTo } = session;
    if ((queue[0]?.number ?? Infinity) <= upTo) this.#advance(session, { type: 'messages.received', upTo });
    return true;
  }

  #read({ session: id, upTo }: EventOf<'messages.read'>): boolean {
    const session = this.account.sessions.get(id);
    if (session === undefined || session.isDraining || upTo <= Math.max(session.received, session.read)) return false;
    checkWritten(session, upTo);
    this.noteRead(session, upTo);
    return true;
  }

  #takeReply(event: EventOf<`store.${string}`>): boolean {
    const { requests } = this.account;
    const request = requests.get(event.request);
    if (request === undefined) return false;
    const isDone = event.type !== 'store.failed';
    if (isDone && (request.type === 'load') !== (event.type === 'store.loaded'))
      throw new TypeError("Answer 'load' with 'store.loaded', and other requests with 'store.done'.");
    this.endTimer(retryTimerOf(event.request));
    if (event.type === 'store.failed' && event.isTemporary === true && !('session' in request)) {
      this.beginTimer(retryTimerOf(event.request), STORE_RETRY_MS);
      return true;
    }
    requests.delete(event.request);
    if (request.type === 'remove') this.#advance(request.session, { ...request, type: 'store.removed', isDone });
    else if (request.type === 'load')
      this.#advance(request.session, { ...request, type: 'store.loaded', page: isDone ? pageOf(event) : undefined });
    else if (request.type === 'store') {
      const { entry } = request;
      noteMessage(this, entry, isDone ? 'store.confirmed' : 'store.refused');
      if (!isDone) this.returnToSender(entry);
      if (!isDone) noteMessage(this, entry, 'message.refused');
    }
    return true;
  }

  #expire(timer: string): boolean {
    const { account } = this;
    const kind = timer.slice(0, timer.indexOf(' ')) as TimerKind;
    const session = account.sessions.get(timer.slice(kind.length + 1));
    const request = Number(timer.slice(kind.length + 1));
    if (timer === retryTimerOf(request) && account.timers.delete(timer)) return this.#retry(request);
    if (session === undefined || !account.timers.delete(timer)) return false;
    if (kind === 'storeRetry') account.at += STORE_RETRY_MS;
    return this.#advance(session, { type: 'timer.expired', timer: kind });
  }

  /** A client may have come since the write has failed, and need not wait for the store. */
  #retry(request: number): true {
    const asked = this.account.requests.get(request);
    if (asked?.type === 'store') {
      this.account.requests.delete(request);
      asked.entry.isDelayed = true;
      noteMessage(this, asked.entry, 'store.refused');
      acceptMessage(this, asked.entry);
    } else {
      this.storeAgain(request);
      this.offerStored();
    }
    return true;
  }

  #advance(session: SessionRecord | undefined, event: SessionStepEvent): boolean {
    return session !== undefined && advanceSession(this, session, event) === true;
  }
}

function checkWritten({ id, written }: SessionRecord, upTo: number): void {
  if (upTo > written) throw new TypeError(`Only ${written} messages were written to '${id}', not ${upTo}.`);
}

export function arrivalOf(event: EventOf<'message.accepted'>): Arrival {
  const senders = sendersOf({ from: event.from, type: messageTypeOf(event.messageType) });
  return { resourcepart: event.resource || undefined, senders, traits: traitsOf(event) };
}

/** How an accepted message is routed, and whether it is ever stored. */
export function traitsOf(event: EventOf<'message.accepted'>): MessageEntry['traits'] {
  const { isStorable: isLasting = true } = event;
  const type = messageTypeOf(event.messageType);
  // Its sender may have left, and would take the message for delivered (DESIGN D7).
  const isReturned = type === 'error' && event.isReturned === true;
  const routingType = isReturned ? 'chat' : type;
  const isStorable = isLasting && (routingType === 'chat' || routingType === 'normal');
  const isForTheMoment = !isStorable && event.isForTheMoment !== false;
  const traits = { isStorable, isForTheMoment, routingType, ...(isReturned && { isReturned }) };
  return event.isForEverySession === true ? { ...traits, isForEverySession: true } : traits;
}

function pageOf(event: EventOf<`store.${string}`>) {
  const { messages, more } = event as EventOf<'store.loaded'>;
  return { messages: messages.map(({ had, ...rest }) => ({ ...rest, aside: had && { had } })), more };
}
