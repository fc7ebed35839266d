/** The default server of a checkout, with open registration, for the benchmarks that compare two checkouts. Linux only.
 *  @module */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { spawnServer } from '../src/cli/server-process.ts';
import { bound, opened } from '../system/hostile/dialogue.ts';
import { connectSecurely } from '../system/hostile/raw-client.ts';
import type { StreamClient } from '../system/hostile/raw-client.ts';

export const THIS_CHECKOUT = join(import.meta.dirname, '../..');

export interface DefaultServer {
  readonly pid: number;
  /** Its data directory. */
  readonly data: string;
  readonly register: (name: string) => Promise<void>;
  /** Binds a resource, which the server names unless it is given. */
  readonly logIn: (name: string, resource?: string) => Promise<StreamClient>;
}

/** Runs a new server for the time of some work, and removes its data.
 *  @param env further configuration, as environment variables
 *  @param fill writes to the data directory before the start */
export async function withServer<T>(
  checkout: string,
  work: (server: DefaultServer) => Promise<T>,
  env: Readonly<Record<string, string>> = {},
  fill?: (data: string) => Promise<void>,
): Promise<T> {
  const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  await fill?.(data);
  const ports = ['c2s', 'c2s-tls', 'http', 'https'].flatMap((kind) => [`--${kind}-port`, '0']);
  const program = resolve(checkout, 'src/cli/main.ts');
  const server = spawnServer(['--data', data, '--open-registration', ...ports], { program, env });
  const clients: StreamClient[] = [];
  try {
    const port = Number((await server.addresses)['c2sTls']?.split(':').at(-1));
    // The work would reuse the memory in which the sources were compiled, and seem to need 40 MB less.
    if (readFileSync(`/proc/${server.pid}/cmdline`, 'utf8').includes(program))
      throw new Error(`The build of ${checkout} is missing or old. Run "npm run build" there.`);
    return await work({
      pid: server.pid,
      data,
      register: (name) => register(port, name),
      async logIn(name, resource) {
        const client = await connectSecurely(port);
        clients.push(client);
        return bound(client, name, resource);
      },
    });
  } finally {
    for (const client of clients) client.destroy();
    await server.stop();
    rmSync(data, { recursive: true });
  }
}

async function register(port: number, name: string): Promise<void> {
  const stranger = await opened(await connectSecurely(port));
  const query = `<query xmlns='jabber:iq:register'><username>${name}</username><password>secret</password></query>`;
  await stranger.send(`<iq type='set' id='new'>${query}</iq>`).hears('id="new"');
  stranger.destroy();
}
