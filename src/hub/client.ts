/** `waystate/client`: the client of a hub, for browsers and Node. It reconnects, resends what the hub has not
 *  confirmed, and drops duplicates. It imports nothing at run time, so a page can load the file as it is.
 *  @module waystate/client */
import type { HubClock } from './platform.ts';
import type {
  Batch,
  ClientFrame,
  HubAddress,
  HubChange,
  HubErrorCode,
  HubInput,
  HubJson,
  HubLink,
  HubMessage,
  HubReply,
  HubRequest,
  HubSender,
  HubSocket,
  Overview,
  ServerFrame,
  Welcome,
} from './protocol.ts';

/** What a client tells its program. `connected` with `resumed: false` begins a new connection: the user may have left
 *  her rooms meanwhile. `disconnected` with a `refusal` says why the client is not let in; it then waits for
 *  `reconnect`. `closed` is the last event. */
export type HubEvent<Message, Status> =
  | HubMessage<Message>
  | HubChange<Status>
  | ({ readonly type: 'connected'; readonly resumed: boolean } & HubSender)
  | { readonly type: 'disconnected' | 'closed'; readonly refusal?: string };

/** The error with which a request rejects. */
export interface HubClientError extends Error {
  /** `timeout` and `aborted` come only with the options of a send. */
  readonly code: HubErrorCode | 'timeout' | 'aborted';
  /** The request was written, and the client has stopped waiting for its answer: the hub may have carried it out. */
  readonly uncertain: boolean;
  /** The `data` of the `HubError` that the server's program has thrown. */
  readonly data?: unknown;
  /** For `onError`: the request of an earlier page, whose promise has gone with that page. */
  readonly request?: HubRequest<unknown, unknown>;
}

/** How a message is sent. One that times out or is aborted is not sent again. */
export interface HubSendOptions {
  /** Milliseconds after which the promise rejects with `timeout`. Default: none. */
  readonly timeout?: number | undefined;
  /** Makes the promise reject with `aborted`. */
  readonly signal?: AbortSignal | undefined;
  /** Writes it once if the client is connected, and resolves at once. Only those who have a socket get it. */
  readonly volatile?: boolean | undefined;
}

/** How a client behaves. */
export interface HubClientOptions<Message, Status> {
  /** The URL of a WebSocket, or a function that is called for each attempt and may be asynchronous. It returns a URL,
   *  or opens a socket of any other kind that reports to the link. If it throws, the client tries again; an error with
   *  the `code` `forbidden` is a refusal. */
  readonly connect:
    string | ((link: HubLink & { readonly opened: () => void }) => HubSocket | string | Promise<HubSocket | string>);
  /** Gets each event. A message counts as received when this returns. It may call the client. */
  readonly onEvent?: ((event: HubEvent<Message, Status>) => void) | undefined;
  /** Gets the errors of `onEvent`, `connect` and sockets, and a {@link HubClientError} for each request of an earlier
   *  page that fails. Default: `console.error`. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Pass `sessionStorage`, and the next page of the tab continues this one's connection. For one client on a page.
   *  The requests of a page that never connected end with it, because their user is unknown; the next page's
   *  `onError` gets `closed` for each, without the request. */
  readonly storage?:
    | { getItem(key: string): string | null; setItem(key: string, text: string): void; removeItem(key: string): void }
    | undefined;
  /** What `stop` of an earlier client returned. If that client has requests and never connected, use it only for
   *  the same user. */
  readonly restore?: string | undefined;
  /** Milliseconds until the next attempt to connect; `Infinity`: only on `reconnect`. Default: doubles from 100 to
   *  5,000, less up to half at random. `failures` counts the sockets since one that has lasted for three seconds. */
  readonly retryDelay?: ((failures: number) => number) | undefined;
  /** Default: real time. */
  readonly clock?: Omit<HubClock, 'now'> | undefined;
}

/** The client of a hub. Requests are carried out once and in order, whatever happens to sockets. Each promise resolves
 *  when the hub has done so, or rejects with a {@link HubClientError}. */
