/** `waystate/client`: the client of a hub, for browsers and Node. It reconnects, resends what the hub has not
 *  confirmed, and drops duplicates. It imports nothing at run time, so a page can load the file as it is.
 *  @module waystate/client */
import type { HubClock } from './platform.ts';
import type {
  ClientFrame,
  Command,
  HubAddress,
  HubChange,
  HubErrorCode,
  HubLink,
  HubMessage,
  HubSender,
  HubSocket,
  Overview,
  ServerFrame,
  Welcome,
} from './protocol.ts';

/** What a client tells its program. `connected` with `resumed: false` begins a new connection: the user may have left
 *  her rooms meanwhile. `closed` is the last event. */
export type HubEvent<Message, Status> =
  | HubMessage<Message>
  | HubChange<Status>
  | ({ readonly type: 'connected'; readonly resumed: boolean } & HubSender)
  | { readonly type: 'disconnected' | 'closed' };

/** How a client behaves. */
export interface HubClientOptions<Message, Status> {
  /** The URL of a WebSocket, or a function that opens a socket of any other kind and reports to the link. */
  readonly connect: string | ((link: HubLink & { readonly opened: () => void }) => HubSocket);
  /** Gets each event. A message counts as received when this returns. It may call the client. */
  readonly onEvent?: ((event: HubEvent<Message, Status>) => void) | undefined;
  /** Gets the errors of `onEvent`, `connect` and sockets. Default: `console.error`. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** Pass `sessionStorage`, and a page that is reloaded continues its connection. For one client on a page. The
   *  requests of a page that never connected end with it, because their user is unknown. */
  readonly storage?:
    | { getItem(key: string): string | null; setItem(key: string, text: string): void; removeItem(key: string): void }
    | undefined;
  /** What `stop` of an earlier client returned. Use it once. If that client has requests and never connected, use it
   *  only for the same user. */
  readonly restore?: string | undefined;
  /** Milliseconds until the next attempt to connect; `Infinity`: only on `reconnect`. Default: doubles from 100 to
   *  5,000, less up to half at random. */
  readonly retryDelay?: ((failures: number) => number) | undefined;
  /** Default: real time. */
  readonly clock?: Omit<HubClock, 'now'> | undefined;
}

/** The client of a hub. Requests are carried out once and in order, whatever happens to sockets. Each promise resolves
 *  when the hub has done so, or rejects with an error that has a `code` ({@link HubErrorCode}). */
export interface HubClient<Message, Status> {
  /** The status of each user who shows one. */
  readonly presence: ReadonlyMap<string, Status>;
  /** The rooms of this user, each with its visible members. */
  readonly rooms: ReadonlyMap<string, ReadonlySet<string>>;
  /** Sends a message, which must be JSON. Resolves when the hub has stored it. */
  send(to: HubAddress | 'server', message: Message): Promise<void>;
  /** Sets the user's status, for all her clients. `null` hides her; messages still arrive. */
  setStatus(status: Status | null): Promise<void>;
  /** Joins a room, for all clients of the user. */
  join(room: string): Promise<void>;
  /** Leaves a room, for all clients of the user. */
  leave(room: string): Promise<void>;
  /** Ends the connection once the earlier requests are answered. Resolves after the event `closed`. */
  close(): Promise<void>;
  /** Drops the socket, if there is one, and connects now. */
  reconnect(): void;
  /** Stops without ending the connection, and returns the text for `restore`. Unanswered requests pass to the client
   *  that is restored, and their promises never settle. */
  stop(): string;
}

/** What outlives a page. */
interface Saved {
  client: string;
  attempt: number;
  user: string | null;
  connection: string | null;
  received: number;
  seq: number;
  /** The frames of the unanswered requests, by their numbers. */
  outbox: [seq: number, text: string][];
  /** The ids of the latest messages. */
  seen: string[];
}

const STORAGE_KEY = 'waystate-client';
const MAX_OUTBOX = 1_000;
const CONNECT_TIMEOUT_MS = 20_000;
/** The longest delay that the platform's timers take. */
const MAX_DELAY_MS = 2 ** 31 - 1;

const failure = (code: HubErrorCode): Error => Object.assign(new Error(`The request failed: ${code}`), { code });
const backOff = (failures: number): number => Math.min(5_000, 100 * 2 ** failures) * (1 - Math.random() / 2);

