/** What the monitors of messages remember, and the verdicts that they come to. @module */
import type { ArchiveEntry } from '../core/store/archive-operations.ts';
import { Ledger } from '../judges/ledger.ts';
import { Newest } from '../judges/newest.ts';
import { OrderJudge } from '../judges/order.ts';
import type { Fault } from './monitor.ts';
import type { Session } from './sessions.ts';

/** Messages that are remembered, and those of them that may wait for one account or one session. */
export const MOST_MESSAGES = 2_000;
export const MOST_WAITING = 64;

/** One theorem's count, and the first fault of the last step. */
export interface Verdict {
  premises: number;
  fault: Fault | undefined;
}

/** A message that a stream or another home has brought. */
export interface Message {
  /** Its id and its sender, as both are written, and the key that is made of them. */
  readonly name: string;
  readonly id: string;
  readonly from: string;
  readonly sender: Session | undefined;
  readonly to: string;
  readonly account: string;
  readonly type: 'chat' | 'normal';
  readonly isStorable: boolean;
  /** The step that has brought it. */
  readonly arrival: number;
  /** The step since which it has needed a reader. */
  since: number;
  readers: { readonly stream: string; readonly session: Session | undefined }[];
  /** The id that the recipient's archive has given it, once it was written with one (XEP-0359). */
  stanzaId: string | undefined;
  /** It has passed the extensions, which may drop or refuse it, and is for an account of this core. */
  isAccepted: boolean;
  /** The stream on which its error was last written. */
  bouncedOn: string | undefined;
  /** It need not be read: a privacy list denies it, too many wait, a client has a copy, or its id is ambiguous. */
  isExcused: boolean;
}

/** All that is forgotten when steps go by unseen. */
export class Memory {
  /** Nothing that came in unseen is still under way; and the step at which to look again whether that is so. */
  isComplete = false;
  nextLook = 0;
  readonly order = new OrderJudge(MOST_MESSAGES);
  readonly ledger = new Ledger(MOST_MESSAGES);
  readonly messages = new Newest<Message>(MOST_MESSAGES);
  last: Message | undefined;
  /** To be judged when the core is at rest. */
  readonly due: Message[] = [];
  /** By account, those that wait for one of its sessions. */
  readonly waiting = new Newest<Message[]>(MOST_MESSAGES / 2);
  /** By account, the last step in which the store was asked to keep a message for it. */
  readonly storedAt = new Newest<number>(MOST_MESSAGES);
  /** The same for a log, which keeps a message from its arrival on. */
  readonly loggedAt = new Newest<number>(MOST_MESSAGES);
  /** What was written to a session after its client's last acknowledgement, which had this number. */
  readonly unacknowledged = new WeakMap<Session, { readonly acknowledgements: number; readonly messages: Message[] }>();
}

/** A request to the store, as far as it says for whom a message is kept. */
export interface Storing {
  readonly op: string;
  readonly account?: string;
  readonly accounts?: readonly string[];
  readonly texts?: readonly unknown[];
  readonly entries?: readonly ArchiveEntry[];
}

/** The accounts for which a request has the store keep an offline message. */
export function storedFor({ op, account = '', accounts = [], entries = [] }: Storing): readonly string[] {
  if (op === 'offline.share') return accounts;
  if (op === 'offline.append') return [account];
  return op === 'archive.append' ? entries.flatMap(({ owner, offline }) => (offline === undefined ? [] : owner)) : [];
}

/** The accounts whose logs a request gives a text. The store has that for whoever comes later. */
export function loggedFor({ op, account = '', texts = [], entries = [] }: Storing): readonly string[] {
  if (op === 'inbox.save') return texts.length > 0 ? [account] : [];
  return op === 'archive.append' ? entries.flatMap(({ owner, log }) => (log === undefined ? [] : owner)) : [];
}

export function note(verdict: Verdict, sentence: string | undefined, of: string): void {
  if (sentence !== undefined) verdict.fault ??= { sentence, of };
}
