/** An embedder's account, changed in place: turns the events of `stepAccount` into the steps that the core runs too.
 *  Not here: those steps (advance.ts), the effects (host.ts). @module */
import { sendersOf } from '../inbox/senders.ts';
import { Inbox } from '../inbox/state.ts';
import type { InboxTimer, Reader } from '../inbox/state.ts';
import { isIdle } from '../inbox/storage.ts';
import { messageTypeOf } from '../resource/recipients.ts';
import type { MessageTraits } from '../vocabulary.ts';
import { whetherToBare, whetherToFull } from '../whether.ts';
import { advanceSession, noteLog } from './advance.ts';
import type { SessionStepEvent } from './advance.ts';
import type { AccountEffect, AccountEvent, AccountState } from './api.ts';
import type { TimerKind } from './contract.ts';
import { EffectCollector } from './host.ts';
import { logTimerOf } from './log-ports.ts';
import { unloadedLedger } from './positions.ts';
import { MessageEntry, SessionRecord, timerOf } from './records.ts';
import { SAVE_RETRY } from './requests.ts';
import { restart } from './restart.ts';
import { saveLog } from './saved-log.ts';
import { save } from './saved.ts';
import { upgrade } from './upgrade.ts';
import { checkEvent } from './validation.ts';

type EventOf<Type> = Extract<AccountEvent, { type: Type }>;

export class AccountDraft extends EffectCollector {
  /** The log has just been loaded, and has yet to derive what its JSON leaves out. */
  #isRestored = true;
  /** The messages of a state of format 1, until the first step accepts them. */
  #upgraded: readonly MessageEntry[] | undefined;

  constructor(state: AccountState) {
    const [current, entries] = (state as AccountState | undefined)?.version === 1 ? upgrade(state) : [state];
    super(current);
    this.#upgraded = entries;
  }

  /** The account holds nothing. */
  get isIdle(): boolean {
    return this.account.sessions.size === 0 && this.#isLogIdle;
  }

