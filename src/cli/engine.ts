/** What stands behind the ports of a server: one core (start-alone.ts), or a member of a cluster (start-member.ts). @module */
import type { CoreConfig } from '../core/config.ts';
import type { Log } from '../runtime/log.ts';
import type { ServerOptions } from '../runtime/server.ts';

/** What one is made with, beside the configuration. */
export interface EngineParts {
  readonly coreConfig: CoreConfig;
  readonly log: Log;
  readonly isAttended: boolean;
  /** Has something done when the server stops or fails to start, before all that was named earlier. */
  readonly atStop: (end: () => unknown) => void;
}

export interface Engine {
  /** What the runtime is handed. */
  readonly driven: Pick<ServerOptions, 'core' | 'onDriver' | 'metrics'>;
  /** Its address, with the token. */
  readonly inspector: string | undefined;
  /** The ports are open. */
  begin?(): Promise<void>;
}
