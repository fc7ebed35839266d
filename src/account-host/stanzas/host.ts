/** `createStanzaHost`: the accounts, with stanzas in and out. This file checks the embedder's calls, and stops.
 *  @module */
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { systemClock } from '../../hub/platform.ts';
import { createAccounts } from '../accounts.ts';
import { addressOf, bareOf } from './address.ts';
import type { StanzaClient, StanzaConnection, StanzaHost, StanzaHostLimits, StanzaHostOptions } from './api.ts';
import type { StoredStanza } from './api.ts';
import { Client } from './client.ts';
import { perform } from './effects.ts';
import { receivePresence } from './presence.ts';
import { Router, outside } from './router.ts';
import { noteEnding } from './session.ts';
import { BIND, SM, StreamFault, isStanza, readElement, serialize, withAttributes } from './xml.ts';

const defaultLimits: StanzaHostLimits = {
  stanzaLength: 262_144,
  depth: 64,
  sessions: 20,
  rooms: 100,
  directed: 1_000,
  waitMs: 10_000,
  waitingLength: 4_194_304,
  totalWaitingLength: 67_108_864,
};

/** How long `stop` waits for acknowledgements, without which a message comes again. */
const ACK_WAIT_MS = 2_000;

/** How long `stop` waits for the sockets, after it has closed their streams. */
const SOCKET_WAIT_MS = 2_000;

/** Serves the clients of your XMPP server from their login on: binding, stream management, presence, invisibility,
 *  messages, and the goodbyes of rooms. Sockets, logins, rosters, rooms and other servers stay yours.
 *  @typeParam Element the elements of your ltx
 *  @throws TypeError if `domain` is no domain, or `parse`, `hasUser` or a method of the store is missing
 *  @throws RangeError for a limit that is not a whole number from 1 on, and as `createAccounts` does
 *  @example
 *  import { parse } from 'ltx';
 *  const store = memoryAccountsStore<StoredStanza>();
 *  const host = createStanzaHost({ edition: '0.10', domain: 'localhost', store, parse, hasUser: () => true });
 *  await host.start();
 *  const read: string[] = [];
 *  const client = host.attach('juliet@localhost', {
 *    send: (xml) => read.push(parse(xml).name),
 *    close: () => client.lost(),
 *    destroy: () => client.lost(),
 *  });
 *  client.receive(parse('<iq type="set" id="1"><bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/></iq>'));
 *  client.receive(parse('<message type="chat"><body>A note to herself, without presence</body></message>'));
 *  read.join(); // 'iq,message'
 *  await host.stop(); */
export function createStanzaHost<Element extends XmlElement>(options: StanzaHostOptions<Element>): StanzaHost<Element> {
  return stanzaHostOn(createAccounts, options);
}

/** A stanza host on accounts that a test may have changed. */
export function stanzaHostOn<Element extends XmlElement>(
  makeAccounts: typeof createAccounts<StoredStanza, XmlElement>,
  options: StanzaHostOptions<Element>,
): StanzaHost<Element> {
  checkOptions(options);
  const clock = options.clock ?? systemClock;
  const accounts = makeAccounts({
    ...options,
    clock,
    perform: (user, effect, cause) => perform(router, user, effect, cause),
    observerOf: (user, session) => router.sessions.get(user, session)?.observer,
  });
  const router: Router = new Router(options, { limits: limitsOf(options.limits), clock, accounts, receivePresence });
  const host = new Host(router);
  return {
    features: `<bind xmlns="${BIND}"/><sm xmlns="${SM}"/>`,
    start: () => host.start(),
    attach: (user, connection) => host.attach(user, connection),
    deliver: (stanza, onSafe) => host.deliver(stanza, onSafe),
    sessionsOf: (user) =>
      router.sessions.of(bareOf(user)).map(({ jid, isInterested = false, presence }) => {
        return { jid, isInterested, presence: presence && options.parse(serialize(presence)) };
      }),
    removeUser: (user) => host.removeUser(bareOf(user)),
    stop: () => host.stop(),
  };
}

function checkOptions(options: StanzaHostOptions<XmlElement>): void {
  const domain = typeof options?.domain === 'string' ? addressOf(options.domain) : undefined;
  if (domain === undefined || domain.jid !== domain.domain)
    throw new TypeError('createStanzaHost needs a `domain`, such as example.org.');
  for (const name of ['parse', 'hasUser'] as const)
    if (typeof options[name] !== 'function') throw new TypeError(`createStanzaHost needs the function \`${name}\`.`);
  for (const name of ['rosterOf', 'route', 'handle'] as const)
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw new TypeError(`The \`${name}\` of createStanzaHost must be a function.`);
  if (options.clock !== undefined && typeof options.clock.now !== 'function')
    throw new TypeError('The `clock` needs the function `now`.');
}

function limitsOf(given: Partial<StanzaHostLimits> = {}): StanzaHostLimits {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(defaultLimits, name))
      throw new RangeError(`There is no limit \`${name}\`, only ${Object.keys(defaultLimits).join(', ')}.`);
    if (!Number.isSafeInteger(value) || value < 1)
      throw new RangeError(`The limit \`${name}\` must be a whole number from 1 on.`);
  }
  return { ...defaultLimits, ...Object.fromEntries(entries) };
}

