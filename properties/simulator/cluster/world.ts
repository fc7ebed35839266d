/** A cluster without I/O: real nodes with real cores, their database, their network and their clients. Not here: what
 *  happens to it (plan.ts), what must hold (theorems/), how the two meet (play.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Node } from '../../../src/cluster/node/node.ts';
import type { Interruption } from '../environment/unconfirmed.ts';
import { credentials } from '../world.ts';
import { writeContact, writeRoom } from '../../random/world/contents.ts';
import { BYSTANDER } from './operator.ts';
import type { Consequences } from './operator.ts';
import { Network } from './network.ts';
import { Client } from './client.ts';
import { Database } from './database.ts';
import { Machine } from './machine.ts';
import { nodeWrapper } from './node.ts';
import type { Between } from './node.ts';
import { ROOM, accountOf } from './plan.ts';
import type { Fault, Happening, Plan } from './plan.ts';
import { Simulation } from './simulation.ts';
import { Tap } from './tap.ts';

/** Substitutes for parts of the cluster. */
export interface Parts {
  readonly between?: () => Between;
  readonly Node?: typeof Node;
  readonly Database?: typeof Database;
}

const causes: Partial<Record<Fault['does'], 'cut' | 'crash' | 'stop'>> = {
  'is cut off': 'cut',
  dies: 'crash',
  'stops in order': 'stop',
};

export class World {
  readonly simulation: Simulation;
  readonly database: Database;
  readonly network: Network;
  readonly tap: Tap;
  readonly machines = new Map<string, Machine>();
  readonly clients = new Map<string, Client>();
  /** What has come of the plan's change of an account, once that is over. */
  consequences: Consequences | undefined;
  /** The faults that have hit a machine while a frame of it was sent and not acknowledged. */
  readonly interruptions: Interruption[] = [];
  readonly plan: Plan;
  readonly #parts: Parts;

  constructor(plan: Plan, parts: Parts) {
    [this.plan, this.#parts] = [plan, parts];
    const accounts = plan.people.map(({ name }) => accountOf(name));
    const stored = plan.change === undefined ? accounts : [...accounts, BYSTANDER];
    const names = Object.keys(plan.clocks);
    this.simulation = new Simulation(plan.conditions);
    this.database = new (parts.Database ?? Database)(this.simulation, stored, plan.shards);
    this.network = new Network(this.simulation);
    this.tap = new Tap(this.simulation);
    for (const account of stored) this.database.perform({ op: 'credentials.write', account, credentials });
    this.#populate(accounts);
    for (const name of names) this.#start(name);
    for (const person of plan.people) {
      this.clients.set(
        person.name,
        new Client(this.simulation, person, (attempt) => {
          const machine = this.machines.get(names[(names.indexOf(person.at) + attempt) % names.length] ?? '');
          if (machine?.isDead !== false || machine.incarnation?.isLeaving !== false) return undefined;
          this.simulation.remark(`${person.name} connects to ${machine.incarnation.name}`);
          return machine.process.connect();
        }),
      );
      if (plan.areStrangers === true)
        for (const other of plan.people)
          if (other !== person) this.clients.get(person.name)?.subscribe(accountOf(other.name));
    }
  }

  happen(happening: Happening): void {
    this.simulation.tell({ type: 'happened', happening });
    if ('who' in happening) this.clients.get(happening.who)?.do(happening);
    else if ('machine' in happening) this.#injectFault(happening);
    else if ('shard' in happening)
      for (const machine of this.machines.values())
        machine.move(happening.shard, this.machines.get(happening.to)?.incarnation);
    else {
      for (const machine of this.machines.values()) machine.waitForDatabase(happening.ms);
      this.database.failOver();
    }
  }

  #injectFault(fault: Extract<Fault, { machine: string }>): void {
    const { machine: name } = fault;
    const machine = this.machines.get(name);
    if (machine?.isDead !== false) return void (fault.does === 'starts' && this.#start(name));
    const cause = causes[fault.does];
    if (cause !== undefined && machine.node.snapshot().frames > 0)
      this.interruptions.push(`link between nodes: ${cause}`);
    switch (fault.does) {
      case 'dies':
        return machine.die();
      case 'stops in order':
        return machine.stop();
      case 'pauses':
      case 'freezes':
        return machine.pause(fault.ms, fault.does === 'freezes');
      case 'loses its frames to':
        return this.network.lose(name, fault.to, fault.ms);
      case 'has late frames to':
        return this.network.delay(name, fault.to, fault.ms);
      case 'waits for the database':
        return machine.waitForDatabase(fault.ms);
      case 'is cut off':
        for (const other of this.machines.keys()) {
          this.network.lose(name, other, fault.ms);
          this.network.lose(other, name, fault.ms);
        }
        return machine.waitForDatabase(fault.ms);
    }
  }

  #start(name: string): void {
    const { between, Node: Kind } = this.#parts;
    const wrapCore = nodeWrapper(this.plan.shards, (home) => this.tap.at(home, between?.()), Kind);
    this.machines.set(name, new Machine(name, this.plan.clocks[name] ?? 0, wrapCore, this));
  }

  #populate(accounts: readonly BareJid[]): void {
    for (const account of this.plan.areStrangers === true ? [] : accounts) {
      for (const jid of accounts) if (jid !== account) this.database.perform(writeContact(account, jid, 'both'));
    }
    this.database.perform(writeRoom(ROOM, accountOf('capulet')));
  }
}
