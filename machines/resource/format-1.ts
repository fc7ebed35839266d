/** Converts a `farewell` to a visit. A `ResourceState` of format 1, and a saved session without `visits`, have a
 *  `farewell` for each room, which records only the answers that the room owes. @module */
import { stepVisit } from './visit.ts';
import type { VisitState } from './visit.ts';

export interface FarewellState {
  readonly value: 'none' | 'asked' | 'present';
  readonly context: {
    readonly visits: number;
    readonly former: number;
    readonly isLeaving: boolean;
    readonly requests?: number;
  };
}

export function visitOf({ value, context: { visits, former, isLeaving, requests = 0 } }: FarewellState): VisitState {
  const { initial } = stepVisit;
  if (value === 'none') return { value: initial.value, context: initial.context };
  const isInside = value === 'present';
  const context = { ...initial.context, visits, former, requests, isInside };
  if (visits === 0) return { value: 'owedToFormer', context };
  return {
    value: { visiting: isLeaving ? 'leaving' : isInside && visits + former === 1 ? 'present' : 'asked' },
    context,
  };
}
