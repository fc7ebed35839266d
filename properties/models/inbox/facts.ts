/** What the judge of an inbox knows of each stanza and each client. That includes what a client has really read, which
 *  no server can know. @module */
import type { Kind, Link, Message } from './reference/protocol.ts';

/** The cases in which a message is lost although it is stored or acknowledged. A run counts each (DESIGN D23). */
export const losses = {
  crash: 'the server dies before a reopening is saved',
  outrun: 'the message travels longer than the margin, input crosses it, and the line dies',
  'late-reset': 'a dead line answers with a reset only after the margin',
  unarchived: 'the line dies after the login, and no text is kept',
  'left-unread': 'the message crosses an orderly close, or a client stays deaf until it leaves or for 30 seconds',
} as const;

export type Loss = keyof typeof losses;

/** What a save has recorded of a message. */
export type Saved = Pick<Fact, 'receivers' | 'isDone' | 'isCut'>;

export class Fact {
  readonly message: Message;
  readonly id: number;
  readonly from: string;
  readonly kind: Kind;
  /** How often the clients had changed when it came. */
  readonly changes: number;
  /** The connected session that it named when it came; and with those, the ones that its further stanzas named. */
  owner: Client | undefined;
  owners: Client[] = [];
  readonly names: (string | undefined)[];
  /** The sessions that were to get it, those of them that still are, and those that get it at any priority. */
  chosen: Client[] = [];
  owed: Client[] = [];
  copied: Client[] = [];
  /** The sessions that have been eligible for it ever since it came. */
  witnesses: Client[] = [];
  hasTaker = false;
  isDenied = false;
  isShared = false;

  /** The resourceparts whose receipts count now; with those that a crash or a limit has made the server forget; and
   *  with those that were taken back. */
  receivers: string[] = [];
  ever: string[] = [];
  readonly given: string[] = [];
  /** The resourceparts that have received a copy while they had opted out. */
  spares: string[] = [];
  /** The sessions whose receipts end it. */
  finals: Client[] = [];
  /** The resourceparts whose programs have really had it. */
  readonly seenBy: string[] = [];
  /** No client needs it now; and the same at any time since its last reopening. */
  isDone = false;
  wasDone = false;
  isReopened = false;
  /** It was done for another session when it was reopened. */
  wasShared = false;
  /** It was stored for an absent user when a client first received it. */
  hasWaited = false;

  isAcknowledged = false;
  isBounced = false;
  isErased = false;
  mayBeLost = false;
  isGivenUp = false;
  /** It was given up by the ledger's limit, or by the store. */
  isCut = false;
  hasNoRow = false;
  loss: Loss | undefined;

  /** The store has answered its request, has its text, or has failed to archive it. */
  isAnswered = false;
  isWritten = false;
  isArchiveFailed = false;
  /** It was reopened after nobody had needed its text, and the store has not got that since. */
  isRewriteDue = false;
  mayBeUnread = false;
  hasCrashed = false;
  saved: Saved | undefined;

  constructor(message: Message, changes: number) {
    [this.message, this.changes] = [message, changes];
    [this.id, this.from, this.kind, this.names] = [message.id, message.from, message.kind, [message.to]];
  }

  get isGone(): boolean {
    return this.isBounced || this.mayBeLost || this.isErased || this.isGivenUp;
  }

  get isWaiting(): boolean {
    return this.kind === 'chat' && !this.isBounced && !this.isErased && !this.isDone && this.receivers.length === 0;
  }

  /** No connected session is named by it. */
  get isForUser(): boolean {
    return this.owner?.isLive !== true && !this.owners.some(({ isLive }) => isLive);
  }

  addReceiver(name: string): void {
    for (const names of [this.receivers, this.ever, this.given]) names.push(name);
  }
}

export interface Write {
  readonly fact: Fact;
  readonly isArchived: boolean;
  readonly isSpare: boolean;
  isFinal: boolean;
}

/** A receipt of the kernel, and how often the margin has passed since. */
export interface Doubt {
  readonly fact: Fact;
  margins: number;
}

/** `plain` has no acknowledgements, and `deaf` also hears nothing before it has sent `<session/>`. */
export type Profile = 'acks' | 'plain' | 'deaf';

export class Client {
  readonly id: number;
  readonly name: string;
  readonly hasCarbons: boolean;
  acks: boolean;
  link: Link = 'open';
  priority: number | null = null;
  hasOptedOutEver = false;
  denies: readonly string[] = [];
  isWaiting = true;
  readBeforeWait = 0;
  isDeaf: boolean;
  isDead = false;
  /** How many stanzas had come when it was last among the best; and the same among those that admit a sender. */
  bestAt = 0;
  readonly bestFor = new Map<string, number>();

  /** What was written to it, and what it has missed during a deaf login: all, and what the kernel had confirmed. */
  read: Fact[] = [];
  again: Fact[] = [];
  missed: Fact[] = [];
  /** The earlier stanzas that it has not read before a later one of their sender, each with its excuse. */
  passed = new Map<Fact, string | undefined>();
  /** What has no receipt yet, and how much of that lies before `<enabled/>`. */
  unreceived: Write[] = [];
  early = 0;
  isNew: boolean;
  login: Write[] = [];
  doubts: Doubt[] = [];
  /** What its program has not had yet; what of that was confirmed when the margin last passed; and what of that is
   *  slower than the margin. */
  unseen: Fact[] = [];
  ripe: Fact[] = [];
  lagging: Fact[] = [];

  isFetching = false;
  listed: readonly number[] = [];
  readonly shown: Fact[] = [];
  readonly fetched: Fact[] = [];

  constructor(id: number, name: string, profile: Profile, hasCarbons: boolean) {
    [this.id, this.name, this.hasCarbons] = [id, name, hasCarbons];
    [this.acks, this.isNew, this.isDeaf] = [profile === 'acks', profile !== 'acks', profile === 'deaf'];
  }

  get isLive(): boolean {
    return this.link !== 'ended' && this.link !== 'draining';
  }

  get isAway(): boolean {
    return this.link === 'stalled' || this.link === 'detached';
  }

  get hasOptedOut(): boolean {
    return this.priority !== null && this.priority < 0;
  }

  get isAvailable(): boolean {
    return this.priority !== null && this.priority >= 0;
  }

  get confirmedUnseen(): Fact[] {
    return this.unseen.filter((fact) => !this.unreceived.some((write) => write.fact === fact));
  }

  get agedDoubts(): Doubt[] {
    return this.doubts.filter(({ margins }) => margins >= 2);
  }

  admits({ from }: { readonly from: string }): boolean {
    return !this.denies.includes(from);
  }

  /** The client's program gets what was written to it, but for the last stanzas. */
  see(but = 0): void {
    for (const fact of this.unseen.splice(0, this.unseen.length - but)) fact.seenBy.push(this.name);
  }
}
