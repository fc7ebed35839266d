/** What the console needs of the server that it administers. Not here: how a server provides it
 *  (src/server/administration/start-console.ts). @module */
import type { BareJid, StanzaErrorCondition } from '../../machines/vocabulary.ts';
import type { Grant } from '../core/accounts/grant.ts';
import type { Store } from '../core/store/store.ts';
import type { Authenticator } from '../runtime/authenticator.ts';
import type { Log } from '../runtime/log.ts';
import type { LoginProtection } from '../runtime/logins/guard.ts';
import type { Scope } from './scopes.ts';

/** How browsers reach the console: the key `console`, and the proxies that the server trusts. */
export interface Exposure {
  readonly host: string;
  readonly port: number;
  /** The HTTPS origin of a public console. Without it the console is for this machine only. */
  readonly url?: string;
  readonly behindProxy: boolean;
  /** Empty unless `behindProxy` is set. */
  readonly trustedProxies: readonly string[];
}

/** An operation, as far as HTTP and OpenAPI need to know it. `input` and `output` are JSON Schemas. */
export interface DescribedOperation {
  readonly title: string;
  readonly description: string;
  readonly scope?: Scope;
  readonly input: { readonly properties?: object };
  readonly output: object;
}

/** The result of an operation, or the reason for which the server has refused it. */
export type Performed =
  { readonly output: unknown } | { readonly condition: StanzaErrorCondition; readonly message: string };

/** Who asks for an operation. The operator has only `by`, and all scopes. */
export interface Caller {
  /** As the log names the caller: an administrator's address, `command line`, `program` or `token NAME`. */
  readonly by: string;
  /** Only `admin` unless given. */
  readonly scopes?: readonly Scope[] | undefined;
  /** The IP address that the request has come from. */
  readonly address?: string | undefined;
  /** The account of an administrator who calls in person. */
  readonly account?: BareJid | undefined;
  /** The ID of the API token that calls. */
  readonly tokenId?: string;
  /** The grant of the console session or of the token. */
  readonly grant?: Grant | undefined;
}

export interface ConsoleHost {
  readonly domain: string;
  readonly store: Store;
  readonly log: Log;
  /** The authenticator and the count of failures that the server's other logins use. */
  readonly authenticator: Authenticator;
  readonly loginProtection: LoginProtection;
  readonly mapAddress: ((address: string) => string) | undefined;
  /** By names such as `accounts.list`. */
  readonly operations: ReadonlyMap<string, DescribedOperation>;
  /** The accounts in the key `admins` now. */
  admins(): readonly string[];
  /** Waits for work that needs the store.
   *  @throws (rejects) Refusal with the cause, once the store is found to be away
   *  @param isStranger whether to leave out the names of hosts and files */
  awaitStore<T>(work: Promise<T>, isStranger: boolean): Promise<T>;
  perform(caller: Caller, name: string, input: unknown): Promise<Performed>;
}
