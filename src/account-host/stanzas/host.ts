/** `createStanzaHost`: the accounts, with stanzas in and out. This file checks the embedder's calls, and stops.
 *  @module */
import { defaultQueueLimits } from '../../../machines/resource/counts.ts';
import { CLIENT_STATE } from '../../../machines/stanzas/deferred.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isSubscriptionType } from '../../../machines/stanzas/errors.ts';
import { systemClock } from '../../hub/platform.ts';
import { createAccounts } from '../accounts.ts';
import { CREATE_USER } from '../user.ts';
import type { Shared } from '../user.ts';
import { addressOf, bareOf } from './address.ts';
import { admit } from './admission.ts';
import type { StanzaClient, StanzaConnection, StanzaHostLimits, StanzaHostOptions } from './api.ts';
import type { StanzaHost, StanzaSession, StoredStanza } from './api.ts';
import { Client } from './client.ts';
import { receivePresence } from './directed.ts';
import { perform } from './effects.ts';
import { outside } from './envelope.ts';
import type { Envelope } from './envelope.ts';
import { withoutStanzaIds } from './messages.ts';
import { addressesSeeing, noteSpokenFor } from './presence.ts';
import { Router } from './router.ts';
import { noteEnding } from './session.ts';
import { BIND, SM, StreamFault, faultOf, isStanza, readElement, requestOf, serialize, withAttributes } from './xml.ts';
import type { ReadElement } from './xml.ts';

const defaultLimits: StanzaHostLimits = {
  stanzaLength: 262_144,
  depth: 64,
  sessions: 20,
  rooms: 100,
  directed: 1_000,
  waitMs: 10_000,
  waitingLength: 4_194_304,
  totalWaitingLength: 67_108_864,
  silenceMs: 30_000,
  answerMs: 60_000,
  bindMs: 30_000,
};

/** How long `stop` waits for acknowledgements, without which a message comes again. */
const ACK_WAIT_MS = 2_000;

/** How long `stop` waits for the sockets, after it has closed their streams. */
const SOCKET_WAIT_MS = 2_000;

