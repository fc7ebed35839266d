/** One visit of which nothing is known, beside an observer who sees its events and never its state. The observer is a
 *  specification: it counts what the room owes, and says what the client must read. Any event may come at any time.
 *  Spec: XEP-0045 §7, XEP-0410 §3.2, DESIGN D5. Not here: the route that waits (resource.ts), the same with a bounded
 *  queue to the room (checker/machines/visitor.ts). @module */
import type { Substitutes } from '../checker/check.ts';
import { entryOf } from '../checker/machines/alone.ts';
import { Choices } from './choices.ts';
import { variablesIn } from './events.ts';
import type { AnyEvent } from './events.ts';
import { FormulaTable } from './formula-table.ts';
import { mapValues, textOf } from './formula.ts';
import type { Way } from './resource.ts';
import { UnprovableError } from './unprovable.ts';

/** What the observer remembers, with its value at first. */
const unvisited = {
  /** Visits that this session has begun, and the room has not ended. */
  visits: '0',
  /** The same of former sessions. */
  formerly: '0',
  /** Requests to enter that were repeated before a welcome, and have no answer. */
  repeats: '0',
  /** The client has not left since its newest visit began. */
  there: 'false',
  /** The room has welcomed the oldest visit. */
  inside: 'false',
  /** The client has had a last word that was not the room's. */
  answered: 'false',
  /** No visit is open, but a request to enter may have crossed the end of the last one. */
  crossing: 'false',
  /** The room has shown the client in unasked. */
  unasked: 'false',
  /** A check is under way, and the client has sent no available presence since. */
  checking: 'false',
};
/** Also how often the route has been told to wait and not to stop, and whether the client has read the wrong thing. */
const remembered = { ...unvisited, awaited: '0', misread: 'false' };

type Changes = Partial<Readonly<Record<keyof typeof remembered, string>>>;
const readings = ['deliverAnswer', 'speakForRoom'] as const;

/** Of an event's rules, the first whose condition holds applies. If none does, nothing changes and nothing is read. */
type Rule = readonly [when: string, changes: Changes, read?: (typeof readings)[number]];

const isIdle = '(= (+ visits formerly) 0)';
const isOwn = '(> visits 0)';
const isOnlyOne = '(= (+ visits formerly) 1)';
const isLast = `(and ${isOwn} ${isOnlyOne})`;
const isWithheld = '(and answered inside)';
const isUntold = '(and event.isUntold (not event.isLate))';
const isByLink = '(not event.isByRoom)';

const ended: Changes = { ...unvisited, crossing: 'true' };
const givenUp: Changes = { ...unvisited, answered: 'true' };
const shownIn: Changes = { ...unvisited, visits: '1', inside: 'true', there: 'true' };
const fewerRepeats: Changes = { repeats: '(ite (> repeats 0) (- repeats 1) 0)' };
const welcomed: Changes = {
  inside: 'true',
  answered: 'false',
  repeats: `(ite inside ${fewerRepeats.repeats} repeats)`,
};
const handedOn: Changes = { visits: '0', formerly: '(+ visits formerly)', there: 'false', checking: 'false' };
const check: Rule = [isOwn, { checking: 'true' }];
const dismissal: Rule = ['unasked', unvisited, 'speakForRoom'];

/** A room answers in order, so it ends the oldest visit. */
function oldestEnds(when: string, ...read: [Rule[2] & string] | []): readonly Rule[] {
  const out = { inside: 'false', answered: 'false' };
  return [
    [`(and ${when} ${isOnlyOne})`, { ...unvisited, crossing: isOwn }, ...read],
    [`(and ${when} (> formerly 0))`, { ...out, formerly: '(- formerly 1)' }, ...read],
    [when, { ...out, visits: '(- visits 1)' }, ...read],
  ];
}

