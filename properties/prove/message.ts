/** One message of an inbox of which nothing is known, and everything that can happen to it, with any number of copies.
 *  What it comes to is given as formulas. Not here: what must hold of it (theorems.ts), the store's part of the
 *  inbox, the order of several messages. @module */
import type { InboxEvent, inboxMachine } from '../../machines/messages/inbox.ts';
import type { Substitutes } from '../checker/check.ts';
import { entryOf } from '../checker/machines/alone.ts';
import { Choices } from './choices.ts';
import { variablesIn } from './events.ts';
import { FormulaTable } from './formula-table.ts';
import type { Way } from './resource.ts';
import { UnprovableError } from './unprovable.ts';

/** What anybody would know who reads the events and effects, and never the machine's state; with its value at first. */
const remembered = {
  copies: '0',
  deciding: 'true',
  held: 'false',
  /** Another turn is ordered, and has not begun. */
  due: 'false',
  /** The store owes a reply. */
  asked: 'false',
  /** A client without available presence has received it. */
  seen: 'false',
  /** A transport has had a copy since the last decision, and nobody has received one. */
  written: 'false',
  received: 'false',
  confirmed: 'false',
  refused: 'false',
  /** The store is ordered to set it aside. */
  aside: 'false',
  /** The machine has had no answer to an event. */
  ignored: 'false',
};
type Changes = Partial<Readonly<Record<keyof typeof remembered, string>>>;

/** One thing that can happen while the message is in the inbox. */
type Happening = readonly [label: string, type: InboxEvent['type'], when: string, changes: Changes];

const isUndecided = '(or deciding held)';
const isSent = '(> copies 0)';
const decided: Changes = { deciding: 'false', held: 'false' };
const [more, fewer] = [{ copies: '(+ copies 1)' }, { copies: '(- copies 1)' }];

const happenings: readonly Happening[] = [
  ['it has to wait', 'message.held', 'deciding', { deciding: 'false', held: 'true' }],
  ['its next turn comes', 'turn.begun', 'due', { due: 'false' }],
  ['it is bounced or dropped', 'message.refused', isUndecided, { ...decided, refused: 'true' }],
  ['the store is asked', 'store.asked', isUndecided, { ...decided, asked: 'true' }],
  ['the store has it', 'store.confirmed', 'asked', { asked: 'false', confirmed: 'true' }],
  ['the store refuses it', 'store.refused', 'asked', { asked: 'false', deciding: 'true' }],
  ['a session gets a copy', 'copy.sent', `(or ${isUndecided} ${isSent})`, { ...decided, ...more }],
  ['a copy is written to a socket', 'copy.written', isSent, { written: '(not seen)' }],
  ['a client receives its copy', 'copy.received', isSent, { ...fewer, received: 'true' }],
  ['a client without presence receives its copy', 'copy.seen', isSent, { ...fewer, seen: 'true', written: 'false' }],
  ['a copy is lost', 'copy.lost', isSent, { ...fewer, written: '(and written (> copies 1))' }],
  ['it was lost before it entered this inbox', 'copy.lost', 'deciding', decided],
  ['another session would be chosen', 'sessions.changed', isSent, {}],
  ['it has moved with a receipt', 'receipt.restored', `(and ${isSent} (not seen) (not written))`, { seen: 'true' }],
  ['a client that has seen it becomes available', 'client.available', 'seen', { received: 'true' }],
  ['the only client that has seen it fails its login', 'receipt.withdrawn', 'seen', { seen: 'false' }],
];

/** What the core does about an effect. For `offer` it sends copies or none, which may happen anyway. */
const carriedOut: Readonly<Record<string, Changes>> = {
  offer: {},
  requeue: { due: 'true' },
  decideAgain: { deciding: 'true' },
  setAside: { aside: 'true' },
};

function unknown(what: string): never {
  throw new UnprovableError(`The ${what} of the inbox needs an entry in properties/prove/message.ts.`);
}

/** A message and its surroundings. The variable `left` says that its machine is in a final state. */
export class AnyMessage {
  readonly #choices = new Choices();
  readonly #table: FormulaTable<typeof inboxMachine>;

  constructor(substitutes?: Substitutes) {
    this.#table = new FormulaTable(entryOf('inbox', substitutes), this.#choices);
  }

  /** Every variable with its sort. */
  get variables(): Readonly<Record<string, string>> {
    const sorts = Object.entries(remembered).map(([name, first]) => [name, first === '0' ? 'Int' : 'Bool'] as const);
    return { ...this.#table.variables, left: 'Bool', ...Object.fromEntries(sorts) };
  }

  /** What events bring along, with its sort. */
  get inputs(): Readonly<Record<string, string>> {
    return variablesIn(this.#table.events);
  }

  /** By machine, the names of its states. */
  get states(): Readonly<Record<string, readonly string[]>> {
    return { inbox: this.#table.stateNames };
  }

  /** The values of all variables when the message enters. */
  first(): Readonly<Record<string, string>> {
    return { ...remembered, ...this.#valuesOf(0) };
  }

  /** Everything that can happen, in every way. */
  *ways(): Generator<Way> {
    for (const event of this.#table.events) {
      const known = happenings.filter(([, type]) => type === event.type);
      if (known.length === 0) unknown(`event ${event.type}`);
      for (const happening of known) yield* this.#waysOf(happening, event as InboxEvent);
    }
  }

  *#waysOf([label, , when, changes]: Happening, event: InboxEvent): Generator<Way> {
    const ways = this.#choices.everyWay(() => {
      const { next, effects, ignored } = this.#table.step(this.#table.any(), event);
      const values = { ...changes, ...this.#valuesOf(next), ...(ignored && { ignored: 'true' }) };
      return effects.reduce(
        (all, { type }) => ({ ...all, ...(carriedOut[type] ?? unknown(`effect ${type}`)) }),
        values,
      );
    });
    for (const { conditions, taken, result: next } of ways) {
      const all = ['(not left)', when, ...conditions];
      yield { label, cause: 'other', conditions: all, taken, next, said: [], isFollowed: true };
    }
  }

  #valuesOf(state: number): Readonly<Record<string, string>> {
    const left = String(this.#table.isAmong(state, this.#table.finals));
    return { ...this.#table.read(state), left };
  }
}
