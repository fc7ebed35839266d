/** The only reasons for which an obligation may stay unmet. Each is a row of "What can still be lost" in
 *  docs/explanation/failure-model.md, and each row is one of them. @module */
import type { Failure, FailureKind } from './failures.ts';

/** By name: the kinds of failure that the excuse can cite. */
export const excuses = {
  'dead-socket': ['connection'],
  'slow-reader': ['connection'],
  'in-memory': ['crash', 'stop'],
  'store-refused': ['store'],
  'link-down': ['link', 'reset', 'limits', 'crash', 'stop'],
  'error-not-kept': ['connection'],
  expired: ['clock'],
  repeated: ['crash', 'stop', 'store', 'link', 'reset', 'limits', 'connection'],
  late: ['crash', 'stop', 'store', 'link', 'connection'],
} as const satisfies Record<string, readonly FailureKind[]>;

export type ExcuseName = keyof typeof excuses;

/** Why one obligation is unmet, and the failure that has touched it. */
export interface Excuse {
  readonly name: ExcuseName;
  readonly failure: Failure;
}

/** @returns undefined without a failure, since no excuse stands without one */
export const citing = (name: ExcuseName, failure: Failure | undefined): Excuse | undefined =>
  failure && { name, failure };

/** The excuse for a stanza that is not archived, and was under way during a failure. */
export function lostIn(failure: Failure | undefined): Excuse | undefined {
  const kind = failure?.kind;
  if (kind === 'store') return citing('store-refused', failure);
  return citing(kind === 'crash' || kind === 'stop' ? 'in-memory' : 'link-down', failure);
}

/** What {@link lostIn} can say. */
export const LOSSES = ['in-memory', 'store-refused', 'link-down'] as const;
