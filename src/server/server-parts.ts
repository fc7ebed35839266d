/** The parts of a started server that backend code and operations work with. @module */
import type { Credentials } from '../core/store/store.ts';
import type { Driver } from '../runtime/driver/driver.ts';
import type { RunningServer } from '../runtime/server.ts';
import type { OpenedStore } from './data/store.ts';
import type { Engine } from './engine/engine.ts';

/** The parts of a started server. */
export interface ServerParts {
  readonly runtime: RunningServer;
  readonly engine: Engine;
  readonly store: OpenedStore;
  /** What the ids of archived messages are made with. */
  readonly secret?: string | undefined;
  readonly feed: Driver['feed'];
  readonly deriveCredentials: (password: string) => Promise<Credentials>;
}
