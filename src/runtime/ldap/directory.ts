/** Checks a password against an LDAP directory: searches for the user's entry, then binds as it. Spec: RFC 4511, RFC
 *  4513. Not here: SASL and accounts (authenticator.ts). @module */
import { connect as connectPlain, isIP } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { AndFilter, Client, EqualityFilter, ResultCodeError } from 'ldapts';
import type { Entry, Filter } from 'ldapts';
import { prepareLocalpart } from '../../core/stanzas/jid.ts';
import { parseFilter } from './filter.ts';

/** Where the directory is, and how users are found in it. */
export interface DirectoryOptions {
  /** `ldaps://host`, or `ldap://host`, which is secured with StartTLS. */
  readonly url: string;
  /** False sends passwords to an `ldap://` URL in the clear. */
  readonly startTls: boolean;
  /** The certificates that vouch for the directory, as PEM; Node's own unless given. */
  readonly authorities?: string;
  /** Who searches; nobody (an anonymous search) unless given. */
  readonly searcher?: { readonly dn: string; readonly password: string };
  readonly base: string;
  /** The attribute that has the user name. */
  readonly attribute: string;
  /** What an entry must also match (RFC 4515). */
  readonly filter?: string;
}

/** Results of a bind that refuse the user (RFC 4511 §4.1.9): constraintViolation and unwillingToPerform, which some
 *  servers answer for a locked account; inappropriateAuthentication, invalidCredentials, insufficientAccessRights. */
const refusals: ReadonlySet<number> = new Set([19, 53, 48, 49, 50]);

/** A localpart can't have these characters, so clients escape them (XEP-0106 §3.2), as Openfire does. */
const escapes = /\\(20|22|26|27|2f|3a|3c|3e|40|5c)/g;
const needingEscape = /[ "&'/:<>@]|\\(?=20|22|26|27|2f|3a|3c|3e|40|5c)/g;

const nameOf = (localpart: string): string =>
  localpart.replace(escapes, (_, code: string) => String.fromCharCode(parseInt(code, 16)));

const localpartOf = (name: string): string | undefined =>
  prepareLocalpart(name.replace(needingEscape, (character) => `\\${character.charCodeAt(0).toString(16)}`));

/** A directory. Each check has a connection of its own, so nothing has to be repaired after an outage. */
export class Directory {
  readonly #options: DirectoryOptions;
  readonly #filters: readonly Filter[];

  /** @throws Error when the filter is malformed */
  constructor(options: DirectoryOptions) {
    this.#options = options;
    try {
      this.#filters = options.filter === undefined ? [] : [parseFilter(options.filter)];
    } catch (error) {
      throw new Error(`The key ldap.filter is not an LDAP filter: ${(error as Error).message}`, { cause: error });
    }
  }

  /** Whether this is the password of the user.
   *  @param password as the user has typed it; the directory has its own rules for comparing it
   *  @param signal ends the attempt
   *  @throws (rejects) when the directory can't be reached or trusted, or refuses the search */
  async check(localpart: string, password: string, signal: AbortSignal): Promise<boolean> {
    // A bind without a password is anonymous, and succeeds for every name (RFC 4513 §5.1.2).
    if (password === '') return false;
    return this.#connected(signal, async (client) => {
      const entry = await this.#find(client, localpart);
      try {
        // An unknown name costs a bind too, so that the time of the answer doesn't give it away.
        if (entry === undefined) await client.bind(`cn=no such user,${this.#options.base}`, 'no password');
        else await client.bind(entry.dn, password);
        return entry !== undefined;
      } catch (error) {
        if (error instanceof ResultCodeError && (entry === undefined || refusals.has(error.code))) return false;
        throw error;
      }
    });
  }

  /** Connects and searches, to find mistakes in the options.
   *  @throws (rejects) as {@link check} does */
  async probe(signal: AbortSignal): Promise<void> {
    await this.#connected(signal, (client) => this.#find(client, 'nobody'));
  }

  /** The user's entry, if there is exactly one. The name is a value of the filter, and is never parsed as one. */
  async #find(client: Client, localpart: string): Promise<Entry | undefined> {
    const { searcher, base, attribute } = this.#options;
    if (searcher !== undefined) await client.bind(searcher.dn, searcher.password).catch(explained('ldap.bindDn'));
    const byName = new EqualityFilter({ attribute, value: nameOf(localpart) });
    const filter = new AndFilter({ filters: [byName, ...this.#filters] });
    const { searchEntries } = await client
      .search(base, { filter, attributes: [attribute], sizeLimit: 2 })
      .catch(explained('the search in ldap.base'));
    const [entry, second] = searchEntries;
    if (entry === undefined || second !== undefined) return undefined;
    // A directory ignores extra spaces and more. One entry must not open several accounts by such spellings.
    const { dn, ...attributes } = entry;
    const names = Object.values(attributes).flat();
    return dn !== '' && names.some((name) => localpartOf(String(name)) === localpart) ? entry : undefined;
  }

  async #connected<T>(signal: AbortSignal, work: (client: Client) => Promise<T>): Promise<T> {
    const { url, startTls, authorities } = this.#options;
    const { protocol, hostname } = new URL(url);
    const host = hostname.replace(/^\[|\]$/g, '');
    const tls: ConnectionOptions = { host, ...(isIP(host) === 0 && { servername: host }), ca: authorities };
    const isDirect = protocol === 'ldaps:';
    let socket: Socket | undefined;
    // The client would replace a lost connection by one without StartTLS, and send the password over it.
    const dial = (port: number): Socket => {
      if (socket !== undefined) throw new Error('the connection was lost');
      return (socket = isDirect ? connectTls({ ...tls, port }) : connectPlain({ host, port })).setNoDelay();
    };
    const client = new Client({ url, [isDirect ? 'createSecureConnection' : 'createConnection']: dial });
    const timeout = Promise.withResolvers<never>();
    const giveUp = (): void => timeout.reject(new Error('there was no answer in time'));
    const conversation = async (): Promise<T> => {
      if (!isDirect && startTls) await client.startTLS(tls).catch(explained('StartTLS'));
      const result = await work(client);
      await client.unbind().catch(() => {});
      return result;
    };
    signal.addEventListener('abort', giveUp);
    if (signal.aborted) giveUp();
    try {
      return await (signal.aborted ? timeout.promise : Promise.race([conversation(), timeout.promise]));
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException;
      throw new Error(`the directory ${url} can't be used: ${message || code}`, { cause: error });
    } finally {
      signal.removeEventListener('abort', giveUp);
      socket?.destroy();
    }
  }
}

/** Names the step that the directory has refused: its own message is often just a number. */
function explained(step: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof ResultCodeError)) throw error;
    throw new Error(`it refuses ${step} (${error.name}: ${error.message.trim()})`, { cause: error });
  };
}
