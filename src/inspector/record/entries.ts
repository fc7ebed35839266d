/** The last steps and stanzas of everybody an inspector knows of: redacted as they come in, bounded for each and for
 *  all together, told to whoever listens. Not here: whose a step is (roll.ts), which of them are looked at
 *  (recorder.ts). @module */
import type { Transition } from '../../core/kernel/observer.ts';
import { redacted } from '../../core/watching/redaction.ts';
import type { Redaction } from '../../core/watching/redaction.ts';
import { detached } from '../../core/xml/detached.ts';
import { withoutSecrets } from '../data/guest-secrets.ts';
import type { Pace } from './pace.ts';
import type { Entry, StanzaEntry, Subject, TransitionEntry } from './subject.ts';

/** The limits on the entries (recorder.ts). */
type EntryLimits = Readonly<Record<'total' | 'stanza' | 'entriesAtOnce', number>>;

/** A recorded step, without its subject and time. */
export type Step = Omit<TransitionEntry, 'n' | 'turn' | 'at' | 'part'>;

/** A listener for each entry that is kept; undefined stands for an entry that was skipped under load. */
export type Listener = (subject: Subject, entry: Entry | undefined) => void;

export class Entries {
  readonly #redaction: Redaction;
  readonly #limits: EntryLimits;
  readonly #pace: Pace;
  readonly #listeners = new Set<Listener>();
  /** The subject of each kept entry, in order of time, for the limit on all entries together. */
  #places: { readonly subject: Subject; readonly n: number }[] = [];
  #next = 0;
  /** Counts the steps of the core while somebody looks. */
  #turn = 0;
  /** The time of the step at hand. */
  at = 0;

  constructor(redaction: Redaction, limits: EntryLimits, pace: Pace) {
    this.#redaction = redaction;
    this.#limits = limits;
    this.#pace = pace;
  }

  /** Begins another step of the core, to which the following entries belong. */
  turn(at: number): void {
    this.at = at;
    this.#turn += 1;
  }

  /** Calls a listener for each entry that is kept, until the returned function is called. */
  listen(listener: Listener): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  /** Keeps a step of a machine. */
  keepStep(subject: Subject, part: string, { machine, event, from, to, effects, ignored, sender, order }: Step): void {
    const hide = subject.kind === 'actor' ? withoutSecrets : redacted;
    this.#keep(subject, (n) => ({
      n,
      turn: this.#turn,
      at: this.at,
      machine,
      part,
      from,
      to,
      ignored,
      ...(sender !== undefined && { sender }),
      ...(order !== undefined && { order }),
      // Most events and effects have only a name, which needs no redaction.
      event: isBare(event) ? event : (hide(event, this.#redaction) as Transition['event']),
      effects: effects.every(isBare) ? effects : (hide(effects, this.#redaction) as Transition['effects']),
    }));
  }

  /** Keeps a stanza.
   *  @param stanza an element, or its text */
  keepStanza(subject: Subject, way: StanzaEntry['way'], stanza: unknown): void {
    this.#keep(subject, (n) => {
      const xml = String(redacted(stanza, this.#redaction));
      return {
        n,
        turn: this.#turn,
        at: this.at,
        way,
        xml: xml.length > this.#limits.stanza ? detached(`${xml.slice(0, this.#limits.stanza)}…`) : xml,
      };
    });
  }

  /** Forgets the subjects of the entries; the entries go with their subjects. */
  clear(): void {
    this.#places = [];
    this.#next = 0;
  }

  #keep(subject: Subject, make: (n: number) => Entry): void {
    subject.last = this.at;
    if (!subject.mayTake(this.#pace.stretch, this.#limits.entriesAtOnce)) {
      subject.log.skip();
      return this.#tell(subject, undefined);
    }
    const entry = subject.log.push(make);
    const displaced = this.#places[this.#next];
    displaced?.subject.log.dropThrough(displaced.n);
    this.#places[this.#next] = { subject, n: entry.n };
    this.#next = (this.#next + 1) % this.#limits.total;
    this.#tell(subject, entry);
  }

  #tell(subject: Subject, entry: Entry | undefined): void {
    for (const listener of this.#listeners) listener(subject, entry);
  }
}

/** Whether an event or an effect has nothing but its name. */
function isBare(named: { readonly type: string }): boolean {
  for (const field in named) if (field !== 'type') return false;
  return true;
}
