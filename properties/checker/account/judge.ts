/** What must hold of an account, judged by what its clients read and its store holds. It shares no code with the rules
 *  of delivery. Spec: RFC 6120 §10.1, RFC 6121 §8.5, XEP-0198 §4, DESIGN D10, D17, D19, D20. @module */
import type { Allowance } from '../../support/allowances.ts';
import { ORDER_STATEMENT, reasonToBeLate } from '../../support/lateness.ts';
import type { Lateness } from '../../support/lateness.ts';
import type { goodbyeStatements } from './goodbyes.ts';
import type { AccountScope, Message } from './scope.ts';
import type { ServerEvent } from './server-step.ts';
import {
  hasReceived,
  isAvailable,
  isCongested,
  isEligible,
  isInDoubt,
  isLive,
  isOpen,
  isRequeued,
  lingers,
  owesAck,
  union,
  upTo,
} from './world.ts';
import type { Client, World } from './world.ts';

/** What holds with any store. */
export const commonStatements = {
  'T1.a reach':
    'A message is stored unwritten, returned or dropped only while no session can take it, whatever presence the '
    + 'sessions have sent, or while it waits for the store, a login or a receipt. One that is never stored ends with '
    + 'the session that it names (RFC 6121 §8.5).',
  'T1.a address':
    'A message is written only to a session that it names, or, if it may go to the bare JID, to one that has not been '
    + 'opted out ever since it came. A session that has ended gets none (RFC 6121 §8.5).',
  'T1.e no wait for presence':
    'Once the store has answered and the waits are over, some client has received each message that a connected client '
    + 'can take, also if it keeps sending requests. One that names a detached session may wait for it. One that is '
    + 'never stored is not owed to a client that logs in or opts in later (DESIGN D17, D19, D23).',
  'T3 nothing lost':
    'When all sessions have ended, each message is received, stored, returned or dropped, and the account is idle. '
    + 'A message that can be stored is never dropped (DESIGN D7).',
  'T3 kept for presence':
    'A message that only clients without available presence have received goes to the first available one, unless it '
    + 'names its receiver, or the store has refused it (DESIGN D10).',
  'T3 true receipts':
    'The store deletes only what an available client or the named one has received, or what was returned since only '
    + 'the named one may have it. It notes only resources that have received a message, or were sent it during their '
    + 'login (DESIGN D20, D22).',
  'T3 receipts last':
    'What a session has received goes to no later login of its name; if it was available, to no later login at all. '
    + 'A failure of the store may repeat it (DESIGN D20).',
  'T3 once in a session': 'No session hears a message twice, unless a login has ended without it (DESIGN D10, D22).',
  'T4 order': `${ORDER_STATEMENT} Errors have an order of their own (RFC 6120 §10.1, DESIGN D28).`,
  'T12 sound steps':
    'The step never throws, takes every answer of the store, ends the waits of a closed route, and comes to rest.',
} as const;

/** What is judged only without sockets. */
export const socketlessStatements = {
  'T1.f once without presence':
    'Logins follow each other, send no presence, receive what they are sent and log out, while nothing fails. If all '
    + 'have one name, or each has a new one, no message is written twice (DESIGN D19).',
  'T3 a crash':
    'After a crash at any point and `server.restarted`, each message that can be stored is in the store, unless it was '
    + 'returned, or an available client or the named one has received it (DESIGN D7, D10).',
  'T3 a name goes on':
    'A client whose name has had a kept message in an earlier session goes on to the end of the store, also without '
    + 'presence, unless it opts out or the store fails. A message may wait for the detached session that it names '
    + '(DESIGN D19).',
} as const;

export type Statement =
  keyof typeof commonStatements | keyof typeof socketlessStatements | keyof typeof goodbyeStatements;

