/** Tells a failure of `checkChat` as a story for people, and as a trace for the inspector. @module */
import type { Story } from '../../../src/core/traces/story.ts';
import { TRACE_VERSION, encodeTrace } from '../../../src/core/traces/trace.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { statements } from './theorems.ts';
import type { ChatTheoremName } from './theorems.ts';
import type { Fault, Step } from './world.ts';

/** The shortest history that was found to break a theorem. */
export interface ChatFailure {
  readonly theorem: ChatTheoremName;
  /** What is wrong, in a sentence. */
  readonly fault: string;
  /** The numbered steps up to the fault, each with what the clients showed. */
  readonly story: string;
  /** The same steps as the text of a trace file, which `waystate inspect FILE` opens. */
  readonly trace: string;
}

/** Of what the clients show in one step, a story has the last lines. */
const MOST_LINES = 12;

export function failureOf(theorem: ChatTheoremName, fault: Fault, played: readonly Step[]): ChatFailure {
  const isOfPresence = theorem === 'no stale presence' || theorem === 'hidden stays hidden';
  const steps = played.slice(0, fault.steps).map(({ at, label, shown }) => ({
    at,
    label,
    shown: shown.filter(({ isStatus }) => isOfPresence || !isStatus).map(({ to, what }) => ({ to, what })),
  }));
  const story = steps.flatMap(({ label, shown }, index) => [
    `${String(index + 1).padStart(3)}  ${label}`,
    ...(shown.length > MOST_LINES ? [`       (${shown.length - MOST_LINES} lines are left out)`] : []),
    ...shown.slice(-MOST_LINES).map(({ to, what }) => `       ${to} shows: ${what}`),
  ]);
  const trace = encodeTrace({
    header: {
      waystate: 'trace',
      version: TRACE_VERSION,
      kind: 'watched',
      title: `A history that breaks: ${theorem}`,
      theorem: { name: theorem, statement: statements[theorem] },
      fault: fault.text,
      story: storyOf(steps, fault.text),
      replay: {},
    },
    steps: steps.map((step, index) => ({
      step: index + 1,
      ...step,
      transitions: [],
      ...(index === steps.length - 1 && { broken: [theorem] }),
    })),
  });
  return { theorem, fault: fault.text, story: story.join('\n'), trace };
}

/** The clients of a chat show words, and have neither JIDs nor machines. */
function storyOf(steps: readonly Pick<TraceStep, 'label' | 'shown'>[], ending: string): Story {
  const names = new Set(steps.flatMap(({ shown }) => shown.map(({ to }) => to)));
  return {
    clients: [...names].map((name) => ({ name, jid: '', traits: [] })),
    steps: [{ label: 'Nobody is logged in', shown: [] }, ...steps].map(({ label, shown }, until) => {
      return { label, until, read: shown.map(({ to, what }) => ({ by: to, text: what, xml: '' })), machines: [] };
    }),
    ending,
  };
}
