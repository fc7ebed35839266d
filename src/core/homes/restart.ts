/** The start and the stop of a core that is the whole server and keeps notes. They are the steps of a shard's move, and
 *  the next core comes after the restart. Spec: THEOREMS T15, XEP-0198 §5. Not here: when each step comes (the driver).
 *  @module */
import type { Kernel } from '../kernel/kernel.ts';
import type { Notes } from '../kernel/notes.ts';
import { noteReceived } from '../messages/unreceived.ts';
import { writeHandoffState } from './handoff-state.ts';
import { expireDrains } from './leaving.ts';
import { recover } from './recovery.ts';

/** A store that fails keeps its notes, and must not keep a server from serving: on a full disk people go on talking. */
export function start(kernel: Kernel, notes: Notes): void {
  const error = new Error('The store failed during recovery: messages from before this start may wait for the next');
  const failed = (): void => void kernel.effects.push({ type: 'report', stream: undefined, error });
  kernel.run(recover(kernel, notes), () => {}, failed);
}

/** Writes the last notes. A core that still waits for the store ends as in a crash: its state is not whole. */
export function finish(kernel: Kernel, notes: Notes): void {
  if (kernel.requests > 0) return;
  if (!notes.isMoving) return noteReceived(kernel, notes);
  expireDrains(kernel);
  writeHandoffState(kernel, notes);
}
