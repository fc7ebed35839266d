/** A theorem as it is put to a server, and the name of what a server is judged by. Not here: the theorems (profile.ts,
 *  elsewhere.ts). @module */
import type { History } from '../../random/arbitrary/history.ts';
import type { Theorem } from '../../random/theorem.ts';
import type { Run, Session } from '../../random/world/run.ts';
import type { Discrepancy } from './discrepancy.ts';

/** The name of a profile. */
export type ProfileName = 'rfc6121' | 'strict';

/** A theorem as it is put to a server. Each random history is played for all. */
export interface ServerTheorem extends Omit<Theorem, 'given' | 'bounds'> {
  /** Whether a history is one that it speaks of; all are unless given. */
  readonly speaksOf?: (history: History) => boolean;
  /** Its name in `--replay`. Bug reports have it, so it never changes. */
  readonly key: string;
  /** What `witness` counts, in the plural. */
  readonly counts: string;
  /** What `fault` has found, for a bug report. */
  readonly explain: (run: Run, history: History) => Discrepancy | undefined;
  /** Histories that are played for it alone, whatever the seed. */
  readonly trials?: readonly History[];
  readonly isOfTrialsOnly?: boolean;
  /** Whether the clients have all that they wait for, before they close their streams at the end. */
  readonly hasAllCome?: (sessions: readonly Session[], history: History) => boolean;
}

/** One case that was judged. */
export type Case = 'holds' | (Discrepancy & { readonly fault: string });

/** A judge that counts exactly the cases that it judges. */
export function byCases(
  casesOf: (run: Run, history: History) => readonly Case[],
): Pick<ServerTheorem, 'fault' | 'witness' | 'explain'> {
  const explain = (run: Run, history: History) => casesOf(run, history).find((each) => each !== 'holds');
  return {
    explain,
    fault: (run, history) => explain(run, history)?.fault,
    witness: (run, history) => casesOf(run, history).length,
  };
}
