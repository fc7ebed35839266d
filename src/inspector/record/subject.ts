/** Whom an inspector tells of: the session of a client, a room, a stream or link with another server, the contacts of an
 *  account, an actor of the embedding program; with the states of its machines and its last transitions. Not here: whose a transition is (roll.ts). @module */
import { Ring } from './ring.ts';
import { hasTag, isFinal } from '../data/sheets.ts';

/** What kinds of subjects there are. */
export const kinds = ['session', 'room', 'link', 'account', 'actor'] as const;
export type Kind = (typeof kinds)[number];

/** A step of a machine, as it is kept: redacted, states as paths. */
export interface TransitionEntry {
  readonly n: number;
  /** Which step of the core it belongs to: entries of one step have one cause. */
  readonly turn: number;
  readonly at: number;
  readonly machine: string;
  /** Which of several machines of that name: a contact, a nick, a request. */
  readonly part: string;
  readonly event: { readonly type: string };
  readonly from: string;
  readonly to: string;
  readonly effects: readonly { readonly type: string }[];
  readonly ignored: boolean;
  /** Of an actor's step: the machine and part of the actor that has sent the event. */
  readonly sender?: string | undefined;
  /** Of an actor's step: the place of its event among all that its program has sent. */
  readonly order?: number | undefined;
}

/** A stanza of a session that somebody has opened, redacted. */
export interface StanzaEntry {
  readonly n: number;
  readonly turn: number;
  readonly at: number;
  readonly way: 'in' | 'out';
  readonly xml: string;
}

export type Entry = TransitionEntry | StanzaEntry;

/** The machine by whose end a subject ends. */
const leading: ReadonlySet<string> = new Set(['stream', 'room', 'link', 'peer', 'component']);
/** Machines of which a subject has one for each contact, nick or request: so many are shown, no more. */
export const partLimit = 32;

export const isAway = (session: string | undefined): boolean =>
  hasTag('session', session, 'detached') || hasTag('session', session, 'returning');

export class Subject {
  readonly key: string;
  readonly kind: Kind;
  /** When it was first seen. */
  readonly since: number;
  /** When it last did something. */
  last: number;
  /** By machine or, where there are several, by machine and part. */
  readonly states = new Map<string, string>();
  readonly log: Ring<Entry>;
  transitions = 0;
  /** Messages that it has sent or got. */
  messages = 0;
  isOver = false;
  /** Its session has gone on over another stream, which is another subject. */
  isResumed = false;
  /** Of an actor: the machines that are not at their end, without those that others have begun. */
  readonly #running = new Set<string>();
  #name: string;
  /** What a search looks at, once one has. */
  #text: string | undefined;
  /** In which stretch of time it was last kept something of, and how much. */
  #stretch = 0;
  #taken = 0;

  constructor(kind: Kind, key: string, since: number, capacity: number) {
    this.kind = kind;
    this.key = key;
    this.#name = key;
    this.since = since;
    this.last = since;
    this.log = new Ring(capacity);
  }

  /** A stream's id until a full JID is known; a room's JID; the domains of a link. */
  get name(): string {
    return this.#name;
  }

  set name(name: string) {
    this.#name = name;
    this.#text = undefined;
  }

  /** Whether one entry more may be kept.
   *  @param atOnce no more than so many in one stretch of time */
  mayTake(stretch: number, atOnce: number): boolean {
    if (stretch !== this.#stretch) {
      this.#stretch = stretch;
      this.#taken = 0;
    }
    this.#taken += 1;
    return this.#taken <= atOnce;
  }

  /** Whether it is known where a machine is. */
  has(machine: string, part: string): boolean {
    return this.states.has(part === '' ? machine : `${machine} ${part}`);
  }

  /** Notes where one of its machines is, and whether it is at its end there. */
  place(machine: string, part: string, path: string, isEnd = isFinal(machine, path)): void {
    const slot = part === '' ? machine : `${machine} ${part}`;
    this.#text = undefined;
    // Of those that come and go by the hundred only what is not at its end is worth a line.
    if (part !== '' && (isEnd || (machine === 'missed' && path === 'caughtUp'))) this.states.delete(slot);
    else if (part === '' || this.states.has(slot) || this.states.size < partLimit) this.states.set(slot, path);
    if (this.kind === 'actor') {
      if (part !== '') return;
      if (isEnd) this.#running.delete(machine);
      else this.#running.add(machine);
      this.isOver = this.#running.size === 0;
    } else if (leading.has(machine)) this.isOver = isEnd;
    else if (machine === 'residence') this.isOver = path === 'absent' || path === 'asking';
    // A session whose stream is lost goes on while its client may come back (XEP-0198 §5).
    else if (machine === 'session') this.isOver = this.states.get('stream') === 'closed' && !isAway(path);
  }

  /** Gives the machines of its session to the stream that has resumed it. Only that of its own stream stays. */
  handOver(successor: Subject): void {
    for (const [slot, path] of this.states) {
      if (slot === 'stream') continue;
      successor.states.set(slot, path);
      this.states.delete(slot);
    }
    this.#text = successor.#text = undefined;
    this.isResumed = true;
  }

  /** What a search looks at. */
  get text(): string {
    this.#text ??= `${this.name} ${this.key} ${[...this.states].map(([machine, state]) => `${machine}:${state}`).join(' ')}`.toLowerCase();
    return this.#text;
  }
}
