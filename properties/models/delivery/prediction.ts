/** What follows from a message: who reads it or a copy, what is archived and stored, and which error its sender
 *  gets. Spec: XEP-0280 §6, XEP-0313 §6.1, XEP-0359, docs/reference/delivery.md, decisions 0022, 0027 and 0033.
 *  Not here: where it goes (verdict.ts), what really happens (witness.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { siteOf } from '../../simulator/failures.ts';
import { GATEWAY } from '../cast.ts';
import { Facts, nameOf, readingOf, subjectOf } from './facts.ts';
import { isConversation, isCopied, isPrivateInRoom, isStorable, mayStay } from './message.ts';
import type { Message } from './message.ts';
import { admits, chosenOf, denies, hasOptedOut, isAvailable, isRefusal } from './verdict.ts';
import { verdictOf, withheldFrom, withoutLists } from './verdict.ts';
import type { Account, Client, Verdict } from './verdict.ts';

export const MALFORMED = '@';

/** What stays the same throughout a history. */
export interface Premises {
  readonly accounts: ReadonlyMap<string, Account>;
  readonly hasArchive: boolean;
  readonly offlineLimit: number;
}

/** Whether the archive of the recipient takes a message if it reaches the account, has it already, or neither. */
type Archiving = 'due' | 'done' | 'none';

