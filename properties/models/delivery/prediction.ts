/** What follows from a message: who reads it or a copy, what is archived and stored, and what observers and extensions
 *  are told. Spec: XEP-0280 §6, XEP-0313 §6.1, XEP-0359, docs/explanation/delivery.md, decisions 0022, 0027 and 0033.
 *  Not here: where it goes (verdict.ts), what really happens (witness.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { siteOf } from '../../simulator/failures.ts';
import { Facts, nameOf, readingOf, subjectOf } from './facts.ts';
import { isConversation, isCopied, isPassing, isPrivateInRoom, isStorable, mayStay } from './message.ts';
import type { Message } from './message.ts';
import { admits, chosenOf, denies, hasOptedOut, isAvailable, isRefusal, refusal } from './verdict.ts';
import { verdictOf, withoutLists } from './verdict.ts';
import type { Account, Client, Verdict } from './verdict.ts';

export const MALFORMED = '@';

/** What stays the same throughout a history. */
export interface Premises {
  readonly accounts: ReadonlyMap<string, Account>;
  readonly hasArchive: boolean;
  readonly offlineLimit: number;
  /** All clients acknowledge what they read (XEP-0198), or none does. */
  readonly hasAcks: boolean;
}

/** Whether the archive of the recipient takes a message if it reaches the account, has it already, or neither. */
type Archiving = 'due' | 'done' | 'none';

export class Prediction {
  readonly facts = new Facts();
  /** A client that reads nothing in this step. */
  deaf: Client | undefined;
  /** What the store can't do in this step: read the lists of absent users, or keep what it does not archive. */
  failing: 'privacy.read' | 'offline.append' | undefined;
  /** What only the deaf client was sent. */
  readonly #unreceived: { readonly message: Message; readonly archiving: Archiving }[] = [];
  /** By account and message, how often it has been archived in this step. */
  readonly #entries = new Facts();
  readonly #premises: Premises;

  constructor(premises: Premises) {
    this.#premises = premises;
  }

  /** The whole way of a message, while nothing else happens. */
  send(message: Message): void {
    const { from, to, origin, filter } = message;
    const sender = origin === 'client' ? this.#accountOf(from)?.clients.find(({ jid }) => jid === from) : undefined;
    if (sender !== undefined && to === MALFORMED) return this.#refuseAtOnce(sender, message, 'malformed-address');
    if (sender && denies(sender, 'everything', to)) return this.#refuseAtOnce(sender, message, 'blocked-by-sender');
    if (filter === 'refuses')
      return this.refuse(message, { reach: 'bounce', reasons: ['extension'] }, 'policy-violation');
    if (to === 'verona.test') return this.refuse(message, { reach: 'bounce', reasons: ['addressed-to-server'] });
    this.depart(message);
    this.arrive(message);
  }

  /** The archive and the other clients of its sender get it, whatever becomes of it. */
  depart(message: Message, isArchived = this.isForArchive(message)): void {
    const { from, to, id } = message;
    const author = this.#accountOf(from);
    if (author === undefined || author.jid === bareOf(to)) return;
    if (isArchived) this.archive(author, message, to);
    const isForFarRoom = message.type === 'groupchat' && siteOf(from) !== siteOf(to) && mayStay(message);
    if (isForFarRoom) author.unreturned.add(`${bareOf(to)} ${id} ${from}`);
    if (isArchived) author.unreturned.add(`${bareOf(to)} ${id}`);
    const others = author.clients.filter((client) => client.jid !== from && !denies(client, 'messages', to));
    const copies = this.#copy(author, message, 'sent', others);
    if (siteOf(from) === siteOf(to)) this.facts.add(`copies of ${nameOf(message)}`, ...copies.map(({ jid }) => jid));
  }

  arrive(message: Message): void {
    if (message.to.startsWith('bots.')) {
      this.facts.add(subjectOf(`${message.to} reads`, message), nameOf(message));
      return this.#settle(message, 'routed', ['to-service']);
    }
    const account = this.#accountOf(message.to);
    if (account === undefined) return;
    const isDue = this.isForArchive(message) || this.#isKeptError(account, message);
    this.deliver(account, message, isDue ? 'due' : 'none');
  }

