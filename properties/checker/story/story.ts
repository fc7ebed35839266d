/** Tells a run of the explorer as the properties tell theirs: who does what, and what each client reads. Not here: the
 *  words of each system (composed.ts, account.ts). @module */
import type { Story } from '../../../src/core/traces/story.ts';
import type { Trace } from '../../../src/core/traces/trace.ts';
import { storyText } from '../../random/story/text.ts';
import { AccountSystem } from '../account/system.ts';
import { Composed } from '../composed.ts';
import { systemOf } from '../trace.ts';
import type { Walked } from '../trace.ts';
import { castOfAccount, withMachines } from './account.ts';
import { castOfComposed } from './composed.ts';
import { storyWith } from './telling.ts';

function storyOf({ header, steps }: Trace): Story | undefined {
  const [system, broken] = [systemOf(header.replay as unknown as Walked), header.theorem?.name ?? ''];
  if (system instanceof Composed) return storyWith(castOfComposed(system.scope, steps), steps, broken);
  if (system instanceof AccountSystem) return storyWith(castOfAccount(steps), withMachines(system, steps), broken);
  return undefined;
}

/** Adds the story to a trace of the explorer. A machine alone has no users, and so gets none. */
export function withStory(trace: Trace): Trace {
  const story = storyOf(trace);
  return story === undefined ? trace : { ...trace, header: { ...trace.header, story } };
}

/** A run for a terminal: its story, or else the labels of its steps. */
export const runText = ({ header: { story }, steps }: Trace): string =>
  story ? storyText(story) : steps.map(({ step, label }) => `${String(step).padStart(3)}  ${label}`).join('\n');
