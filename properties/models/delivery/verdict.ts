/** Where a message for an account goes as things stand. Spec: RFC 6121 §8.5, XEP-0016 §2.2, the first table of
 *  docs/reference/delivery.md, docs/explanation/privacy.md. Not here: what follows from that (prediction.ts).
 *  @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../simulator/client/session.ts';
import { isStorable, relayedFor } from './message.ts';
import type { Message } from './message.ts';

/** The privacy lists that a client can activate: what each denies the foe of its account. */
export const LISTS = ['nothing', 'messages', 'everything'] as const;

export interface Client {
  readonly jid: string;
  readonly account: Account;
  readonly session: Session;
  /** Undefined while it is not available. */
  priority?: number | undefined;
  hasCarbons: boolean;
  list?: (typeof LISTS)[number] | undefined;
}

export class Account {
  readonly jid: string;
  /** The one whom its lists are about. */
  readonly foe: string;
  exists = true;
  /** In the order of their logins. */
  clients: Client[] = [];
  readonly blocked = new Set<string>();
  hasLists = false;
  /** How many messages are stored, and whether any may ever have been stored or set aside. */
  stored = 0;
  hasStored = false;
  /** The stored messages that were predicted. */
  waiting: Message[] = [];
  /** The messages of which its clients have had copies, by direction, other side and `id`. */
  readonly copied = new Set<string>();
  /** Its own messages that no error has returned, by other side and `id`: archived ones, and with their sender those
   *  for a room of another server. */
  readonly unreturned = new Set<string>();

  constructor(jid: string, foe: string) {
    this.jid = jid;
    this.foe = foe;
  }
}

export interface Verdict {
  readonly reach: 'route' | 'eligible' | 'store' | 'bounce' | 'drop';
  readonly eligible: readonly Client[];
}

type Ranked = Pick<Client, 'priority'>;

export const hasOptedOut = ({ priority = 0 }: Ranked): boolean => priority < 0;
export const isAvailable = ({ priority }: Ranked): boolean => priority !== undefined;
export const isRefusal = ({ reach }: Verdict): boolean => reach === 'bounce' || reach === 'drop';

/** A client goes by its active list, or else by the block list of its account; never by both. */
export function denies(who: Client | Account, what: 'messages' | 'everything', peer: string): boolean {
  if (who instanceof Account) return who.blocked.has(peer) || who.blocked.has(bareOf(peer));
  if (who.list === undefined) return denies(who.account, what, peer);
  return bareOf(peer) === who.account.foe && (who.list === what || who.list === 'everything');
}

export const admits = (who: Client | Account, message: Message): boolean =>
  ![message.from, relayedFor(message)].some((peer) => peer !== undefined && denies(who, 'messages', peer));

/** The stored messages that stay when these clients read the store, since only their active lists deny them. */
export const withheldFrom = (account: Account, readers: readonly Client[]): Message[] =>
  account.waiting.filter((message) => admits(account, message) && !readers.some((each) => admits(each, message)));

/** Nobody answers a headline or an error. */
export function refusal({ type }: Message): Verdict {
  return { reach: type === 'headline' || type === 'error' ? 'drop' : 'bounce', eligible: [] };
}

/** @param isArchived the account has it, so it is for the user, whichever client it names */
export function withoutLists(clients: readonly Client[], message: Message, isArchived = false): Verdict {
  const { to, type } = message;
  const named = clients.filter(({ jid }) => jid === to);
  if (named.length > 0) return { reach: 'route', eligible: named };
  const isForUser = type === 'chat' || (type === 'normal' && message.parts.includes('receipt'));
  if (!isArchived && to.includes('/') && !isForUser) return refusal(message);
  if (!isArchived && (type === 'groupchat' || type === 'error')) return refusal(message);
  const eligible = clients.filter((client) => !hasOptedOut(client));
  if (eligible.length > 0) return { reach: 'eligible', eligible };
  return type === 'headline' ? refusal(message) : { reach: 'store', eligible };
}

export function verdictOf(account: Account, message: Message, isArchived = false): Verdict {
  const open = withoutLists(account.clients, message, isArchived);
  const eligible = open.eligible.filter((client) => admits(client, message));
  if (eligible.length > 0) return { ...open, eligible };
  const [asked = account] = open.eligible;
  if (admits(asked, message)) return open;
  // The lists of an absent user are read only for a message that would be stored.
  const isLost = open.reach !== 'store' || !isStorable(message);
  if (account.clients.length === 0 && isLost) return open;
  // Who is denied gets the answer of an account that does not exist. A room that relays for somebody gets none.
  const isUnstorable = withoutLists([], message).reach === 'store' && !isStorable(message);
  const isSilent = isUnstorable || !denies(asked, 'messages', message.from);
  return isSilent ? { reach: 'drop', eligible: [] } : refusal(message);
}

/** The available clients of the highest priority, or for a headline all available ones; if there is none, all. */
export function chosenOf<T extends Ranked>(eligible: readonly T[], type = 'chat'): readonly T[] {
  const available = eligible.filter(isAvailable);
  const highest = Math.max(...available.map(({ priority = 0 }) => priority));
  if (available.length === 0) return eligible;
  return type === 'headline' ? available : available.filter(({ priority }) => priority === highest);
}
