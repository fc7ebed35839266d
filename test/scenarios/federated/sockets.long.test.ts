/** Every scenario of two servers, over sockets: two whole servers on loopback addresses of their own, with TLS between them;
 *  by certificates, and by dialback. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { afterAll, beforeAll, describe, test } from 'vitest';
import { createAuthority } from '../../system/peers/authority.ts';
import { startLink } from '../../system/peers/link.ts';
import type { Link } from '../../system/peers/link.ts';
import { hasLoopbackRange } from '../../support/loopback.ts';
import { both, loopback } from '../../system/peers/loopback.ts';
import type { Authentication } from '../../system/peers/peer.ts';
import { startWaystate } from '../../system/peers/waystate.ts';
import type { Waystate } from '../../system/peers/waystate.ts';
import { Connection } from '../../support/world/connection.ts';
import { clientAt } from '../../support/world/sockets.ts';
import type { Client, Place, World } from '../../support/world/world.ts';
import { readScenario, runScenario } from '../scenario.ts';

const password = 'a secret of the scenarios';

/** A pair of servers; each scenario has accounts of its own at them. */
class TwoServers implements World {
  readonly domains: Readonly<Record<string, string>>;
  readonly #servers: Readonly<Record<Place, Waystate>>;
  readonly #wires: readonly Link[];
  readonly #connections: Connection[] = [];

  constructor(servers: Readonly<Record<Place, Waystate>>, wires: readonly Link[]) {
    this.#servers = servers;
    this.#wires = wires;
    this.domains = { here: servers.here.domain, there: servers.there.domain, 'rooms.here': servers.here.rooms, 'rooms.there': servers.there.rooms };
  }

  account(name: string, place: Place): Promise<void> {
    return this.#servers[place].addAccount(name, password);
  }

  async logIn(name: string, place: Place): Promise<Client> {
    const connection = await this.#open(place);
    await connection.authenticate(name, password);
    return clientAt(connection, `${name}@${this.#servers[place].domain}`);
  }

  async connect(name: string, resource: string | undefined, place: Place): Promise<Client> {
    const connection = await this.#open(place);
    return clientAt(connection, await connection.logIn(name, password, resource));
  }

  async #open(place: Place): Promise<Connection> {
    const { domain, c2s } = this.#servers[place];
    const connection = await Connection.open(`${c2s.host}:${c2s.port}`, 'plain', domain);
    this.#connections.push(connection);
    return connection;
  }

  cutWires(): void {
    for (const wire of this.#wires) wire.cut();
  }

  dispose(): Promise<void> {
    for (const connection of this.#connections) connection.drop();
    return Promise.resolve();
  }
}

describe.each<Authentication>(['external', 'dialback'])('scenarios of two servers, over sockets, by %s', (auth) => {
  for (const file of readdirSync(import.meta.dirname).filter((name) => name.endsWith('.txt'))) {
    const { title, lines } = readScenario(readFileSync(`${import.meta.dirname}/${file}`, 'utf8'));
    describe.runIf(hasLoopbackRange)(file, () => {
      let servers: Record<Place, Waystate>;
      let wires: readonly Link[];
      beforeAll(async () => {
        const authority = await createAuthority();
        wires = await Promise.all([[loopback.link, loopback.spare], [loopback.ejabberd, loopback.waystate]].map(([from = '', host = '']) => startLink(from, { host, port: 5269 })));
        servers = {
          here: await startWaystate('verona.test', { address: loopback.waystate, hosts: both('mantua.test', loopback.link), auth, authority }),
          there: await startWaystate('mantua.test', { address: loopback.spare, hosts: both('verona.test', loopback.ejabberd), auth, authority }),
        };
      });
      afterAll(async () => {
        await servers.here.stop();
        await servers.there.stop();
        for (const wire of wires) await wire.stop();
      });
      test(title, async () => {
        const world = new TwoServers(servers, wires);
        try {
          await runScenario(lines, world);
        } finally {
          await world.dispose();
        }
      });
    });
  }
});
