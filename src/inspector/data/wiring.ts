/** A table of wires (machines/wires.ts) as a list. @module */
import type { EventObject } from 'xstate';
import type { Wiring } from '../../../machines/wires.ts';

/** An effect of one machine that is the event of another. The event is the very object of the table. */
export interface ListedWire {
  readonly from: string;
  readonly effect: string;
  readonly to: string;
  readonly event: EventObject;
}

type Target = Pick<ListedWire, 'to' | 'event'>;

const isTarget = (wire: object): wire is Target => 'to' in wire;

/** The wires that leave one machine. */
export function wiresFrom(wiring: Wiring, from: string): ListedWire[] {
  return Object.entries(wiring[from] ?? {}).flatMap(([effect, wire = {}]) =>
    (isTarget(wire) ? [wire] : Object.values<Target>(wire)).map(({ to, event }) => ({ from, effect, to, event })),
  );
}

/** The wires of all machines. */
export const allWiresOf = (wiring: Wiring): ListedWire[] =>
  Object.keys(wiring).flatMap((from) => wiresFrom(wiring, from));
