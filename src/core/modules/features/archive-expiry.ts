/** Removes from the archives what is older than it may be, in batches with pauses that leave the store to users. Spec:
 *  XEP-0313 §3.2. @module */
import type { Kernel } from '../../kernel/kernel.ts';
import type { Module } from '../../kernel/modules.ts';
import { perCore } from '../../kernel/per-core.ts';
import { forever, pauseAfter, retentionOf } from '../../config/retention.ts';
import { expiryTime } from '../../kernel/expiry-time.ts';
import { PRE_AUTH } from '../../store/shards.ts';
import { isWaiting } from '../../stanzas/time.ts';

/** Milliseconds between two times that it is looked for. */
const PAUSE = 600_000;
const TIMER = 'expiry';

/** When the archives are looked through next, in milliseconds since the epoch. */
const nextOf = perCore(() => ({ at: 0 }));

export const archiveExpiryModule = (kernel: Kernel): Module => ({ on: { elementReceived: () => tidy(kernel) } });

/** Looks for what is too old, unless that was done a while ago. Whatever anybody sends is an occasion: messages grow
 *  old also where no new ones are archived. */
function tidy(kernel: Kernel): void {
  const {
    at,
    config: { archive, home },
  } = kernel;
  if (archive === undefined || isWaiting(at, nextOf(kernel).at, PAUSE) || home?.shard === PRE_AUTH) return;
  nextOf(kernel).at = at + PAUSE;
  kernel.cancelTimer(TIMER);
  if (archive.time !== forever) expire(kernel, expiryTime(kernel) - retentionOf(kernel.config));
}

/** Goes on until nothing is left, a later expiry takes over, or the core stops: the next core finds the rest. */
function expire(kernel: Kernel, before: number): void {
  const [askedAt, tidyAt] = [kernel.at, nextOf(kernel).at];
  const limit = kernel.sizes.sweepBatch;
  const goesOn = (): boolean => nextOf(kernel).at === tidyAt && kernel.shutdown.hasTag('serving');
  const next = (): void => void (goesOn() && expire(kernel, before));
  const replied = (removed: number): void => {
    if (removed < limit || !goesOn()) return;
    // All homes of a cluster expire the same table, so each takes its share of the time.
    const pauseMs = pauseAfter(kernel.at - askedAt) * (kernel.config.home?.shards ?? 1);
    if (pauseMs > 0) kernel.startTimer(TIMER, '', next, pauseMs);
    else next();
  };
  kernel.ask({ op: 'archive.expire', before, limit }, replied, () => {});
}
