/** The start and the stop of a core that is the whole server and keeps notes. They are the steps of a shard's move, and
 *  the next core comes after the restart. Spec: THEOREMS T15, XEP-0198 §5. Not here: when each step comes (the driver).
 *  @module */
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes } from '../kernel/notes.ts';
import { noteReceived } from '../messages/unreceived.ts';
import { writeHandoffState } from './handoff-state.ts';
import { expireDrains } from './leaving.ts';
import { recover, recoverLate } from './recovery.ts';
import type { Progress } from './recovery.ts';

const TIMER = 'recovery';
/** The pause before a recovery is tried again, in milliseconds. It doubles with each failure. */
const FIRST_PAUSE = 1_000;
const LONGEST_PAUSE = 60_000;

/** A store that fails must not keep a server from serving: on a full disk people go on talking. So the rest of the
 *  recovery is tried again while the core serves, until it succeeds. */
export function start(kernel: Kernel, notes: Notes): void {
  const progress: Progress = {};
  const retry = (until: number, pauseMs: number): void => {
    const failed = (): void => retry(until, Math.min(2 * pauseMs, LONGEST_PAUSE));
    const attempt = (): void => kernel.run(recoverLate(kernel, notes, progress, until), undefined, failed);
    kernel.startTimer(TIMER, '', attempt, pauseMs);
  };
  kernel.run(recover(kernel, notes, progress), undefined, () => retry(kernel.at, FIRST_PAUSE));
}

/** Cuts the pause short, for a stop: the next core would take a note that is left for that of a restored session. */
export function retryRecovery(kernel: Kernel): void {
  kernel.fire(TIMER);
}

/** Writes the last notes. A core that still waits for the store ends as in a crash: its state is not whole. */
export function finish(kernel: Kernel, notes: Notes): void {
  if (kernel.requests > 0) return;
  if (!kernel.shutdown.hasTag('moving')) return noteReceived(kernel);
  expireDrains(kernel);
  writeHandoffState(kernel, notes);
}
