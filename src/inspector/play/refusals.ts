/** Which guards have refused an event that a machine has ignored: all that were asked. @module */
import type { AnyStateNode, EventObject } from 'xstate';
import type { Snapshot } from '../../../machines/engine/interpreter.ts';
import { definedIn, guardOf } from '../../machine-formats/model.ts';
import { recheck } from './running.ts';

/** The guards of the transitions that the active states have for an event. */
export function guardsOf(state: Snapshot, { type }: EventObject): readonly string[] {
  const matches = (descriptor: string): boolean =>
    type === recheck
      ? descriptor === ''
      : descriptor === type
        || descriptor === '*'
        || (descriptor.endsWith('.*') && `${type}.`.startsWith(descriptor.slice(0, -1)));
  const transitions = (state._nodes as AnyStateNode[]).flatMap(definedIn).filter(({ eventType }) => matches(eventType));
  return [...new Set(transitions.flatMap((transition) => guardOf(transition) ?? []))];
}
