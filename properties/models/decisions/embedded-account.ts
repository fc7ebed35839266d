/** The least server around `stepAccount`, for one user: it keeps the state as JSON, has a store in memory whose answers
 *  come when they are asked for, and records all else. It has no rule of delivery. @module */
import type {
  AccountEffect,
  AccountEvent,
  AccountSettings,
  AccountState,
  AccountStoredMessage,
} from '../../../machines/index.ts';
import type { Machines } from './decision.ts';

type Steps = Pick<Machines, 'initialAccount' | 'stepAccount'>;
type Request = Extract<AccountEffect<string>, { request: number }>;

export class EmbeddedAccount {
  state: AccountState<string>;
  isIdle = true;
  store: AccountStoredMessage<string>[] = [];
  isFailing = false;
  readonly effects: AccountEffect<string>[] = [];
  /** What the store has been asked, and has not done. */
  readonly requests: Request[] = [];
  /** Told of each step. */
  onStep: ((event: AccountEvent<string>, effects: readonly AccountEffect<string>[]) => void) | undefined;
  readonly #steps: Steps;
  #sequence = 0;

  constructor(steps: Steps, settings: Partial<AccountSettings>) {
    this.#steps = steps;
    this.state = steps.initialAccount(settings);
  }

  get returned(): readonly string[] {
    return this.effects.flatMap((effect) => (effect.type === 'return' ? effect.message : []));
  }

  /** The messages that a session was sent. */
  written(session: string): readonly string[] {
    return this.effects.flatMap((effect) =>
      effect.type === 'write' && effect.session === session ? effect.message : [],
    );
  }

  take(event: AccountEvent<string>): void {
    const { state, effects, isIdle } = this.#steps.stepAccount(JSON.parse(JSON.stringify(this.state)) as never, event);
    [this.state, this.isIdle] = [state, isIdle];
    this.effects.push(...effects);
    this.requests.push(...effects.filter((effect) => 'request' in effect));
    this.onStep?.(event, effects);
  }

  /** The store does its oldest request. */
  answer(): void {
    const effect = this.requests.shift();
    if (effect === undefined) return;
    const { request } = effect;
    if (this.isFailing) return this.take({ type: 'store.failed', request });
    if (effect.type === 'load') {
      const rest = this.store.filter(({ sequence }) => sequence > effect.after);
      return this.take({
        type: 'store.loaded',
        request,
        messages: rest.slice(0, effect.limit),
        more: rest.length > effect.limit,
      });
    }
    if (effect.type === 'store')
      this.store.push({ sequence: (this.#sequence += 1), message: effect.message, had: effect.had });
    else if (effect.type === 'delete') this.store = this.store.filter(({ sequence }) => sequence > effect.upTo);
    else
      this.store = this.store.map((each) =>
        each.sequence > effect.upTo ? each : { ...each, had: [...(each.had ?? []), effect.resource] },
      );
    this.take({ type: 'store.done', request });
  }

  settle(): void {
    while (this.requests.length > 0) this.answer();
  }
}
