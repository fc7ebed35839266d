/** Plays the same steps on two pairs of real cores, one of them with Openfire's wires, and finds where they differ.
 *  Runs in the browser. Not here: how it is shown (page/views/guarantees). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { Wiring } from '../../../../machines/wires.ts';
import { defaultDelays } from '../../../core/config/config.ts';
import { userNames, users } from './cases.ts';
import type { Case, Step, User } from './cases.ts';
import { Network } from './network.ts';
import { wirings } from './rules.ts';
import type { Rule } from './rules.ts';
import { PlayedUser } from './user.ts';
import type { Outcome } from './user.ts';
import { CLOSING_TAG, labelOf, meaningOf } from './words.ts';

export { actions, cases, ROOM, userNames, users } from './cases.ts';
export { isFromRomeosServer } from './words.ts';
export { wiresUnder } from './rules.ts';
export { meaningOf };
export type { Rule };

/** One user after one step. */
export interface UserFrame extends Outcome {
  /** The XML under way to the user's server. */
  readonly underWay: readonly string[];
  /** What the user has read in this step under Waystate's rule only. A held message comes with the next presence. */
  readonly missed: readonly { readonly xml: string; readonly fate: 'lost' | 'held' }[];
}

/** Both users after one step. */
export interface Frame extends Readonly<Record<User, UserFrame>> {
  readonly label: string;
}

/** Under each rule, the frame after the setup and that after each step. */
export interface Comparison extends Readonly<Record<Rule, readonly Frame[]>> {
  /** The first frame in which a route or what somebody reads differs; -1 if there is none. */
  readonly firstDifference: number;
  /** The trace of a user's server under Waystate's rule. */
  readonly traceOf: (user: User) => string;
}

const byUser = <T>(make: (user: User) => T): Record<User, T> => ({ Juliet: make('Juliet'), Romeo: make('Romeo') });

/** Plays a case under both rules.
 *  @throws (rejects) Error for a step of a user who is not connected */
export async function compare(played: Case): Promise<Comparison> {
  const { frames, traceOf } = await play(played, wirings.waystate);
  const { frames: wrongFrames } = await play(played, wirings.openfire);
  const pairs = frames.map((frame, index) => [frame, wrongFrames[index] as Frame] as const);
  const waystate = pairs.map(([right, wrong]) => ({ ...right, ...byUser((user) => beside(right[user], wrong[user])) }));
  const openfire = pairs.map(([right, wrong]) => ({
    ...wrong,
    ...byUser((user) => ({ ...beside(wrong[user], right[user]), missed: missedOf(right[user], wrong[user]) })),
  }));
  const keyOf = (frame: Frame): string =>
    JSON.stringify(byUser((user) => [frame[user].states['route'], frame[user].read]));
  return { waystate, openfire, firstDifference: pairs.findIndex(([a, b]) => keyOf(a) !== keyOf(b)), traceOf };
}

/** Each step is played under both rules, so a user can log in again only when the stream has closed under both. */
const beside = (own: UserFrame, { possible }: Outcome): UserFrame =>
  possible.includes('wait') ? { ...own, possible } : own;

/** Stanzas are compared by what they tell, since their details differ once the servers have gone different ways. */
function missedOf(right: Outcome, wrong: Outcome): UserFrame['missed'] {
  const gistOf = (xml: string): string => meaningOf(xml) || xml;
  const unmatched = wrong.read.map(gistOf);
  return right.read.flatMap((xml) => {
    const index = unmatched.indexOf(gistOf(xml));
    if (index >= 0) unmatched.splice(index, 1);
    return index >= 0 || xml === CLOSING_TAG ? [] : { xml, fate: parse(xml).getChild('body') ? 'held' : 'lost' };
  });
}

async function play({ situation, setup, steps }: Case, wiring: Wiring) {
  const network = new Network();
  const played = byUser((user) => new PlayedUser(user, network, wiring));
  const servers = new Map<string, PlayedUser['server']>(
    userNames.map((user) => [users[user].domain, played[user].server]),
  );
  for (const user of userNames) await played[user].prepare();
  for (const step of setup) await perform(step);
  const frames: Frame[] = [{ label: situation, ...byUser((user) => ({ ...frameOf(user, []), transitions: [] })) }];
  for (const step of steps) {
    const [by, action] = step;
    const arriving = action === 'deliver' ? network.heldFor(users[by].domain) : [];
    await perform(step);
    const label = labelOf(step, arriving);
    frames.push({ label, ...byUser((user) => frameOf(user, user === by ? arriving : [])) });
  }
  return { frames, traceOf: (user: User) => played[user].server.trace() };

  async function perform([user, action]: Step): Promise<void> {
    if (action === 'deliver') network.release(users[user].domain);
    else if (action !== 'wait') await played[user].act(action);
    else for (const server of servers.values()) await server.act({ do: 'wait', ms: defaultDelays.drainTimeout });
    for (let packet = network.next(); packet !== undefined; packet = network.next()) {
      await servers.get(packet.to)?.take(packet.input);
    }
  }

  function frameOf(user: User, arrived: readonly Element[]): UserFrame {
    return { ...played[user].conclude(arrived), underWay: network.heldFor(users[user].domain).map(String), missed: [] };
  }
}
