/** Carries out one effect: hands it to the connection, the SASL exchange, the store or a timer that it
 *  concerns, and gives the result back as an input. Spec: src/core/effect.ts says what each effect is.
 *  Not here: the order of inputs, and what becomes of a failure (driver.ts). @module */
import { availableParallelism } from 'node:os';
import type { Effect } from '../../core/effect.ts';
import type { AnyOrder, ConnectCause, ConnectFailure, Input, StreamId } from '../../core/input.ts';
import { PluginFailure } from '../../core/kernel/plugin-failure.ts';
import { isVerdictRequest } from '../../core/kernel/promised.ts';
import type { VerdictReply, VerdictRequest } from '../../core/kernel/promised.ts';
import { isOperationRequest } from '../../core/application/operation.ts';
import { isSiblingRequest } from '../../core/application/sibling-call.ts';
import type { SiblingCall, SiblingReply, SiblingRequest } from '../../core/application/sibling-call.ts';
import type { OperationReply, OperationRequest } from '../../core/application/operation.ts';
import type { Credentials, Store, StoreReply, StoreRequest } from '../../core/store/store.ts';
import type { Authenticator, InTurn, OnRevoked, SaslExchange, SaslOutcome } from '../authenticator.ts';
import { LoginTurns } from './login-turns.ts';
import type { Log } from '../log.ts';
import { refusingDisabled } from '../logins/disabled.ts';
import type { LoginGuard } from '../logins/guard.ts';
import { withUpgrades } from '../sasl/upgrade.ts';
import type { NamedTimers } from './timers.ts';
import type { ConnectionStatus, Transport } from './transport.ts';

/** Makes a connection to the server of a domain, and attaches it at the driver under the name that was asked for.
 *  @param signal ends the attempt
 *  @param explain may be told why the attempt fails; the last call counts
 *  @returns why there is none; undefined when it is attached, or the signal has come. */
export type Connect = (
  request: Extract<Effect, { type: 'connect' }>,
  signal: AbortSignal,
  explain?: (cause: ConnectCause) => void,
) => Promise<ConnectFailure | undefined>;

/** What effects are carried out with. */
export interface PerformerOptions {
  readonly store: Store;
  readonly authenticator: Authenticator;
  readonly deriveCredentials: (password: string) => Promise<Credentials>;
  readonly performOperation?: (request: OperationRequest) => Promise<OperationReply>;
  readonly askSibling?: (call: SiblingCall) => Promise<unknown>;
  readonly log: Log;
  readonly connect?: Connect;
  readonly logins?: LoginGuard;
  readonly mapAddress?: (address: string) => string;
  readonly timers: NamedTimers;
  /** Milliseconds since the epoch; `Date.now` unless given. */
  readonly clock?: () => number;
  /** Takes a result; `cause` is the stream whose input asked for it. */
  readonly feed: (input: Input | AnyOrder, cause: StreamId | undefined) => void;
}

/** A stream: its connection, and its SASL exchange while there is one. */
interface Attached {
  readonly transport: Transport;
  exchange: SaslExchange | undefined;
  /** The client, as the core has called it for this exchange. */
  client: string | undefined;
  /** The name of the timer that ends its login, if that expires. */
  expiryTimer?: string;
  /** Stops listening for the revocation of its login. */
  unwatch?: (() => void) | undefined;
  /** The core has sent the closing tag, and is done with the connection. */
  isClosed: boolean;
  isDisconnected: boolean;
}

/** How many passwords are hashed at a time: two, or as many as the processor has cores, or the event loop
 *  goes short; and no more than Node's pool has threads, where it is first come, first served. */
const hashesAtATime = Math.min(Math.max(2, availableParallelism()), Number(process.env['UV_THREADPOOL_SIZE']) || 4);

/** Carries out effects. */
export class Performer {
  readonly #options: PerformerOptions;
  readonly #timers: NamedTimers;
  readonly #attached = new Map<StreamId, Attached>();
  /** Connections that the core counts as lost, and whose peers may still read their closing tags. */
  readonly #lingering = new Map<StreamId, Transport>();
  /** Connections that are being made. */
  readonly #connecting = new Map<StreamId, AbortController>();
  readonly #turns = new LoginTurns(hashesAtATime);
  /** Requests to the store, and derivations, without an answer yet. */
  #asked = 0;
  /** Every connection has been ended, and no new one is made. */
  #isDestroyed = false;

