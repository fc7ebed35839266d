/** The engine behind a server's ports: one core (start-alone.ts), or a member of a cluster
 *  (start-member.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AskAll, Questions } from '../../cluster/node/admin-queries.ts';
import type { NodeState, Status } from '../../cluster/node/status.ts';
import type { CoreConfig } from '../../core/config/config.ts';
import type { Feature } from '../../core/kernel/feature.ts';
import type { Core } from '../../core/server.ts';
import type { Store } from '../../core/store/store.ts';
import type { Find } from '../../inspector/views/find.ts';
import type { TraceSources } from '../../inspector/views/traces.ts';
import type { Siblings } from '../../runtime/siblings/siblings.ts';
import type { Log } from '../../runtime/log.ts';
import type { Metric } from '../../runtime/driver/metrics.ts';
import type { ServerOptions } from '../../runtime/server.ts';
import type { OpenedStore } from '../data/store.ts';
import type { Config } from '../../config/config.ts';
import type { WebhookStatus } from './webhook-status.ts';
import type { Chat } from '../../inspector/data/chat.ts';

export type Phase = Exclude<NodeState, 'without lease'>;

/** Loads the traces that the inspector offers beside its own. It is called when somebody first opens the page. */
export type LoadTraces = () => Promise<TraceSources>;

/** The parts that an engine is made with, beside the configuration. */
export interface EngineParts {
  readonly coreConfig: CoreConfig;
  readonly features: readonly Feature[];
  /** Whether metrics are collected. */
  readonly isCounted: boolean;
  readonly log: Log;
  readonly servesOperators: boolean;
  /** For the inspector. */
  readonly store: Store;
  readonly loadTraces: LoadTraces | undefined;
  readonly chat?: Promise<Chat> | undefined;
  readonly siblings?: Siblings | undefined;
  readonly phase: () => Phase;
  /** The time by which stored data expires, in milliseconds since the epoch. */
  readonly expiryTime: () => number;
  /** Registers a cleanup step for a stop or a failed start. Later steps run first. */
  readonly atStop: (end: () => unknown) => void;
}

/** A message as its event names it. `at` is in milliseconds since the epoch. */
export interface ErasedMessage {
  /** Or its {@link unarchivedName}. */
  readonly archiveId: string;
  readonly at: number;
}

/** What names the event of a message that no archive has. */
export const unarchivedName = ({ from, to, id }: { from: string; to: string; id?: string | undefined }): string =>
  JSON.stringify([from, to, id]);

export interface Engine {
  /** The options that the engine gives to the runtime. */
  readonly driven: Pick<ServerOptions, 'core' | 'onDriver' | 'metrics'>;
  /** The inspector's address, with the token. */
  readonly inspector: string | undefined;
  /** Queries the inspector's recorders. One process has a recorder only with the inspector or the console. */
  readonly find?: Find | undefined;
  /** The sessions and links of this process's cores, and their use of limits. */
  readonly listings: Pick<Core, 'sessions' | 'links' | 'usage'>;
  state(): NodeState;
  /** Why a process that is serving is not ready all the same. */
  problem?(): Promise<string | undefined>;
  /** The status of the whole server. */
  status(): Promise<Status>;
  metrics(): Promise<readonly Metric[]>;
  /** With webhooks, their status in the whole server; null while no process sends them. */
  webhooks?(): Promise<WebhookStatus | null>;
  /** With webhooks, has them sent again to an endpoint that has answered 410.
   *  @returns whether it was disabled; null if no process that sends them has confirmed it */
  enableWebhooks?(): Promise<boolean | null>;
  /** Removes the content of messages from the events that wait for webhooks.
   *  @returns false if the process that sends them has not confirmed it */
  eraseEvents?(messages: readonly ErasedMessage[]): Promise<boolean>;
  /** The homes of all processes, where there are several. */
  readonly homes?: {
    /** Has them fill their groups again. */
    regroup(added?: BareJid): Promise<void>;
    /** @throws (rejects) BackendError, which begins with `otherwise`, when no process serves the account */
    requireHome(account: BareJid, otherwise: string): Promise<void>;
  };
  /** Whether this process has the first shard, and with it the work that only one process is to do. */
  isFirst?(): boolean;
  /** Whether this process has the shard of a bare JID. */
  isHomeOf?(account: string): boolean;
  /** Listens to a signal of this name from any process.
   *  @returns a function that sends it to all processes, this one included; one that is unreachable misses it */
  openSignal?(name: string, listener: () => void): () => Promise<void>;
  /** Answers these admin queries of any process.
   *  @returns a function that asks all processes, this one included */
  openQueries?<Q extends Questions<Q>>(answerers: Q, deadlineMs: number): AskAll<Q>;
  /** Called once the ports are open. */
  begin?(): Promise<void>;
}

/** Makes a store that can't write a problem of the engine, for `/ready` and `waystate status`. */
export function watchingStore(engine: Engine, store: OpenedStore): Engine {
  const problem = async (): Promise<string | undefined> => store.problem?.();
  return {
    ...engine,
    problem,
    async status() {
      const [status, ofStore] = await Promise.all([engine.status(), problem()]);
      return ofStore === undefined ? status : { ...status, problems: [ofStore, ...status.problems] };
    },
  };
}

export const isMonitored = ({ monitors, inspector }: Config): boolean => monitors ?? inspector.port !== false;

/** Counting takes time, so metrics are collected only where there is a health port, or a program asks for them. */
export const hasHealthPort = ({ health }: Config): boolean => typeof health?.port === 'number';
