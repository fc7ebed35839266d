/** Records what the machines of an account's sessions do in one move of the explorer. A move that breaks a statement
 *  leads to no state, so they can't be read from the states before and after it. @module */
import type { stepAccount } from '../../../machines/account/step.ts';
import type { AccountSession, AccountState, ResourceObserver } from '../../../machines/index.ts';
import { takeEvent } from '../../../machines/resource/step.ts';
import type { Transition } from '../../../src/core/kernel/observer.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { entryOf } from '../machines/alone.ts';

const MACHINES = ['session', 'presence', 'route'] as const;

export class MoveRecord {
  readonly transitions: Transition[] = [];
  /** The last known state of each session, since the account forgets one whose route has closed. */
  readonly #sessions = new Map<string, AccountSession>();
  readonly #earlier: ReadonlySet<string>;

  /** @param before the account before the move */
  constructor(before: AccountState<number>) {
    this.#note(before);
    this.#earlier = new Set(this.#sessions.keys());
  }

  /** The machines of the sessions that have logged in, with their states after the move. */
  get begun(): NonNullable<TraceStep['begun']> {
    return [...this.#sessions.values()]
      .filter(({ session }) => !this.#earlier.has(session))
      .flatMap(({ resource, state }) =>
        MACHINES.map((machine) => ({ machine, of: resource, state: state[machine].value })),
      );
  }

  /** Wraps an account's step, so that it is recorded. */
  watch(step: typeof stepAccount<number>): typeof stepAccount<number> {
    return (account, event) => {
      const taken = step(account, event, (session) => this.#observerOf(session));
      this.#note(taken.state);
      return taken;
    };
  }

  #note({ sessions }: AccountState<number>): void {
    for (const each of sessions) this.#sessions.set(each.session, each);
  }

  #observerOf(session: string): ResourceObserver {
    const resource = session.replace(/#.*/, '');
    return ({ before, event, state }) => {
      this.#sessions.set(session, { session, resource, state });
      // An observer is told no effects, and the diagrams need them to tell two transitions of one arrow apart.
      for (const { room, ...taken } of takeEvent(before, event).taken) {
        const machine = taken.machine === 'directed' ? 'directed-presence' : taken.machine;
        const { effects, ignored } = entryOf(machine).step(taken.before as never, taken.event as never);
        const move = { event: taken.event, from: taken.before.value, to: taken.after.value, effects, ignored };
        this.transitions.push({ machine, of: room === undefined ? resource : `${resource} ${room}`, ...move });
      }
    };
  }
}