export class Prediction {
  readonly facts = new Facts();
  /** What the store can't do in this step: read an absent user's lists, or keep what it does not archive for her. */
  failing: 'privacy.read' | 'offline.append' | undefined;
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
    if (sender !== undefined && to === MALFORMED) return this.#refuseAtOnce(sender, message, 'jid-malformed');
    if (sender && denies(sender, 'everything', to)) return this.#refuseAtOnce(sender, message, 'not-acceptable');
    if (filter === 'refuses') return this.refuse(message, 'policy-violation');
    if (to === 'verona.test') return this.refuse(message);
    this.depart(message);
    this.arrive(message);
  }

  /** The archive and the other clients of its sender get it, whatever becomes of it. */
  depart(message: Message): void {
    const [{ from, to, id }, isArchived] = [message, this.isForArchive(message)];
    const author = this.#accountOf(from);
    if (author === undefined || author.jid === bareOf(to)) return;
    if (isArchived) this.archive(author, message, to);
    const isForFarRoom = message.type === 'groupchat' && siteOf(from) !== siteOf(to) && mayStay(message);
    if (isForFarRoom) author.unreturned.add(`${bareOf(to)} ${id} ${from}`);
    if (isArchived) author.unreturned.add(`${bareOf(to)} ${id}`);
    const others = author.clients.filter((client) => client.jid !== from && !denies(client, 'messages', to));
    this.#copy(author, message, 'sent', others);
  }

  arrive(message: Message): void {
    if (message.to.startsWith('bots.') || bareOf(message.to).endsWith(GATEWAY))
      return this.facts.add(subjectOf(`${message.to} reads`, message), nameOf(message));
    const account = this.#accountOf(message.to);
    if (account === undefined) return;
    const isDue = this.isForArchive(message) || this.#keepsError(account, message);
    this.deliver(account, message, isDue ? 'due' : 'none');
  }

  deliver(account: Account, message: Message, archiving: Archiving): void {
    const isKept = archiving === 'done' || (archiving === 'due' && message.type === 'error');
    const isLoaded = account.clients.length > 0 || !(account.hasLists || account.blocked.size > 0);
    const needsLists = !isLoaded && withoutLists([], message, isKept).reach === 'store';
    // The server learns that an absent account has lists from the store's answer to the message.
    const isUnscreened = this.failing === 'offline.append' && archiving !== 'due' && needsLists && isStorable(message);
    const verdict = isUnscreened ? withoutLists([], message, isKept) : verdictOf(account, message, isKept);
    if (this.failing === 'privacy.read' && needsLists && isStorable(message)) return this.refuseUnstored(message);
    if (verdict.reach === 'store') return this.store(account, message, archiving);
    // An error would deny that the archive has it.
    if (verdict.reach === 'bounce' && archiving !== 'done') return this.refuse(message);
    if (isRefusal(verdict)) return;
    if (archiving === 'due') this.archive(account, message);
    this.#write(account, message, verdict, archiving === 'none' ? 'none' : 'done');
  }

  store(account: Account, message: Message, archiving: Archiving): void {
    if (!isStorable(message)) return;
    const isAppended = account.clients.length === 0 && archiving !== 'due';
    if (this.failing === 'offline.append' && isAppended) return this.refuseUnstored(message);
    const isFull = archiving !== 'done' && account.stored >= this.#premises.offlineLimit;
    if (isFull || !account.exists) return this.refuse(message);
    if (archiving === 'due') this.archive(account, message);
    account.stored += 1;
    account.waiting.push(message);
    account.hasStored = true;
    this.facts.add(subjectOf(`${account.jid} stores`, message), nameOf(message));
    this.#copyReceived(account, message, account.clients.filter(hasOptedOut));
  }

  refuse(message: Message, condition = 'service-unavailable'): void {
    if (message.type === 'error') return;
    this.arrive({ ...errorFor(message, condition), ...(message.filter !== 'refuses' && { returns: message }) });
  }

  refuseUnstored(message: Message): void {
    this.refuse(message, 'internal-server-error');
  }

  isForArchive(message: Message): boolean {
    return this.#premises.hasArchive && isConversation(message) && mayStay(message);
  }

  archive(account: Account, message: Message, peer = message.from): void {
    if (message.type === 'error') account.unreturned.delete(`${bareOf(peer)} ${message.id}`);
    this.#entries.add(`${account.jid} ${nameOf(message)}`, peer);
    this.facts.add(subjectOf(`${account.jid} archives`, message), `${nameOf(message)} with ${peer}`);
  }

  #accountOf(jid: string): Account | undefined {
    return this.#premises.accounts.get(bareOf(jid));
  }

  /** An error that returns an archived message is kept for the user when its client is not there (decision 0033). */
  #keepsError(account: Account, { type, id, from, to, returns }: Message): boolean {
    if (type !== 'error' || !this.#premises.hasArchive || account.clients.some(({ jid }) => jid === to)) return false;
    const key = `${bareOf(from)} ${id}`;
    // No archive has a message for a room, so only the first error returns it, even if the store has no room for that.
    if (siteOf(from) !== siteOf(to)) return account.unreturned.has(key) || account.unreturned.delete(`${key} ${to}`);
    return returns !== undefined && returns.type !== 'headline' && mayStay(returns);
  }

  /** The stream of the sender answers by itself, so no list and no copy has a part in that. */
  #refuseAtOnce(sender: Client, message: Message, condition: string): void {
    if (message.type === 'error') return;
    const from = message.to === MALFORMED ? 'verona.test' : message.to;
    this.#read(sender, { ...errorFor(message, condition), from, returns: message });
  }

  #write(account: Account, message: Message, verdict: Verdict, archiving: Archiving): void {
    const chosen = chosenOf(verdict.eligible, message.type);
    for (const client of chosen) this.#read(client, message);
    const others = account.clients.filter((client) => !chosen.includes(client));
    const receivers = [...chosen, ...this.#copyReceived(account, message, others)];
    // What is stored goes out before it, but not before an error that no archive has.
    const readers =
      message.type === 'error' && archiving === 'none' ? receivers.filter((each) => !chosen.includes(each)) : receivers;
    const eligible = readers.filter((each) => !hasOptedOut(each));
    if (eligible.length > 0) account.stored = (account.waiting = withheldFrom(account, eligible)).length;
    const isKept = verdict.reach !== 'route' && !receivers.some(isAvailable);
    account.hasStored ||= isKept;
  }

  #copyReceived(account: Account, message: Message, others: readonly Client[]): readonly Client[] {
    const admitting = others.filter((client) => client.jid !== message.from && admits(client, message));
    if (isPrivateInRoom(message)) return [];
    // The server notes this before it has chosen among the clients.
    const mayBeCopied = account.clients.length > 1 && account.clients.some(({ hasCarbons }) => hasCarbons);
    if (mayBeCopied && isCopied(message)) account.copied.add(`received ${bareOf(message.from)} ${message.id}`);
    return this.#copy(account, message, 'received', admitting);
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
    const { length } = this.#entries.of(`${client.account.jid} ${nameOf(message)}`);
    const sentence = `${how} ${nameOf(message)}${length === 0 ? '' : ` #${length}`}`;
    this.facts.add(readingOf(this.facts, client.jid, how, message), sentence);
  }
}

function errorFor({ id, from, to }: Message, condition: string): Message {
  return { id, type: 'error', condition, from: to, to: from, parts: ['error'], origin: 'server' };
}