export interface HubClient<Message, Status, Reply = void> {
  /** The status of each user who shows one. */
  readonly presence: ReadonlyMap<string, Status>;
  /** The rooms of this user, each with its members who are connected and not hidden. */
  readonly rooms: ReadonlyMap<string, ReadonlySet<string>>;
  /** Sends a message, which must be JSON, to the server's `onMessage`. Resolves with its reply, if any. */
  send(to: 'server', message: Message, options?: HubSendOptions): Promise<Reply>;
  /** Sends a message, which must be JSON. Resolves when the hub has stored it. */
  send(to: HubAddress | 'server', message: Message, options?: HubSendOptions): Promise<void>;
  /** Sets the user's status, for all her clients. `null` hides her; messages still arrive. */
  setStatus(status: Status | null): Promise<void>;
  /** Joins a room, for all clients of the user. */
  join(room: string): Promise<void>;
  /** Leaves a room, for all clients of the user. */
  leave(room: string): Promise<void>;
  /** Ends the connection once the earlier requests are answered. Resolves after the event `closed`. A client that
   *  is not connected at that moment takes no more messages. */
  close(): Promise<void>;
  /** Drops the socket, if there is one, and connects now. */
  reconnect(): void;
  /** Stops without ending the connection, and returns the text for `restore`. Unanswered requests pass to the client
   *  that is restored, and their promises never settle. */
  stop(): string;
}

/** What outlives a page. */
interface Saved {
  /** Each page has an id of its own, since two may start from copies of one text. */
  client: string;
  /** The clients that may have the connection: the last that was welcome, and those that have asked for it since. */
  earlier: string[];
  attempt: number;
  user: string | null;
  connection: string | null;
  received: number;
  seq: number;
  /** The frames of the unanswered requests, by their numbers, each with the client that has made it. */
  outbox: [seq: number, text: string, client?: string][];
  /** The ids of the latest messages. */
  seen: string[];
  /** The rooms that the user is in, or has asked for. */
  joined?: string[];
  /** How many requests have ended with the page. */
  dropped?: number;
}

/** A request without an answer. */
interface Pending {
  readonly text: string;
  readonly client: string;
  /** The hub may have it. An earlier page is taken to have written its requests. */
  isWritten?: boolean;
  /** Settles its promise, if this page has made it. */
  readonly end?: (error: HubClientError['code'] | undefined, value: unknown, isUncertain: boolean) => void;
}

/** One socket. */
interface Attempt {
  socket?: HubSocket;
  isOpen?: boolean;
  /** The hub's terms, once the client is welcome. */
  terms?: Welcome;
  /** The numbers of the requests that were written to it, and have no answer. */
  readonly inFlight: Set<number>;
  /** The characters that were read from it, and how many of them the hub knows of. */
  read: number;
  reported: number;
  /** It has carried an answer or a ping. */
  isUseful?: boolean;
  /** Its first frame, which the hub may ask for again. */
  hello?: string;
  /** Runs from the welcome until the socket counts as a success. */
  trial?: unknown;
  /** Runs while an acknowledgement is delayed. */
  delayedAck?: unknown;
}

const STORAGE_KEY = 'waystate-client';
const MAX_OUTBOX = 1_000;
const CONNECT_TIMEOUT_MS = 20_000;
/** A socket that closes sooner after its welcome counts as a failure, whatever it has carried. */
const STABLE_MS = 3_000;
/** The longest delay that the platform's timers take. */
const MAX_DELAY_MS = 2 ** 31 - 1;
/** The hub is told after so many characters that the client still reads. */
const REPORT_LENGTH = 16_000;
/** A request of this length is given up when so many sockets in a row have closed on it: the transport has a limit. */
const [SUSPECT_LENGTH, MOST_LOSSES] = [1_000, 8];

const failure = (code: HubClientError['code'], more?: object): Error =>
  Object.assign(new Error(`The request failed: ${code}`), { code, uncertain: false }, more);
const jittered = (ms: number): number => ms * (1 - Math.random() / 2);
const backOff = (failures: number): number => jittered(Math.min(5_000, 100 * 2 ** failures));
const newId = (): string => crypto.getRandomValues(new Uint32Array(3)).join('-');

/** A replacer that throws for what JSON would turn into something else, such as an `ArrayBuffer`, a `Map` or `NaN`. */
function refuseLossy(_key: string, value: unknown): unknown {
  const kind = typeof value === 'object' && Object.prototype.toString.call(value).slice(8, -1);
  const isLossy = kind ? !/^(Object|Array|Null)$/.test(kind) : typeof value === 'number' && !Number.isFinite(value);
  if (isLossy) throw new TypeError(`JSON can't carry ${kind || String(value)}`);
  return value;
}

function textOf(frame: object): string {
  try {
    return JSON.stringify(frame, refuseLossy);
  } catch (cause) {
    throw failure('invalid', { cause });
  }
}

function webSocket(url: string, { opened, receive, closed }: HubLink & { readonly opened: () => void }): HubSocket {
  const socket = new WebSocket(url);
  socket.onopen = opened;
  socket.onmessage = ({ data }) => receive(String(data));
  socket.onclose = socket.onerror = closed;
  return socket;
}

