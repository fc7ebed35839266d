/** What stands behind the ports of a server: one core (start-alone.ts), or a member of a cluster (start-member.ts). @module */
import type { NodeState, Status } from '../cluster/status.ts';
import type { CoreConfig } from '../core/config.ts';
import type { Log } from '../runtime/log.ts';
import type { Metric } from '../runtime/metrics.ts';
import type { ServerOptions } from '../runtime/server.ts';
import type { Accounts } from './accounts.ts';
import type { Config } from './config.ts';

export type Phase = Exclude<NodeState, 'without lease'>;

/** What one is made with, beside the configuration. */
export interface EngineParts {
  readonly coreConfig: CoreConfig;
  readonly log: Log;
  readonly servesOperators: boolean;
  readonly phase: () => Phase;
  /** Has something done when the server stops or fails to start, before all that was named earlier. */
  readonly atStop: (end: () => unknown) => void;
}

export interface Engine {
  /** What the runtime is handed. */
  readonly driven: Pick<ServerOptions, 'core' | 'onDriver' | 'metrics'>;
  /** Its address, with the token. */
  readonly inspector: string | undefined;
  state(): NodeState;
  /** Of the whole server. */
  status(): Promise<Status>;
  metrics(): Promise<readonly Metric[]>;
  /** Makes what is done to accounts reach the other processes. */
  accounts?(inner: Accounts): Accounts;
  /** The ports are open. */
  begin?(): Promise<void>;
}

export const isMonitored = ({ monitors, inspector }: Config): boolean => monitors ?? inspector.port !== false;

/** Counting takes time, so it is done only where somebody can ask. */
export const isCounted = ({ health }: Config): boolean => typeof health?.port === 'number';