/** Serves the clients of your XMPP server from their login on: binding, stream management, presence, invisibility,
 *  messages with their carbons, client state, and the goodbyes of rooms. Sockets, logins, rosters, rooms and other
 *  servers stay yours.
 *  @typeParam Element the elements of your ltx
 *  @throws TypeError if `domain` is no domain, or `parse`, `hasUser` or a method of the store is missing
 *  @throws RangeError for a limit that is not a whole number from 1 on, and as `createAccounts` does
 *  @example
 *  import { parse } from 'ltx';
 *  const store = memoryAccountsStore<StoredStanza>();
 *  const host = createStanzaHost({ domain: 'localhost', store, parse, hasUser: () => true });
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
    ...{ [CREATE_USER]: (shared: Shared, user: string) => router.createAccount(shared, user) },
  });
  const router: Router = new Router(options, { limits: limitsOf(options.limits), clock, accounts, receivePresence });
  const host = new Host(router);
  return {
    features: `<bind xmlns="${BIND}"/><sm xmlns="${SM}"/><csi xmlns="${CLIENT_STATE}"/>`,
    start: () => host.start(),
    attach: (user, connection) => host.attach(user, connection),
    deliver: (stanza, onSafe) => host.deliver('deliver', stanza, onSafe),
    receive: (stanza, onSafe) => host.deliver('receive', stanza, onSafe),
    sendToSession: (stanza) => host.sendToSession(stanza),
    rosterChanged: (user) => router.rosters.forget(bareOf(user)),
    sessionsOf: (user) =>
      router.sessions.of(bareOf(user)).map((session) => {
        const { jid, isInterested = false, presence, connection } = session;
        const shown = presence && options.parse(serialize(presence));
        // Few callers need it, and it takes time for each subscriber.
        const seenBy = { get: () => addressesSeeing(router, session) };
        return Object.defineProperty(
          { jid, isInterested, isWaiting: connection === undefined, presence: shown },
          'seenBy',
          seenBy,
        ) as StanzaSession<Element>;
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
  const listeners = ['onBound', 'onEnded', 'onFate', 'onWake'] as const;
  for (const name of ['rosterOf', 'route', 'handle', 'admit', 'archive', ...listeners] as const)
    if (options[name] !== undefined && typeof options[name] !== 'function')
      throw new TypeError(`The \`${name}\` of createStanzaHost must be a function.`);
  if (options.clock !== undefined && typeof options.clock.now !== 'function')
    throw new TypeError('The `clock` needs the function `now`.');
}

function limitsOf(given: StanzaHostOptions<XmlElement>['limits'] = {}): StanzaHostLimits {
  const entries = Object.entries(given).filter(([, value]) => value !== undefined);
  for (const [name, value] of entries) {
    if (!Object.hasOwn(defaultLimits, name))
      throw new RangeError(`There is no limit \`${name}\`, only ${Object.keys(defaultLimits).join(', ')}.`);
    if (!Number.isSafeInteger(value) || Number(value) < 1)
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
    const client = new Client(router, address.bare, given, () => {
      if (this.#clients.delete(client) && this.#clients.size === 0) this.#onLastLost?.();
    });
    this.#clients.add(client);
    // The embedder's `close` may name the client that this call gives.
    if (router.phase !== 'running') router.clock.setTimeout(() => client.end(shutdown()), 0);
    return {
      receive: (element) => client.receive(element),
      end: (condition, text) => client.end(condition === undefined ? undefined : streamFaultOf(condition, text)),
      lost: () => client.lost(),
      get jid() {
        return client.jid;
      },
    };
  }

  deliver(caller: 'deliver' | 'receive', given: XmlElement, onSafe?: () => void): boolean {
    const router = this.#router;
    const read = this.#read(caller, given);
    if (read === undefined) return false;
    const [{ length }, isRemote] = [read, caller === 'receive'];
    const [{ from = router.domain, type }, to] = [read.element.attrs, addressOf(read.element.attrs['to'] ?? '')];
    const isScreened = to?.domain === router.domain && (isRemote || router.options.screensStanzaIds !== false);
    const element = isScreened ? withoutStanzaIds(read.element, to.bare) : read.element;
    // An iq without `from` is the server's word for the user's account (RFC 6120 §8.1.2.1), and clients check that.
    const stanza = element.name === 'iq' && to?.domain === router.domain ? element : withAttributes(element, { from });
    const [sender, safe, fault] = [
      outside(from, isRemote),
      onSafe && (() => void router.guarded(onSafe)),
      faultOf(read),
    ];
    const envelope: Envelope = { stanza, sender, source: 'deliver', isRemote, length, onSafe: safe };
    if (router.queues.isFull(sender)) router.refuse(stanza, 'resource-constraint', safe);
    else if (to === undefined) router.refuse(withAttributes(stanza, { to: router.domain }), 'jid-malformed', safe);
    else if (fault !== undefined) router.refuse(withAttributes(stanza, { from }), fault, safe);
    else
      admit(router, envelope, to, (admitted) => {
        if (stanza.name === 'presence' && isRemote && isSubscriptionType(type)) return router.handle(admitted);
        if (stanza.name === 'presence' && !noteSpokenFor(router, stanza, to)) return safe?.();
        router.send(admitted, to);
      });
    return true;
  }

  sendToSession(given: XmlElement): boolean {
    const router = this.#router;
    const read = this.#read('sendToSession', given);
    const to = addressOf(read?.element.attrs['to'] ?? '');
    const session = to && router.sessions.at(to.bare, to.resource ?? '');
    if (!read || !to || !session || session.ending !== undefined || faultOf(read) !== undefined) return false;
    if (read.element.name === 'iq') router.receiveIq(read.element, to);
    else router.write(session, read.element);
    return true;
  }

  /** @returns undefined for an element that can't be routed. Who waits for it as an answer gets an error instead */
  #read(caller: string, given: XmlElement): ReadElement | undefined {
    const router = this.#router;
    this.#checkStarted();
    const { from, to, type } = given?.attrs ?? {};
    const isResult = given?.name === 'iq' && type === 'result';
    // An answer of this server, such as a large roster, is bounded only by what a session may leave unacknowledged.
    const isOwn = isResult && (from === undefined || addressOf(String(from))?.domain === router.domain);
    const stanzaLength = Math.max(router.limits.stanzaLength, isOwn ? defaultQueueLimits.queue : 0);
    try {
      const read = readElement(given, { depth: router.limits.depth, stanzaLength });
      if (isStanza(read.element) && read.element.attrs['to'] !== undefined) return read;
      throw new Error('It is no stanza with a `to`.');
    } catch (cause) {
      router.report(new TypeError(`${caller}() has refused an element. ${(cause as Error).message}`));
    }
    if (!isResult || to === undefined) return undefined;
    router.guarded(() => router.refuse(readElement(requestOf(given), router.limits).element, 'internal-server-error'));
    return undefined;
  }

  async removeUser(user: string): Promise<void> {
    const router = this.#router;
    const fault = new StreamFault('not-authorized', 'The account has been removed.');
    for (const session of router.sessions.of(user)) noteEnding(Object.assign(session, { isRemoved: true }), fault);
    router.rosters.forget(user);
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
    await this.#afterQueues();
    await router.accounts.stop({ ackTimeout: ACK_WAIT_MS });
    router.phase = 'stopped';
    await this.#afterQueues();
    router.retries.end();
    if (this.#clients.size === 0) return;
    const timer = router.clock.setTimeout(() => {
      for (const { connection } of this.#clients) connection.destroy();
    }, SOCKET_WAIT_MS);
    await new Promise<void>((done) => (this.#onLastLost = done));
    router.clock.clearTimeout(timer);
  }

  #afterQueues(): Promise<void> {
    const { queues, links } = this.#router;
    return new Promise((done) => queues.afterAll(() => links.afterAll(done)));
  }
}

function streamFaultOf(condition: string, text?: string): StreamFault {
  if (typeof condition !== 'string' || !/^[a-z]+(-[a-z]+)*$/.test(condition))
    throw new TypeError("The condition of end() is a name of RFC 6120 §4.9.3, such as 'policy-violation'.");
  return new StreamFault(condition, text);
}
