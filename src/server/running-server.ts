/** What a server that has started offers to whoever started it: the command line or a program. @module */
import type { Config } from '../config/config.ts';

/** Where a server listens, as `host:port`; what is off is absent. */
export interface Addresses {
  readonly c2s?: string;
  readonly c2sTls?: string;
  readonly http?: string;
  readonly https?: string;
  readonly s2s?: string;
  readonly s2sTls?: string;
  readonly component?: string;
  readonly transferProxy?: string;
  readonly health?: string;
}

/** The addresses of a server's web pages, with their tokens; undefined for one that is off. */
export interface Links {
  readonly inspector?: string | undefined;
  readonly console?: string | undefined;
}

/** A server that listens. */
export interface RunningServer {
  readonly addresses: Addresses;
  /** Where the inspector is, with the token that lets one in: to be shown, not to be logged. */
  readonly inspector?: string;
  /** Where the console is. On loopback it has a token too. */
  readonly console?: string;
  /** The pages of the further domains, where there are any. */
  readonly domains?: readonly (Links & { readonly domain: string })[];
  /** Settles, with the reason, when the store has ended by itself, without which nothing can be served. */
  readonly failure?: Promise<Error>;
  /** The first step of `stop`, during which the server still takes calls; absent unless a plugin has `start`. */
  stopPlugins?(): Promise<void>;
  /** Drains, says goodbye to every session, and lets go of everything. */
  stop(): Promise<void>;
  /** Takes the keys that need no restart (reload.ts). Files that they name are read by the next two. */
  reconfigure(config: Config): Promise<void>;
  /** Reads the certificate's files again, for connections from now on. */
  renewCertificates(): Promise<void>;
  /** Reads the file with groups and the directory again, where there are any; what goes wrong is in the log. */
  readGroups?(): Promise<void>;
}
