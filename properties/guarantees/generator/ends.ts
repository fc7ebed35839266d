/** Each way in which a session ends, from each state of its presence. Random steps would meet few of these pairs, so
 *  each history has some. Not here: the parts and clients that a way needs (deployed.ts). @module */
import * as fc from 'fast-check';
import { ENDINGS } from '../client.ts';
import type { Ending } from '../client.ts';
import { CLIENTS, priority, withContent } from '../history.ts';
import type { Step } from '../history.ts';
import { all, busyStop, does, inTurn, incident, join, mail, nothing, scene } from './roles.ts';
import type { Role, Rounds } from './roles.ts';

const available = (isNegative: boolean) =>
  withContent({ priority: priority.filter((each) => each < 0 === isNegative) }).map((step): Role => (by) => [
    { by, does: 'available', ...step },
  ]);

/** By state of machines/presence.ts, the steps that lead there from a login. */
export const presenceStates = {
  connected: fc.oneof(nothing, inTurn(available(false), does('unavailable'))),
  available: available(false),
  availableNegative: available(true),
  hidden: does('hide'),
  invisible: inTurn(does('hide'), available(false)),
  invisibleNegative: inTurn(does('hide'), available(true)),
};

interface Way {
  /** The client has lost its connection before. */
  readonly isDetached?: boolean;
  /** The account goes too, with its messages. */
  readonly isRemoval?: boolean;
  readonly end: fc.Arbitrary<Role>;
}

const endBy = (how: Ending): Way => ({ end: fc.constant<Role>((by) => [{ by, does: 'close', how }]) });

export const ways: Readonly<Record<string, Way>> = {
  close: { end: does('close') },
  replace: { end: does('replace') },
  ...Object.fromEntries(ENDINGS.map((how) => [how, endBy(how)])),
  'busy stop': { end: busyStop },
  ...Object.fromEntries(
    (['stop', 'wait', 'revoke', 'dismiss', 'forget', 'reset', 'silence', 'overflow'] as const).map((kind) => {
      return [kind, { end: incident(kind) }];
    }),
  ),
  ...Object.fromEntries(
    (['remove', 'delete', 'cancel'] as const).map((kind) => [kind, { isRemoval: true, end: incident(kind) }]),
  ),
  'wait while detached': { isDetached: true, end: incident('wait') },
  'overflow while detached': { isDetached: true, end: incident('overflow') },
  outdate: { isDetached: true, end: inTurn(incident('outdate'), does('logIn')) },
};

/** A new session in any state of presence. */
const arrival = inTurn(does('close'), does('logIn'), fc.oneof(...Object.values(presenceStates)));
const detachment = ({ isDetached }: Way) => (isDetached ? does('disconnect') : nothing);

/** Acts of clients race with each other. Each incident has a round, and one that hits a whole server comes once. */
function endingAll(end: Role): Rounds {
  const rounds = CLIENTS.map(end);
  const steps: readonly Step[] = rounds.flat();
  if (steps.every(({ by }) => CLIENTS.includes(by))) return [rounds.flat()];
  return steps.some((step) => step.does === 'stop' || step.does === 'wait') ? rounds.slice(0, 1) : rounds;
}

/** Each client is in a room and in a state of its own, and all end in one way. */
const ofVisits = (way: Way): fc.Arbitrary<Rounds> =>
  fc
    .tuple(fc.tuple(...CLIENTS.map((by) => inTurn(arrival, join()).map((role) => role(by)))), detachment(way), way.end)
    .map(([arrivals, detach, end]) => [arrivals.flat(), CLIENTS.flatMap(detach), ...endingAll(end)]);

/** A user's clients are written to, and one of them ends. */
const ofMessages = (way: Way): fc.Arbitrary<Rounds> => scene(all(arrival), all(detachment(way)), mail, way.end);

export const ends = {
  messages: fc.oneof(...Object.values(ways).flatMap((way) => (way.isRemoval ? [] : ofMessages(way)))),
  visits: fc.oneof(...Object.values(ways).map(ofVisits)),
};