const rules: Readonly<Partial<Record<string, readonly Rule[]>>> = {
  'directed.available': [
    ['unasked', shownIn],
    ['(not there)', { visits: '(+ visits 1)', there: 'true', crossing: 'false', checking: 'false' }],
    ['true', { repeats: '(ite inside repeats (+ repeats 1))', checking: 'false' }],
  ],
  'directed.unavailable': [['true', { there: 'false' }]],
  'room.entered': [
    [`(and ${isIdle} event.isLate)`, {}],
    [`(and ${isIdle} ${isUntold} crossing)`, { ...shownIn, there: 'false' }, 'deliverAnswer'],
    [`(and ${isIdle} ${isUntold} answered)`, {}],
    [`(and ${isIdle} ${isUntold})`, { unasked: 'true' }, 'deliverAnswer'],
    [isIdle, shownIn, 'deliverAnswer'],
    [isWithheld, fewerRepeats],
    [isOwn, welcomed, 'deliverAnswer'],
    ['true', welcomed],
  ],
  'room.refused': [
    [`(and ${isIdle} answered ${isByLink})`, {}],
    [`(and ${isIdle} answered)`, ended, 'deliverAnswer'],
    [isIdle, {}, 'deliverAnswer'],
    [`(and ${isLast} inside (not there) (= repeats 0) ${isByLink})`, givenUp, 'speakForRoom'],
    [isWithheld, fewerRepeats],
    [`(or inside (and ${isOnlyOne} (> repeats 0)))`, fewerRepeats, 'deliverAnswer'],
    [`(and ${isLast} event.isInDoubt)`, { ...givenUp, crossing: 'true' }, 'deliverAnswer'],
    [`(and ${isLast} answered ${isByLink})`, givenUp, 'deliverAnswer'],
    ...oldestEnds('true', 'deliverAnswer'),
  ],
  'room.left': [
    ...oldestEnds(isWithheld),
    ['answered', { answered: 'false', crossing: isIdle }],
    ...oldestEnds('inside', 'deliverAnswer'),
    ['true', { unasked: 'false' }, 'deliverAnswer'],
  ],
  'room.unreachable': [[isOwn, givenUp, 'speakForRoom']],
  'check.due': [check],
  'check.ambiguous': [check],
  'check.passed': [['true', { checking: 'false' }]],
  'check.absent': [['checking', ended, 'speakForRoom'], check],
  'check.failed': [['checking', givenUp, 'speakForRoom'], check],
  'session.replacing': [[`(and ${isLast} inside)`, { ...handedOn, answered: 'true' }, 'speakForRoom']],
  'session.replaced': [[isOwn, { ...handedOn, answered: isWithheld, awaited: '0' }]],
  'wait.ended': [dismissal, [isOwn, {}, 'speakForRoom']],
  'route.closed': [dismissal, [isIdle, unvisited]],
  'visit.expired': [
    [isIdle, { crossing: '(and crossing answered)' }],
    [`(not ${isOwn})`, unvisited],
    ['(> formerly 0)', { formerly: '0', repeats: '0', inside: '(and inside (not answered))', answered: 'false' }],
  ],
};

/** What the observer remembers after an event to which the machine has answered with some effects. */
function observed(event: AnyEvent, effects: readonly string[]): Readonly<Record<string, string>> {
  const all = rules[event.type];
  if (all === undefined)
    throw new UnprovableError(`The event ${event.type} of the visit needs a rule in properties/prove/visit.ts.`);
  const filled = (when: string): string =>
    when.replaceAll(/event\.(\w+)/g, (_, field: string) => textOf(event[field] ?? null));
  const byRule = (valueOf: (rule: Rule) => string): string =>
    all.reduceRight(
      (rest, rule) => (valueOf(rule) === rest ? rest : `(ite ${filled(rule[0])} ${valueOf(rule)} ${rest})`),
      valueOf(['true', {}]),
    );
  const next = mapValues(remembered, (_, name) => byRule(([, changes]) => changes[name as keyof Changes] ?? name));
  const times = (effect: string): number => effects.filter((each) => each === effect).length;
  const read = effects.filter((effect) => readings.some((each) => each === effect)).join();
  return {
    ...next,
    awaited: `(+ ${next['awaited']} ${textOf(times('oweAnswer') - times('settleAnswer'))})`,
    misread: byRule(([, , due = '']) => String(due !== read)),
  };
}

/** A visit and its observer. */
export class AnyVisit {
  readonly #choices = new Choices();
  readonly #table: FormulaTable<never>;

  constructor(substitutes?: Substitutes) {
    this.#table = new FormulaTable(entryOf('visit', substitutes), this.#choices);
  }

  /** Every variable with its sort. */
  get variables(): Readonly<Record<string, string>> {
    return { ...this.#table.variables, ...mapValues(remembered, (first) => (first === '0' ? 'Int' : 'Bool')) };
  }

  /** What events bring along, with its sort. */
  get inputs(): Readonly<Record<string, string>> {
    return variablesIn(this.#table.events);
  }

  /** By machine, the names of its states. */
  get states(): Readonly<Record<string, readonly string[]>> {
    return { visit: this.#table.stateNames };
  }

  /** The values of all variables before the first event. */
  first(): Readonly<Record<string, string>> {
    return { ...remembered, ...this.#table.read(0) };
  }

  /** Everything that can happen, in every way. */
  *ways(): Generator<Way> {
    for (const event of this.#table.events) {
      const ways = this.#choices.everyWay(() => {
        const { next, effects } = this.#table.step(this.#table.any(), event as never);
        const types = (effects as readonly { readonly type: string }[]).map(({ type }) => type);
        return { ...observed(event, types), ...this.#table.read(next) };
      });
      const label = `the visit gets ${event.type}`;
      for (const { result: next, ...way } of ways)
        yield { ...way, label, cause: 'other', next, said: [], isFollowed: true };
    }
  }
}
