/** A cluster without I/O: real nodes with real cores, their database, their carrier and their clients. Not here: what happens to it (plot.ts), what must hold
 *  (theorems/), how the two meet (play.ts). @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import { Node } from '../../src/cluster/node.ts';
import { defaultConfig } from '../../src/core/config.ts';
import type { CoreConfig } from '../../src/core/config.ts';
import { standardFeatures } from '../../src/core/features/all.ts';
import { createCore } from '../../src/core/server.ts';
import type { Core } from '../../src/core/server.ts';
import type { HomeConfig } from '../../src/core/shards.ts';
import { Carrier } from './carrier.ts';
import { Client } from './client.ts';
import { Database } from './database.ts';
import { Machine } from './machine.ts';
import { DOMAIN, ROOM, accountOf } from './plot.ts';
import type { Fault, Happening, Plot } from './plot.ts';
import { Stage } from './stage.ts';
import { Tap, wrapped } from './tap.ts';
import type { Between } from './tap.ts';

const config: CoreConfig = { ...defaultConfig, domain: DOMAIN, archive: {}, rooms: { domain: `rooms.${DOMAIN}` }, secret: 'what nobody outside this run knows' };

/** What stands in for parts of the cluster. */
export interface Parts {
  readonly between?: () => Between;
  readonly Node?: typeof Node;
  readonly Database?: typeof Database;
}

export class World {
  readonly stage: Stage;
  readonly database: Database;
  readonly carrier: Carrier;
  readonly tap: Tap;
  readonly machines = new Map<string, Machine>();
  readonly clients = new Map<string, Client>();
  readonly plot: Plot;
  readonly #parts: Parts;

  constructor(plot: Plot, parts: Parts) {
    [this.plot, this.#parts] = [plot, parts];
    const accounts = plot.people.map(({ name }) => accountOf(name));
    const names = Object.keys(plot.clocks);
    this.stage = new Stage(plot.weather);
    this.database = new (parts.Database ?? Database)(this.stage, accounts, plot.shards);
    this.carrier = new Carrier(this.stage);
    this.tap = new Tap(this.stage);
    this.#furnish(accounts);
    for (const name of names) this.#start(name);
    for (const person of plot.people) {
      this.clients.set(person.name, new Client(this.stage, person, (attempt) => {
        const machine = this.machines.get(names[(names.indexOf(person.at) + attempt) % names.length] ?? '');
        return machine?.isDead === false && machine.life?.isLeaving === false ? machine : undefined;
      }));
      if (plot.areStrangers === true) for (const other of plot.people) if (other !== person) this.clients.get(person.name)?.subscribe(accountOf(other.name));
    }
  }

  happen(happening: Happening): void {
    this.stage.tell({ type: 'happened', happening });
    if ('who' in happening) this.clients.get(happening.who)?.do(happening);
    else if ('machine' in happening) this.#strike(happening);
    else if ('shard' in happening) for (const machine of this.machines.values()) machine.move(happening.shard, this.machines.get(happening.to)?.life);
    else {
      for (const machine of this.machines.values()) machine.waitForDatabase(happening.ms);
      this.database.failOver();
    }
  }

  #strike(fault: Extract<Fault, { machine: string }>): void {
    const { machine: name } = fault;
    const machine = this.machines.get(name);
    if (machine?.isDead !== false) return void (fault.does === 'starts' && this.#start(name));
    switch (fault.does) {
      case 'dies': return machine.die();
      case 'stops in order': return machine.stop();
      case 'pauses': case 'freezes': return machine.pause(fault.ms, fault.does === 'freezes');
      case 'loses its frames to': return this.carrier.lose(name, fault.to, fault.ms);
      case 'has late frames to': return this.carrier.delay(name, fault.to, fault.ms);
      case 'waits for the database': return machine.waitForDatabase(fault.ms);
      case 'is cut off':
        for (const other of this.machines.keys()) {
          this.carrier.lose(name, other, fault.ms);
          this.carrier.lose(other, name, fault.ms);
        }
        return machine.waitForDatabase(fault.ms);
    }
  }

  #start(name: string): void {
    const { between, Node: Kind = Node } = this.#parts;
    const coreOf = (home: HomeConfig): Core => {
      const core = createCore({ ...config, home }, standardFeatures);
      return this.tap.around(between === undefined ? core : wrapped(core, between()), home);
    };
    this.machines.set(name, new Machine(name, this.plot.clocks[name] ?? 0, new Kind({ shards: this.plot.shards, coreOf }), this));
  }

  #furnish(accounts: readonly BareJid[]): void {
    for (const account of this.plot.areStrangers === true ? [] : accounts) {
      for (const jid of accounts) if (jid !== account) this.database.perform({ op: 'roster.write', account, record: { jid, groups: [], subscription: 'both', approved: false, listed: true } });
    }
    const [room, creator] = [ROOM as BareJid, accountOf('capulet')];
    const options = { 'muc#roomconfig_persistentroom': ['1'] };
    this.database.perform({ op: 'room.write', record: { room, creator, options, affiliations: [{ jid: creator, affiliation: 'owner' }] }, listing: { room, creator, name: '', isPublic: true } });
  }
}
