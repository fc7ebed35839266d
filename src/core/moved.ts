/** The pieces of which a home's luggage is made: plain data, and the way back, which throws at what it can't read. Not here: the luggage (homes/handoff-state.ts). @module */
import type { AnyStateMachine, SnapshotFrom } from 'xstate';
import type { Stepper } from '../../machines/step.ts';
import { invariant } from './invariant.ts';
import type { Recent } from './recent.ts';
import { parseJid } from './stanzas/jid.ts';
import type { Jid } from './stanzas/jid.ts';

/** Where a machine stands. */
export interface MovedState {
  readonly value: unknown;
  readonly context: object;
}

/** A map, in its order. */
export type Entries<V, K = string> = readonly (readonly [K, V])[];

/** Given the fields of something that neither move nor are said to stay. A new one is an error of the compiler until somebody has decided. */
export type NoneUndecided<Fields extends never> = Fields;

export const packState = ({ value, context }: MovedState): MovedState => ({ value, context });

/** What a release adds to a context has its initial value. */
export function unpackState<M extends AnyStateMachine>({ machine, initial }: Stepper<M>, { value, context }: MovedState): SnapshotFrom<M> {
  return machine.resolveState({ value, context: { ...(initial as MovedState).context, ...context } } as never) as SnapshotFrom<M>;
}

export const packJid = ({ full, bare }: Jid): string => full ?? bare;

export function unpackJid(address: string): Jid {
  const jid = parseJid(address);
  invariant(jid !== undefined, 'an address is still one after a move');
  return jid;
}

export const mapEntries = <K, V, W>(entries: Iterable<readonly [K, V]>, change: (value: V) => W): Entries<W, K> => Array.from(entries, ([key, value]) => [key, change(value)]);

export function refill<V>(recent: Recent<V>, entries: Entries<V>): Recent<V> {
  for (const [key, value] of entries) recent.set(key, value);
  return recent;
}
