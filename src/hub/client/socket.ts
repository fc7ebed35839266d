/** One attempt to connect: it opens the socket, and passes on what happens there until the client has moved on.
 *  Not here: the frames, and the next attempt (../client.ts). @module */
import type { HubLink, HubSocket, Welcome } from '../protocol.ts';
import type { HubClientError, HubClientOptions } from './api.ts';

/** One socket. */
export interface Attempt {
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

/** What a socket reports to. */
interface Owner {
  /** Whether this is still the client's attempt. */
  readonly isCurrent: () => boolean;
  /** Called when the socket is made and when it opens, which may come in either order. */
  readonly hello: () => void;
  readonly receive: (text: string) => unknown;
  readonly lose: () => void;
  readonly refuse: (refusal: string) => void;
  readonly onError: (error: unknown) => void;
}

function webSocket(url: string, { opened, receive, closed }: HubLink & { readonly opened: () => void }): HubSocket {
  const socket = new WebSocket(url);
  socket.onopen = opened;
  socket.onmessage = ({ data }) => receive(String(data));
  socket.onclose = socket.onerror = closed;
  return socket;
}

/** Opens the socket of an attempt. */
export function dial(mine: Attempt, connect: HubClientOptions<never, never>['connect'], owner: Owner): void {
  const { isCurrent, hello, receive, lose, refuse, onError } = owner;
  const ifCurrent = (work: () => unknown): void => void (isCurrent() && work());
  const link = {
    // In a microtask, because `connect` may call this before it has returned the socket.
    opened: () =>
      queueMicrotask(() => {
        mine.isOpen = true;
        ifCurrent(hello);
      }),
    receive: (text: string) => ifCurrent(() => receive(text)),
    closed: () => ifCurrent(lose),
  };
  const use = (made: HubSocket | string): void => {
    if (!isCurrent()) return void (typeof made === 'string' || made.close());
    mine.socket = typeof made === 'string' ? webSocket(made, link) : made;
    hello();
  };
  const fail = (error: Partial<HubClientError> | undefined): void => {
    if (error?.code === 'forbidden') return ifCurrent(() => refuse(String(error.message)));
    onError(error);
    link.closed();
  };
  try {
    const made = typeof connect === 'string' ? connect : connect(link);
    if (typeof made === 'object' && 'then' in made) made.then(use).catch(fail);
    else use(made);
  } catch (error) {
    // The program has no client yet that its handlers could use.
    queueMicrotask(() => fail(error as Error));
  }
}