/** What only this judge allows (DESIGN D33). */
export type LogAllowance =
  /** A message that is never stored ends at its first receipt, also if that was a login's which has failed. */
  | 'ended-at-receipt'
  /** Such a message also ends when no session is eligible. */
  | 'ended-unattended'
  /** A message is late, since it was queued for another session and only the later one was for this. */
  | 'queued-for-another'
  /** A message is repeated for another resourcepart, since a login that had it too has lost its line. */
  | 'shared'
  /** A message for an absent user is returned, since `offlineLimit` others wait. */
  | 'full'
  /** The store deletes a message whose receipt has just been taken back. The next save has the text again. */
  | 'crash';

/** Told whenever the premise of a statement occurs: whether it holds, or why it need not. */
export type Verdict = (statement: Statement, holds: boolean | Allowance | LogAllowance) => void;

const isStorable = ({ type, isChatState = false, isReturned = false }: Message): boolean =>
  isReturned || (!isChatState && (type === 'chat' || type === 'normal'));

/** Whether any session of the user may get a message, if the one that it names is missing. */
const isForUser = ({ type, to, isReturned = false }: Message): boolean =>
  type === 'chat' || isReturned || (to === undefined && (type === 'normal' || type === 'headline'));

const canTake = (client: Client, message: Message): boolean =>
  (isLive(client) && client.resource === message.to) || (isEligible(client) && isForUser(message));

/** Why no connected client can take a message for the user. */
function absenceOf(clients: readonly Client[]): Allowance {
  if (clients.some(isEligible)) return 'connection-lost';
  return clients.some(isLive) ? 'negative-priority' : 'no-recipient';
}

/** An error that is not stored passes the stored messages, and so the errors that return one. */
const shareOrder = (one: Message, other: Message): boolean =>
  one.from === other.from && (one.type === 'error') === (other.type === 'error') && one.isReturned === other.isReturned;

/** An account can always wait for a socket, since its host saves its state. */
const NO_REASON: Lateness = {
  isDelayed: true,
  isStorable: true,
  hasSameAddress: true,
  followsOptOut: false,
  followsFailedLogin: false,
  followsFailedStore: false,
  isPassedOver: false,
  wasWithAnother: false,
};

export class Judge {
  readonly #scope: AccountScope;
  readonly #world: World;
  readonly #verdict: Verdict;

  constructor(scope: AccountScope, world: World, verdict: Verdict) {
    this.#scope = scope;
    this.#world = world;
    this.#verdict = verdict;
  }

