/** What a program adds to a server, and the parts of the server that it gets in return. `waystate serve` starts the
 *  same server without either. Not here: the program's side (src/embedded). @module */
import type { AsyncFeature } from '../core/kernel/feature.ts';
import type { Credentials, Store } from '../core/store/store.ts';
import type { Authenticator } from '../runtime/authenticator.ts';
import type { Driver } from '../runtime/driver/driver.ts';
import type { RunningServer } from '../runtime/server.ts';
import type { SharedHttp } from './data/files.ts';
import type { Engine } from './engine.ts';
import type { OperatedServer } from './operations/operation.ts';

/** The parts of a started server. */
export interface ServerParts {
  readonly runtime: RunningServer;
  readonly engine: Engine;
  readonly store: Store;
  readonly feed: Driver['feed'];
  readonly deriveCredentials: (password: string) => Promise<Credentials>;
}

/** What a program adds. */
export interface Program {
  readonly extensions: readonly AsyncFeature[];
  /** Takes the place of the configuration's store. The program closes it. */
  readonly store: Store | undefined;
  /** Makes the authenticator that takes the place of the configuration's. */
  readonly authenticator: ((store: Store) => Authenticator) | undefined;
  readonly http: SharedHttp | undefined;
  /** Whether metrics are collected even without a health port. */
  readonly isCounted: boolean;
  /** Called once everything has started. */
  onStarted(server: OperatedServer): void;
}
