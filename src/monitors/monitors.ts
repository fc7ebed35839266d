/** Theorems held against a running core: whoever drives the core drives this one instead, and hears when one is broken.
 *  A monitor that fails itself is taken out, and the core never notices. Not here: what is watched (theorems.ts),
 *  lights and lines of the log (inspector, cli). @module */
import type { Effect } from '../core/effect.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Decision, Fate, Transition } from '../core/kernel/observer.ts';
import type { Core } from '../core/server.ts';
import { wrapCore } from '../core/traces/wrapper.ts';
import { tell } from '../core/traces/recording.ts';
import type { Fault, Monitor, Watch } from './monitor.ts';
import { sessionsOf } from './sessions.ts';
import type { Sessions } from './sessions.ts';
import { watchedTheorems } from './theorems.ts';

/** Steps that are kept for whom a violation concerns, in words. */
const MOST_STEPS = 500;
/** Messages that are watched in each second, as they come in and as they are written. Those beyond are let pass,
 *  so that a busy server spends its time on its users. */
const MOST_MESSAGES_A_SECOND = 250;
/** Violations that are kept. */
const MOST_VIOLATIONS = 100;

/** Who has done what: an element that was sent, another input, or a change of state. */
interface Step {
  of: string;
  type: string;
  what: string | Pick<Transition, 'machine' | 'from' | 'to'> | undefined;
}

interface Watched {
  readonly monitor: Monitor;
  readonly watch: Watch;
  violations: number;
  isOut: boolean;
}

/** A theorem that did not hold.
 *  @public */
export interface Violation extends Fault {
  readonly theorem: string;
  /** Milliseconds since the epoch. */
  readonly at: number;
  /** The last steps of those whom it concerns, the oldest first: no text of theirs is in them. */
  readonly steps: readonly string[];
}

/** How one theorem stands.
 *  @public */
export interface Light extends Pick<Monitor, 'name' | 'statement' | 'spec'> {
  /** How often it was put to the test, and how often it was broken. */
  readonly premises: number;
  readonly violations: number;
}

/** Watches a core.
 *  @public
 *  @example
 *  const config = { domain: 'capulet.lit', ...defaultConfig } as const;
 *  const monitors = new Monitors(createCore(config, standardFeatures), {
 *    onViolation: ({ theorem, sentence }) => console.error(theorem, sentence),
 *  });
 *  // Whoever drives the core drives this one instead.
 *  monitors.core.step({ type: 'server.stopping' }, Date.now());
 *  monitors.lights().every(({ violations }) => violations === 0); // true */
export class Monitors {
  /** Does what the core inside does. */
  readonly core: Core;
  readonly violations: Violation[] = [];
  readonly #watched: readonly Watched[];
  /** Those that see every step, and those that see messages as well, for as long as they may. */
  readonly #always: readonly Watched[];
  readonly #ofMessages: readonly Watched[];
  readonly #onViolation: (violation: Violation) => void;
  /** A ring of the last steps. Nearly none is ever read, so they are put into words only then. */
  readonly #steps: Step[] = [];
  #next = 0;
  #at = 0;
  /** When the second began in which messages are counted, and how many have come in and been written. */
  #second = 0;
  #received = 0;
  #written = 0;
  /** Stops hearing of messages; it is undefined while none are heard of. */
  #leave: (() => void) | undefined;

