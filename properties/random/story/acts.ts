/** The story of a history of ../arbitrary/history.ts, whose trace has one step for each act: on a core, or on a server
 *  that is checked from outside. @module */
import { addressOf } from '../../../src/core/traces/stanza-words.ts';
import type { Story } from '../../../src/core/traces/story.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { wordsOf } from '../arbitrary/history.ts';
import type { Deed, History } from '../arbitrary/history.ts';
import { endingOfFault } from './fault.ts';
import { Narrator } from './narrator.ts';

/** For the deeds whose usual words don't follow a name. */
function verbOf(deed: Deed): string {
  switch (deed.do) {
    case 'available':
      return `becomes available${deed.priority === 0 ? '' : `, with priority ${deed.priority}`}`;
    case 'unavailable':
      return 'becomes unavailable';
    case 'message':
      return deed.isTyping === true ? wordsOf(deed) : `writes a ${deed.type} message to ${addressOf(deed.to)}`;
    case 'burst':
    case 'directed':
    case 'subscription':
    case 'reject':
      return `sends ${wordsOf(deed)}`;
    case 'roster':
      return 'asks for the roster';
    default:
      return wordsOf(deed);
  }
}

/** @param steps those of the acts, and then of the end. A client's label begins with its name, such as `romeo/a`.
 *  @param fault the judge's sentence */
export function storyOfActs(history: History, steps: readonly TraceStep[], fault: string): Story {
  const told: TraceStep[] = [];
  const narrator = new Narrator(told);
  for (const [index, step] of steps.entries()) {
    const [, name, resource, does = step.label] = /^(\w+)\/(\w+):? (.*)/s.exec(step.label) ?? [];
    const by = name === undefined ? undefined : `${name}@localhost/${resource}`;
    const act = history[index];
    if (by !== undefined) narrator.meet(by);
    narrator.begin(act !== undefined && does === wordsOf(act.deed) ? verbOf(act.deed) : does, by);
    told.push(step);
    for (const { to, what } of step.shown) narrator.read(to, what);
    narrator.rest();
  }
  return narrator.finish({ situation: () => 'Nobody is logged in', ending: endingOfFault(fault) });
}
