/** Where each message is, and the error that returns it: in the memory of a server, in a store, or on a connection. A
 *  loss is permitted only when a failure destroys the last copy, and only as docs/explanation/failure-model.md says.
 *  Not here: what is owed for a message (reach.ts, delivery.ts, order.ts). @module */
import type { Excuse } from '../excuses.ts';
import type { Failure } from '../failures.ts';
import { bareOf } from './log.ts';
import type { Connection, Entry, Message, MessageItem, Moment, Premises, Stanza } from './log.ts';
import { mustBeReopened } from './reopening.ts';
import { isAvailable } from './sessions.ts';
import type { Knowledge, Session, Sessions } from './sessions.ts';

/** No server gives up waiting for an acknowledgement sooner. */
const MIN_PATIENCE_MS = 1_000;

/** A stanza that was written to a client. */
export interface Copy {
  readonly item: MessageItem;
  readonly session: Session;
  readonly connection: Connection;
  readonly written: Moment;
  /** The server keeps it until the client acknowledges it. Any other copy counts as delivered once a socket has it. */
  readonly isCounted: boolean;
  /** When such another copy has left the process. */
  flushed?: Moment;
  read?: Moment;
  /** When the server has known that the client has it. */
  confirmed?: Moment;
  /** Its socket has given it back, perhaps after a part had left. Or the socket had taken it, and has died. */
  isReturned?: boolean;
  isInDoubt?: boolean;
  isDestroyed?: boolean;
}

/** Whether a copy counts as delivered, although the socket that had it has died. */
export const isLostInSocket = ({ isDestroyed, isCounted, isReturned }: Copy): boolean =>
  isDestroyed === true && !isCounted && isReturned !== true;

/** The way of one stanza: of a message to its recipient, or of its error back. */
export class Custody {
  /** The server that answers for it. */
  holder: string | undefined;
  /** When the last server on its way first had it, and when that chose the store or an error instead of a client. */
  arrived: Moment | undefined;
  diverted: Moment | undefined;
  /** Its link has ended before that server had dealt with it, so the one before answers for it still. */
  isCutOff = false;
  stored: 'offline' | 'logged' | 'full' | undefined;
  /** A saved ledger has had it for the first client with presence. */
  wasSetAside = false;
  readonly copies: Copy[] = [];
  /** How often a server has consumed it, by that server and its address. */
  readonly consumptions = new Map<string, number>();
  /** The failures that have destroyed a copy of it. */
  readonly failures: Failure[] = [];
  /** The one of them that has taken the last copy, where that is permitted. */
  loss: Excuse | undefined;

  get readings(): Copy[] {
    return this.copies.filter(({ read }) => read !== undefined);
  }

  get isHandedOver(): boolean {
    return this.arrived !== undefined && !this.isCutOff;
  }

  get isResent(): boolean {
    return [...this.consumptions.values()].some((count) => count > 1);
  }

  get isStored(): boolean {
    return this.stored !== undefined && this.stored !== 'full';
  }

  failureOf(...kinds: Failure['kind'][]): Failure | undefined {
    return this.failures.find(({ kind }) => kinds.includes(kind));
  }
}

/** All that is known of a message. */
export interface Tracked {
  readonly message: Message;
  /** The bare JID of the recipient. */
  readonly account: string;
  /** Its place among all that were sent. */
  readonly number: number;
  readonly itself: Custody;
  readonly error: Custody;
  /** What the recipient's account knew each time that it decided. Only the last decision stands. */
  readonly decisions: Knowledge[];
  mayBeBlocked?: boolean;
  /** Who has read a carbon, once for each. */
  readonly carbons: Session[];
  /** Its session, and when the server took it from that. */
  sender?: Session | undefined;
  taken?: Moment;
  isAccepted?: boolean;
}

/** What can end a connection between the servers for good. */
export const OUTAGES = ['link', 'limits', 'crash', 'stop'] as const;

/** A failure between the two servers of a message, since it was sent. */
export const outageOf = ({ failures }: Premises, { from, to, origin, home, sentAt }: Message): Failure | undefined =>
  origin === home ? undefined : failures.find(OUTAGES, [from, to], sentAt);

/** The failure for which a server was sent a message or its error once more, if the log shows that it was. */
export function resendingOf(
  { failures, accounts }: Premises,
  { message, itself, error }: Tracked,
): Failure | undefined {
  return itself.isResent || error.isResent ? failures.find(OUTAGES, accounts, message.sentAt) : undefined;
}

export class Custodies {
  readonly all = new Map<string, Tracked>();
  /** What clients have read since the last rest. Only a rest shows which sessions the server was ending meanwhile. */
  readonly unjudged: Copy[] = [];
  readonly #premises: Premises;
  readonly #sessions: Sessions;
  /** What has come over a link to a server that has not been idle since. */
  readonly #unprocessed = new Map<Custody, Connection>();
  /** The connections on which a server has written its closing tag. */
  readonly #closed = new WeakSet<Connection>();
  readonly #unconfirmed = new Set<Copy>();
  /** The connections whose clients read nothing more. */
  readonly #disconnected = new Map<Connection, Moment>();

