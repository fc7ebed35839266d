/** Plays a history, and gives its trace. Not here: how the cores are recorded (recording.ts). @module */
import type { Trace } from '../../src/core/traces/trace.ts';
import type { History } from './generator/history.ts';
import { play } from './play.ts';
import type { Violation } from './play.ts';
import { startRecording } from './recording.ts';
import { narrate } from './story.ts';
import { theorems } from './theorems/all.ts';
import type { Wrappers } from './world.ts';

export interface TraceOptions extends Wrappers {
  /** What is wrong in the history; the trace ends at the rest at which that is found. */
  readonly failure?: Violation;
  /** The command that plays and judges the history again. */
  readonly again?: string;
}

export async function traceOf(history: History, options: TraceOptions = {}): Promise<Trace> {
  const { failure, again } = options;
  const { wrapCore, narrator, finish } = startRecording(history.settings.servers, options.wrapCore);
  const story = failure && narrate(narrator, history.settings, failure);
  const judged = theorems.filter((theorem) => theorem === failure?.theorem);
  await play(history, { ...options, wrapCore, theorems: judged, ...(story && { watch: story.watch }) });
  return finish(history, failure && story && { ...failure, story: story.finish() }, again);
}
