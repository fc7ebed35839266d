/** `waystate/client`: the client of a hub, for browsers and Node. It reconnects, resends what the hub has not
 *  confirmed, and drops duplicates. The build joins it with its parts in `client/`, so a page loads one file.
 *  @module waystate/client */
import type { HubClient, HubClientOptions, HubEvent, HubSendOptions } from './client/api.ts';
import { createOutbox, failure, MAX_DELAY_MS, textOf } from './client/outbox.ts';
import { createSaving, type Progress, type Saved } from './client/saved.ts';
import { dial, type Attempt } from './client/socket.ts';
import { createView } from './client/view.ts';
import type { HubClock } from './platform.ts';
import type { ClientFrame, HubAddress, ServerFrame, Welcome } from './protocol.ts';

export type { HubClient, HubClientError, HubClientOptions, HubEvent } from './client/api.ts';
export { createHubCaller } from './client/caller.ts';
export type { HubCaller } from './client/caller.ts';

const STORAGE_KEY = 'waystate-client';
const CONNECT_TIMEOUT_MS = 20_000;
/** A socket that closes sooner after its welcome counts as a failure, whatever it has carried. */
const STABLE_MS = 3_000;
/** The hub is told after so many characters that the client still reads. */
const REPORT_LENGTH = 16_000;
/** A request of this length is given up when so many sockets in a row have closed on it: the transport has a limit. */
const [SUSPECT_LENGTH, MOST_LOSSES] = [1_000, 8];

const jittered = (ms: number): number => ms * (1 - Math.random() / 2);
const backOff = (failures: number): number => jittered(Math.min(5_000, 100 * 2 ** failures));
const newId = (): string => crypto.getRandomValues(new Uint32Array(3)).join('-');

/** Creates a client, which connects at once.
 *  @example
 *  const hub = createHub<string>();
 *  const heard: string[] = [];
 *  const romeo = createHubClient<string>({
 *    // In a browser: connect: 'wss://example.org/hub'
 *    connect(link) {
 *      const { receive, closed } = hub.accept('romeo', { send: link.receive, close: link.closed });
 *      link.opened();
 *      return { send: receive, close: closed };
 *    },
 *    onEvent: (event) => event.type === 'message' && heard.push(event.message),
 *  });
 *  await romeo.send({ user: 'romeo' }, 'A note to myself');
 *  await romeo.close();
 *  heard; // ['A note to myself'] */