  constructor(
    core: Core,
    {
      onViolation = () => {},
      theorems = watchedTheorems,
    }: { readonly onViolation?: (violation: Violation) => void; readonly theorems?: readonly Monitor[] } = {},
  ) {
    this.#onViolation = onViolation;
    this.core = wrapCore(core, { step: (input, at) => take(input, at), order: (order, at) => take(order, at) });
    this.#watched = theorems.map((monitor) => ({
      monitor,
      watch: monitor.begin(this.core),
      violations: 0,
      isOut: false,
    }));
    const moving = this.#watched.filter(({ watch }) => watch.moved !== undefined);
    const isOfMessages = ({ watch }: Watched): boolean =>
      watch.decision !== undefined || watch.fate !== undefined || watch.paused !== undefined;
    this.#always = this.#watched.filter((each) => !isOfMessages(each));
    this.#ofMessages = this.#watched.filter(isOfMessages);
    const sessions = sessionsOf(this.core);
    core.observe({
      onTransition: (transition) => {
        const { machine, of, event, from, to } = transition;
        // A busy account saves its ledger twice a second, and these steps would fill the ring.
        if (from !== to && machine !== 'ledger') this.#keep(of, event.type, { machine, from, to });
        for (const watched of moving) this.#move(watched, transition);
      },
    });
    const take = (told: Input | AnyOrder, at: number): readonly Effect[] => {
      this.#at = at;
      if (at - this.#second >= 1000 || at < this.#second) this.#beginSecond(core);
      const effects = tell(core, told, at);
      if ('stream' in told) {
        this.#keep(told.stream, told.type, told.type === 'stream.element' ? told.element.name : undefined);
      }
      const { step } = sessions;
      this.#step(this.#always, told, effects);
      // The sessions must be followed while the monitors of messages pause, also where no other monitor does that.
      if (sessions.step === step) this.#follow(sessions, told, effects);
      if (this.#leave === undefined) return effects;
      this.#step(this.#ofMessages, told, effects);
      if (told.type === 'stream.element' && told.element.name === 'message') this.#received += 1;
      // Each copy that a room sends counts.
      for (const effect of effects) if (effect.type === 'send' && effect.xml.startsWith('<message')) this.#written += 1;
      if (Math.max(this.#received, this.#written) >= MOST_MESSAGES_A_SECOND) this.#pause();
      return effects;
    };
  }

  /** How each theorem stands. */
  lights(): readonly Light[] {
    return this.#watched.map(({ monitor: { name, statement, spec }, watch: { premises }, violations }) => ({
      name,
      statement,
      spec,
      premises,
      violations,
    }));
  }

  #beginSecond(core: Core): void {
    this.#second = this.#at;
    this.#received = 0;
    this.#written = 0;
    const onDecision = (decision: Decision): void => {
      for (const watched of this.#ofMessages) this.#ask(watched, (watch) => watch.decision?.(decision));
    };
    const onFate = (fate: Fate): void => {
      for (const watched of this.#ofMessages) this.#ask(watched, (watch) => watch.fate?.(fate));
    };
    // The core does more work for each message while somebody listens to fates.
    const isOfFates = this.#ofMessages.some(({ watch }) => watch.fate !== undefined);
    this.#leave ??= core.observe({ onDecision, ...(isOfFates && { onFate }) });
  }

  #pause(): void {
    this.#leave?.();
    this.#leave = undefined;
    for (const watched of this.#ofMessages) this.#ask(watched, (watch) => watch.paused?.() as undefined);
  }

  /** This is what a busy server does for each message: no function is made for it. */
  #step(all: readonly Watched[], told: Input | AnyOrder, effects: readonly Effect[]): void {
    for (const watched of all) {
      if (watched.isOut) continue;
      try {
        const fault = watched.watch.stepped?.(told, effects, this.#at);
        if (fault !== undefined) this.#tell(watched, fault);
      } catch {
        watched.isOut = true;
      }
    }
  }

  #follow(sessions: Sessions, told: Input | AnyOrder, effects: readonly Effect[]): void {
    try {
      sessions.stepped(told, effects);
    } catch {
      for (const watched of this.#ofMessages) watched.isOut = true;
    }
  }

  #move(watched: Watched, transition: Transition): void {
    try {
      if (!watched.isOut) watched.watch.moved?.(transition);
    } catch {
      watched.isOut = true;
    }
  }

  #ask(watched: Watched, ask: (watch: Watch) => Fault | undefined): void {
    if (watched.isOut) return;
    try {
      const fault = ask(watched.watch);
      if (fault !== undefined) this.#tell(watched, fault);
    } catch {
      watched.isOut = true;
    }
  }

  #tell(watched: Watched, fault: Fault): void {
    watched.violations += 1;
    const ofThem = [...this.#steps.slice(this.#next), ...this.#steps.slice(0, this.#next)].filter(
      ({ of }) => of === fault.of || of.startsWith(`${fault.of} `) || fault.sentence.includes(of),
    );
    const violation = { ...fault, theorem: watched.monitor.name, at: this.#at, steps: ofThem.slice(-50).map(inWords) };
    this.violations.push(violation);
    if (this.violations.length > MOST_VIOLATIONS) this.violations.shift();
    this.#onViolation(violation);
  }

  /** The entries of the ring are reused, so that a step allocates nothing. */
  #keep(of: string, type: string, what: Step['what']): void {
    const step = (this.#steps[this.#next] ??= { of, type, what });
    step.of = of;
    step.type = type;
    step.what = what;
    this.#next = (this.#next + 1) % MOST_STEPS;
  }
}

function inWords({ of, type, what }: Step): string {
  if (what === undefined) return `${of} ${type}`;
  return typeof what === 'string'
    ? `${of} sends ${what}`
    : `${of} ${what.machine}: ${textOf(what.from)} → ${textOf(what.to)} (${type})`;
}

const textOf = (state: unknown): string => (typeof state === 'string' ? state : JSON.stringify(state));
