/** The least server around `stepAccount`, for one user: it keeps the state as JSON, has a store in memory whose answers
 *  come when they are asked for, and records all else. It has no rule of delivery. @module */
import type { AccountEffect, AccountEvent, AccountState } from '../../machines/index.ts';
import { stepStore } from '../../properties/checker/account/store.ts';
import type { Row } from '../../properties/checker/account/store.ts';
import type { Machines } from '../../properties/models/decisions/decision.ts';

type Steps = Pick<Machines, 'initialAccount' | 'stepAccount'>;
type Request = Extract<AccountEffect<string>, { request: number }>;

export class EmbeddedAccount {
  state: AccountState<string>;
  isIdle = true;
  store: Row<string>[] = [];
  /** The head of the stored ledger. */
  sequence = 0;
  isFailing = false;
  readonly effects: AccountEffect<string>[] = [];
  /** What the store has been asked, and has not done. */
  readonly requests: Request[] = [];
  /** Told of each step. */
  onStep: ((event: AccountEvent<string>, effects: readonly AccountEffect<string>[]) => void) | undefined;
  readonly #steps: Steps;

  constructor(steps: Steps, settings: Parameters<Steps['initialAccount']>[0]) {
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
    const [{ rows, lastSequence }, answer] = stepStore({ rows: this.store, lastSequence: this.sequence }, effect);
    [this.store, this.sequence] = [[...rows], lastSequence];
    this.take(answer);
  }

  settle(): void {
    while (this.requests.length > 0) this.answer();
  }
}