  constructor(premises: Premises, sessions: Sessions) {
    this.#premises = premises;
    this.#sessions = sessions;
  }

  get(id: string): Tracked {
    return this.all.get(id) as Tracked;
  }

  of({ message, isError }: Stanza): Custody {
    return this.get(message.id)[isError ? 'error' : 'itself'];
  }

  /** Whether a client that has stopped reading will find a copy when it goes on. */
  isInSocket({ connection, read, isReturned }: Copy): boolean {
    return read === undefined && isReturned !== true && !this.#disconnected.has(connection);
  }

  /** Whether a client still had its end of a connection at some moment. */
  wasOpen(connection: Connection, { step }: Moment): boolean {
    return (this.#disconnected.get(connection)?.step ?? Infinity) >= step;
  }

  take(entry: Entry): void {
    if ('item' in entry && entry.item.is === 'message') {
      if (entry.type === 'consumed') this.#consumed(entry.connection, entry.item, entry);
      else if (entry.type === 'written') this.#written(entry.connection, entry.item, entry);
      else this.#read(entry.connection, entry.item, entry);
    }
    switch (entry.type) {
      case 'idle':
        for (const [custody, { site }] of this.#unprocessed) if (site === entry.site) this.#unprocessed.delete(custody);
        return;
      case 'written':
        if (entry.item.is !== 'closing tag') return;
        this.#closed.add(entry.connection);
        for (const [custody, link] of this.#unprocessed) custody.isCutOff ||= link === entry.connection;
        return;
      case 'sent':
        return this.#track(entry.message);
      case 'decided': {
        const [tracked, { mayBlock }] = [this.get(entry.message.id), this.#premises];
        const [{ account, decisions }, { from, sentAt }] = [tracked, entry.message];
        tracked.mayBeBlocked = mayBlock(account, from, sentAt) || mayBlock(from, account, sentAt);
        return void decisions.push({ ...entry, routes: this.#sessions.routesOf(account) });
      }
      case 'read': {
        const [{ item }, session] = [entry, this.#sessions.on(entry.connection)];
        const isCarbon =
          item.is === 'sent carbon' || (item.is === 'message' && item.form === 'carbon' && !item.isError);
        return void (isCarbon && session && this.get(item.message.id).carbons.push(session));
      }
      case 'accepted':
        this.get(entry.message.id).isAccepted = true;
        return;
      case 'acknowledged':
        // A session that has ended has given its messages up already.
        if (this.#sessions.on(entry.connection)?.latest.route === 'ended') return;
        return this.#confirm((copy) => copy.isCounted && copy.connection === entry.connection, entry);
      case 'rest':
        return this.#confirm(({ session }) => this.#sessions.isResponsive(session), entry);
      case 'disconnected':
        return this.#disconnect(entry.connection, entry);
      case 'committed':
        return this.#committed(entry);
      case 'flushed':
        for (const copy of this.#copiesOn(entry.connection, entry.stanzas)) copy.flushed ??= entry;
        return;
      case 'returned':
        for (const copy of this.#copiesOn(entry.connection, entry.stanzas)) copy.isReturned = true;
        for (const copy of this.#copiesOn(entry.connection, entry.stanzas.slice(0, entry.inDoubt)))
          copy.isInDoubt = true;
        return;
      case 'destroyed':
        for (const copy of this.#copiesOn(entry.socket, entry.stanzas)) copy.isDestroyed = true;
        for (const stanza of entry.stanzas) this.#destroyed(stanza, entry.failure);
    }
  }

  #copiesOn(connection: Connection | undefined, stanzas: readonly Stanza[]): Copy[] {
    return stanzas.flatMap((stanza) => this.of(stanza).copies).filter((copy) => copy.connection === connection);
  }

  #track(message: Message): void {
    const [account, number] = [bareOf(message.to), this.all.size];
    const [itself, error] = [new Custody(), new Custody()];
    this.all.set(message.id, { message, account, number, itself, error, decisions: [], carbons: [] });
  }

  #committed({ site, stanza, as, step, at }: Extract<Entry, { type: 'committed' }>): void {
    const custody = this.of(stanza);
    if (as === 'aside') return void (custody.wasSetAside = true);
    custody.stored = as;
    // A log also keeps what it counts as received, so that doesn't bring back one that a dead socket has taken.
    if (as === 'offline' || (as === 'logged' && custody.loss?.name !== 'dead-socket')) custody.loss = undefined;
    if ((as === 'offline' || as === 'full') && site === stanza.message.home) this.#divert(stanza, { step, at });
  }

  #consumed(connection: Connection, item: MessageItem, now: Moment): void {
    const { message, isError, to } = item;
    const { site } = connection;
    const custody = this.of(item);
    custody.consumptions.set(`${site} ${to}`, (custody.consumptions.get(`${site} ${to}`) ?? 0) + 1);
    if (connection.peer === 'client' && !isError)
      Object.assign(this.get(message.id), { sender: this.#sessions.on(connection), taken: now });
    if (connection.peer === 'server') this.#unprocessed.set(custody, connection);
    if (custody.arrived !== undefined) return;
    custody.isCutOff ||= connection.peer === 'server' && this.#closed.has(connection);
    [custody.holder, custody.loss] = [site, undefined];
    if (site === (isError ? message.origin : message.home)) custody.arrived = now;
  }

  #written(connection: Connection, item: MessageItem, written: Moment): void {
    const { message, isError } = item;
    const session = this.#sessions.on(connection);
    if (isError) {
      this.of(item).holder ??= connection.site;
      if (connection.site === message.home) this.#divert(item, written);
    }
    const reader = isError ? message.from : message.target === 'account' ? bareOf(message.to) : session?.account;
    if (session === undefined || session.account !== reader) return;
    const copy = { item, session, connection, written, isCounted: session.counting !== undefined };
    this.of(item).copies.push(copy);
  }

  #read(connection: Connection, item: MessageItem, read: Moment): void {
    const written = this.#copiesOn(connection, [item]).filter((each) => each.item.form === item.form);
    const [first] = written;
    if (first === undefined) return;
    // A transport that repeats a stanza by itself gives the client one more copy.
    const copy = written.find((each) => each.read === undefined) ?? { ...first };
    if (!written.includes(copy)) this.of(item).copies.push(copy);
    copy.read = read;
    this.#unconfirmed.add(copy);
    if (item.form === 'itself') this.unjudged.push(copy);
  }

  /** A stop waits for the acknowledgement of a client that could resume, unless it saves the session. So a server that
   *  hangs up on a prompt one in haste has no reason for doubt. */
  #disconnect(connection: Connection, now: Moment): void {
    this.#disconnected.set(connection, now);
    const { counting, stopped } = this.#sessions.on(connection) ?? {};
    const isPrompt = this.#sessions.paceOf(connection) === 'prompt';
    const isAwaited = counting?.token !== undefined && isPrompt && !this.#premises.savesSessions;
    if (isAwaited && stopped?.connection === connection && now.at - stopped.at < MIN_PATIENCE_MS)
      this.#confirm((copy) => copy.connection === connection, now);
  }

  #confirm(isConfirmed: (copy: Copy) => boolean, now: Moment): void {
    for (const copy of this.#unconfirmed) if (isConfirmed(copy) && this.#unconfirmed.delete(copy)) copy.confirmed = now;
  }

  #divert({ message }: Stanza, now: Moment): void {
    this.of({ message, isError: false }).diverted ??= now;
  }

  #destroyed(stanza: Stanza, failure: Failure): void {
    const custody = this.of(stanza);
    // A server that has been at rest since the user had a stanza has forgotten it, and so has one that has stored it.
    const { to, sentAt } = stanza.message;
    const isForgotten = ({ confirmed, session, written }: Copy): boolean =>
      confirmed !== undefined
      && confirmed.step <= this.#sessions.rest.step
      && session.statesIn(written.step).every(isAvailable)
      // A store that has refused a request may still have an outdated ledger.
      && this.#premises.failures.find(['store'], [to], sentAt, confirmed.at) === undefined;
    const isOnlyStored = custody.isStored && custody.copies.length === 0;
    if (isOnlyStored && failure.kind !== 'store') return;
    if (custody.copies.some(isForgotten)) return;
    custody.failures.push(failure);
    custody.loss ??= this.#permittedLoss(stanza, custody, failure);
  }

  /** The failure model. */
  #permittedLoss({ message, isError }: Stanza, custody: Custody, failure: Failure): Excuse | undefined {
    const { kind, at } = failure;
    if (kind === 'connection') {
      const isLost = (copy: Copy): boolean => isLostInSocket(copy) && !mustBeReopened(this.#premises, custody, copy);
      return custody.copies.some(isLost) ? { name: 'dead-socket', failure } : undefined;
    }
    if (custody.isStored || custody.holder !== at || kind === 'store') return undefined;
    const refusal = custody.failureOf('store');
    if (refusal !== undefined) return { name: 'store-refused', failure: refusal };
    const isForLink = at !== (isError ? message.origin : message.home);
    // Another server's error is not kept on its way.
    if (isError && (isForLink || custody.arrived !== undefined)) return { name: 'link-down', failure };
    // A message for an account without a session is stored before it is acknowledged. A program gets no
    // acknowledgement, and what waits for a link is kept without an archive too.
    const hadSession = this.#sessions
      .of(bareOf(message.to))
      .some((session) => session.statesIn(custody.arrived?.step ?? 0, Infinity).some(({ route }) => route !== 'ended'));
    const isKept =
      (message.isLasting && (isForLink || this.#premises.hasArchive)) || !(isError || isForLink || hadSession);
    const isLost = (!isKept || message.isFromProgram) && (kind === 'crash' || isForLink);
    return isLost ? { name: 'in-memory', failure } : undefined;
  }
}
