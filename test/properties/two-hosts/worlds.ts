/** The whole server and a stanza host with the example's features, behind one interface: lines that have logged in,
 *  another domain, time and crashes. @module */
import { createHash } from 'node:crypto';
import { DatabaseSync } from 'node:sqlite';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { featuresOf } from '../../../docs/examples/host-features/features.ts';
import { createStanzaHost, memoryAccountsStore } from '../../../machines/index.ts';
import type { StanzaHost, StanzaHostOptions, StoredStanza } from '../../../machines/index.ts';
import type { Pulse } from '../../../machines/streams/pulse.ts';
import { addressOf } from '../../../src/account-host/stanzas/address.ts';
import { requestXml } from '../../../src/account-host/stream-xml.ts';
import { defaultConfig } from '../../../src/core/config/config.ts';
import { blocking } from '../../../src/core/modules/features/blocking.ts';
import { carbons } from '../../../src/core/modules/features/carbons.ts';
import { invisible } from '../../../src/core/modules/features/invisible.ts';
import { ping } from '../../../src/core/modules/features/ping.ts';
import { roster } from '../../../src/core/modules/features/roster.ts';
import { session } from '../../../src/core/modules/features/session.ts';
import { createCore } from '../../../src/core/server.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import type { HubClock } from '../../../src/hub/platform.ts';
import { Liveness } from '../../../src/runtime/connection/liveness.ts';
import { createDriver } from '../../../src/runtime/driver/driver.ts';
import type { StartableDriver } from '../../../src/runtime/driver/driver.ts';
import { defaultLimits } from '../../../src/runtime/limits.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';
import { SteppedClock } from '../../support/world/stepped-clock.ts';

export const CLOSE = '</stream:stream>';
export const FAR = 'far.test';
const users = ['juliet', 'romeo', 'tybalt'].map((name) => `${name}@localhost`);
const rosters: Record<string, Record<string, 'both' | 'to' | 'from'>> = {
  'juliet@localhost': { 'romeo@localhost': 'both', [`paris@${FAR}`]: 'both' },
  'romeo@localhost': { 'juliet@localhost': 'both', 'tybalt@localhost': 'to' },
  'tybalt@localhost': { 'romeo@localhost': 'from' },
};

export interface Line {
  send(xml: string): void;
  drop(): void;
}

export interface World {
  readonly clock: SteppedClock;
  /** Starts a process on the same store; the last one has crashed. */
  start(toFar: (xml: string) => void): Promise<void>;
  open(user: string, read: (xml: string) => void): Promise<Line>;
  fromFar(xml: string): void;
  settle(): Promise<void>;
}

/** What a process has of the world. Its timers and its store end with it. */
class Process {
  isOver = false;
  readonly clock;

  constructor(clock: SteppedClock) {
    this.clock = {
      now: () => clock.now(),
      setTimeout: (run: () => void, ms: number) =>
        Object.assign(clock.setTimeout(() => this.isOver || run(), ms) as object, { unref() {} }),
      clearTimeout: (timer: unknown) => clock.clearTimeout(timer),
      afterReading: (run: () => void) => queueMicrotask(() => this.isOver || run()),
    };
  }
}

export type Callbacks = Required<Pick<StanzaHostOptions<Element>, 'hasUser' | 'rosterOf' | 'route' | 'handle'>>
  & Partial<StanzaHostOptions<Element>>;

export type ChangeCallbacks = (callbacks: Callbacks, clock: HubClock) => Callbacks;

/** @param change gives the host other callbacks than the prompt ones */
export function hostWorld(change: ChangeCallbacks = (callbacks) => callbacks): World {
  const clock = new SteppedClock();
  const store = memoryAccountsStore<StoredStanza>({ clock });
  let [host, process] = [undefined as unknown as StanzaHost<Element>, new Process(clock)];
  const database = new DatabaseSync(':memory:');
  featuresOf(() => host, 'localhost', database);
  const addContact = database.prepare("INSERT INTO contact VALUES (?, ?, ?, 0, '<item/>', NULL)");
  for (const [user, contacts] of Object.entries(rosters))
    for (const [jid, subscription] of Object.entries(contacts)) addContact.run(user, jid, subscription);
  return {
    clock,
    start(toFar) {
      process.isOver = true;
      process = new Process(clock);
      const { options: features } = featuresOf(() => host, 'localhost', database);
      const callbacks: Callbacks = {
        ...features,
        cachesRosters: false,
        hasUser: (user) => users.includes(user),
        route: (stanza) => addressOf(stanza.attrs.to ?? '')?.domain === FAR && (toFar(`${stanza}`), true),
        // The whole server has no use for presence either.
        handle: (stanza, source) => features.handle(stanza, source) || stanza.is('presence'),
        // `receive` refuses what would end the stream of a component.
        onError: (error) => void (/^receive\(\) has refused/.test((error as Error).message) || Promise.reject(error)),
      };
      const fixed = { domain: 'localhost', parse, store, clock: process.clock };
      host = createStanzaHost({ ...fixed, ...change(callbacks, process.clock) });
      return host.start();
    },
    async open(user, read) {
      const close = () => (read(CLOSE), queueMicrotask(client.lost));
      const client = host.attach(user, { send: read, close, destroy: () => read(CLOSE) });
      return { send: (xml) => (xml === CLOSE ? client.end() : client.receive(parse(xml))), drop: client.lost };
    },
    fromFar: (xml) => host.receive(parse(xml)),
    settle: () => nextTurn(),
  };
}

