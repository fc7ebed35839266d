/** The operator's change of an account, and the clients that it concerns: two have a session, and a third one's
 *  password is being checked. Not here: what must hold (theorems/accounts.ts). @module */
import type { Removal } from '../../../src/core/kernel/observer.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import { logIn, sendPassword } from '../client/login.ts';
import type { ClientStream } from '../client/stream.ts';
import { ignoreEnd, loginOf } from './client.ts';
import type { Client } from './client.ts';
import type { Machine } from './machine.ts';
import { ROOM, accountOf } from './plan.ts';
import type { AccountChange } from './plan.ts';
import type { Simulation } from './simulation.ts';

export const BYSTANDER = accountOf('paris');

/** Longer than a login or a change takes in a sound cluster that loses some frames. */
const STEP_MS = 10_000;

/** A client shows itself to some sessions, enters the room, and says something there in private. */
function mingle(stream: ClientStream, id: number, sessions: readonly string[]): void {
  const occupant = `${ROOM}/paris`;
  for (const to of sessions) stream.send(`<presence to="${to}"/>`);
  for (const to of sessions.slice(1)) stream.send(`<presence to="${bareOf(to)}" type="unavailable"/>`);
  stream.send(`<presence to="${occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  stream.send(`<message to="${occupant}" type="chat" id="paris-${id}"><body>hi</body></message>`);
}

interface Surroundings {
  readonly simulation: Simulation;
  readonly machines: ReadonlyMap<string, Machine>;
  readonly clients: ReadonlyMap<string, Client>;
}

/** What has come of a change. */
export interface Consequences {
  /** What the operator's machine has reported. */
  readonly outcomes: readonly Removal['outcome'][];
  readonly hasSession: boolean;
  readonly hasLoggedIn: boolean;
}

/** Plays a change while all machines run. It takes 30 simulated seconds. */
export async function changeAccount(
  { simulation, machines, clients }: Surroundings,
  { does, at, clientsAt }: AccountChange,
): Promise<Consequences> {
  const { server } = (machines.get(at) as Machine).process;
  const edge = (machines.get(clientsAt) as Machine).process;
  const outcomes: Removal['outcome'][] = [];
  const early: ClientStream[] = [];
  let hasLoggedIn = false;
  server.core.observe({ onRemoval: ({ outcome }) => void outcomes.push(outcome) });
  for (const resource of ['phone', 'desk']) {
    const stream = edge.connect();
    logIn(stream, loginOf('paris', resource)).then(() => early.push(stream), ignoreEnd);
  }
  await simulation.pass(STEP_MS / 2);
  // C8 demands that all who have seen the account are told that it has gone.
  const sessions = [...clients.values()].flatMap(({ session }) => session?.jid ?? []);
  early.forEach((stream, index) => mingle(stream, index, sessions));
  edge.hashingMs = 1.5 * STEP_MS;
  const late = edge.connect();
  sendPassword(late, BYSTANDER).then((is) => (hasLoggedIn = is), ignoreEnd);
  await simulation.pass(STEP_MS / 2);
  edge.hashingMs = 0;
  simulation.remark(`the operator ${does} at machine ${at}`);
  const account = does === 'removes an unknown account' ? accountOf('rosaline') : BYSTANDER;
  server.driver.feed({ type: does === 'changes a password' ? 'password.changed' : 'account.removing', account });
  await simulation.pass(2 * STEP_MS);
  const hasSession = early.some(({ state }) => state === 'open');
  for (const stream of early) stream.close();
  late.hangUp();
  return { outcomes, hasSession, hasLoggedIn };
}