  constructor(options: PerformerOptions) {
    this.#options = options;
    this.#timers = options.timers;
  }

  /** How many streams there are. */
  get streams(): number {
    return this.#attached.size;
  }

  /** Whether no stream is left or being made, and no answer is owed. */
  get idle(): boolean {
    return this.#attached.size === 0 && this.#connecting.size === 0 && this.#asked === 0;
  }

  /** Whether no answer is owed. */
  get isAnswered(): boolean {
    return this.#asked === 0;
  }

  /** Whether the core has no more use for any client's connection. */
  get areClientsDisconnected(): boolean {
    for (const { transport: { peer = 'client' }, isDisconnected } of this.#attached.values())
      if (peer === 'client' && !isDisconnected) return false;
    return true;
  }

  get isLingering(): boolean {
    return this.#lingering.size > 0;
  }

  connectionOf(stream: StreamId): ConnectionStatus | undefined {
    const transport = this.#attached.get(stream)?.transport;
    return transport && { ...transport.carrier, address: transport.address, isSecure: transport.channel.secure };
  }

  /** From now on effects of this stream go to this transport. */
  attach(stream: StreamId, transport: Transport): void {
    this.#connecting.delete(stream);
    const attached = { transport, exchange: undefined, client: undefined, isClosed: false, isDisconnected: false };
    this.#attached.set(stream, attached);
  }

  /** Effects of this stream have nowhere to go any more. */
  forget(stream: StreamId): void {
    this.#abort(stream);
    this.#setExpiry(stream, undefined);
    this.#watch(stream, undefined);
    this.#attached.delete(stream);
  }

  /** Ends the connection of this stream without another word, or of every stream and every attempt, also later
   *  ones: a link that loses its stream asks for another at once. */
  destroy(stream?: StreamId): void {
    if (stream !== undefined) {
      this.#giveUp(stream);
      this.#attached.get(stream)?.transport.destroy();
      return;
    }
    this.#isDestroyed = true;
    for (const { transport } of this.#attached.values()) transport.destroy();
    for (const asked of [...this.#connecting.keys()]) {
      this.#giveUp(asked);
      this.#options.feed({ type: 'connect.failed', stream: asked, condition: 'remote-server-timeout' }, asked);
    }
  }

  /** Lets the core finish without the connections that it has closed: it gets their unsent messages back and counts
   *  them as lost, while they go on writing the rest. */
  linger(): void {
    const { feed } = this.#options;
    for (const [stream, { transport, isClosed }] of [...this.#attached]) {
      if (!isClosed || transport.withdraw === undefined || !this.#attached.has(stream)) continue;
      transport.disconnect();
      const stanzas = transport.withdraw();
      if (stanzas.length > 0) feed({ type: 'stream.unsent', stream, stanzas }, stream);
      feed({ type: 'stream.lost', stream }, stream);
      this.#lingering.set(stream, transport);
    }
  }

  /** Takes an input if it is of a connection that lingers.
   *  @returns false for any other, which is for the core */
  takeLate(input: Input | AnyOrder): boolean {
    if (!('stream' in input) || !this.#lingering.has(input.stream)) return false;
    if (input.type === 'stream.lost') this.#lingering.delete(input.stream);
    return true;
  }

  /** Ends the connections that linger. */
  endLingering(): void {
    for (const transport of this.#lingering.values()) transport.destroy();
  }

  /** Has every connection feed what it has read. */
  flushInput(): void {
    for (const { transport } of [...this.#attached.values()]) transport.flushInput?.();
  }

  cancelTimers(): void {
    this.#timers.cancelAll();
  }

  /** Carries out one effect. Throws what a transport or an authenticator throws.
   *  @param cause the stream whose input the effect comes from */
  perform(effect: Effect, cause: StreamId | undefined): void {
    switch (effect.type) {
      case 'startTimer': return this.#startTimer(effect.timer, effect.delayMs, cause);
      case 'cancelTimer': return this.#timers.cancel(effect.timer);
      case 'store': return this.#ask(effect, cause);
      case 'deriveCredentials': return this.#derive(effect, cause);
      case 'report': return this.#report('error', effect.error, effect.stream, 'an invariant is broken');
      case 'abort': return this.#abort(effect.stream);
      case 'connect': return this.#connect(effect);
      default: {
        const attached = this.#attached.get(effect.stream);
        // The transport may have died after the core decided; there is nobody left to tell.
        if (attached !== undefined) this.#performOn(attached, effect);
        else if (effect.type === 'disconnect') this.#giveUp(effect.stream);
      }
    }
  }

  #performOn(attached: Attached, effect: Exclude<Extract<Effect, { stream: StreamId }>, { type: 'abort' | 'connect' | 'report' }>): void {
    const { transport } = attached;
    switch (effect.type) {
      case 'send': return transport.send(effect.xml, effect.isProbe, effect.sequence);
      case 'open': return transport.open(effect.header);
      case 'close':
        attached.isClosed = true;
        return transport.close();
      case 'disconnect':
        attached.isDisconnected = true;
        return transport.disconnect();
      case 'startTls': return transport.startTls();
      case 'restart': return transport.restart();
      case 'authenticate': return this.#authenticate(effect.stream, attached, effect);
      case 'respond': return this.#respond(effect.stream, attached, effect.data);
      case 'trust': return transport.trust();
      case 'pause': return transport.pause();
      case 'resume': return transport.resume();
    }
  }

  #connect(request: Extract<Effect, { type: 'connect' }>): void {
    const { connect, feed, log } = this.#options;
    const { stream } = request;
    if (this.#isDestroyed) return feed({ type: 'connect.failed', stream, condition: 'remote-server-timeout' }, stream);
    const attempt = new AbortController();
    this.#connecting.set(stream, attempt);
    const why: { cause?: ConnectCause } = {};
    const explain = (cause: ConnectCause): void => void (why.cause = cause);
    const settle = (condition: ConnectFailure | undefined): void => {
      // Given up: nobody waits for the answer. Attached: that was the answer.
      if (this.#connecting.get(stream) !== attempt) return;
      this.#connecting.delete(stream);
      feed({ type: 'connect.failed', stream, condition: condition ?? 'remote-server-not-found', ...why }, stream);
    };
    (connect?.(request, attempt.signal, explain) ?? Promise.resolve(undefined)).then(settle, (error: unknown) => {
      log.error({ err: error, stream }, 'a connection could not be made');
      settle('remote-server-timeout');
    });
  }

  /** Makes no connection under this name after all. */
  #giveUp(stream: StreamId): void {
    this.#connecting.get(stream)?.abort(new Error('given up'));
    this.#connecting.delete(stream);
  }

  #authenticate(stream: StreamId, attached: Attached, request: Extract<Effect, { type: 'authenticate' }>): void {
    const { mechanism, data, agent, upgrades = [], from } = request;
    const { authenticator, feed, logins, mapAddress, store } = this.#options;
    const { origin, address = origin } = attached.transport;
    const saslChannel = { ...attached.transport.saslChannel, ...(mapAddress && { mapAddress }) };
    const inTurn: InTurn = this.#turns.of(origin, () => attached.exchange === exchange);
    const begun = authenticator.begin(saslChannel, mechanism, inTurn, agent);
    const usesToken = agent?.fast !== undefined && attached.transport.channel.tokenMechanisms?.includes(mechanism);
    const login = { address, domain: saslChannel.domain, mechanism, usesToken: usesToken === true, mapAddress, from };
    const guarded: SaslExchange | undefined = begun && (logins?.guard(begun, login) ?? refusingDisabled(store, begun));
    const exchange = guarded && upgrades.length > 0 ? withUpgrades(guarded, upgrades) : guarded;
    attached.exchange = exchange;
    attached.client = agent?.digest;
    if (exchange === undefined) feed({ type: 'sasl.failed', stream, condition: 'invalid-mechanism' }, stream);
    else this.#respond(stream, attached, data);
  }

  #respond(stream: StreamId, attached: Attached, data: string | undefined): void {
    const { exchange } = attached;
    if (exchange === undefined) return;
    const conclude = (outcome: SaslOutcome): void => {
      // Aborted, replaced, or its stream is gone: the outcome belongs to nobody.
      if (attached.exchange !== exchange) return;
      if (outcome.type !== 'challenge') attached.exchange = undefined;
      if (outcome.type === 'success') this.#setExpiry(stream, outcome.expiry);
      if (outcome.type === 'success') this.#watch(stream, outcome.onRevoked);
      this.#options.feed(inputOf(stream, outcome, attached.client), stream);
    };
    attempt(() => exchange.respond(data)).then(conclude, (error: unknown) => {
      // A stop doesn't wait for an exchange whose stream is gone, and closes the store under it.
      const level = attached.exchange === exchange ? 'error' : 'warn';
      this.#report(level, error, stream, 'a SASL exchange failed');
      conclude({ type: 'failure', condition: 'temporary-auth-failure' });
    });
  }

  /** Ends a stream when its login expires (RFC 6120 §4.9.3.16). A session needs no limit of its own, since only a new
   *  login can resume it. */
  #setExpiry(stream: StreamId, expiry: number | undefined): void {
    const attached = this.#attached.get(stream);
    if (attached?.expiryTimer !== undefined) this.#timers.cancel(attached.expiryTimer);
    if (attached === undefined || expiry === undefined) return;
    const { feed, clock = Date.now } = this.#options;
    attached.expiryTimer = `login expiry ${stream}`;
    this.#timers.start(attached.expiryTimer, Math.max(0, expiry - clock()), () =>
      feed({ type: 'stream.broken', stream, condition: 'reset', text: 'The login has expired.' }, stream));
  }

  /** Ends a stream when its login is revoked, as at its expiry. */
  #watch(stream: StreamId, onRevoked: OnRevoked | undefined): void {
    const attached = this.#attached.get(stream);
    if (attached === undefined) return;
    attached.unwatch?.();
    attached.unwatch = onRevoked?.((text) =>
      this.#options.feed({ type: 'stream.broken', stream, condition: 'reset', text }, stream));
  }

  /** @param usual the sentence, unless a plugin is to blame */
  #report(level: 'warn' | 'error', err: unknown, stream: StreamId | undefined, usual: string): void {
    const [facts, sentence] = err instanceof PluginFailure ? err.logLine() : [{ err }, usual];
    this.#options.log[level]({ ...facts, stream }, sentence);
  }

  #abort(stream: StreamId): void {
    const attached = this.#attached.get(stream);
    if (attached !== undefined) attached.exchange = undefined;
  }

  #ask({ request, operation, after }: Extract<Effect, { type: 'store' }>, cause: StreamId | undefined): void {
    this.#asked += 1;
    if (isVerdictRequest(operation)) return this.#awaitVerdict(request, operation, cause);
    if (isOperationRequest(operation)) return this.#performOperation(request, operation, cause);
    if (isSiblingRequest(operation)) return this.#askSibling(request, operation, cause);
    if (after === undefined) return this.#askStore(request, operation, cause);
    this.#sent(after).then(
      (isSent) => (isSent ? this.#askStore(request, operation, cause) : this.#answer({ type: 'store.failed', request }, cause)),
      (error: unknown) => this.#fail(request, operation.op, cause, error));
  }

  /** With no further promise: a thousand of these may wait for the disk, and the garbage collector copies all that they hold. */
  #askStore(request: number, operation: StoreRequest, cause: StreamId | undefined): void {
    attempt(() => this.#options.store.perform(operation)).then(
      (reply) => this.#answer({ type: 'store.replied', request, reply }, cause),
      (error: unknown) => this.#fail(request, operation.op, cause, error));
  }

  /** A sibling that starts or stops is no failure of this domain's store: the core asks again. */
  #askSibling(request: number, { call }: SiblingRequest, cause: StreamId | undefined): void {
    const { askSibling = () => Promise.reject(new Error('the driver has no askSibling')) } = this.#options;
    const answer = (reply: SiblingReply): void =>
      this.#answer({ type: 'store.replied', request, reply: reply as unknown as StoreReply }, cause);
    attempt(() => askSibling(call)).then((value) => answer({ value }), () => answer(null));
  }

  #performOperation(request: number, operation: OperationRequest, cause: StreamId | undefined): void {
    const { performOperation = () => Promise.reject(new Error('the driver has no performOperation')) } = this.#options;
    attempt(() => performOperation(operation)).then(
      (reply) => this.#answer({ type: 'store.replied', request, reply: reply as unknown as StoreReply }, cause),
      (error: unknown) => this.#fail(request, operation.op, cause, error));
  }

  /** Answers once: with the verdict of an asynchronous extension, or with null when that fails or is late. */
  #awaitVerdict(request: number, asked: VerdictRequest, cause: StreamId | undefined): void {
    const { hook, extension, plugin, verdict, timeoutMs } = asked;
    const subject = hook === 'stanza' ? 'a filter' : hook === 'answer' ? 'a handler of requests' : 'a hook';
    const outcome = hook === 'forget' ? 'an account was not removed' : 'a stanza was refused';
    const timer = `verdict ${request}`;
    let isAnswered = false;
    const answer = (reply: VerdictReply): void => {
      if (isAnswered) return;
      isAnswered = true;
      this.#timers.cancel(timer);
      this.#answer({ type: 'store.replied', request, reply: reply as unknown as StoreReply }, cause);
    };
    const refuse = (facts: object, problem: string): void => {
      if (isAnswered) return;
      const names = { extension, ...(plugin !== undefined && { plugin }), hook };
      this.#options.log.error({ ...facts, ...names, stream: cause }, `${subject} ${problem}; ${outcome}`);
      answer(null);
    };
    this.#timers.start(timer, timeoutMs, () => refuse({ timeoutMs }, 'has not answered in time'));
    verdict.then(
      (given) => answer({ verdict: given }),
      (error: unknown) => refuse({ err: error }, 'has failed'),
    );
  }

