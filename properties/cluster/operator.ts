/** The operator's change of an account, and the clients that it concerns: two have a session, and a third one's
 *  password is being checked. Not here: what must hold (theorems/accounts.ts). @module */
import type { Element } from 'ltx';
import type { Removal } from '../../src/core/kernel/observer.ts';
import { bareOf } from '../../src/judges/presence.ts';
import type { Client } from './client.ts';
import { Connection } from './connection.ts';
import type { Machine } from './machine.ts';
import { ROOM, accountOf } from './plan.ts';
import type { AccountChange } from './plan.ts';
import type { Simulation } from './simulation.ts';

export const BYSTANDER = accountOf('paris');

/** Longer than a login or a change takes in a sound cluster that loses some frames. */
const STEP_MS = 10_000;

/** A client that logs in once, and never comes back. */
class Guest {
  readonly account = BYSTANDER;
  readonly checkMs: number;
  isAuthenticated = false;
  isBound = false;
  readonly #name: string;
  readonly #connection: Connection;

  constructor(simulation: Simulation, machine: Machine, name: string, checkMs: number) {
    this.checkMs = checkMs;
    this.#name = name;
    this.#connection = new Connection(simulation, machine, name, this);
  }

  hear({ name, attrs }: Element): void {
    const auth = '<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN"/>';
    const resource = `<resource>${this.#name}</resource>`;
    const bind = `<iq id="bind" type="set"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind">${resource}</bind></iq>`;
    if (name === 'stream:features') this.#connection.write(this.isAuthenticated ? bind : auth);
    else if (name === 'success') this.#connection.begin();
    else if (name === 'failure') this.close();
    this.isAuthenticated ||= name === 'success';
    this.isBound ||= attrs.id === 'bind' && attrs.type === 'result';
  }

  /** Shows itself to some sessions, enters the room, and says something there in private. */
  mingle(sessions: readonly string[]): void {
    const occupant = `${ROOM}/paris`;
    for (const to of sessions) this.#connection.write(`<presence to="${to}"/>`);
    for (const to of sessions.slice(1)) this.#connection.write(`<presence to="${bareOf(to)}" type="unavailable"/>`);
    this.#connection.write(`<presence to="${occupant}"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
    this.#connection.write(`<message to="${occupant}" type="chat" id="${this.#name}"><body>hi</body></message>`);
  }

  close(): void {
    this.isBound = false;
    this.#connection.end();
  }

  lose(): void {
    this.isBound = false;
    this.#connection.break();
  }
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

export class Operator {
  /** Undefined until the change is over. */
  consequences: Consequences | undefined;
  readonly #world: Surroundings;

  constructor(world: Surroundings) {
    this.#world = world;
  }

  /** @param ms when the first client logs in, counted from now */
  schedule(change: AccountChange, ms: number): void {
    this.#world.simulation.after(ms, () => this.#play(change));
  }

  #play({ does, at, clientsAt }: AccountChange): void {
    const { simulation, machines, clients } = this.#world;
    const [own, edge] = [machines.get(at), machines.get(clientsAt)];
    if (own?.isDead !== false || edge?.isDead !== false) return;
    const outcomes: Removal['outcome'][] = [];
    const early = ['paris-phone', 'paris-desk'].map((name) => new Guest(simulation, edge, name, 1));
    const late = new Guest(simulation, edge, 'paris-late', 2 * STEP_MS);
    own.node.observe({ onRemoval: ({ outcome }) => void outcomes.push(outcome) });
    // C8 demands that all who have seen it are told that it has gone.
    const sessions = (): string[] => [...clients.values()].flatMap(({ session }) => session?.jid ?? []);
    simulation.after(STEP_MS / 2, () => early.forEach((guest) => guest.isBound && guest.mingle(sessions())));
    simulation.after(STEP_MS, () => {
      simulation.remark(`the operator ${does} at machine ${at}`);
      const account = does === 'removes an unknown account' ? accountOf('rosaline') : BYSTANDER;
      own.feed({ type: does === 'changes a password' ? 'password.changed' : 'account.removing', account });
    });
    simulation.after(3 * STEP_MS, () => {
      this.consequences = {
        outcomes,
        hasSession: early.some(({ isBound }) => isBound),
        hasLoggedIn: late.isAuthenticated,
      };
      for (const guest of [...early, late]) guest.close();
    });
  }
}
