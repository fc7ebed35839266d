/** The options of a node. @module */
import type { Log } from '../../runtime/log.ts';
import type { PostgresStoreOptions } from '../../stores/postgres/options.ts';

/** @internal */
export interface NodeOptions {
  readonly name: string;
  /** The version of the package, which all nodes must share. */
  readonly release: string;
  readonly domain: string;
  readonly secret: string;
  readonly shards: number;
  readonly leaseMs: number;
  readonly database: PostgresStoreOptions;
  /** The URLs of the NATS servers, which may have a user and a password, or a token. */
  readonly nats: readonly string[];
  readonly caFile?: string;
  /** The client certificate for NATS, and its key. */
  readonly clientCertFile?: string;
  readonly clientKeyFile?: string;
  /** Where clients fetch files from this node, and a mark of the directory that has them. */
  readonly files?: { readonly address: string; readonly directory: string };
  readonly log: Log;
}