/** Creates a client, which connects at once.
 *  @example
 *  const hub = createHub<string>({ edition: '0.8' });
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
  const state: Omit<Saved, 'outbox' | 'seen' | 'joined'> = {
    client: newId(),
    earlier: [],
    attempt: 0,
    user: null,
    connection: null,
    received: 0,
    seq: 0,
  };
  const outbox = new Map<number, Pending>();
  const seen = new Set<string>();
  const joined = new Set<string>();
  const presence = new Map<string, Status>();
  const rooms = new Map<string, Set<string>>();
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

  /** Reports the failure of an earlier page's request, outside the present step. */
  const tellLater = (...given: Parameters<typeof failure>): void => queueMicrotask(() => onError(failure(...given)));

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
    const ifCurrent = (work: () => unknown): void => void (current === mine && work());
    const hello = (): void => {
      if (!mine.isOpen || !mine.socket) return;
      const { client, connection, received } = state;
      const earlier = state.earlier.filter((each) => each !== client);
      state.earlier = [...earlier.slice(-15), client];
      const frame = { type: 'hello', client, attempt: ++state.attempt, connection, received, earlier, batches: true };
      write((mine.hello = JSON.stringify(frame)));
    };
    const link = {
      // In a microtask, because `connect` may call this before it has returned the socket.
      opened: () =>
        queueMicrotask(() => {
          mine.isOpen = true;
          ifCurrent(hello);
        }),
      receive: (text: string) => ifCurrent(() => attempt(() => receive(mine, text)) || lose()),
      closed: () => ifCurrent(lose),
    };
    const use = (made: HubSocket | string): void => {
      if (current !== mine) return void (typeof made === 'string' || made.close());
      mine.socket = typeof made === 'string' ? webSocket(made, link) : made;
      hello();
    };
    const fail = (error: Partial<HubClientError> | undefined): void => {
      if (error?.code === 'forbidden') return ifCurrent(() => refuse(String(error.message)));
      onError(error);
      link.closed();
    };
    setTimer(lose, CONNECT_TIMEOUT_MS);
    try {
      const made = typeof connect === 'string' ? connect : connect(link);
      if (typeof made === 'object' && 'then' in made) made.then(use).catch(fail);
      else use(made);
    } catch (error) {
      // The program has no client yet that its handlers could use.
      queueMicrotask(() => fail(error as Error));
    }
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

  function settle(seq: number, error?: HubClientError['code'], value?: unknown, isUncertain = false): void {
    const request = outbox.get(seq);
    outbox.delete(seq);
    if (request?.end) request.end(error, value, isUncertain);
    else if (request && error)
      tellLater(error, { uncertain: isUncertain, data: value, request: JSON.parse(request.text) as unknown });
  }

  /** Ends a request without the hub's answer. */
  const giveUp = (seq: number, error: HubClientError['code']): void =>
    settle(seq, error, undefined, outbox.get(seq)?.isWritten);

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

  function change(event: HubChange<Status>): void {
    if (event.type === 'presence') {
      if (event.status === null) presence.delete(event.user);
      else presence.set(event.user, event.status);
    } else if (event.type === 'joined') {
      if (!rooms.get(event.room)?.add(event.user)) rooms.set(event.room, new Set([event.user]));
      if (event.user === state.user) joined.add(event.room);
    } else if (event.user === state.user) {
      rooms.delete(event.room);
      joined.delete(event.room);
    } else rooms.get(event.room)?.delete(event.user);
    emit(event);
  }

  function showStatus(user: string, status: Status | null): void {
    if (JSON.stringify(status) !== JSON.stringify(presence.get(user) ?? null))
      change({ type: 'presence', user, status });
  }

  /** Reports what is new in a batch: an overview may have had some of it. */
  function applyBatch(batch: Batch<Status>): void {
    if (batch.type === 'statuses') {
      for (const [user, status] of batch.presence) if (user !== state.user) showStatus(user, status);
      return;
    }
    const { room } = batch;
    for (const type of ['left', 'joined'] as const) {
      for (const user of batch[type])
        if (user !== state.user && !rooms.get(room)?.has(user) === (type === 'joined')) change({ type, room, user });
    }
  }

  /** Reports the difference between what the client has and an overview. */
  function catchUp(overview: Omit<Overview<Status>, 'type'>): void {
    const statuses = new Map(overview.presence);
    for (const user of new Set([...presence.keys(), ...statuses.keys()])) showStatus(user, statuses.get(user) ?? null);
    const members = new Map(overview.rooms);
    for (const [room, users] of rooms) {
      const staying = new Set(members.get(room));
      const gone = members.has(room) ? [...users].filter((user) => !staying.has(user)) : [state.user ?? ''];
      for (const user of gone) change({ type: 'left', room, user });
    }
    for (const [room, users] of members) {
      for (const user of users) if (!rooms.get(room)?.has(user)) change({ type: 'joined', room, user });
    }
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

  function save(isSaved: (request: Pending) => boolean): string {
    report('ack');
    const requests = [...outbox].flatMap(([seq, each]) => (isSaved(each) ? [[seq, each.text, each.client]] : []));
    const dropped = outbox.size - requests.length;
    return JSON.stringify({ ...state, outbox: requests, seen: [...seen], joined: [...joined], dropped });
  }

  /** Continues the client that has saved a text.
   *  @param isOwn the text is known to be of this page's user */
  function load(text: string, isOwn: boolean): void {
    const { outbox: requests, seen: ids, joined: names = [], dropped = 0, ...saved } = JSON.parse(text) as Saved;
    // A page that is back from the cache still has its own requests.
    if (outbox.size === 0) for (let left = Math.min(dropped, MAX_OUTBOX); left > 0; left -= 1) tellLater('closed');
    // Requests without a user would be sent in the name of whoever logs in next.
    for (const [seq, text, client = saved.client] of saved.user === null && !isOwn ? [] : requests)
      if (!outbox.has(seq)) outbox.set(seq, { text, client, isWritten: true });
    for (const id of ids) seen.add(id);
    for (const room of names) joined.add(room);
    const seq = Math.max(saved.seq, state.seq);
    Object.assign(state, saved, { client: newId(), earlier: saved.earlier ?? [saved.client], seq });
  }

  /** A text that stayed in the storage would outlive this page's progress. */
  function take(): string | null | undefined {
    const text = storage?.getItem(STORAGE_KEY);
    storage?.removeItem(STORAGE_KEY);
    return text;
  }

  const request = (command: object, { timeout = Infinity, signal }: HubSendOptions = {}): Promise<never> =>
    new Promise((resolve, reject) => {
      if (phase !== 'running' && phase !== 'refused') throw failure('closed');
      if (signal?.aborted) throw failure('aborted');
      if (outbox.size >= MAX_OUTBOX) throw failure('full');
      const seq = ++state.seq;
      const text = textOf({ ...command, seq });
      const cancel = (code: 'aborted' | 'timeout') => (): void => {
        giveUp(seq, code);
        transmit();
      };
      const abort = cancel('aborted');
      const deadline = timeout <= MAX_DELAY_MS ? clock.setTimeout(cancel('timeout'), timeout) : undefined;
      signal?.addEventListener('abort', abort);
      const end: Pending['end'] = (error, value, uncertain) => {
        if (deadline !== undefined) clock.clearTimeout(deadline);
        signal?.removeEventListener('abort', abort);
        if (error === undefined) resolve(value as never);
        else reject(failure(error, { uncertain, data: value }));
      };
      outbox.set(seq, { text, client: state.client, end });
      transmit();
    });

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
      const text = save(() => true);
      halt();
      return text;
    },
  };
}

