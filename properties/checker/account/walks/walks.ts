/** Random walks through an account without a scope. A scope has one subject, and the faults that need two or three at
 *  once lie deeper than a search can go. Not here: drawing (draw.ts), playing (walk.ts). @module */
import { initialAccount, stepAccount } from '../../../../machines/index.ts';
import { Random } from '../../../random/world/random.ts';
import type { Allowance } from '../../../support/allowances.ts';
import { shrink } from '../../../support/shrink.ts';
import type { LogAllowance, Statement } from '../judge.ts';
import { drawWalk } from './draw.ts';
import { historyShape } from './history.ts';
import type { History } from './history.ts';
import type { AccountFunctions } from './steps.ts';
import { replay } from './walk.ts';

export const realFunctions: AccountFunctions = { initialAccount, stepAccount };

export interface WalkFailure {
  readonly seed: number;
  readonly history: History;
  readonly broken: Statement;
}

export interface Walks {
  readonly failures: readonly WalkFailure[];
  /** How often the premise of each statement has occurred. */
  readonly witnesses: ReadonlyMap<Statement, number>;
  /** How often a judge has demanded less. */
  readonly allowances: ReadonlyMap<Allowance | LogAllowance, number>;
}

/** Plays the walks of consecutive seeds. Those of even seeds change their account in place. */
export function playWalks(firstSeed: number, count: number, functions = realFunctions): Walks {
  const failures: WalkFailure[] = [];
  const [witnesses, allowances] = [new Map<Statement, number>(), new Map<Allowance | LogAllowance, number>()];
  const onVerdict = (statement: Statement, verdict: true | Allowance | LogAllowance): void => {
    if (verdict === true) witnesses.set(statement, (witnesses.get(statement) ?? 0) + 1);
    else allowances.set(verdict, (allowances.get(verdict) ?? 0) + 1);
  };
  for (let seed = firstSeed; seed < firstSeed + count; seed += 1) {
    const [history, broken] = drawWalk(new Random(seed), seed % 2 === 0, { functions, onVerdict });
    if (broken !== undefined) failures.push({ seed, history, broken });
  }
  return { failures, witnesses, allowances };
}

/** Shrinks a history that fails, and tells the rest: its setup, and a line for each move. */
export function storyOf({ history, broken }: WalkFailure, functions = realFunctions): readonly string[] {
  const isValid = ({ settings: { pageSize = 100, queueLimit = 1_000 } }: History): boolean => pageSize <= queueLimit;
  const smallest = shrink(history, historyShape, (each) => isValid(each) && replay(each, { functions }) === broken);
  const { settings, hasSockets, isInPlace } = smallest;
  const account = `${isInPlace ? 'an account in place' : 'a saved account'}${hasSockets ? ' with sockets' : ''}`;
  const lines = [`${account}, ${JSON.stringify(settings)}`];
  replay(smallest, { functions, onLine: (line) => lines.push(line) });
  return lines;
}
