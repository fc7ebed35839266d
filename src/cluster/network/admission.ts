/** Starts a new incarnation of a node, or finds the reason why it can't join. A conflicting node may have been killed a
 *  moment ago, so it is watched: if it renews its lease it is running, and if the lease lapses this node may
 *  join. @module */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { join } from '../../stores/postgres/cluster/join.ts';
import type { OtherIncarnation } from '../../stores/postgres/cluster/join.ts';
import type { GroupedStore } from '../../stores/postgres/store.ts';
import { differenceText, toleranceMs } from './clock.ts';
import type { NodeOptions } from './options.ts';
import { incompatibilityWith, sharedSettingsOf } from './compatibility.ts';
import type { SharedSettings } from './compatibility.ts';

const pauseMs = 200;

/** A refusal to let the node join, which trying again will not change.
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
export async function admit(
  options: NodeOptions,
  run: string,
  isFirst: boolean,
  signal: AbortSignal,
): Promise<Admitted> {
  const { name, shards, leaseMs, database, log } = options;
  const [id, settings, since] = [
    `${name}-${randomBytes(8).toString('hex')}`,
    sharedSettingsOf(options),
    performance.now(),
  ];
  const firstSeen = new Map<string, number>();
  let refusal: string | undefined;

  const isInTheWay = (other: OtherIncarnation<SharedSettings>): boolean => {
    const incompatibility = incompatibilityWith(other.node, other.terms, settings);
    if (incompatibility === undefined && (other.node !== name || other.hasLapsed)) return false;
    if (firstSeen.size === 0)
      log.info(
        { node: other.node },
        'waiting to see whether a node with this name, or with other settings or another release, still runs',
      );
    if (!firstSeen.has(other.id)) firstSeen.set(other.id, other.renewed);
    if (firstSeen.get(other.id) !== other.renewed)
      refusal ??=
        incompatibility
        ?? `The name ${name} is taken by a running node (${other.holder}): give each node its own nodes.name.`;
    // After an outage of the database all leases have lapsed, and a node with wrong settings must not win by coming
    // first.
    return !other.hasLapsed || performance.now() - since < leaseMs;
  };
  const accepts = (others: readonly OtherIncarnation<SharedSettings>[], aheadMs: number): boolean => {
    if (isFirst && Math.abs(aheadMs) > toleranceMs)
      refusal =
        `The clock of this machine is ${differenceText(aheadMs)}, `
        + `and nodes may differ by ${toleranceMs / 1000} s at most: set both by NTP.`;
    return others.filter(isInTheWay).length === 0 && refusal === undefined;
  };

  for (;;) {
    const store = await join(database, { incarnation: id, node: name, run, shards, leaseMs, terms: settings, accepts });
    if (store !== undefined) return { id, store };
    if (refusal !== undefined) throw new Refusal(refusal);
    await sleep(pauseMs, undefined, { signal });
  }
}
