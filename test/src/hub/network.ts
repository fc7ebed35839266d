/** A hub and its real clients on a simulated network and clock. Frames move only when a test says so. @module */
import { createHubClient } from '../../../src/hub/client.ts';
import type { HubClient, HubClientOptions, HubEvent } from '../../../src/hub/client.ts';
import type { Hub, HubOptions } from '../../../src/hub/hub-api.ts';
import { createHub } from '../../../src/hub/hub.ts';
import { SteppedClock } from '../../../properties/random/world/stepped-clock.ts';

/** One socket: what is on its way in each direction. Nothing arrives over a dead one. */
export interface Wire {
  readonly up: (() => void)[];
  readonly down: (() => void)[];
  isDead: boolean;
  /** Tells the hub that the socket has closed. */
  readonly closed: () => void;
}

export interface Tab {
  client: HubClient<string, string>;
  readonly user: string;
  readonly events: HubEvent<string, string>[];
  readonly messages: string[];
  wire: Wire;
  /** The events since the last look, in words. */
  heard(): string[];
  /** Replaces the client by one that continues it, as a reloaded page does. */
  reload(): void;
}

function inWords(event: HubEvent<string, string>): string {
  if (event.type === 'message') return event.message;
  if (event.type === 'presence') return `${event.user} is ${event.status}`;
  if (event.type === 'connected') return event.resumed ? 'resumed' : 'connected';
  if ('room' in event) return `${event.user} ${event.missed ? 'has missed some of' : event.type} ${event.room}`;
  return event.refusal ?? event.type;
}

/** `done`, or the code of the error. */
export const codeOf = (promise: Promise<unknown>) =>
  promise.then(
    () => 'done',
    (error) => error.code,
  );

/** A store whose calls go through a function, with all that it has beyond `HubStore`. */
export const intercepted = <Store extends object>(
  store: Store,
  around: (name: string, call: () => unknown) => unknown,
) =>
  new Proxy(store, {
    get(_, name) {
      const method = Reflect.get(store, name) as ((...args: unknown[]) => unknown) | undefined;
      return method && ((...args: unknown[]) => around(String(name), () => method(...args)));
    },
  });

/** A copy of a store, to which a hub gives a room's message once. Any other copy gets it for each member. */
export const withLogs = <Store extends object>(store: Store): Store => ({
  ...store,
  appendToLog: Reflect.get(store, 'appendToLog'),
});

export class Network {
  readonly clock = new SteppedClock();
  readonly errors: unknown[] = [];
  readonly wires = new Set<Wire>();
  hub: Hub<string, string>;
  /** What makes the next hub, and the next client. */
  makers = { createHub, createHubClient };
  readonly #options: HubOptions<string, string>;
  #hubClock = { isAlive: true };

  constructor(options: HubOptions<string, string> = {}, makers: Partial<Network['makers']> = {}) {
    Object.assign(this.makers, makers);
    this.#options = options;
    this.hub = this.#start();
  }

  #start(restore?: HubOptions<string, string>['restore']): Hub<string, string> {
    const life = (this.#hubClock = { isAlive: true });
    const setTimeout = (run: () => void, ms: number) => this.clock.setTimeout(() => life.isAlive && run(), ms);
    const clock = { now: this.clock.now, clearTimeout: this.clock.clearTimeout, setTimeout };
    const onError = (error: unknown) => this.errors.push(error);
    return this.makers.createHub({
      defaultStatus: 'online',
      heartbeat: Infinity,
      clock,
      onError,
      ...this.#options,
      restore,
    });
  }

  /** A client that reconnects only when the test calls `reconnect`, unless it is given a `retryDelay`. */
  open(user: string, options: Partial<HubClientOptions<string, string>> = {}): Tab {
    let looked = 0;
    const start = (restore?: string) =>
      this.makers.createHubClient<string, string>({
        clock: this.clock,
        retryDelay: () => Infinity,
        onError: (error) => this.errors.push(error),
        restore,
        ...options,
        onEvent(event) {
          tab.events.push(event);
          if (event.type === 'message') tab.messages.push(event.message);
          options.onEvent?.(event);
        },
        connect: (link) => {
          const [up, down]: [Wire['up'], Wire['down']] = [[], [link.opened]];
          const { receive, closed } = this.hub.accept(user, {
            send: (text) => down.push(() => link.receive(text)),
            close: () => down.push(link.closed),
          });
          this.wires.add((tab.wire = { up, down, isDead: false, closed }));
          return { send: (text) => up.push(() => receive(text)), close: () => up.push(closed) };
        },
      });
    const tab = {
      user,
      events: [],
      messages: [],
      heard: () => tab.events.slice(looked, (looked = tab.events.length)).map(inWords),
      reload: () => void (tab.client = start(tab.client.stop())),
    } as unknown as Tab;
    tab.client = start();
    return tab;
  }

  /** Opens a tab for each user, and forgets what they have heard so far. */
  async connect<const Users extends string[]>(...users: Users): Promise<{ [Index in keyof Users]: Tab }> {
    const tabs = users.map((user) => this.open(user));
    await this.settle();
    for (const tab of tabs) tab.heard();
    return tabs as never;
  }

  /** Kills a tab's socket, and lets the hub know. */
  async cut({ wire }: Tab): Promise<void> {
    wire.isDead = true;
    wire.closed();
    await this.settle();
  }

  /** Moves frames until none is left. */
  async settle(isPatient = true): Promise<void> {
    for (let isBusy = true; isBusy;) {
      if (isPatient) await this.hub.settled();
      await new Promise(setImmediate);
      const arrivals = [...this.wires].flatMap(({ up, down, isDead }) =>
        isDead ? [] : [...up.splice(0), ...down.splice(0)],
      );
      for (const arrive of arrivals) arrive();
      isBusy = arrivals.length > 0;
    }
  }

  async advance(ms: number): Promise<void> {
    this.clock.advance(ms);
    await this.settle();
  }

  /** Moves frames as `settle` does, and waits for no callback or store. */
  async flow(ms = 0): Promise<void> {
    this.clock.advance(ms);
    await this.settle(false);
  }

  /** Replaces the hub; all sockets die. After a `crash` the new hub has the store alone, or an older snapshot. */
  async restart(how: 'deploy' | 'crash', older?: HubOptions<string, string>['restore']): Promise<void> {
    for (const wire of this.wires) wire.isDead = true;
    this.wires.clear();
    const snapshot = how === 'deploy' ? JSON.parse(JSON.stringify(await this.hub.stop())) : older;
    await this.hub.settled();
    this.#hubClock.isAlive = false;
    this.hub = this.#start(snapshot);
  }
}
