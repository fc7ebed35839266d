/** One domain: its configuration, its store, and the process that serves it at the moment. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseConfig } from '../../../src/config/config.ts';
import type { Config } from '../../../src/config/config.ts';
import { withStoreDefaults } from '../../../src/config/store-defaults.ts';
import { newOrigin } from '../../../src/core/store/origin.ts';
import type { Credentials } from '../../../src/core/store/store.ts';
import type { Disk } from './disk.ts';
import type { EventLoop } from './event-loop.ts';
import { Server } from './server.ts';
import type { ServerParts } from './server.ts';

/** How long a server is down between its end and its next start. */
const RESTART_MS = 500;

/** Longer than a restart, and than the core takes to ask for acknowledgements and note them. */
const AIM_MS = 2_000;

const parsed = new Map<string, Config>();

/** Reads a configuration as `waystate serve` reads its file, on a new store.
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
  const config = parsed.get(text) ?? withStoreDefaults(parseConfig(text, 'config.json'), newOrigin);
  parsed.set(text, config);
  return config;
}

interface SiteParts extends ServerParts {
  readonly loop: EventLoop;
  readonly disk: Disk;
  /** Told when a restart has ended the process. */
  readonly onExit: () => void;
}

export class Site {
  readonly config: Config;
  readonly disk: Disk;
  server: Server;
  /** How far its time of day has jumped ahead. */
  clockSkewMs = 0;
  /** Told of each effect of its cores. */
  onEffect: ServerParts['onEffect'];
  readonly #parts: SiteParts;
  /** The failures that wait for their step. */
  readonly #aimed = new Set<{ steps: number; readonly isAtStore: boolean; readonly run: () => void }>();

  constructor(parts: Omit<SiteParts, 'clockSkewMs' | 'beforeStep' | 'onEffect'>) {
    this.#parts = {
      ...parts,
      clockSkewMs: () => this.clockSkewMs,
      beforeStep: () => this.#beforeStep(),
      onEffect: (effect) => this.onEffect?.(effect),
    };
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

  /** Ends the process, and starts another. SIGKILL also hits one that is starting or stopping.
   *  @param onSignal called first, unless the signal finds no process to end */
  restart(signal: 'SIGTERM' | 'SIGKILL', onSignal: () => void): void {
    const { server } = this;
    if (signal === 'SIGTERM' ? server.state !== 'running' : server.state === 'ended') return;
    onSignal();
    const start = (): void => {
      this.#parts.onExit();
      this.#parts.loop.io(RESTART_MS, () => (this.server = new Server(this.#parts)));
    };
    if (signal === 'SIGTERM') return void server.stop().then((hasStopped) => hasStopped && start());
    server.kill();
    start();
  }

  /** Does something before a step of a core, counted from now, or after `AIM_MS` if there are fewer.
   *  @param isAtStore only those steps count at which a request to the store is under way */
  before(step: number, isAtStore: boolean, run: () => void): void {
    const aimed = { steps: step, isAtStore, run };
    this.#aimed.add(aimed);
    this.#parts.loop.io(AIM_MS, () => this.#aimed.delete(aimed) && run());
  }

  #beforeStep(): void {
    for (const aimed of this.#aimed) {
      if (aimed.isAtStore && !this.disk.isBusy) continue;
      if ((aimed.steps -= 1) === 0 && this.#aimed.delete(aimed)) aimed.run();
    }
  }
}
