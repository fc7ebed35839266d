/** A server on a filled store, started with the command that people use, and what the cases do to it. @module */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { selfSignedCertificate } from '../../../src/runtime/tls/certificate.ts';
import { performAt } from '../../../src/server/control/control.ts';
import { ownerOf } from '../../../src/stores/sqlite/owner.ts';
import { freePort } from '../../support/free-port.ts';
import { Client } from '../load/client.ts';
import { atRest, childrenOf, cpuMicros, residentKiB } from '../load/process.ts';
import { closeAll } from '../load/sessions.ts';
import { ITERATIONS } from '../population.ts';
import { start, type Recipe, type Running } from '../server.ts';
import { waystate } from '../servers/waystate.ts';
import type { FilledStore } from './filled.ts';

/** Prepares one call, and gives the call itself, which alone is measured.
 *  @param n differs for each call of the case on one store, and stays below `mostCalls` */
export type Case = (subject: Subject, n: number) => Call | Promise<Call>;
type Call = () => Promise<unknown>;

export const mostCalls = 60;

export class Subject {
  readonly store: FilledStore;
  /** The control socket and the port for metrics of the running server. */
  control = '';
  healthPort = 0;
  readonly #root: string | undefined;
  #running: Running | undefined;
  #clients: Client[] = [];
  #names = 0;
  #spent = 0;

  /** @param root another checkout */
  constructor(store: FilledStore, root?: string) {
    this.#root = root;
    this.store = store;
  }

  /** @param more settings beside the defaults
   *  @returns the time until it takes operations, the server's processor time until it rests, and its memory then */
  async start(more: object = {}): Promise<{ readyMs: number; cpuMs: number; memoryMiB: number }> {
    const { data, cluster } = this.store;
    this.healthPort = await freePort();
    const settings = {
      data,
      auth: { iterations: ITERATIONS },
      admins: ['user0@localhost'],
      console: { enabled: true },
      s2s: { enabled: false },
      health: { port: this.healthPort },
      ...(cluster && { store: { url: cluster.url() } }),
      ...more,
    };
    const withPorts = (c2sTls: number): Recipe =>
      waystate({
        memory: false,
        ...(this.#root && { root: this.#root }),
        settings: { ports: { c2s: false, c2sTls, http: 0, https: false }, ...settings },
      });
    const recipe: Recipe = { ...withPorts(0), prepare: (...given) => withPorts(given[1]).prepare(...given) };
    const certificate = await selfSignedCertificate({ directory: join(data, '../certificate'), domain: 'localhost' });
    const { pid, startMs } = (this.#running = await start(recipe, dirname(data), () => [], {
      archive: true,
      certificate,
    }));
    const listening = performance.now();
    while (!existsSync((this.control = ownerOf(data)?.control ?? ''))) {
      if (performance.now() > listening + 60_000) throw new Error('the server has opened no control socket');
      await sleep(5);
    }
    const readyMs = startMs + performance.now() - listening;
    await atRest(pid);
    return { readyMs, cpuMs: cpuMicros(pid) / 1000, memoryMiB: residentKiB(pid) / 1024 };
  }

  /** Waits until the server has done what it had left to the background. */
  async rest(): Promise<void> {
    await atRest(this.#running?.pid ?? 0);
  }

  async stop(): Promise<void> {
    await this.logOut();
    await this.#running?.stop();
    this.#running = undefined;
  }

  /** The server, and the processes that its database has at the moment. */
  processes(): number[] {
    const database = this.store.cluster?.pid;
    return [this.#running?.pid ?? [], database === undefined ? [] : childrenOf(database)].flat();
  }

  /** The number of a stored user and of that user's room. They are spread over the store, so caches help as little as
   *  on a real server. */
  stored(n: number): number {
    return 5 + Math.floor((n * (0.7 * this.store.accounts)) / mostCalls);
  }

  /** As `stored`, for a case that destroys it: each number comes once, and none is near those of `stored`. */
  spent(): number {
    return this.store.accounts - 5 - this.#spent++;
  }

  /** A name that nothing has yet. */
  fresh(): string {
    return `new${this.#names++}`;
  }

  perform<Output = object>(operation: string, input: object = {}): Promise<Output> {
    return performAt(this.control, operation, input) as Promise<Output>;
  }

  /** A client that has not connected yet. */
  client(): Client {
    const client = new Client({ port: this.#running?.port ?? 0, domain: 'localhost', tls: true });
    // Some cases have the server end a session. A client that waits for anything is rejected all the same.
    client.onLost = () => {};
    this.#clients.push(client);
    return client;
  }

  /** A session that has sent its presence. */
  async online(number: number): Promise<Client> {
    const client = await this.client().login(`user${number}`, 'PLAIN');
    client.send('<presence/>');
    await ask(client, 'get', ping);
    return client;
  }

  logOut(): Promise<void> {
    return closeAll(this.#clients.splice(0));
  }
}

export const ping = "<ping xmlns='urn:xmpp:ping'/>";

/** Sends a request.
 *  @throws (rejects) if it is refused, since a refusal costs the same at any size */
export async function ask(client: Client, ...request: Parameters<Client['iq']>): Promise<string> {
  const answer = await client.iq(...request);
  if (/^[^>]*\stype=['"]error/.test(answer)) throw new Error(`refused: ${answer}`);
  return answer;
}