const shutdown = (): StreamFault => new StreamFault('system-shutdown');

class Host {
  readonly #router: Router;
  /** Those whose sockets are open. */
  readonly #clients = new Set<Client>();
  #onLastLost: (() => void) | undefined;
  #stopped: Promise<void> | undefined;

  constructor(router: Router) {
    this.#router = router;
  }

  async start(): Promise<void> {
    const router = this.#router;
    if (router.phase !== 'new') throw new Error('This host has been started or stopped already.');
    // A room may answer a goodbye of the last process at once.
    router.phase = 'running';
    try {
      await router.accounts.start();
    } catch (error) {
      if (router.phase === 'running') router.phase = 'new';
      throw error;
    }
  }

  #checkStarted(): void {
    if (this.#router.phase === 'new') throw new Error('Await start() before the first attach() or deliver().');
  }

  attach(user: string, given: StanzaConnection): StanzaClient<XmlElement> {
    const router = this.#router;
    const address = typeof user === 'string' ? addressOf(user) : undefined;
    if (address?.local === undefined || address.resource !== undefined || address.domain !== router.domain)
      throw new TypeError(`The user of attach() is a bare JID, such as juliet@${router.domain}.`);
    for (const name of ['send', 'close', 'destroy'] as const)
      if (typeof given?.[name] !== 'function') throw new TypeError(`The connection needs the function \`${name}\`.`);
    this.#checkStarted();
    const client = new Client(router, address.bare, {
      send: (xml) => this.#guarded(() => given.send(xml)),
      close: () => this.#guarded(() => given.close()),
      destroy: () => (this.#guarded(() => given.destroy()), lost()),
    });
    const lost = (): void => {
      client.lost();
      if (this.#clients.delete(client) && this.#clients.size === 0) this.#onLastLost?.();
    };
    this.#clients.add(client);
    // The embedder's `close` may name the client that this call gives.
    if (router.phase !== 'running') router.clock.setTimeout(() => client.end(shutdown()), 0);
    return {
      receive: (element) => client.receive(element),
      end: (condition, text) => client.end(condition === undefined ? undefined : faultOf(condition, text)),
      lost,
    };
  }

  /** A socket that throws must not keep a stanza from other clients. */
  #guarded(run: () => unknown): void {
    try {
      run();
    } catch (error) {
      this.#router.report(error);
    }
  }

  deliver(given: XmlElement, onSafe?: () => void): boolean {
    const router = this.#router;
    this.#checkStarted();
    let read: ReturnType<typeof readElement>;
    try {
      read = readElement(given, router.limits);
      if (!isStanza(read[0]) || read[0].attrs['to'] === undefined) throw new Error('It is no stanza with a `to`.');
    } catch (cause) {
      router.report(new TypeError(`deliver() has refused an element. ${(cause as Error).message}`));
      return false;
    }
    const [element, length] = read;
    const { from = router.domain } = element.attrs;
    // An iq without `from` is the server's word for the user's account (RFC 6120 §8.1.2.1), and clients check that.
    const isForAccount = element.name === 'iq' && addressOf(element.attrs['to'] ?? '')?.domain === router.domain;
    const stanza = isForAccount ? element : withAttributes(element, { from });
    const [sender, safe] = [outside(from), onSafe && (() => this.#guarded(onSafe))];
    if (router.queues.isFull(sender)) router.refuse(stanza, 'resource-constraint', safe);
    else router.send({ stanza, sender, length, onSafe: safe });
    return true;
  }

  async removeUser(user: string): Promise<void> {
    const router = this.#router;
    const fault = new StreamFault('not-authorized', 'The account has been removed.');
    for (const session of router.sessions.of(user)) noteEnding(session, fault);
    for (const client of this.#clients) if (client.user === user) client.end(fault);
    router.removals += 1;
    try {
      await router.accounts.removeUser(user);
    } finally {
      router.removals += 1;
    }
  }

  stop(): Promise<void> {
    return (this.#stopped ??= this.#stop());
  }

  async #stop(): Promise<void> {
    const router = this.#router;
    router.phase = 'stopping';
    for (const session of router.sessions.all()) noteEnding(session, shutdown());
    for (const client of this.#clients) client.end(shutdown());
    // The clients' last messages reach the accounts before these close, and their goodbyes the links before the end.
    await new Promise<void>((done) => router.queues.afterAll(done));
    await router.accounts.stop({ ackTimeout: ACK_WAIT_MS });
    router.phase = 'stopped';
    await new Promise<void>((done) => router.queues.afterAll(done));
    if (this.#clients.size === 0) return;
    const timer = router.clock.setTimeout(() => {
      for (const { connection } of this.#clients) connection.destroy();
    }, SOCKET_WAIT_MS);
    await new Promise<void>((done) => (this.#onLastLost = done));
    router.clock.clearTimeout(timer);
  }
}

function faultOf(condition: string, text?: string): StreamFault {
  if (typeof condition !== 'string' || !/^[a-z]+(-[a-z]+)*$/.test(condition))
    throw new TypeError("The condition of end() is a name of RFC 6120 §4.9.3, such as 'policy-violation'.");
  return new StreamFault(condition, text);
}
