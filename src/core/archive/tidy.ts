/** Removes from the archives what is older than it may be, a little at a time, so that nobody waits for it. Spec:
 *  XEP-0313 §3.2. @module */
import type { CoreConfig } from '../config.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { forever } from '../retention.ts';
import { PRE_AUTH } from '../shards.ts';
import { isWaiting } from '../stanzas/time.ts';

/** Milliseconds between two times that it is looked for. */
const PAUSE = 600_000;
const MONTH = 2_592_000_000;

/** For how many milliseconds messages are kept. */
export const retentionOf = ({ archive }: CoreConfig): number => archive?.time ?? MONTH;

/** Looks for what is too old, unless that was done a while ago. Whatever anybody sends is an occasion: messages grow
 *  old also where no new ones are archived. */
export function tidy(kernel: Kernel): void {
  const {
    at,
    config: { archive, home },
  } = kernel;
  if (archive === undefined || isWaiting(at, kernel.tidyAt, PAUSE) || home?.shard === PRE_AUTH) return;
  kernel.tidyAt = at + PAUSE;
  if (archive.time === forever) return;
  const before = at - retentionOf(kernel.config);
  const bite = (): void =>
    kernel.ask(
      { op: 'archive.expire', before, limit: kernel.sizes.sweepBatch },
      (removed) => void (removed >= kernel.sizes.sweepBatch && bite()),
      () => {},
    );
  bite();
}