/** Makes one of the calls that the hub's `handlers` answer. It rejects as `send` does. */
export type HubCaller<Calls> = <Name extends keyof Calls & string>(
  name: Name,
  ...rest: undefined extends HubInput<Calls[Name]>
    ? [input?: HubInput<Calls[Name]>, options?: Omit<HubSendOptions, 'volatile'>]
    : [input: HubInput<Calls[Name]>, options?: Omit<HubSendOptions, 'volatile'>]
) => Promise<HubJson<HubReply<Calls[Name]>>>;

/** Gives a client calls whose replies are typed by their request. They keep their order with its other requests.
 *  @example
 *  interface Calls { length(text: string): number }
 *  const hub = createHub<string, string, Calls>({
 *    edition: '0.8',
 *    handlers: { length: (text) => String(text).length },
 *  });
 *  const romeo = createHubClient<string>({
 *    connect(link) {
 *      const { receive, closed } = hub.accept('romeo', { send: link.receive, close: link.closed });
 *      link.opened();
 *      return { send: receive, close: closed };
 *    },
 *  });
 *  await createHubCaller<Calls>(romeo)('length', 'Juliet'); // 6
 *  await romeo.close(); */
export function createHubCaller<Calls>(client: Pick<HubClient<never, unknown, unknown>, 'send'>): HubCaller<Calls> {
  return (call, ...[input, options]) => client.send('server', { call, input } as never, options) as Promise<never>;
}
