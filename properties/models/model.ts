/** A model-based property: short histories about one subject, in which a small model predicts what each client reads.
 *  The general simulation mixes all subjects, so its judges must allow much; a model allows nothing else.
 *  Not here: what a model is given (run.ts), reducing and reporting (check.ts). @module */
import type { Statement } from '../simulator/theorem.ts';
import type { ModelRun } from './run.ts';

export interface Model extends Omit<Statement, 'excuses'> {
  /** How many histories `npm run properties` plays. */
  readonly histories: number;
  /** Plays one history, and judges it through the run. All its chance comes from the run. */
  play(run: ModelRun): Promise<void>;
}
