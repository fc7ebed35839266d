/** Gets a node a new life, or the reason why it can have none. A node that is in its way may have been killed a moment ago, so it is watched: if it renews its
 *  lease it runs, and if the lease lapses the way is free. @module */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { enter } from '../stores/postgres/cluster/enter.ts';
import type { Resident } from '../stores/postgres/cluster/enter.ts';
import type { GroupedStore } from '../stores/postgres/store.ts';
import { differenceText, toleranceMs } from './clock.ts';
import type { NodeOptions } from './options.ts';
import { objectionTo, termsOf } from './terms.ts';
import type { Terms } from './terms.ts';

const pauseMs = 200;

/** Trying again will not help.
 *  @internal */
export class Refusal extends Error {}

/** @internal */
export interface Admitted {
  /** The node's name, a hyphen and 16 hexadecimal digits. */
  readonly id: string;
  readonly store: GroupedStore;
}

/** @param run names the process
 *  @param isFirst only then is a wrong clock refused: later it may be the database's, which must not end all nodes
 *  @throws (rejects) Refusal, DatabaseFailure, or the reason of the signal
 *  @internal */
export async function admit(options: NodeOptions, run: string, isFirst: boolean, signal: AbortSignal): Promise<Admitted> {
  const { name, shards, leaseMs, database, log } = options;
  const [id, terms, since] = [`${name}-${randomBytes(8).toString('hex')}`, termsOf(options), performance.now()];
  const firstSeen = new Map<string, number>();
  let refusal: string | undefined;

  const isInTheWay = (other: Resident<Terms>): boolean => {
    const objection = objectionTo(other.node, other.terms, terms);
    if (objection === undefined && (other.node !== name || other.hasLapsed)) return false;
    if (firstSeen.size === 0) log.info({ node: other.node }, 'waiting to see whether a node with this name, or with other settings, still runs');
    if (!firstSeen.has(other.id)) firstSeen.set(other.id, other.renewed);
    if (firstSeen.get(other.id) !== other.renewed) refusal ??= objection ?? `The name ${name} is taken by a running node (${other.holder}): give each node its own nodes.name.`;
    // After an outage of the database all leases have lapsed, and a node with wrong settings must not win by coming first.
    return !other.hasLapsed || performance.now() - since < leaseMs;
  };
  const accepts = (others: readonly Resident<Terms>[], aheadMs: number): boolean => {
    if (isFirst && Math.abs(aheadMs) > toleranceMs) refusal = `The clock of this machine is ${differenceText(aheadMs)}, and nodes may differ by ${toleranceMs / 1000} s at most: set both by NTP.`;
    return others.filter(isInTheWay).length === 0 && refusal === undefined;
  };

  for (;;) {
    const store = await enter(database, { life: id, node: name, run, shards, leaseMs, terms, accepts });
    if (store !== undefined) return { id, store };
    if (refusal !== undefined) throw new Refusal(refusal);
    await sleep(pauseMs, undefined, { signal });
  }
}
