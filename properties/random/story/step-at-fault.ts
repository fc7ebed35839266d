/** Finds the step at fault in a history that is judged as a whole, whose last steps are only timers and logouts.
 *  @module */
import type { Story } from '../../../src/core/traces/story.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';

/** What a fault is about. */
export interface Subject {
  /** The ids of the messages that were lost, repeated, changed or out of order. */
  readonly messages?: readonly string[] | undefined;
  /** True if the client was owed presence, for which its route had to stay open. */
  readonly isOfPresence?: boolean | undefined;
}

type Transition = TraceStep['transitions'][number];

/** The id of a first-level message. The archive's results and carbons have the message further inside. */
const idOf = (xml: unknown): string | undefined => /^<message\b[^>]*? id=(["'])(.*?)\1/.exec(String(xml))?.[2];

/** The messages that arrive in a step, are decided about, or are written. */
const messagesIn = ({ input, decisions = [], shown }: TraceStep): (string | undefined)[] => [
  idOf((input as { element?: unknown } | undefined)?.element),
  ...decisions.map(({ id }) => id),
  ...shown.map(({ what }) => idOf(what)),
];

const closesRoute = ({ machine, from, to }: Transition): boolean =>
  machine === 'route' && from !== 'closed' && to === 'closed';

/** The last step that handles a message of the fault. For presence, it is the last in which the client's route closes,
 *  or else in which one of its machines moves.
 *  @param isOwn whether a transition is of the client that was owed something
 *  @returns its number; undefined if no step stands out */
export function stepAtFault(
  steps: readonly TraceStep[],
  { messages = [], isOfPresence = false }: Subject,
  isOwn: (transition: Transition) => boolean,
): number | undefined {
  if (!isOfPresence) return steps.findLast((step) => messagesIn(step).some((id) => id && messages.includes(id)))?.step;
  const own = steps.filter(({ transitions }) => transitions.some(isOwn));
  return (own.findLast(({ transitions }) => transitions.filter(isOwn).some(closesRoute)) ?? own.at(-1))?.step;
}

/** Marks the story's step at fault as the one that breaks a theorem. */
export function withBroken(steps: readonly TraceStep[], theorem: string, story?: Story): TraceStep[] {
  const atFault = story?.faultStep ?? steps.length;
  return steps.map((step) => (step.step === atFault ? { ...step, broken: [theorem] } : step));
}
