/** What the rules of the specification share. @module */
import type { Ledger } from '../obligations.ts';
import type { Custodies } from './custody.ts';
import type { Premises } from './log.ts';
import type { Sessions } from './sessions.ts';
import type { statements } from './statements.ts';

export type { Ledger };

export interface Context {
  readonly premises: Premises;
  readonly sessions: Sessions;
  readonly custodies: Custodies;
  readonly ledgers: Readonly<Record<keyof typeof statements, Ledger>>;
}