  get #isLogIdle(): boolean {
    return isIdle(this.account.log) && this.requests.asked.size === 0;
  }

  toState(): AccountState {
    return save(this.account, saveLog(this.account, this.requests));
  }

  /** @returns the effects; undefined if the event means nothing
   *  @throws TypeError for a malformed event */
  step(event: AccountEvent): readonly AccountEffect[] | undefined {
    const { account } = this;
    this.derive();
    checkEvent(event, account.table);
    account.at += 1;
    if (this.#upgraded !== undefined) this.#takeFirst(event, this.#upgraded);
    else if (!this.takeEvent(event)) return void (account.at -= 1);
    return this.finish();
  }

  /** An upgrade is a restart that no session survives. */
  #takeFirst(event: AccountEvent, entries: readonly MessageEntry[]): void {
    this.#upgraded = undefined;
    restart(this, []);
    for (const entry of entries) this.#route(entry, false);
    if (event.type !== 'server.restarted') this.takeEvent(event);
  }

  protected derive(): void {
    if (this.#isRestored) this.note({ type: 'log.unblocked' });
    this.#isRestored = false;
  }

  /** Ends a step, and hands over its effects. */
  protected finish(): readonly AccountEffect[] {
    const { account, effects, unasked, pages } = this;
    for (const session of account.sessions.values()) {
      session.lastPage = pages.get(session) ?? [];
      if (!account.log.readers.includes(session.reader as Reader)) [session.reader, session.sent] = [undefined, []];
    }
    pages.clear();
    // A host may forget an idle state, and one that keeps it must see the store's changes as well.
    if (this.#isLogIdle) {
      this.endTimer(logTimerOf('storeRetry'));
      [account.log, this.requests.offset] = [new Inbox(account.log.ports, unloadedLedger), undefined];
    }
    for (const { id: session, isDraining, isDetached, received, written, login } of unasked)
      if (!isDraining && !isDetached && (received < written || login.hasTag('awaitsAck')))
        effects.push({ type: 'requestAck', session });
    unasked.clear();
    for (const session of account.sessions.values()) if (!this.isKept(session)) account.sessions.delete(session.id);
    return effects.splice(0);
  }

  /** A closed session is kept while its socket may confirm, or a room may answer. */
  protected isKept(session: SessionRecord): boolean {
    const isAwaited = this.account.timers.has(timerOf(session, 'formerTimeout'));
    return session.reader !== undefined || session.isReachable || isAwaited;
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
      case 'ledger.loaded':
      case 'store.loaded':
      case 'store.done':
      case 'store.failed':
        return this.requests.take(event);
      case 'timer.expired':
        return this.#expire(event.timer);
      case 'room.entered':
      case 'room.refused':
      case 'room.left':
        return this.#advance(this.latest(event.resource), event);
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
    const senders = sendersOf({ from: event.from, type: messageTypeOf(event.messageType) });
    this.#route(new MessageEntry(event.message, traitsOf(event), senders, event.resource || undefined), true);
    return true;
  }

  /** @param isNew otherwise it is too late to return the message for the limit */
  #route(entry: MessageEntry, isNew: boolean): void {
    const { message, address, arrival: traits } = entry;
    const sessions = [...this.account.resources.values()].filter((each) => !each.isEnding);
    const [type, named] = [traits.routingType, sessions.find(({ resourcepart }) => resourcepart === address)];
    const reach = address === undefined ? whetherToBare(type, sessions) : whetherToFull(type, named, sessions);
    if (reach.reach === 'bounce') this.returnToSender(entry);
    else if (reach.reach === 'drop') this.effects.push({ type: 'drop', message, rule: reach.rule });
    else if (reach.reach === 'store' && !traits.isStorable) this.dropUnstorable(message);
    else {
      entry.isUncounted = isNew && reach.reach === 'store' && this.requests.offset === undefined;
      const bounce = (isTaken: unknown): unknown => isTaken === false && this.returnToSender(entry);
      noteLog(this, this.account, { type: 'message.accepted', entry, reach }, bounce);
    }
  }

  #receive({ session: id, upTo }: EventOf<'messages.received'>): boolean {
    const session = this.account.sessions.get(id);
    if (session === undefined || session.isDraining) return false;
    if (upTo <= session.received && !session.login.hasTag('awaitsAck')) return false;
    checkWritten(session, upTo);
    return this.#advance(session, { type: 'messages.received', upTo: Math.max(upTo, session.received) });
  }

  #read({ session: id, upTo }: EventOf<'messages.read'>): boolean {
    const session = this.account.sessions.get(id);
    if (session === undefined || session.isDraining || upTo <= Math.max(session.received, session.read)) return false;
    checkWritten(session, upTo);
    this.noteRead(session, upTo);
    return true;
  }

  #expire(name: string): boolean {
    const { timers, sessions } = this.account;
    const timer = name.slice(0, name.indexOf(' '));
    const isOfLog = ['saveDelay', 'readTimeout', 'storeRetry', 'writeRetry'].map(logTimerOf).includes(name);
    const session = isOfLog ? undefined : sessions.get(name.slice(timer.length + 1));
    if ((!isOfLog && session === undefined) || !timers.delete(name)) return false;
    if (name === SAVE_RETRY) this.requests.saveAgain();
    else if (isOfLog || timer === 'offlineWait' || timer === 'offlineWaitLimit')
      this.note({ type: 'timer.expired', timer: timer as InboxTimer, reader: session?.reader });
    else return this.#advance(session, { type: 'timer.expired', timer: timer as TimerKind });
    return true;
  }

  #advance(session: SessionRecord | undefined, event: SessionStepEvent): boolean {
    return session !== undefined && advanceSession(this, session, event) === true;
  }
}

function checkWritten({ id, written }: SessionRecord, upTo: number): void {
  if (upTo > written) throw new TypeError(`Only ${written} messages were written to '${id}', not ${upTo}.`);
}

/** How an accepted message is routed, and whether it is ever stored. */
export function traitsOf(event: EventOf<'message.accepted'>): MessageTraits {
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