const channel = { secure: true, startTls: false, tlsRequired: true, mechanisms: ['PLAIN'], channelBindings: [] };
const inputs = { element: 'stream.element', end: 'stream.ended', error: 'stream.broken' };

/** A connection of the server's own driver, without a socket.
 *  @param peer 'component' for the other domain */
function connect(driver: StartableDriver, liveness: Liveness, peer: string | undefined, read: (xml: string) => void) {
  const xmlns = peer ? 'jabber:component:accept' : 'jabber:client';
  const reader = new StreamReader(defaultLimits);
  let [stream, id, written, isOver] = ['', '', 0, false];
  let pulse: Pulse | undefined;
  const drop = (): void => {
    if (isOver) return;
    isOver = true;
    if (pulse !== undefined) liveness.forget(pulse);
    driver.feed({ type: 'stream.lost', stream });
  };
  const close = (): void => void (isOver || (read(CLOSE), queueMicrotask(drop)));
  function ask(): boolean {
    const before = written;
    driver.feed({ type: 'stream.silent', stream });
    return written > before;
  }
  const transport = {
    ...Object.fromEntries(['startTls', 'restart', 'pause', 'resume'].map((name) => [name, () => {}])),
    ...{ channel, peer, origin: 'loopback', close, disconnect: close, destroy: close },
    saslChannel: { secure: true, insecurePlain: false, domain: 'localhost', bindings: new Map() },
    open: (header: { id: string }) => (id = header.id),
    trust: () => peer ?? (pulse ??= liveness.watch({ ask, giveUp: close })),
    whenSent: (done: (isSent: boolean) => void) => done(!isOver),
    send(xml: string) {
      written += 1;
      if (xml === requestXml) pulse?.ackRequested();
      pulse?.spoke();
      if (!isOver) read(xml);
    },
  };
  driver.attach(transport as never, (name) => (stream = name));
  reader.push(Buffer.from(`<stream:stream xmlns="${xmlns}" xmlns:stream="http://etherx.jabber.org/streams">`));
  return {
    drop,
    id: () => id,
    open: () => driver.feedHeader(stream, { wellNamed: true, xmlns, to: peer ? FAR : 'localhost', version: '1.0' }),
    send(xml: string) {
      pulse?.heard();
      for (const event of reader.push(Buffer.from(xml))) {
        if (event.type === 'element' && event.element.name === 'a') pulse?.acknowledged();
        driver.feed({ ...event, stream, type: inputs[event.type as keyof typeof inputs] } as never);
      }
    },
  };
}

const keys = { salt: '', iterations: 4096, storedKey: '', serverKey: '' };
const credentials = { 'SCRAM-SHA-1': keys, 'SCRAM-SHA-256': keys };
const authenticator = {
  mechanisms: () => ['PLAIN'],
  begin: () => ({ respond: async (data = '') => ({ type: 'success', account: atob(data) }) }),
};
const log = { debug() {}, info() {}, warn() {}, error: (facts: object) => void Promise.reject(facts) };

/** The other domain is a component, the least that the core takes for another process. */
export function coreWorld(): World {
  const [clock, store] = [new SteppedClock(), memoryStore()];
  let [process, epoch] = [new Process(clock), 0];
  let [driver, liveness] = [] as unknown as [StartableDriver, Liveness];
  let far: Line;
  return {
    clock,
    async start(toFar) {
      process.isOver = true;
      const own = (process = new Process(clock));
      for (const account of epoch === 0 ? users : []) {
        await store.perform({ op: 'account.create', account, credentials } as never);
        for (const [jid, subscription] of Object.entries(rosters[account] ?? {})) {
          const record = { jid, groups: [], subscription, approved: false, listed: true };
          await store.perform({ op: 'roster.write', account, record } as never);
        }
      }
      const config = {
        ...{ ...defaultConfig, domain: 'localhost', strangersMayAsk: true },
        ...{ secret: 's'.repeat(32), archive: {}, recovery: { epoch: (epoch += 1) } },
        ...{ push: true, delays: { ...defaultConfig.delays, pushResumptionTimeout: 600_000 } },
        components: [{ domain: FAR, secret: 'secret' }],
      };
      const core = createCore(config as never, [ping, session, invisible, roster, blocking, carbons]);
      const options = { core, store, authenticator, log, clock: own.clock.now, recovers: true };
      driver = createDriver(options as never, own.clock);
      liveness = new Liveness(defaultLimits, own.clock);
      await driver.start();
      const component = connect(
        driver,
        liveness,
        'component',
        (xml) => /^<(handshake|stream:)/.test(xml) || toFar(xml),
      );
      component.open();
      component.send(`<handshake>${createHash('sha1').update(`${component.id()}secret`).digest('hex')}</handshake>`);
      far = component;
    },
    async open(user, read) {
      let isLoggedIn = false;
      const line = connect(driver, liveness, undefined, (xml) => isLoggedIn && read(xml));
      line.open();
      line.send(`<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${btoa(user)}</auth>`);
      await nextTurn();
      line.open();
      isLoggedIn = true;
      return line;
    },
    fromFar: (xml) => far.send(xml),
    settle: () => nextTurn(),
  };
}
