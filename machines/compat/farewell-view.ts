/** A visit as a state of `farewellMachine`, and back. Stored resources, saved sessions and programs that read
 *  `ResourceState.rooms` know visits in that form. It has less to say: only what a room owes. @module */
import { hasTag } from '../engine/states.ts';
import type { FarewellContext } from './farewell.ts';
import { isOwing, stepVisit, visitMachine } from '../resource/visit.ts';
import type { VisitState } from '../resource/visit.ts';

export interface FarewellState {
  readonly value: 'none' | 'asked' | 'present';
  readonly context: FarewellContext;
}

export function farewellOf(visit: VisitState): FarewellState {
  const { visits, former, requests, isInside } = visit.context;
  const isLeaving = hasTag(visitMachine, visit, 'leaving') || hasTag(visitMachine, visit, 'owedToFormer');
  return {
    value: !isOwing(visit) ? 'none' : isInside ? 'present' : 'asked',
    context: { visits, former, isLeaving, requests },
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
