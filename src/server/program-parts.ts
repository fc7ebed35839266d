/** What a program adds to a server. `waystate serve` starts the same server without it. Not here: the program's side
 *  (src/embedded), what it gets in return (server-parts.ts). @module */
import type { AsyncExtension } from '../core/kernel/async-extension.ts';
import type { Store } from '../core/store/store.ts';
import type { Chat } from '../inspector/data/chat.ts';
import type { Authenticator } from '../runtime/authenticator.ts';
import type { SharedHttp } from './data/files.ts';
import type { OperatedServer } from './operations/operation.ts';
import type { Addresses } from './running-server.ts';

/** Loads what makes the server that a plugin's `start` gets. That is the program's API, which builds on this layer. */
export type LoadPluginApi = () => Promise<(server: OperatedServer, addresses: Addresses) => unknown>;

/** What a program adds. */
export interface Program {
  readonly extensions: readonly AsyncExtension[];
  /** Takes the place of the configuration's store. The program closes it. */
  readonly store: Store | undefined;
  /** Makes the authenticator that takes the place of the configuration's. */
  readonly authenticator: ((store: Store) => Authenticator) | undefined;
  readonly http: SharedHttp | undefined;
  /** Whether metrics are collected even without a health port. */
  readonly isCounted: boolean;
  /** Users whom the inspector's page logs in, once they exist. */
  readonly chat?: Promise<Chat>;
  /** Called once everything has started. */
  onStarted(server: OperatedServer): void;
}
