/** Conversions between the core's values and the plain data of the handoff state. Reading throws at invalid data. Not
 *  here: the handoff state itself (homes/handoff-state.ts). @module */
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import type { Stepper } from '../../../machines/engine/step.ts';
import { invariant } from '../support/invariant.ts';
import type { Recent } from '../support/recent.ts';
import { parseJid } from '../stanzas/jid.ts';
import type { Jid } from '../stanzas/jid.ts';

/** A machine's state and context. */
export interface MovedState {
  readonly value: unknown;
  readonly context: object;
}

/** The entries of a map, in order. */
export type Entries<V, K = string> = readonly (readonly [K, V])[];

/** Takes the fields of a type that are neither handed over nor listed as left behind. A new field is a compile error
 *  until it is put in one of the two groups. */
export type NoneUndecided<Fields extends never> = Fields;

export const packState = ({ value, context }: MovedState): MovedState => ({ value, context });

/** Restores a machine's state. A context field that a later release adds gets its initial value. */
export function unpackState<M extends AnyStateMachine>(
  { machine, initial }: Stepper<M>,
  { value, context }: MovedState,
): SnapshotFrom<M> {
  return machine.resolveState({
    value,
    context: { ...(initial as MovedState).context, ...context },
  } as never) as SnapshotFrom<M>;
}

export const packJid = ({ full, bare }: Jid): string => full ?? bare;

export function unpackJid(address: string): Jid {
  const jid = parseJid(address);
  invariant(jid !== undefined, 'an address is still one after a move');
  return jid;
}

export const mapEntries = <K, V, W>(entries: Iterable<readonly [K, V]>, change: (value: V) => W): Entries<W, K> =>
  Array.from(entries, ([key, value]) => [key, change(value)]);

export function refill<V>(recent: Recent<V>, entries: Entries<V>): Recent<V> {
  for (const [key, value] of entries) recent.set(key, value);
  return recent;
}