  /** A message comes. */
  accept(number: number): void {
    const message = this.#message(number);
    const named = this.#world.clients.find((client) => isLive(client) && client.resource === message.to);
    if (named !== undefined && !isStorable(message)) named.unstored = [...named.unstored, number];
    if (named === undefined && !isStorable(message) && isForUser(message))
      for (const client of this.#world.clients.filter(isEligible))
        client.unstoredForUser = [...client.unstoredForUser, number];
  }

  /** The sessions may have changed. */
  noteUnattended(): void {
    const world = this.#world;
    const isNamed = (number: number): boolean =>
      world.clients.some((client) => isLive(client) && client.resource === this.#message(number).to);
    const owed = world.clients.some(isEligible) ? [] : upTo(world.accepted).filter((each) => this.isOwed(each));
    world.unattended = union(world.unattended, owed);
    world.stored = union(
      world.stored,
      world.unattended.filter((each) => !isNamed(each)),
    );
  }

  /** The account also saves the messages that sessions hold, and such a row excuses nothing. */
  #isStored(number: number): boolean {
    const { store, stored } = this.#world;
    const row = store.rows.find(({ message }) => message === number);
    return row !== undefined && (row.had !== undefined || stored.includes(number));
  }

  /** Why the account has ended a message that is never stored, although no client has it. */
  #endOf(number: number): LogAllowance | false {
    const { clients, unattended } = this.#world;
    if (isStorable(this.#message(number))) return false;
    const wasConfirmed = (client: Client): boolean =>
      client.unheard?.includes(number) === true || (isInDoubt(client) && hasReceived(client, number));
    return clients.some(wasConfirmed) ? 'ended-at-receipt' : unattended.includes(number) && 'ended-unattended';
  }

  /** A message is about to be written. */
  write(client: Client, number: number, isDelayed: boolean): void {
    const { clients, failures, isOrderly } = this.#world;
    const message = this.#message(number);
    const isAddressed = message.to === client.resource || (isForUser(message) && number <= client.eligibleUpTo);
    this.#verdict('T1.a address', isLive(client) && isAddressed);
    const requeued = isRequeued(this.#world, number) && 'requeued';
    if (client.written.length > 0) {
      this.#verdict('T3 once in a session', !client.written.includes(number) || requeued);
      const isLate = client.written.some((other) => other > number && shareOrder(message, this.#message(other)));
      this.#verdict('T4 order', !isLate || (this.#reasonToBeLate(client, number, isDelayed) ?? false));
    }
    this.#notePassed(client, number);
    if (failures > 0) return this.#verdict('T3 receipts last', 'store-failed');
    if (client.settled.length > 0)
      this.#verdict(
        'T3 receipts last',
        !client.settled.includes(number) || requeued || this.#whyRepeated(client, number),
      );
    const names = new Set(clients.map(({ resource }) => resource)).size;
    const before = clients.flatMap(({ written }) => written);
    if (isOrderly && (names === 1 || names === clients.length) && before.length > client.written.length)
      this.#verdict('T1.f once without presence', !before.includes(number) || requeued);
  }

  #whyRepeated(client: Client, number: number): 'shared' | false {
    const hasHad = this.#receiversOf(number).some(({ resource }) => resource === client.resource);
    return !hasHad && this.#world.clients.some(({ doubted }) => doubted?.includes(number)) && 'shared';
  }

  /** A failed login excuses a message afterwards. All other reasons must have held when it was passed. */
  #reasonToBeLate(client: Client, number: number, isDelayed: boolean): Client['passed'][number][1] | undefined {
    const [, reason] = client.passed.find(([each]) => each === number) ?? [];
    const followsFailedLogin = isRequeued(this.#world, number);
    return (isDelayed && reason) || reasonToBeLate({ ...NO_REASON, isDelayed, followsFailedLogin });
  }

  /** Notes the earlier messages that a message passes on its way to a client. */
  #notePassed(client: Client, number: number): void {
    const [message, { clients }] = [this.#message(number), this.#world];
    const passed = new Map(client.passed);
    passed.delete(number);
    for (const earlier of upTo(number - 1)) {
      if (client.written.includes(earlier) || !shareOrder(message, this.#message(earlier))) continue;
      const [before, facts] = [passed.get(earlier), this.#latenessOf(earlier, number, client)];
      const reason =
        reasonToBeLate(facts) ?? (this.#isQueuedForAnother(earlier, client, facts) && 'queued-for-another');
      // What a client has passed over stays behind all that was decided for it before its presence (DESIGN D19).
      if (before !== 'passed-over') passed.set(earlier, before === null || !reason ? null : (before ?? reason));
    }
    client.passed = [...passed].sort(([one], [other]) => one - other);
    const awaitsNamed = (earlier: number): boolean =>
      clients.some(
        (other) => other !== client && other.resource === this.#message(earlier).to && this.#holds(other, earlier),
      );
    this.#world.bypassed = union(this.#world.bypassed, upTo(number - 1).filter(awaitsNamed));
  }

  /** No message waits for the write of an earlier one to another session. All else is as if that had it. */
  #isQueuedForAnother(number: number, client: Client, facts: Lateness): boolean {
    const message = this.#message(number);
    if (message.to === client.resource || (isAvailable(client) && this.#isStored(number))) return false;
    const rankOf = ({ priority }: Client): number => priority ?? -0.5;
    const isPreferred = (other: Client): boolean => canTake(other, message) && rankOf(other) > rankOf(client);
    return this.#world.clients.some(isPreferred) && reasonToBeLate({ ...facts, wasWithAnother: true }) !== undefined;
  }

  /** What is known of a message at the moment at which a later one passes it on its way to a client. */
  #latenessOf(number: number, laterNumber: number, client: Client): Lateness {
    const { clients, failures, bypassed, withdrawnUpTo } = this.#world;
    const [earlier, later] = [this.#message(number), this.#message(laterNumber)];
    const others = clients.filter((other) => other !== client);
    const isInStore = isAvailable(client) && this.#isStored(number);
    // A message of a login is set aside at its first write, also if its client hears only the second (DESIGN D22).
    const isReceived = others.some((other) => hasReceived(other, number) || other.unheard?.includes(number) === true);
    // A client that has opted out gets messages for a full JID before the stored ones. Those of other sessions that
    // were held for it by then still go before a message that it had passed over.
    const wasOffered = isReceived && others.some(({ written }) => written.includes(laterNumber));
    const passesOptOut = (later.to !== undefined || wasOffered) && laterNumber <= client.optedOutUpTo;
    // A copy that is held for a session is not written, and one that is away is not waited for.
    const mayHaveHad = (other: Client): boolean =>
      other.written.includes(number) || this.#holds(other, number) || number <= other.awayUpTo;
    const wasWithAnother = bypassed.includes(number) || (!isInStore && others.some(mayHaveHad));
    return {
      ...NO_REASON,
      isStorable: isStorable(earlier) && isStorable(later),
      hasSameAddress: earlier.to === later.to,
      followsOptOut: passesOptOut || (wasWithAnother && number <= withdrawnUpTo),
      followsFailedLogin: isRequeued(this.#world, laterNumber),
      followsFailedStore: failures > 0,
      isPassedOver: isReceived && !isAvailable(client),
      wasWithAnother,
    };
  }

  /** A message that is never stored doesn't leave a detached session for a client that was not there when it came. */
  #cameTooLate({ unstored, unstoredForUser }: Client, number: number): boolean {
    if (isStorable(this.#message(number)) || [...unstored, ...unstoredForUser].includes(number)) return false;
    return this.#world.clients.some(({ phase, eligibleUpTo }) => phase === 'detached' && number <= eligibleUpTo);
  }

  #holds(client: Client, number: number): boolean {
    const isGiven = client.written.includes(number) || client.resource === this.#message(number).to;
    return (isLive(client) || lingers(client)) && isGiven && !hasReceived(client, number);
  }

  /** A step has asked the store to keep the text of a message that no client has received. */
  store(number: number): void {
    const [message, { clients, requests, timers, stored }] = [this.#message(number), this.#world];
    const takers = clients.filter((client) =>
      stored.includes(number) ? isEligible(client) : canTake(client, message),
    );
    const isWritten = clients.some((client) => (isLive(client) || lingers(client)) && client.written.includes(number));
    if (takers.length === 0 || isWritten) return this.#verdict('T1.a reach', true);
    const isWaiting = ({ session, login }: Client): boolean =>
      login !== undefined || timers.includes(`offlineWait ${session}`);
    const isBehind = (client: Client): boolean => !isOpen(client) || owesAck(client) || isCongested(client);
    const isUnderWay = takers.some(isBehind) || requests.some(({ type }) => type === 'readTexts');
    this.#verdict('T1.a reach', (takers.some(isWaiting) && 'login-wait') || (isUnderWay && 'under-way'));
  }

  /** A message goes to no session.
   *  @param isRefusal the store has just failed for good to load or to save the ledger */
  withhold(number: number, how: 'return' | 'drop', cause: ServerEvent, isRefusal: boolean): void {
    const [message, { clients }] = [this.#message(number), this.#world];
    const isLeftToStore = isStorable(message) && (how === 'return' || message.isReturned === true);
    if (isLeftToStore && isRefusal && !clients.some(isLive)) return this.#verdict('T1.a reach', 'store-failed');
    if (isLeftToStore && this.#isBeyondLimit(number)) return this.#verdict('T1.a reach', 'full');
    // A session that is replaced ends before the new one begins (THEOREMS U7).
    const present = cause.type === 'resource.bound' ? clients.slice(0, -1) : clients;
    // A message that ends with the session that it names may be dropped only in its turn, after the next login.
    const hasEnded = (client: Client): boolean =>
      !isLive(client) || (cause.type === 'socket.lost' && cause.session === client.session);
    const isOutdated = clients.some((client) => hasEnded(client) && this.#isFor(client, number));
    const takers = clients.filter((client) => canTake(client, message) && !hasEnded(client));
    const allowance = isOutdated ? 'named-session' : !takers.some((each) => present.includes(each)) && 'replaced';
    // The store doesn't say which session a message has named.
    const isRequeuedFromStore = !present.some(isEligible) && isRequeued(this.#world, number) && 'requeued';
    this.#verdict('T1.a reach', takers.length === 0 || allowance || isRequeuedFromStore || this.#endOf(number));
    if (isStorable(message) && (how === 'drop' || isForUser(message))) this.#verdict('T3 nothing lost', false);
  }

  /** A failure may bring back a message that was received. */
  #isBeyondLimit(number: number): boolean {
    const { accepted, clients, failures, refused, unattended } = this.#world;
    const isOpenAgain = (other: number): boolean =>
      failures > 0 || clients.some(({ doubted }) => doubted?.includes(other));
    const waiting = upTo(accepted)
      .filter((other) => other !== number && isStorable(this.#message(other)) && !refused.includes(other))
      .filter((other) => this.#receiversOf(other).length === 0 || isOpenAgain(other));
    return unattended.includes(number) && waiting.length >= (this.#scope.settings?.offlineLimit ?? Infinity);
  }

  /** Whether a message that is never stored is for one session: it has named that, which may have come while it
   *  waited. */
  #isFor(client: Client, number: number): boolean {
    const message = this.#message(number);
    if (client.unstored.includes(number)) return true;
    if (isStorable(message) || message.to !== client.resource) return false;
    const isElsewhere = this.#world.clients.some((other) => other !== client && other.written.includes(number));
    return !isElsewhere && number <= Math.max(client.eligibleUpTo, client.optedOutUpTo);
  }

  /** A step has closed a route. Only the wait for the late answers of rooms may go on. */
  closed(session: string): void {
    const isLeft = (timer: string): boolean => timer.endsWith(` ${session}`) && !timer.startsWith('formerTimeout');
    this.#verdict('T12 sound steps', !this.#world.timers.some(isLeft));
  }

  /** The store has carried out a request. */
  storeChanged(before: World['store']): void {
    const { rows } = this.#world.store;
    for (const { message } of before.rows.filter((each) => !rows.some((row) => row.message === each.message)))
      this.#verdict('T3 true receipts', this.#isUsedUp(message) || this.#whyDeleted(message));
    for (const { message, had } of rows) {
      if (had === undefined) continue;
      const deaf = this.#world.clients.filter(({ unheard }) => unheard?.includes(message));
      const names = [...this.#receiversOf(message), ...deaf].map(({ resource }) => resource);
      this.#verdict('T3 true receipts', had.length > 0 && had.every((name) => names.includes(name)));
    }
  }

  #whyDeleted(number: number): Allowance | LogAllowance | false {
    if (this.#world.refused.includes(number) && !isForUser(this.#message(number))) return 'named-session';
    if (isRequeued(this.#world, number)) return 'requeued';
    const hasMissed = ({ resource, unheard }: Client): boolean =>
      resource === this.#message(number).to && unheard?.includes(number) === true;
    return this.#world.clients.some(hasMissed) && 'crash';
  }

  /** Nothing more happens unless a client or a sender acts, or a detached session expires. */
  quiet(): void {
    const { clients, accepted, refused, store } = this.#world;
    const [open, detached] = [clients.filter(isOpen), clients.filter(({ phase }) => phase === 'detached')];
    if (this.#world.failures === 0) for (const client of open.filter(isEligible)) this.#goesOn(client);
    else this.#verdict('T3 a name goes on', 'store-failed');
    for (const number of upTo(accepted).filter((each) => !refused.includes(each))) {
      const message = this.#message(number);
      const isReceived = !this.#receiversOf(number).every(isInDoubt);
      const [hasRow, isStored] = [store.rows.some((row) => row.message === number), this.#isStored(number)];
      const hasEnded = this.#endOf(number) === 'ended-at-receipt' && 'ended-at-receipt';
      if (!clients.some(isLive)) this.#verdict('T3 nothing lost', isReceived || hasRow || hasEnded);
      const awaitsNamed = detached.some(({ resource }) => resource === message.to) && 'named-session';
      const takers = open.filter((client) => (isStored ? isEligible(client) : canTake(client, message)));
      const areLate = takers.every((client) => this.#cameTooLate(client, number)) && 'later-login';
      if (takers.length > 0)
        this.#verdict('T1.e no wait for presence', isReceived || awaitsNamed || areLate || this.#endOf(number));
      else if (!isReceived) this.#verdict('T1.e no wait for presence', awaitsNamed || absenceOf(clients));
      if (isReceived && isStorable(message) && open.some(isAvailable))
        this.#verdict('T3 kept for presence', this.#isUsedUp(number) || awaitsNamed);
    }
  }

  /** The store has answered all that a restart has asked of it. */
  restarted(): void {
    const { accepted, refused, store } = this.#world;
    for (const number of upTo(accepted).filter((each) => !refused.includes(each) && isStorable(this.#message(each))))
      this.#verdict('T3 a crash', this.#isUsedUp(number) || store.rows.some((row) => row.message === number));
  }

  /** Whether some client is still to get a message. */
  isOwed(number: number): boolean {
    if (this.#world.refused.includes(number)) return false;
    return isStorable(this.#message(number)) ? !this.#isUsedUp(number) : this.#receiversOf(number).length === 0;
  }

  #goesOn({ resource, settled }: Client): void {
    const rows = this.#world.store.rows.filter(({ message }) => this.#isStored(message));
    const hasHad = ({ message }: (typeof rows)[number]): boolean =>
      this.#receiversOf(message).some((client) => client.resource === resource);
    // A failed login leaves its row behind. If the named client has received the message since, nobody is owed it.
    const isKept = ({ message }: (typeof rows)[number]): boolean =>
      !isRequeued(this.#world, message)
      || this.#receiversOf(message).every((client) => client.resource !== this.#message(message).to);
    const hasHadLast = (some: typeof rows): boolean => some.slice(-1).every(hasHad);
    const isFromEarlier = (row: (typeof rows)[number]): boolean => settled.includes(row.message) && hasHad(row);
    const isFree = ({ message }: (typeof rows)[number]): boolean =>
      !this.#world.clients.some(
        (client) => client.phase === 'detached' && client.resource === this.#message(message).to,
      );
    if (!rows.slice(0, -1).some((row) => isFromEarlier(row) && !isRequeued(this.#world, row.message))) return;
    const allowance = hasHadLast(rows.filter(isKept)) ? 'requeued' : hasHadLast(rows.filter(isFree)) && 'named-session';
    this.#verdict('T3 a name goes on', hasHadLast(rows) || allowance);
  }

  /** Whether a message needs no further client. The sessions of one resource are one device. */
  #isUsedUp(number: number): boolean {
    const wasAvailable = (name: string): boolean =>
      this.#world.clients.some(({ resource, availableUpTo }) => resource === name && number <= availableUpTo);
    return this.#receiversOf(number).some(
      ({ resource }) => resource === this.#message(number).to || wasAvailable(resource),
    );
  }

  #receiversOf(number: number): readonly Client[] {
    return this.#world.clients.filter((client) => hasReceived(client, number));
  }

  #message(number: number): Message {
    return this.#scope.messages[this.#world.kinds[number - 1] as number] as Message;
  }
}
