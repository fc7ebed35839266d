/** Keeps of a history what a stanza host has. Logins, transports, carbons and the options of rooms are its embedder's.
 *  @module */
import type { Ending, Trait } from '../client.ts';
import { BACKEND } from '../deployments/backends.ts';
import { isIncident } from '../deployments/incidents.ts';
import { CLIENTS } from '../history.ts';
import type { History, Step } from '../history.ts';

const TRAITS: readonly Trait[] = [
  ...(['acknowledges', 'resumes', 'miscounts', 'withholds'] as const),
  ...(['unnamed', 'deaf', 'pauses', 'slow', 'halfCloses'] as const),
];
const INCIDENTS: readonly Step['does'][] = ['stop', 'wait', 'reset', 'remove'];
/** A host puts the right sender in place of a wrong one (RFC 6120 §8.1.2.1). */
const ENDINGS: readonly Ending[] = ['wrong count', 'no count', 'unknown stanza', 'unknown namespace'];

function possibleStep(step: Step, round: readonly Step[]): Step[] {
  if (isIncident(step)) return INCIDENTS.includes(step.does) ? [step] : [];
  if (step.does === 'whisper') return [];
  if (step.does === 'close' && step.how && !ENDINGS.includes(step.how)) return [{ by: step.by, does: 'close' }];
  // A host that stops returns the embedder's messages.
  if (!CLIENTS.includes(step.by)) return round.some(({ does }) => does === 'stop') ? [] : [{ ...step, by: BACKEND }];
  return [step];
}

export const forStanzaHost = (history: History): History => ({
  ...history,
  rooms: {},
  traits: Object.fromEntries(
    Object.entries(history.traits).map(([jid, own]) => [jid, own.filter((each) => TRAITS.includes(each))]),
  ),
  rounds: history.rounds.map((round) => round.flatMap((step) => possibleStep(step, round))),
});