export function createHubClient<Message = unknown, Status = string, Reply = void>(
  options: HubClientOptions<Message, Status>,
): HubClient<Message, Status, Reply> {
  const { connect, onEvent, onError = console.error, storage, retryDelay = backOff } = options;
  const clock = options.clock ?? (globalThis as unknown as HubClock);
  const state: Progress = {
    client: newId(),
    earlier: [],
    attempt: 0,
    user: null,
    connection: null,
    received: 0,
    seq: 0,
  };
  const seen = new Set<string>();
  /** `refused`: it waits for `reconnect`. `closing`: the program has closed it. `ending`: the hub has ended it, and
   *  owes the last answers. */
  let phase: 'running' | 'refused' | 'closing' | 'ending' | 'over' = 'running';
  let markClosed = (): void => {};
  const whenClosed = new Promise<void>((resolve) => (markClosed = resolve));
  let current: Attempt | undefined;
  let timer: unknown;
  let failures = 0;
  /** The sockets in a row that were welcome, and have ended without an answer to the requests on them. */
  let losses = 0;
  let isAckDue = false;
  /** The hub has named this page's user. Until then `state.user` is that of an earlier page. */
  let isUserKnown = false;
  /** It was closed without a connection, so nobody looks at its messages: they wait for the user's next client. */
  let isDeaf = false;
  /** What it has saved when its page went into the back-forward cache. */
  let cached: string | undefined;

  function attempt(work: () => void): boolean {
    try {
      work();
      return true;
    } catch (error) {
      onError(error);
      return false;
    }
  }

  const emit = (event: HubEvent<Message, Status>): void => void attempt(() => onEvent?.(event));

  const { outbox, enqueue, settle, giveUp, tellLater } = createOutbox(state, clock, transmit, onError);
  const { presence, rooms, joined, change, applyBatch, catchUp } = createView<Status>(() => state.user, emit);
  const { save, load } = createSaving({ state, outbox, seen, joined }, newId, () => tellLater('closed'));

  function setTimer(run: () => void, delayMs: number): void {
    if (timer !== undefined) clock.clearTimeout(timer);
    timer = delayMs > MAX_DELAY_MS ? undefined : clock.setTimeout(run, delayMs);
  }

  function write(frame: ClientFrame<Message, Status> | string): void {
    const text = typeof frame === 'string' ? frame : JSON.stringify(frame);
    if (!attempt(() => current?.socket?.send(text))) lose();
  }

  /** @returns whether the client was connected */
  function hangUp(): boolean {
    const { socket, terms, trial, delayedAck } = current ?? {};
    for (const each of [trial, delayedAck]) if (each !== undefined) clock.clearTimeout(each);
    current = undefined;
    setTimer(open, Infinity);
    attempt(() => socket?.close());
    return terms !== undefined;
  }

  function lose(): void {
    const [[seq, first] = []] = outbox;
    if (current?.inFlight.size && !current.isUseful) losses += 1;
    if (losses >= MOST_LOSSES && first && first.text.length > SUSPECT_LENGTH) {
      losses = 0;
      giveUp(seq ?? 0, 'invalid');
    }
    const wasConnected = hangUp();
    // With nothing left to send, a new connection only to end it would show the user online again.
    if (phase === 'ending' || (phase === 'closing' && outbox.size === 0)) return finish();
    if (phase !== 'over') setTimer(open, retryDelay(failures++));
    if (wasConnected) emit({ type: 'disconnected' });
  }

  function refuse(refusal: string): void {
    hangUp();
    if (phase === 'closing') return finish();
    phase = 'refused';
    emit({ type: 'disconnected', refusal });
  }

  function open(): void {
    const mine: Attempt = (current = { inFlight: new Set(), read: 0, reported: 0 });
    const hello = (): void => {
      if (!mine.isOpen || !mine.socket) return;
      const { client, connection, received } = state;
      const earlier = state.earlier.filter((each) => each !== client);
      state.earlier = [...earlier.slice(-15), client];
      const frame = { type: 'hello', client, attempt: ++state.attempt, connection, received, earlier, batches: true };
      write((mine.hello = JSON.stringify(frame)));
    };
    setTimer(lose, CONNECT_TIMEOUT_MS);
    dial(mine, connect, {
      isCurrent: () => current === mine,
      hello,
      receive: (text) => attempt(() => receive(mine, text)) || lose(),
      lose,
      refuse,
      onError,
    });
  }

  /** Writes the requests that the window has room for, and the goodbye when none is left. Those of an earlier page go
   *  first, since the hub orders only the requests of one client. */
  function transmit(): void {
    const mine = current;
    if (mine?.terms === undefined) return;
    if (phase === 'ending') return mine.inFlight.size > 0 ? undefined : sayEnd();
    let first: string | undefined;
    for (const [seq, request] of outbox) {
      const { text, client } = request;
      // After a loss, a request that the transport can't carry must not take the answers to the others with it.
      const window = losses > 0 ? 1 : mine.terms.window;
      if (text.length > mine.terms.maxLength) settle(seq, 'invalid');
      else if (current !== mine || mine.inFlight.size >= window || client !== (first ??= client)) return;
      else if (!mine.inFlight.has(seq)) {
        mine.inFlight.add(seq);
        request.isWritten = true;
        write(client === state.client ? text : `${text.slice(0, -1)},"client":"${client}"}`);
      }
    }
    if (phase === 'closing' && outbox.size === 0) write({ type: 'close', seq: ++state.seq });
  }

  function report(type: 'ack' | 'end'): void {
    isAckDue = false;
    if (current?.terms === undefined) return;
    const [oldest = state.seq + 1] = outbox.keys();
    write({ type, received: state.received, read: (current.reported = current.read), oldest });
  }

  function acknowledge(): void {
    if (!isAckDue) queueMicrotask(() => isAckDue && report('ack'));
    isAckDue = true;
  }

  /** The delay is partly random, so that the members of a room don't all answer at one moment. */
  function acknowledgeWithin(mine: Attempt, ms: number): void {
    mine.delayedAck ??= clock.setTimeout(() => {
      mine.delayedAck = undefined;
      acknowledge();
    }, jittered(ms));
  }

  function sayEnd(): void {
    report('end');
    finish();
  }

  /** Somebody else has logged in on this page, and must neither send nor see what the last user wrote. */
  function forgetUser(): void {
    for (const [seq, { end }] of outbox) if (end) giveUp(seq, 'closed');
    outbox.clear();
    for (const each of [seen, rooms, joined]) each.clear();
  }

  function welcome(mine: Attempt, terms: Welcome): void {
    const { user, connection, missed = [] } = terms;
    const resumed = connection === state.connection;
    if (!resumed) state.received = 0;
    if (state.user !== null && state.user !== user) forgetUser();
    Object.assign(state, { user, connection, earlier: [state.client] });
    isUserKnown = true;
    mine.terms = terms;
    if (failures > 0) mine.trial = clock.setTimeout(() => (failures = 0), STABLE_MS);
    expectPing(mine);
    transmit();
    if (current === mine) emit({ type: 'connected', user, connection, resumed });
    for (const room of missed) if (current === mine) change({ type: 'joined', room, user, missed: true });
  }

  const expectPing = ({ terms }: Attempt): void => terms && setTimer(lose, 2.5 * (terms.heartbeat ?? Infinity));

  function receive(mine: Attempt, text: string): void {
    const frame = JSON.parse(text) as ServerFrame<Message, Status>;
    const { type } = frame;
    // A ping may wait behind a backlog, so each frame shows that the socket lives.
    expectPing(mine);
    mine.read += text.length;
    const isReported = type === 'ping' || (type === 'done' && 'value' in frame);
    if (isReported || mine.read - mine.reported > REPORT_LENGTH) acknowledge();
    if (type === 'done' || type === 'ping' || (type === 'state' && outbox.size === 0)) {
      losses = 0;
      mine.isUseful = true;
    }
    if (frame.type === 'message') {
      if (frame.ackWithin) acknowledgeWithin(mine, frame.ackWithin);
      else acknowledge();
      delete frame.ackWithin;
      if (isDeaf) return;
      state.received += 1;
      if (seen.has(frame.id)) return;
      seen.add(frame.id);
      if (seen.size > 2 * (mine.terms?.queueLimit ?? 0)) seen.delete(seen.values().next().value ?? '');
      emit(frame);
    } else if (frame.type === 'done') {
      mine.inFlight.delete(frame.seq);
      settle(frame.seq, frame.error, frame.value);
      transmit();
    } else if (frame.type === 'end') {
      if (frame.refusal !== undefined) return refuse(frame.refusal);
      phase = 'ending';
      if (mine.inFlight.size === 0) sayEnd();
    } else if (frame.type === 'volatile') emit({ ...frame, type: 'message', volatile: true });
    else if (frame.type === 'welcome') welcome(mine, frame);
    else if (frame.type === 'state') catchUp(frame);
    else if (frame.type === 'members' || frame.type === 'statuses') applyBatch(frame);
    else if (frame.type === 'prompt' && mine.hello) write(mine.hello);
    else if ('user' in frame) change(frame);
  }

  function halt(): void {
    phase = 'over';
    hangUp();
    listen('removeEventListener');
  }

  function finish(): void {
    if (phase === 'over') return;
    halt();
    for (const seq of outbox.keys()) giveUp(seq, 'closed');
    for (const room of rooms.keys()) change({ type: 'left', room, user: state.user ?? '' });
    presence.clear();
    emit({ type: 'closed' });
    markClosed();
  }

  /** A text that stayed in the storage would outlive this page's progress. */
  function take(): string | null | undefined {
    const text = storage?.getItem(STORAGE_KEY);
    storage?.removeItem(STORAGE_KEY);
    return text;
  }

  const request = (command: object, given: HubSendOptions = {}): Promise<never> =>
    phase === 'running' || phase === 'refused' ? enqueue(command, given) : Promise.reject(failure('closed'));

  function send(to: HubAddress | 'server', message: Message, given?: HubSendOptions): Promise<never> {
    const since = joined.has((to as { room: string } | null)?.room ?? '') && (current?.terms ? state.attempt : 0);
    if (!given?.volatile) return request({ type: 'send', to, message, ...(since !== false && { since }) }, given);
    return new Promise((resolve) => {
      const text = textOf({ type: 'volatile', to, message });
      if (text.length > (current?.terms?.maxLength ?? Infinity)) throw failure('invalid');
      if (phase === 'running' && current?.terms) write(text);
      resolve(undefined as never);
    });
  }

  /** A page in the back-forward cache saves too: the next page of its tab goes on for it. */
  function onPageHide({ persisted }: { readonly persisted: boolean }): void {
    // Only this page's own requests have promises. They must not be stored as those of the earlier page's user.
    report('ack');
    const text = (cached = save(({ end }) => isUserKnown || !end));
    attempt(() => storage?.setItem(STORAGE_KEY, text));
    if (!persisted) halt();
    else if (hangUp()) emit({ type: 'disconnected' });
  }

  /** The page is back, and goes on from what the last page of its tab has saved. */
  function onPageShow(): void {
    if (cached === undefined) return;
    const [own, text] = [cached, take() ?? cached];
    cached = undefined;
    attempt(() => {
      if (text !== own && !(isUserKnown && (JSON.parse(text) as Saved).user === state.user)) {
        forgetUser();
        isUserKnown = false;
      }
      load(text, false);
    });
    if (phase !== 'refused') reconnect();
  }

  function listen(method: 'addEventListener' | 'removeEventListener'): void {
    const page = globalThis as Partial<Record<typeof method, (type: string, listener: typeof onPageHide) => void>>;
    if (storage === undefined) return;
    page[method]?.('pageshow', onPageShow);
    page[method]?.('pagehide', onPageHide);
  }

  function reconnect(): void {
    if (phase === 'refused') phase = 'running';
    if (current !== undefined) lose();
    if (phase !== 'over' && current === undefined) open();
  }

  const stored = take();
  if (options.restore) load(options.restore, true);
  else if (stored) attempt(() => load(stored, false));
  listen('addEventListener');
  open();

  return {
    presence,
    rooms,
    send,
    setStatus: (status) => request({ type: 'status', status }),
    join(room) {
      joined.add(room);
      return request({ type: 'join', room });
    },
    leave(room) {
      joined.delete(room);
      return request({ type: 'leave', room });
    },
    close() {
      if (phase === 'refused') finish();
      if (phase !== 'running') return phase === 'over' ? Promise.resolve() : whenClosed;
      phase = 'closing';
      isDeaf = current?.terms === undefined;
      if (outbox.size === 0 && (current === undefined || state.earlier.length === 0)) finish();
      else transmit();
      return whenClosed;
    },
    reconnect,
    stop() {
      report('ack');
      const text = save(() => true);
      halt();
      return text;
    },
  };
}
