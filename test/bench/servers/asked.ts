/** A server of this repository in a program of its own that tells its parent what it holds: the heap after a
 *  collection, its resident size, open handles, and what the core counts. Started by ../soak.ts, with `--expose-gc` and
 *  the data directory as its argument. @module */
import { getHeapSpaceStatistics } from 'node:v8';
import { createCore, defaultConfig, standardFeatures } from '../../../src/core/index.ts';
import type { Census } from '../../../src/core/server.ts';
import {
  deriveCredentials,
  saslAuthenticator,
  selfSignedCertificate,
  sqliteStore,
  startServer,
} from '../../../src/server.ts';
import type { Log } from '../../../src/server.ts';

/** What a parent is told first: where clients are let in. */
export interface Doors {
  readonly plain: number;
  readonly tls: number;
}

/** What it is told whenever it asks. Sizes are in bytes. */
export interface Holdings {
  /** What objects take. */
  readonly heap: number;
  /** What compiled code takes: V8 goes on compiling for hours, of what there is to compile. */
  readonly code: number;
  /** Buffers and others outside the heap that belong to objects in it. */
  readonly external: number;
  readonly resident: number;
  /** Sockets, timers and others that keep the event loop going, by their kinds. */
  readonly handles: Readonly<Record<string, number>>;
  readonly census: Census;
}

const [, , directory = ''] = process.argv;
const domain = 'localhost';
const complain = (line: unknown, text?: string): void => console.error(text ?? '', line);
const log: Log = { debug: () => {}, info: () => {}, warn: complain, error: complain };

// What rooms remember is to be full within minutes: until then the heap grows as it should.
const core = createCore(
  {
    ...defaultConfig,
    domain,
    secret: 'of a server that lives for an hour',
    archive: { accounts: true, rooms: true, time: 86_400_000 },
    rooms: { domain: `rooms.${domain}`, limits: { history: 10 } },
  },
  standardFeatures,
);
const store = await sqliteStore({ directory });
const server = await startServer({
  core,
  store,
  deriveCredentials,
  log,
  domain,
  authenticator: saslAuthenticator({ store }),
  insecurePlain: true,
  tls: await selfSignedCertificate({ directory, domain }),
  limits: { maxConnectionsPerAddress: 50_000 },
  listeners: [
    { kind: 'c2s', host: '127.0.0.1', port: 0 },
    { kind: 'c2sTls', host: '127.0.0.1', port: 0 },
  ],
});

async function holdings(): Promise<Holdings> {
  // What the first collection lets go of outside the heap is gone after the second.
  for (let i = 0; i < 2; i++) {
    globalThis.gc?.();
    await new Promise((resolve) => setImmediate(resolve));
  }
  const { heapUsed, external, rss } = process.memoryUsage();
  const code = getHeapSpaceStatistics().reduce(
    (sum, { space_name: name, space_used_size: used }) => (/code|trusted/.test(name) ? sum + used : sum),
    0,
  );
  const handles: Record<string, number> = {};
  for (const kind of process.getActiveResourcesInfo()) handles[kind] = (handles[kind] ?? 0) + 1;
  return { heap: heapUsed - code, code, external, resident: rss, handles, census: core.census() };
}

process.on('message', () => void holdings().then((told) => process.send?.(told)));
process.once(
  'SIGTERM',
  () =>
    void server
      .stop()
      .then(() => store.close())
      .then(() => process.exit()),
);
const portOf = (kind: string): number => server.addresses.find((address) => address.kind === kind)?.port ?? 0;
process.send?.({ plain: portOf('c2s'), tls: portOf('c2sTls') } satisfies Doors);
