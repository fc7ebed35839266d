/** The limits that count messages, each as low as the steps of a history permit. A server may then still refuse
 *  nothing, so a count that leaks shows as a lost message. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { BURST, contents } from '../contents.ts';
import { CLIENTS, SUBSCRIBERS, USERS } from '../history.ts';
import type { History, MessageStep, Step } from '../history.ts';
import { AT_LOGIN, stateAfter, stepsBySession } from '../status.ts';

const sum = (numbers: readonly number[]): number => numbers.reduce((one, other) => one + other, 0);
const stanzasOf = ({ content }: MessageStep): number =>
  content === 'burst' ? BURST.messages : (contents[content].times ?? 1);

/** How many messages a step may store for a user. Its sender may get one back as an error. */
function storedBy(step: Step, user: string): number {
  if (step.does === 'whisper') return Number(bareOf(step.to) === user);
  if (step.does !== 'message') return 0;
  const mayWait = contents[step.content].isStored && step.type !== 'headline' && step.type !== 'groupchat';
  const mayReturn = step.type !== 'chat' && bareOf(step.by) === user;
  return (mayWait && bareOf(step.to) === user) || mayReturn ? stanzasOf(step) : 0;
}

const isEventFor = (step: Step, user: string): boolean =>
  step.does === 'speak' && SUBSCRIBERS[step.room]?.includes(user) === true;

/** The most messages that may wait for a user at a time. */
function mostWaiting(user: string, { rounds, traits }: History): number {
  const clients = CLIENTS.filter((each) => bareOf(each) === user);
  const givesReceipts = clients.every((jid) => !traits[jid]?.some((each) => ['withholds', 'miscounts'].includes(each)));
  let [waiting, most, hasEvent] = [0, 1, false];
  for (const [index, round] of rounds.entries()) {
    const events = round.filter((step) => isEventFor(step, user)).length;
    waiting += events + sum(round.map((step) => storedBy(step, user)));
    hasEvent ||= events > 0;
    // A room's event is stored only while less than half of the limit waits. A session may hold it for some rounds.
    most = Math.max(most, hasEvent ? 2 * waiting : waiting);
    const sessions = clients.map((each) => stepsBySession(rounds.slice(0, index + 1).flat(), each).at(-1) ?? []);
    const takes = sessions.some(
      (steps) => stateAfter(steps) === 'connected' && !(steps.at(-1) ?? AT_LOGIN).hasOptedOut,
    );
    const isEmptied = givesReceipts && takes && sessions.every((steps) => stateAfter(steps) !== 'detached');
    if (isEmptied) [waiting, hasEvent] = [0, false];
  }
  return most;
}

/** Any step but a message is taken to tell each contact and each room, and to ask or answer each. */
const PRESENCES_OF_A_STEP = 12;

const mostInARound = ({ rounds }: History): number =>
  PRESENCES_OF_A_STEP * CLIENTS.length
  + Math.max(
    0,
    ...rounds.map((all) => sum(all.map((step) => (step.does === 'message' ? stanzasOf(step) : PRESENCES_OF_A_STEP)))),
  );

const writtenTo = (user: string, { rounds }: History): number =>
  sum(
    rounds
      .flat()
      .filter((step) => 'to' in step && bareOf(step.to) === user)
      .map((step) => (step.does === 'message' ? stanzasOf(step) : 1)),
  );

/** By key of the configuration. */
export const lowestLimits = {
  'offline.limit': (history) => Math.max(...USERS.map((user) => mostWaiting(user, history))),
  'accounts.strangerMessagesPerHour': (history) => Math.max(...USERS.map((user) => writtenTo(user, history))),
  's2s.queueLimit': mostInARound,
  'rooms.limits.waiting': mostInARound,
  'rooms.limits.history': () => 0,
  'rooms.limits.pending': () => 1,
} satisfies Record<string, (history: History) => number>;

export const lowestLimitsOf = (history: History): Record<string, number> =>
  Object.fromEntries(Object.entries(lowestLimits).map(([key, limitOf]) => [key, limitOf(history)]));
