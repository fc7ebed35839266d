/** The types of `waystate/guarantees`. They show only a part of the simulation, so that the rest can change. @module */
import type { Scheduler } from 'fast-check';
import type { Element } from 'ltx';
import type { CoreExtension } from '../../src/core/kernel/async-extension.ts';
import type { Store } from '../../src/core/store/store.ts';

/** What you add to both simulated servers. */
export interface SimulatedParts {
  /** Extensions, as for `createServer`. If they keep state, give a function: it is called at each start of a server. */
  readonly extensions?: readonly CoreExtension[] | (() => readonly CoreExtension[]);
  /** The files of plugins, as for `createServer`; a relative path begins at the working directory. Each simulated
   *  process loads them anew, calls their `start`, and stops them. Their `authenticator` is not run. */
  readonly plugins?: readonly string[];
  /** Opens an empty store. It is called for each server of each history, and the store is closed afterwards. It may
   *  do real I/O, during which simulated time stands still. */
  readonly store?: (domain: string) => Store | Promise<Store>;
  /** Makes the servers wrong: each stanza that one sends is replaced by those that this returns. */
  readonly tamper?: (xml: string) => readonly string[];
}

/** How a client differs from one that has TLS, PLAIN and no extension. A `slow` one reads 10 kB a second, and
 *  waits before each act. One that `halfCloses` shuts down its side of the socket behind its closing tag. An
 *  `unnamed` one gets a new resourcepart from the server at each login. A `deaf` one asks for a session some time
 *  after its binding, and reads nothing before the answer, like Strophe.js. */
export type ClientTrait =
  'acknowledges' | 'resumes' | 'slow' | 'halfCloses' | 'carbons' | 'sasl2' | 'unnamed' | 'deaf' | 'websocket';

/** The options of {@link startServers}. */
export interface SimulatedServersOptions extends SimulatedParts {
  /** Decides the order of packets, of the store's answers, and of the acts of different clients. */
  readonly scheduler?: Scheduler;
  /** By full JID, how a client differs from the plainest one. */
  readonly traits?: Readonly<Record<string, readonly ClientTrait[]>>;
  /** The bare JIDs of rooms that exist from the start, open and persistent, such as `hall@rooms.mantua.test`. */
  readonly rooms?: readonly string[];
}

/** A client that sends no presence by itself. Its acts are queued, and carried out while the servers settle. */
export interface SimulatedClient {
  readonly jid: string;
  /** All stanzas that it has read, session by session. */
  readonly read: readonly Element[];
  /** Logs in or resumes, unless it is connected. Each other act does that first, too. */
  logIn(): void;
  /** Sends a stanza.
   *  @param does what a story calls this action, such as `blocks Romeo` */
  send(xml: string, does?: string): void;
  /** Sends the closing tag, and reads on until the server has hung up. */
  close(): void;
  /** Binds its full JID anew over a second connection. */
  replace(): void;
  /** Loses its connection. Only for a client that `resumes`. */
  disconnect(): void;
}

/** Two servers with their clients. Dispose of them with `await using`. */
export interface SimulatedServers extends AsyncDisposable {
  readonly clients: readonly SimulatedClient[];
  /** @throws Error for a full JID that {@link startServers} was not given */
  client(jid: string): SimulatedClient;
  /** Runs until each client has done what it was told, and nothing is under way. Time is simulated.
   *  @throws (rejects) Error if a client waits in vain for a login, an answer or the end of its stream; an
   *    Error named `NotChecked` if a plugin can't be run */
  settle(): Promise<void>;
}

/** What four clients are like, and what they do. Take it from {@link clientHistories}; you may leave out steps. */
export interface ClientHistory {
  /** By full JID. */
  readonly traits: Readonly<Record<string, readonly string[]>>;
  /** Pairs of bare JIDs. The first user has a subscription to the presence of the second from the start. */
  readonly contacts?: readonly (readonly [subscriber: string, user: string])[];
  /** The steps of one round race with each other. Between two rounds everything comes to rest. A step `does`
   *  `message`, `available`, `join` or `close`, for example. Later releases may add kinds. */
  readonly rounds: readonly (readonly { readonly by: string; readonly does: string }[])[];
}

/** What the clients have sent and read, at a time when nothing is under way. */
export interface PlayedHistory {
  /** The messages to users. `by` is the sending client, and `user` the bare JID of the recipient. */
  readonly messages: readonly {
    readonly id: string;
    readonly by: string;
    readonly user: string;
    readonly stanza: Element;
  }[];
  /** One for each login. `client` is the name in the history, and `jid` the address that the server has bound. */
  readonly sessions: readonly {
    readonly client: string;
    readonly jid: string;
    readonly user: string;
    readonly read: readonly Element[];
    readonly hasClosingTag: boolean;
  }[];
}

/** The options of {@link playHistory}. */
export interface PlayHistoryOptions extends Omit<SimulatedServersOptions, 'traits' | 'rooms'> {
  /** Called after each round. Put your assertions here, and a story ends at the first round that fails. */
  readonly atRest?: (played: PlayedHistory) => void;
}

/** On which servers, and how long, a guarantee is checked. */
export interface GuaranteeOptions extends SimulatedParts {
  /** The same seed plays the same histories; 1 unless given. */
  readonly seed?: number;
  /** Plays only the shrunk history of a failure. Give it with the `seed`, both as that failure has printed them. */
  readonly path?: string;
  /** The number of random histories; 30 unless given. */
  readonly runs?: number;
}

/** One of the two guarantees. */
export interface Guarantee {
  readonly statement: string;
  /** Checks it over random histories, each of which draws its deployment. The first guarantee begins with a sweep:
   *  each kind of message to each state of presence. A failure is shrunk, and its trace is saved in `traces/`. Under
   *  vitest, a pass prints what was judged.
   *  @returns how many obligations of each kind were judged
   *  @throws (rejects) Error with the story of a failure, or if too little was judged; an Error named `NotChecked` if
   *    a part of a plugin can't be run; TypeError or RangeError for a wrong option */
  readonly check: (options?: GuaranteeOptions) => Promise<Readonly<Record<string, number>>>;
}