  deliver(account: Account, message: Message, archiving: Archiving): void {
    const isKept = archiving === 'done' || (archiving === 'due' && message.type === 'error');
    const isLoaded = account.clients.length > 0 || !(account.hasLists || account.blocked.size > 0);
    const needsLists = !isLoaded && withoutLists([], message, isKept).reach === 'store';
    // The server learns that an absent account has lists from the store's answer to the message.
    const isUnscreened = this.failing === 'offline.append' && archiving !== 'due' && needsLists && isStorable(message);
    const verdict = isUnscreened ? withoutLists([], message, isKept) : verdictOf(account, message, isKept);
    this.#noteDecision(account, message, verdict);
    if (this.failing === 'privacy.read' && needsLists && isStorable(message)) return this.refuseUnstored(message);
    if (verdict.reach === 'store') return this.store(account, message, archiving, verdict);
    // An error would deny that the archive has it.
    if (isRefusal(verdict) && archiving === 'done') return this.#settle(message, 'dropped', verdict.reasons, account);
    if (isRefusal(verdict)) return this.refuse(message, verdict);
    if (archiving === 'due') this.archive(account, message);
    this.#write(account, message, verdict, archiving === 'none' ? 'none' : 'done');
  }

  store(account: Account, message: Message, archiving: Archiving, { reasons }: Pick<Verdict, 'reasons'>): void {
    const kind = message.parts.includes('no-store') ? 'no-store' : 'transient';
    if (!isStorable(message)) return this.#settle(message, 'dropped', [`not-storable ${kind}`, ...reasons]);
    if (this.failing === 'offline.append' && archiving !== 'due') return this.refuseUnstored(message);
    if (!account.exists) return this.refuse(message, refusal(message, 'no-such-account'));
    const isFull = archiving !== 'done' && account.stored >= this.#premises.offlineLimit;
    if (isFull) return this.refuse(message, refusal(message, 'offline-store-full'));
    if (archiving === 'due') this.archive(account, message);
    account.stored += 1;
    account.hasStored = true;
    this.facts.add(subjectOf(`${account.jid} stores`, message), nameOf(message));
    const optedOut = account.clients.filter(hasOptedOut);
    this.#copyReceived(account, message, optedOut);
    this.#settle(message, 'stored', [['offline', ...optedOut.map(({ jid }) => jid)].join(' ')], account);
    this.facts.add(`extensions hear of ${nameOf(message)}`, account.jid);
  }

  refuse(message: Message, { reach, reasons }: Omit<Verdict, 'eligible'>, condition = 'service-unavailable'): void {
    this.#settle(message, reach === 'drop' ? 'dropped' : `bounced ${condition}`, reasons);
    if (reach === 'bounce')
      this.arrive({ ...errorFor(message), ...(message.filter !== 'refuses' && { returns: message }) });
  }

  refuseUnstored(message: Message): void {
    this.refuse(message, refusal(message, 'store-failed'), 'internal-server-error');
  }

  /** The session of the deaf client has ended (XEP-0198 §5). What was for the moment goes to no other. */
  decideAgain(): void {
    this.deaf = undefined;
    for (const { message, archiving } of this.#unreceived) {
      const isForTheMoment = !isConversation(message) || (isPassing(message) && !isStorable(message));
      const account = this.#accountOf(message.to) as Account;
      if (this.#isKeptError(account, message)) this.deliver(account, message, 'due');
      else if (isForTheMoment) this.#settle(message, 'dropped', ['session-ended']);
      else this.deliver(account, message, archiving);
    }
  }

  isForArchive(message: Message): boolean {
    return this.#premises.hasArchive && isConversation(message) && mayStay(message);
  }

  archive(account: Account, message: Message, peer = message.from): void {
    for (const session of message.type === 'error' ? ['', ` ${message.to}`] : [])
      account.unreturned.delete(`${bareOf(peer)} ${message.id}${session}`);
    this.#entries.add(`${account.jid} ${nameOf(message)}`, peer);
    this.facts.add(subjectOf(`${account.jid} archives`, message), `${nameOf(message)} with ${peer}`);
  }

  #accountOf(jid: string): Account | undefined {
    return this.#premises.accounts.get(bareOf(jid));
  }

  /** An error that returns an archived message is kept for the user when its client is not there (decision 0033). */
  #isKeptError(account: Account, { type, id, from, to, returns }: Message): boolean {
    if (type !== 'error' || !this.#premises.hasArchive || account.clients.some(({ jid }) => jid === to)) return false;
    if (siteOf(from) !== siteOf(to))
      return ['', ` ${to}`].some((session) => account.unreturned.has(`${bareOf(from)} ${id}${session}`));
    return returns !== undefined && returns.type !== 'headline' && mayStay(returns);
  }