  /** Whether all that was sent over a stream has left the process; false when the stream ended first. */
  #sent(stream: StreamId): Promise<boolean> {
    const transport = this.#attached.get(stream)?.transport;
    return transport === undefined ? Promise.resolve(false) : new Promise((resolve) => transport.whenSent(resolve));
  }

  #derive({ request, password }: Extract<Effect, { type: 'deriveCredentials' }>, cause: StreamId | undefined): void {
    const origin = (cause !== undefined && this.#attached.get(cause)?.transport.origin) || '';
    const wanted = (): boolean => cause === undefined || this.#attached.has(cause);
    this.#asked += 1;
    this.#turns.of(origin, wanted)(() => this.#options.deriveCredentials(password)).then(
      (credentials) => this.#answer(credentials === undefined ? { type: 'store.failed', request } : { type: 'credentials.derived', request, credentials }, cause),
      (error: unknown) => this.#fail(request, 'deriveCredentials', cause, error));
  }

  #answer(input: Input, cause: StreamId | undefined): void {
    this.#asked -= 1;
    this.#options.feed(input, cause);
  }

  #fail(request: number, operation: string, cause: StreamId | undefined, error: unknown): void {
    this.#options.log.error({ err: error, stream: cause, operation }, 'the store failed');
    this.#answer({ type: 'store.failed', request }, cause);
  }

  #startTimer(timer: string, delayMs: number, cause: StreamId | undefined): void {
    this.#timers.start(timer, delayMs, () => this.#options.feed({ type: 'timer.fired', timer }, cause));
  }
}

/** Runs a task so that throwing and rejecting are one; it begins before this returns. */
function attempt<T>(task: () => Promise<T>): Promise<T> {
  try {
    return Promise.resolve(task());
  } catch (error) {
    return Promise.reject(error as Error);
  }
}

function inputOf(stream: StreamId, outcome: SaslOutcome, client: string | undefined): Input {
  switch (outcome.type) {
    case 'challenge': {
      const { data, upgrade } = outcome;
      return { type: 'sasl.challenged', stream, data, ...(upgrade && { upgrade }) };
    }
    case 'success': {
      const { account, data, token, expiry } = outcome;
      const login = { ...(client !== undefined && { client }), ...(token && { token }), ...(expiry && { expiry }) };
      return { type: 'sasl.succeeded', stream, account, ...(data !== undefined && { data }), ...login };
    }
    case 'failure': {
      const { condition, text } = outcome;
      return { type: 'sasl.failed', stream, condition, ...(text !== undefined && { text }) };
    }
  }
}
