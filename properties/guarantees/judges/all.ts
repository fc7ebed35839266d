/** What is judged in the plays of the two guarantees besides the guarantees themselves. @module */
import type { Rest } from '../play.ts';
import { readsEachAnswer } from './answers.ts';
import { readsCarbons } from './carbons.ts';
import { readsInOrder } from './order.ts';
import { arrivesEachTime, readsNothingAgain, readsWhatWasSent } from './repetition.ts';
import { reachesSubscribers, readsSpeeches } from './rooms.ts';

const ofSessions = [readsWhatWasSent, readsInOrder, readsNothingAgain, readsSpeeches, readsCarbons];

export function judgeMessages(rest: Rest): void {
  for (const message of rest.messages) arrivesEachTime(message, rest);
  for (const judge of ofSessions) for (const session of rest.sessions) judge(session, rest);
  for (const speech of rest.speeches) reachesSubscribers(speech, rest);
}

export function judgeVisits({ sessions }: Rest): void {
  for (const session of sessions) readsEachAnswer(session);
}
