/** The server that `createServer` gives a program. Not here: how it is made (start.ts). @module */
import type { Element } from 'ltx';
import type { ServerSettings } from '../config/settings.ts';
import type { Reloaded } from '../server/reload.ts';
import type { ChatEvent, ChatEventType } from '../core/application/chat-event.ts';
import type { Observer } from '../core/kernel/observer.ts';
import type { ListenerKind } from '../runtime/listeners/listener.ts';
import type { Log } from '../runtime/log.ts';
import type { ServerAccounts } from './accounts.ts';
import type { ServerAdmin } from './admin-type.ts';
import type { ServerArchive } from './archive.ts';
import type { ServerContacts } from '../server/changes/contacts.ts';
import type { ServerEvents } from './events.ts';
import type { OutgoingMessage, SentMessage } from './messages.ts';
import type { ServerRooms } from './rooms.ts';

/** A server that runs inside a program. Its methods take a name without `@` for one of this server.
 *  @public */
export interface EmbeddedServer {
  readonly domain: string;
  /** Where it listens, as `host:port`; a port that is off is absent. */
  readonly addresses: { readonly [kind in ListenerKind | 'health']?: string };
  /** The address of the inspector, where it is on. It contains the token: show it, but don't log it. */
  readonly inspector: string | undefined;
  /** The address of the console, if the key `console` has turned it on. On loopback it contains a token, which gives
   *  full control of the server: show it, but don't log it. For a real domain it works once. */
  readonly console: string | undefined;
  readonly accounts: ServerAccounts;
  /** The operations of the console and of `waystate admin`. */
  readonly admin: ServerAdmin;
  readonly contacts: ServerContacts;
  readonly rooms: ServerRooms;
  readonly archive: ServerArchive;
  /** Sends a message, and waits for its fate. A bounce is a fate, and no rejection. Messages from one sender to one
   *  recipient keep the order of the calls, also if you don't wait.
   *  @throws (rejects) TypeError for a malformed argument; BackendError when the server has been stopped */
  sendMessage(message: OutgoingMessage): Promise<SentMessage>;
  /** Sends any stanza, from the server's domain unless it has a `from` of this server. It reports no result.
   *  @throws TypeError when it is not one well-formed stanza, or would join a room; Error after `stop` */
  send(stanza: string | Element): void;
  /** Calls a function with each event of a type that webhooks have, whether those are on or not. Messages have their
   *  text. It is called once, in the process where the event occurs: a crash or a failure of yours repeats nothing.
   *  @returns the function that removes the listener */
  on<T extends ChatEventType>(type: T, listener: (event: ChatEvent<T>) => unknown): () => void;
  /** Calls a function with the bare JID of each new account, in the process that has created it: by registration, an
   *  invitation, an administrator, a directory or a first login. An import reports nothing.
   *  @returns the function that removes the listener */
  on(event: 'accountCreated', listener: (account: string) => unknown): () => void;
  /** Calls a function at each event. The server doesn't wait for it; what it throws or rejects with is logged.
   *  @returns the function that removes the listener */
  on<E extends keyof ServerEvents>(event: E, listener: (value: ServerEvents[E]) => unknown): () => void;
  /** Lets an observer watch the core's steps. It is called within them, and must not throw.
   *  @returns the function that removes it */
  observe(observer: Observer): () => void;
  /** The metrics, in the text format of Prometheus.
   *  @throws (rejects) Error without the option `metrics` or a `health.port` */
  metrics(): Promise<string>;
  /** Does what SIGHUP does for `waystate serve`: reads `configFile`, the certificate and the groups again, and applies
   *  the keys that need no restart.
   *  @param settings keys that replace those given before, from now on; `undefined` removes one
   *  @throws (rejects) ConfigError, and then no key has changed; Error when the certificate can't be read, and then the
   *    former one stays in use */
  reload(settings?: ServerSettings): Promise<Reloaded>;
  /** Resolves, with the reason, if the store has ended by itself. The server has then logged that, and stopped. */
  readonly failure: Promise<Error>;
  /** Ends every session in order, and releases the ports, the data directory and all timers. It doesn't close a store
   *  or an HTTP server of yours. Calling it again does nothing. */
  stop(): Promise<void>;
}

/** What the `start` of a plugin gets: the calls and events of {@link EmbeddedServer}. With workers or nodes, each call
 *  works in any process, and each event comes in one.
 *  @public */
export interface PluginServer extends Omit<EmbeddedServer, 'inspector' | 'console' | 'reload' | 'failure' | 'stop'> {
  /** The server's log, with the plugin's name in each line. */
  readonly log: Log;
  /** Whether this is the one worker or node that is to do periodic work. Ask each time: it changes when nodes come and
   *  go, and while a failed process is being replaced there is none. */
  isLeader(): boolean;
}