  /** The stream of the sender answers by itself, so no list and no copy has a part in that. */
  #refuseAtOnce(sender: Client, message: Message, reason: string): void {
    const condition = message.to === MALFORMED ? 'jid-malformed' : 'not-acceptable';
    this.#settle(message, message.type === 'error' ? 'dropped' : `bounced ${condition}`, [reason]);
    if (message.type === 'error') return;
    const error = { ...errorFor(message), returns: message, ...(message.to === MALFORMED && { from: 'verona.test' }) };
    if (sender === this.deaf) this.#unreceived.push({ message: error, archiving: 'none' });
    this.#read(sender, error);
  }

  #write(account: Account, message: Message, verdict: Verdict, archiving: Archiving): void {
    const { hasAcks, offlineLimit } = this.#premises;
    const chosen = chosenOf(verdict.eligible, message.type);
    for (const client of chosen) this.#read(client, message);
    const others = account.clients.filter((client) => !chosen.includes(client));
    const receivers = [...chosen, ...this.#copyReceived(account, message, others)].filter((each) => each !== this.deaf);
    const isForOne = verdict.reach === 'route' && message.type !== 'chat';
    this.facts.add(`extensions hear of ${nameOf(message)}`, isForOne ? message.to : account.jid);
    // What is stored goes out before it, but not before an error that no archive has.
    const readers =
      message.type === 'error' && archiving === 'none' ? receivers.filter((each) => !chosen.includes(each)) : receivers;
    if (!readers.every(hasOptedOut)) account.stored = 0;
    if (receivers.length === 0) return void this.#unreceived.push({ message, archiving });
    this.#settle(message, 'delivered', [hasAcks ? 'acknowledged' : 'written'], account);
    // The fate names the first to acknowledge it, or those that don't have to read the store first.
    const routes = (hasAcks ? receivers : chosen).map(({ jid }) => jid);
    if (hasAcks || account.hasStored) this.facts.allow(`routes of ${nameOf(message)}`, routes);
    else this.facts.add(`routes of ${nameOf(message)}`, ...routes);
    const wouldWait = isConversation(message) && isStorable(message) && admits(account, message) && offlineLimit > 0;
    if (verdict.reach === 'route' || !wouldWait || receivers.some(isAvailable)) return;
    account.hasStored = true;
    if (this.failing !== 'offline.append') this.facts.add(`${account.jid} sets ${nameOf(message)} aside`, 'once');
  }

  #copyReceived(account: Account, message: Message, others: readonly Client[]): readonly Client[] {
    const admitting = others.filter((client) => client.jid !== message.from && admits(client, message));
    const copies = isPrivateInRoom(message) ? [] : this.#copy(account, message, 'received', admitting);
    this.facts.add(`copies of ${nameOf(message)}`, ...copies.map(({ jid }) => jid));
    return copies;
  }

  /** An error is copied where the message that it answers was. */
  #copy(account: Account, message: Message, how: 'sent' | 'received', others: readonly Client[]): readonly Client[] {
    const about = `${bareOf(how === 'sent' ? message.to : message.from)} ${message.id}`;
    const isAnswer = message.type === 'error' && account.copied.has(`${how === 'sent' ? 'received' : 'sent'} ${about}`);
    const clients = isAnswer || isCopied(message) ? others.filter(({ hasCarbons }) => hasCarbons) : [];
    if (clients.length > 0 && !isAnswer) account.copied.add(`${how} ${about}`);
    for (const client of clients) this.#read(client, message, how);
    return clients;
  }

  #read(client: Client, message: Message, how: 'live' | 'sent' | 'received' = 'live'): void {
    const sentence = `${how} ${nameOf(message)}${this.#identifier(client.account, message)}`;
    if (client !== this.deaf) this.facts.add(readingOf(this.facts, client.jid, how, message), sentence);
  }

  #identifier(account: Account | undefined, message: Message): string {
    const { length } = this.#entries.of(`${account?.jid} ${nameOf(message)}`);
    return length === 0 ? '' : ` #${length}`;
  }

  #settle(message: Message, fate: string, reasons: readonly string[], account?: Account): void {
    if (message.origin === 'server') return;
    this.facts.add(`fate of ${nameOf(message)}`, `${fate}${this.#identifier(account, message)}`);
    this.facts.allow(`reason of ${nameOf(message)}`, reasons);
  }

  #noteDecision({ clients }: Account, message: Message, verdict: Verdict): void {
    const jids = (some: readonly Client[]): string[] => some.map(({ jid }) => jid);
    const routes = clients.map((each) => [each.jid, each.priority, hasOptedOut(each), !admits(each, message)]);
    const choice = [verdict.reach, jids(verdict.eligible), jids(chosenOf(verdict.eligible, message.type))];
    const decision = [message.from, message.to, message.to.includes('/'), routes, ...choice];
    this.facts.set(`decision about ${nameOf(message)}`, JSON.stringify(decision));
  }
}

function errorFor({ id, from, to }: Message): Message {
  return { id, type: 'error', from: to, to: from, parts: ['error'], origin: 'server' };
}
