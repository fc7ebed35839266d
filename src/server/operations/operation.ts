/** What an operation is: one thing that an administrator can ask of a server, defined once for the backend API, the
 *  command line, ad-hoc commands and HTTP. Not here: which there are (all.ts), how one is called (perform.ts).
 *  @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { AskAll } from '../../cluster/node/admin-queries.ts';
import type { Config } from '../../config/config.ts';
import type { Caller } from '../../console/host.ts';
import { allScopes, type Scope } from '../../console/scopes.ts';
import type { Mentions } from '../../core/accounts/mentions.ts';
import type { AuditedChange } from '../../core/kernel/audit.ts';
import type { Log } from '../../runtime/log.ts';
import type { Calls } from '../calls/calls.ts';
import type { AuditTrail } from '../changes/audit.ts';
import type { LastLogins } from '../monitoring/last-logins.ts';
import type { NodeQueries } from '../monitoring/queries.ts';
import type { LoadedPlugin } from '../plugins/load.ts';
import type { ServerParts } from '../server-parts.ts';
import type { GroupRegistry } from '../shared-groups/registry.ts';
import type { RunningLdap } from '../logins/start-ldap.ts';
import type { RunningJwt } from '../logins/start-jwt.ts';
import type { Schema } from '../calls/schema.ts';

/** The running server, as operations see it. With workers or nodes it is the process that was asked. */
export interface OperatedServer extends ServerParts {
  /** The configuration in use, which a reload changes. */
  config(): Config;
  /** The time for what goes into a stanza, in milliseconds since the epoch. The simulation has its own. */
  now(): number;
  /** An `id` for a message that has none; likewise. */
  newId(): string;
  readonly calls: Calls;
  /** What a new account of this address would inherit. */
  mentionsOf(account: BareJid): Promise<Mentions>;
  /** Asks every worker or node about its memory; a server of one process asks itself. */
  readonly askNodes: AskAll<NodeQueries>;
  readonly lastLogins: LastLogins;
  readonly audit: AuditTrail;
  readonly groups: GroupRegistry;
  readonly ldap?: RunningLdap | undefined;
  readonly jwt?: RunningJwt | undefined;
  /** Whether the server runs inside a program or has plugins, whose code may cause warnings. */
  readonly isEmbedded?: boolean | undefined;
  readonly plugins?: readonly LoadedPlugin[] | undefined;
  readonly log: Log;
}

/** Whoever runs the server can read its store in any case, and so has all scopes. */
export const operator = (by: string): Caller => ({ by, scopes: allScopes });

/** The server, and who asks. */
export interface Context extends OperatedServer, Caller {}

/** An operation. Its input and its output are JSON objects. The members of the input are texts, numbers, booleans or
 *  lists of texts, so that each can be a flag and a field of a form. An operation with a list of objects has no
 *  form, and the command line reads that list from a file. Only an operation with a scope may take an object. */
export interface Operation<Input = never, Output = unknown> {
  /** What menus call it, in the imperative: `Disable an account`. */
  readonly title: string;
  /** What it does, for the help and the OpenAPI description. */
  readonly description: string;
  readonly input: Schema<unknown>;
  readonly output: Schema<unknown>;
  /** The scope that a caller needs in place of `admin`. Neither the console nor clients offer such an operation. */
  readonly scope?: Exclude<Scope, 'admin'>;
  /** Set for a change without an audit record: an application's traffic would displace those of administrators. */
  readonly writes?: true;
  /** Only an operation that changes something has this. `perform` makes the audit record of it. Without `targets` the
   *  change makes its own, because other interfaces than this table offer it too. */
  readonly audit?: {
    readonly action: string;
    targets?(input: Input, output: Output): readonly string[];
    details?(input: Input, output: Output): AuditedChange['details'];
  };
  /** An optional member of the input that the command line takes as its last argument, and not as an option. */
  readonly lastArgument?: string;
  /** Whether it deletes data for good, so that people are asked to confirm it. */
  readonly isDestructive?: boolean;
  /** Whether it is of use while the store is away. Any other is then refused, with the cause. */
  readonly worksWithoutStore?: boolean;
  /** The node of an ad-hoc command of the core that does the same. Clients are offered only that command. */
  readonly node?: string;
  /** @param input valid by its schema
   *  @throws (rejects) BackendError with a sentence for the administrator */
  run(context: Context, input: Input): Promise<Output>;
}

/** Defines an operation, and infers the types of `run` from the schemas. */
export const operation = <Input, Output>(
  definition: Operation<Input, NoInfer<Output>> & { readonly input: Schema<Input>; readonly output: Schema<Output> },
): Operation<Input, Output> => definition;