function webSocket(url: string, { opened, receive, closed }: HubLink & { readonly opened: () => void }): HubSocket {
  const socket = new WebSocket(url);
  socket.onopen = opened;
  socket.onmessage = ({ data }) => receive(String(data));
  socket.onclose = socket.onerror = closed;
  return socket;
}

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
export function createHubClient<Message = unknown, Status = string>(
  options: HubClientOptions<Message, Status>,
): HubClient<Message, Status> {
  const { connect, onEvent, onError = console.error, storage, retryDelay = backOff } = options;
  const clock = options.clock ?? (globalThis as unknown as HubClock);
  const restored = options.restore ?? storage?.getItem(STORAGE_KEY);
  // A duplicated tab gets a copy of the storage, and must not take over this client's connection.
  storage?.removeItem(STORAGE_KEY);
  const client = crypto.getRandomValues(new Uint32Array(3)).join('-');
  const fresh: Saved = { client, attempt: 0, user: null, connection: null, received: 0, seq: 0, outbox: [], seen: [] };
  const state = restored ? (JSON.parse(restored) as Saved) : fresh;
  // Stored requests without a user would be sent in the name of whoever logs in next.
  const outbox = new Map(state.user === null && !options.restore ? [] : state.outbox);
  const seen = new Set(state.seen);
  const promises = new Map<number, (error?: HubErrorCode) => void>();
  const presence = new Map<string, Status>();
  const rooms = new Map<string, Set<string>>();
  let phase: 'running' | 'closing' | 'over' = 'running';
  let markClosed = (): void => {};
  const whenClosed = new Promise<void>((resolve) => (markClosed = resolve));
  /** The current socket: the hub's terms once it is welcome, and the numbers of the requests in flight on it. */
  let current: { socket?: HubSocket; terms?: Welcome; readonly inFlight: Set<number> } | undefined;
  let timer: unknown;
  let failures = 0;
  let isAckDue = false;
  /** The hub has named this page's user. Until then `state.user` is that of an earlier page. */
  let isUserKnown = false;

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

  function setTimer(run: () => void, delayMs: number): void {
    if (timer !== undefined) clock.clearTimeout(timer);
    timer = delayMs > MAX_DELAY_MS ? undefined : clock.setTimeout(run, delayMs);
  }

  function write(frame: ClientFrame<Message, Status> | string): void {
    const text = typeof frame === 'string' ? frame : JSON.stringify(frame);
    if (!attempt(() => current?.socket?.send(text))) lose();
  }

  function hangUp(): void {
    const socket = current?.socket;
    current = undefined;
    setTimer(open, Infinity);
    attempt(() => socket?.close());
  }

  function lose(): void {
    const wasConnected = current?.terms !== undefined;
    hangUp();
    // With nothing left to send, a new connection only to end it would show the user online again.
    if (phase === 'closing' && outbox.size === 0) return finish();
    if (phase !== 'over') setTimer(open, retryDelay(failures++));
    if (wasConnected) emit({ type: 'disconnected' });
  }

  function open(): void {
    const mine: NonNullable<typeof current> = (current = { inFlight: new Set() });
    const ifCurrent = (work: () => void): void => void (current === mine && work());
    const hello = (): void => {
      const { client, connection, received } = state;
      write({ type: 'hello', client, attempt: ++state.attempt, connection, received });
    };
    const link = {
      // In a microtask, because `connect` may call this before it has returned the socket.
      opened: () => queueMicrotask(() => ifCurrent(hello)),
      receive: (text: string) =>
        ifCurrent(() => attempt(() => handle(JSON.parse(text) as ServerFrame<Message, Status>)) || lose()),
      closed: () => ifCurrent(lose),
    };
    setTimer(lose, CONNECT_TIMEOUT_MS);
    if (!attempt(() => (mine.socket = typeof connect === 'string' ? webSocket(connect, link) : connect(link)))) lose();
  }

  /** Writes the requests that the window has room for, and the goodbye when none is left. */
  function transmit(): void {
    const mine = current;
    if (mine?.terms === undefined) return;
    for (const [seq, text] of outbox) {
      if (current !== mine || mine.inFlight.size >= mine.terms.window) return;
      if (mine.inFlight.has(seq)) continue;
      if (text.length > mine.terms.maxLength) settle(seq, 'invalid');
      else if (mine.inFlight.add(seq)) write(text);
    }
    if (phase === 'closing' && outbox.size === 0) write({ type: 'close', seq: ++state.seq });
  }

  function settle(seq: number, error?: HubErrorCode): void {
    outbox.delete(seq);
    current?.inFlight.delete(seq);
    promises.get(seq)?.(error);
    promises.delete(seq);
  }

  function acknowledge(): void {
    if (isAckDue && current?.terms !== undefined) write({ type: 'ack', received: state.received });
    isAckDue = false;
  }

  function change(event: HubChange<Status>): void {
    if (event.type === 'presence') {
      if (event.status === null) presence.delete(event.user);
      else presence.set(event.user, event.status);
    } else if (event.type === 'joined') rooms.set(event.room, (rooms.get(event.room) ?? new Set()).add(event.user));
    else if (event.user === state.user) rooms.delete(event.room);
    else rooms.get(event.room)?.delete(event.user);
    emit(event);
  }

  /** Reports the difference between what the client has and an overview. */
  function catchUp(overview: Omit<Overview<Status>, 'type'>): void {
    const statuses = new Map(overview.presence);
    for (const user of new Set([...presence.keys(), ...statuses.keys()])) {
      const status = statuses.get(user) ?? null;
      if (JSON.stringify(status) !== JSON.stringify(presence.get(user) ?? null))
        change({ type: 'presence', user, status });
    }
    const members = new Map(overview.rooms.map(([room, users]) => [room, new Set(users)]));
    for (const [room, users] of rooms) {
      const gone = members.has(room) ? [...users].filter((user) => !members.get(room)?.has(user)) : [state.user ?? ''];
      for (const user of gone) change({ type: 'left', room, user });
    }
    for (const [room, users] of members) {
      for (const user of users) if (!rooms.get(room)?.has(user)) change({ type: 'joined', room, user });
    }
  }

  function welcome(terms: Welcome): void {
    const { user, connection } = terms;
    const resumed = connection === state.connection;
    if (!resumed) state.received = 0;
    // Somebody else has logged in on this page, and must not send what the last user wrote.
    if (state.user !== null && state.user !== user) {
      for (const seq of outbox.keys()) settle(seq, 'closed');
      seen.clear();
      rooms.clear();
    }
    Object.assign(state, { user, connection });
    isUserKnown = true;
    Object.assign(current ?? {}, { terms });
    failures = 0;
    expectPing();
    transmit();
    if (current?.terms === terms) emit({ type: 'connected', user, connection, resumed });
  }

  const expectPing = (): void => setTimer(lose, 2.5 * (current?.terms?.heartbeat ?? Infinity));

  function handle(frame: ServerFrame<Message, Status>): void {
    if (frame.type === 'message' || frame.type === 'ping') {
      if (!isAckDue) queueMicrotask(acknowledge);
      isAckDue = true;
      if (frame.type !== 'message') return expectPing();
      state.received += 1;
      if (seen.has(frame.id)) return;
      seen.add(frame.id);
      if (seen.size > 2 * (current?.terms?.queueLimit ?? 0)) seen.delete(seen.values().next().value ?? '');
      emit(frame);
    } else if (frame.type === 'done') {
      settle(frame.seq, frame.error);
      transmit();
    } else if (frame.type === 'end') {
      write({ type: 'end', received: state.received });
      finish();
    } else if (frame.type === 'welcome') welcome(frame);
    else if (frame.type === 'state') catchUp(frame);
    else if ('user' in frame) change(frame);
  }

  function halt(): void {
    phase = 'over';
    hangUp();
    page.removeEventListener?.('pagehide', onPageHide);
  }

  function finish(): void {
    if (phase === 'over') return;
    halt();
    for (const seq of outbox.keys()) settle(seq, 'closed');
    for (const room of rooms.keys()) change({ type: 'left', room, user: state.user ?? '' });
    presence.clear();
    emit({ type: 'closed' });
    markClosed();
  }

  function stop(): string {
    acknowledge();
    halt();
    return JSON.stringify({ ...state, outbox: [...outbox], seen: [...seen] });
  }

  const request = (command: Command<Message, Status>): Promise<void> =>
    new Promise((resolve, reject) => {
      if (phase !== 'running') throw failure('closed');
      if (outbox.size >= MAX_OUTBOX) throw failure('full');
      const seq = ++state.seq;
      try {
        outbox.set(seq, JSON.stringify({ ...command, seq }));
      } catch {
        throw failure('invalid');
      }
      promises.set(seq, (error) => (error === undefined ? resolve() : reject(failure(error))));
      transmit();
    });

  /** A page that goes into the back-forward cache keeps its client. */
  function onPageHide({ persisted }: { readonly persisted: boolean }): void {
    if (persisted) return;
    // Only this page's own requests have promises. They must not be stored as those of the earlier page's user.
    if (!isUserKnown) for (const seq of promises.keys()) outbox.delete(seq);
    storage?.setItem(STORAGE_KEY, stop());
  }
  type Listen = (type: string, listener: typeof onPageHide) => void;
  const page = globalThis as { addEventListener?: Listen; removeEventListener?: Listen };
  if (storage !== undefined) page.addEventListener?.('pagehide', onPageHide);
  open();

  return {
    presence,
    rooms,
    send: (to, message) => request({ type: 'send', to, message }),
    setStatus: (status) => request({ type: 'status', status }),
    join: (room) => request({ type: 'join', room }),
    leave: (room) => request({ type: 'leave', room }),
    close() {
      if (phase !== 'running') return phase === 'closing' ? whenClosed : Promise.resolve();
      phase = 'closing';
      if (current === undefined && outbox.size === 0) finish();
      else transmit();
      return whenClosed;
    },
    reconnect() {
      if (current !== undefined) lose();
      if (phase !== 'over' && current === undefined) open();
    },
    stop,
  };
}
