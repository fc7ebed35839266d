/** One domain: its configuration, its store, and the process that serves it at the moment. @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseConfig } from '../../../src/config/config.ts';
import type { Config } from '../../../src/config/config.ts';
import type { Credentials } from '../../../src/core/store/store.ts';
import { forgetInStore, removeFromStore } from '../../../src/server/control/store-removal.ts';
import type { Disk } from './disk.ts';
import type { EventLoop } from './event-loop.ts';
import { EPOCH, Server, logTo } from './server.ts';
import type { ServerParts } from './server.ts';

/** How long a server is down between its end and its next start. */
const RESTART_MS = 500;

/** Longer than a restart, and than the core takes to ask for acknowledgements and note them. */
const AIM_MS = 2_000;

export type Signal = 'SIGTERM' | 'SIGKILL';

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
  const config = parsed.get(text) ?? parseConfig(text, 'config.json');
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
  /** That of the next process, too. */
  config: Config;
  readonly disk: Disk;
  server: Server;
  /** How far its time of day has jumped ahead. */
  clockSkewMs = 0;
  /** Told of each effect of its cores. */
  onEffect: ServerParts['onEffect'];
  readonly #parts: SiteParts;
  /** What a removal while the server was down has left for other servers. */
  readonly #unsent: string[] = [];
  /** For each jump of the clock, the time of day that it has led to, and the skew since. */
  readonly #jumps: { readonly to: number; readonly skewMs: number }[] = [];
  /** The failures that wait for their step. */
  readonly #aimed = new Set<{ steps: number; readonly isAtStore: boolean; readonly run: () => void }>();

  constructor(parts: Omit<SiteParts, 'clockSkewMs' | 'beforeStep' | 'onEffect'>) {
    this.#parts = {
      ...parts,
      clockSkewMs: () => this.clockSkewMs,
      beforeStep: () => this.#beforeStep(),
      onEffect: (effect) => this.onEffect?.(effect),
      onRunning: () => {
        parts.onRunning();
        for (const xml of this.#unsent.splice(0))
          this.server.driver.feed({ type: 'stanza.submitted', element: parse(xml) });
      },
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

  advanceClock(ms: number): void {
    const skewMs = (this.clockSkewMs += ms);
    this.#jumps.push({ to: EPOCH + Math.floor(this.#parts.loop.now) + skewMs, skewMs });
  }

  /** The time of the history at which its clock, moved by {@link advanceClock} alone, has shown a time of day. */
  historyTimeOf(timeOfDay: number): number {
    return timeOfDay - EPOCH - (this.#jumps.findLast(({ to }) => to <= timeOfDay)?.skewMs ?? 0);
  }

  /** What `waystate account add` does. An account that a login by JWT has made gets the password too. */
  async addAccount(account: string): Promise<void> {
    const { direct } = this.disk;
    const request = { account: account as BareJid, credentials: this.credentials };
    const isNew = await direct.perform({ op: 'account.create', ...request });
    if (!isNew && this.config.jwt !== undefined) await direct.perform({ op: 'credentials.write', ...request });
  }

  /** What `waystate account remove` does while the server is down. */
  removeOffline(account: string, siblings: readonly Site[] = []): Promise<boolean> {
    const [rooms, keep] = [[`rooms.${this.domain}`], (xml: string): number => this.#unsent.push(xml)];
    const log = logTo(this.#parts.onError, this.disk);
    this.disk.removed.add(account);
    const clock = (): number => EPOCH + Math.floor(this.#parts.loop.now) + this.clockSkewMs;
    const leaveSiblings = async (): Promise<void> => {
      for (const { domain, disk } of siblings)
        await forgetInStore(account as BareJid, domain, disk.direct, { rooms: [`rooms.${domain}`], log, clock });
    };
    return removeFromStore(account as BareJid, this.disk.direct, { rooms, keep, leaveSiblings, log, clock });
  }

  /** Whether a signal finds a process to end. */
  heeds(signal: Signal): boolean {
    return signal === 'SIGTERM' ? this.server.state === 'running' : this.server.state !== 'ended';
  }

  /** Ends the process, and starts another. SIGKILL also hits one that is starting or stopping.
   *  @param onSignal called first, unless the signal finds no process to end */
  restart(signal: Signal, onSignal: () => void): void {
    this.#end(signal, onSignal, () => this.#startLater());
  }

  /** Restarts the domains of one process, with an operator's command in between. The command locks each store that it
   *  opens, so it runs only when the last domain has ended.
   *  @param command work on the stores, which takes no simulated time */
  static restartWithCommand(
    sites: readonly Site[],
    signal: Signal,
    onSignal: (site: Site) => void,
    command: () => Promise<void>,
  ): void {
    let running = sites.length;
    const ended = (loop: EventLoop): void => {
      if ((running -= 1) > 0) return;
      loop.io(RESTART_MS / 2, () => void loop.thread(command()));
      for (const site of sites) site.#startLater();
    };
    for (const site of sites)
      site.#end(
        signal,
        () => onSignal(site),
        () => ended(site.#parts.loop),
      );
  }

  #end(signal: Signal, onSignal: () => void, onEnded: () => void): void {
    const { server } = this;
    if (!this.heeds(signal)) return;
    onSignal();
    const exit = (): void => {
      this.#parts.onExit();
      onEnded();
    };
    if (signal === 'SIGTERM') return void server.stop().then((hasStopped) => hasStopped && exit());
    server.kill();
    exit();
  }

  #startLater(): void {
    this.#parts.loop.io(RESTART_MS, () => (this.server = new Server({ ...this.#parts, config: this.config })));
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
