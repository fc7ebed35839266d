/** One domain: its configuration, its store, and the process that serves it at the moment. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseConfig } from '../../../src/cli/config/config.ts';
import type { Config } from '../../../src/cli/config/config.ts';
import type { Credentials } from '../../../src/core/store/store.ts';
import type { Disk } from './disk.ts';
import { Server } from './server.ts';
import type { ServerParts } from './server.ts';

/** How long a server is down between its end and its next start. */
const RESTART_MS = 500;

const parsed = new Map<string, Config>();

/** Reads a configuration as `waystate serve` reads its file.
 *  @param keys by their dotted names
 *  @throws ConfigError when they contradict each other */
export function configOf(keys: Readonly<Record<string, unknown>>): Config {
  const file: Record<string, unknown> = {};
  for (const [key, value] of Object.entries(keys)) {
    const path = key.split('.');
    const parent = path.slice(0, -1).reduce((at, name) => (at[name] ??= {}) as Record<string, unknown>, file);
    parent[path.at(-1) as string] = value;
  }
  const text = JSON.stringify(file);
  if (parsed.size > 100) parsed.clear();
  const config = parsed.get(text) ?? parseConfig(text, 'config.json');
  parsed.set(text, config);
  return config;
}

export class Site {
  readonly config: Config;
  readonly disk: Disk;
  server: Server;
  /** How far its time of day has jumped ahead. */
  clockSkewMs = 0;
  readonly #parts: ServerParts;

  constructor(parts: Omit<ServerParts, 'clockSkewMs'>) {
    this.#parts = { ...parts, clockSkewMs: () => this.clockSkewMs };
    this.config = parts.config;
    this.disk = parts.disk;
    this.server = new Server(this.#parts);
  }

  get domain(): string {
    return this.config.domain;
  }

  get credentials(): Credentials {
    return this.#parts.credentials;
  }

  /** What `waystate account add` does. */
  async addAccount(account: string): Promise<void> {
    await this.disk.direct.perform({
      op: 'account.create',
      account: account as BareJid,
      credentials: this.credentials,
    });
  }

  restart(signal: 'SIGTERM' | 'SIGKILL'): void {
    const start = (): void => this.#parts.loop.io(RESTART_MS, () => (this.server = new Server(this.#parts)));
    if (signal === 'SIGTERM') return void this.server.stop().then(start);
    this.server.kill();
    start();
  }
}
