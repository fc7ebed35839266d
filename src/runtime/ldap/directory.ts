/** The connections to an LDAP directory. To check a password, one searches for the user's entry, then binds as it.
 *  Spec: RFC 4511, RFC 4513. Not here: SASL and accounts (authenticator.ts), reading all users (listing.ts). @module */
import { connect as connectPlain, isIP } from 'node:net';
import type { Socket } from 'node:net';
import { connect as connectTls } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { AndFilter, Client, EqualityFilter, PresenceFilter, ResultCodeError } from 'ldapts';
import type { Entry, Filter } from 'ldapts';
import { isDisabledEntry, statusAttributes } from './account-status.ts';
import { markAttributes, marksIn, type EntryMarks } from './entry-marks.ts';
import { DirectoryFailure } from './failure.ts';
import { parseFilter } from './filter.ts';
import { nobodyMatches, readListing, type Listing, type Query } from './listing.ts';
import { localpartOf, nameOf } from './names.ts';
import { PasswordPolicyControl } from './password-policy.ts';
import { searchOf } from './search.ts';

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
  /** The attribute that has the display name. */
  readonly nameAttribute?: string;
  /** Where the groups are; none are read unless given. */
  readonly groupBase?: string;
  readonly groupFilter?: string;
}

/** Results of a bind that refuse the user (RFC 4511 §4.1.9): constraintViolation and unwillingToPerform, which some
 *  servers answer for a locked account; inappropriateAuthentication, invalidCredentials, insufficientAccessRights. */
const refusals: ReadonlySet<number> = new Set([19, 53, 48, 49, 50]);

const groupClasses = ['groupOfNames', 'groupOfUniqueNames', 'posixGroup', 'group'];
const anyGroup = `(|${groupClasses.map((name) => `(objectClass=${name})`).join('')})`;

/** What a directory says of a password. An `expired` one is right, but has to be changed first. One that it
 *  accepts gives the marks of the entry. */
export type Verdict = EntryMarks | 'refused' | 'expired';

/** A directory. Each check has a connection of its own, so nothing has to be repaired after an outage. */
export class Directory {
  readonly #options: DirectoryOptions;
  readonly #filters: readonly Filter[];
  readonly #query: Query;

  /** @throws Error when a filter is malformed */
  constructor(options: DirectoryOptions) {
    const { base, attribute, filter, nameAttribute = 'displayName', groupBase, groupFilter = anyGroup } = options;
    this.#options = options;
    this.#filters = filter === undefined ? [] : [filterIn('filter', filter)];
    this.#query = {
      attribute,
      nameAttribute,
      users: { base, filter: new AndFilter({ filters: [new PresenceFilter({ attribute }), ...this.#filters] }) },
      groups: groupBase === undefined ? undefined : { base: groupBase, filter: filterIn('groupFilter', groupFilter) },
    };
  }

  /** Checks the password of a user.
   *  @param password as the user has typed it; the directory has its own rules for comparing it
   *  @param signal ends the attempt
   *  @throws (rejects) when the directory can't be reached or trusted, or refuses the search */
  async check(localpart: string, password: string, signal: AbortSignal): Promise<Verdict> {
    // A bind without a password is anonymous, and succeeds for every name (RFC 4513 §5.1.2).
    if (password === '') return 'refused';
    return this.#connected(signal, async (client) => {
      const entry = await this.#find(client, localpart);
      const policy = new PasswordPolicyControl();
      try {
        // An unknown name costs a bind too, so that the time of the answer doesn't give it away.
        if (entry === undefined) await client.bind(`cn=no such user,${this.#options.base}`, 'no password');
        else await client.bind(entry.dn, password, policy);
      } catch (error) {
        if (!(error instanceof ResultCodeError) || (entry !== undefined && !refusals.has(error.code))) throw error;
        return entry !== undefined && policy.demandsChange(error) ? 'expired' : 'refused';
      }
      if (entry === undefined) return 'refused';
      return policy.demandsChange() ? 'expired' : marksIn(Object.entries(entry));
    });
  }

  /** Searches as a login does, and then for any user, to find mistakes in the options.
   *  @returns why it is not known whether there is a user: a directory may answer only searches for one name
   *  @throws (rejects) as {@link check} does, and when no entry matches */
  async probe(signal: AbortSignal): Promise<string | undefined> {
    const { attribute, users } = this.#query;
    await this.#connected(signal, (client) => this.#find(client, 'nobody'));
    const options = { filter: users.filter, attributes: [attribute], sizeLimit: 10 };
    const found = await this.#connected(signal, (client) =>
      client.search(users.base, options).catch(explained('a search for any user')),
    ).catch((error: Error) => error);
    if (found instanceof Error) return ((found.cause ?? found) as Error).message;
    if (found.searchEntries.some((entry) => namesIn(entry, attribute).length > 0)) return undefined;
    throw new Error(nobodyMatches(attribute));
  }

  /** Which of these users have an entry that may log in.
   *  @throws (rejects) as {@link check} does */
  lookUp(localparts: readonly string[], signal: AbortSignal): Promise<ReadonlyMap<string, boolean>> {
    return this.#connected(signal, async (client) => {
      const found = new Map<string, boolean>();
      for (const localpart of localparts) found.set(localpart, (await this.#find(client, localpart)) !== undefined);
      return found;
    });
  }

  /** Searches for each of these users as a login does.
   *  @param timeoutMs how long each request may take
   *  @returns the marks of each entry that may log in, and undefined for the other users
   *  @throws (rejects) as {@link check} does, and when the directory shows no user at all: that is a mistake far more
   *  often than the truth */
  async review(
    localparts: readonly string[],
    timeoutMs: number,
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, EntryMarks | undefined>> {
    const found = new Map<string, EntryMarks | undefined>();
    if (localparts.length === 0) return found;
    await this.#whileAnswering(timeoutMs, signal, async (client, onAnswer) => {
      for (const localpart of localparts) {
        const entry = await this.#find(client, localpart);
        found.set(localpart, entry && marksIn(Object.entries(entry)));
        onAnswer();
      }
    });
    if ([...found.values()].some(Boolean)) return found;
    const doubt = await this.probe(AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]));
    if (doubt !== undefined) throw new Error(`no account has an entry, and ${doubt}`);
    return found;
  }

  /** Reads all users and groups.
   *  @param timeoutMs how long each request may take
   *  @param signal ends the attempt
   *  @param hasAccount decides among the names of an entry that has several
   *  @throws (rejects) as {@link check} does, and when no user is found */
  async list(
    timeoutMs: number,
    signal?: AbortSignal,
    hasAccount: (name: string) => boolean = () => false,
  ): Promise<Listing> {
    return this.#whileAnswering(timeoutMs, signal, (client, onAnswer) =>
      readListing(searchOf(client, onAnswer), this.#query, hasAccount),
    );
  }

  /** Does long work on one connection, and gives up after `timeoutMs` without an answer. */
  async #whileAnswering<T>(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    work: (client: Client, onAnswer: () => void) => Promise<T>,
  ): Promise<T> {
    const silence = new AbortController();
    const timer = setTimeout(() => silence.abort(), timeoutMs);
    try {
      return await this.#connected(AbortSignal.any([silence.signal, ...(signal ? [signal] : [])]), (client) =>
        work(client, () => timer.refresh()),
      );
    } finally {
      clearTimeout(timer);
    }
  }

  /** The user's entry, if there is exactly one and it is enabled: not every directory refuses the bind of a disabled
   *  one. The name is a value of the filter, and is never parsed as one. */
  async #find(client: Client, localpart: string): Promise<Entry | undefined> {
    const { base, attribute } = this.#options;
    const byName = new EqualityFilter({ attribute, value: nameOf(localpart) });
    const filter = new AndFilter({ filters: [byName, ...this.#filters] });
    const { searchEntries } = await client
      .search(base, { filter, attributes: [attribute, ...statusAttributes, ...markAttributes], sizeLimit: 2 })
      .catch(explained('the search in ldap.base'));
    const [entry, second] = searchEntries;
    if (entry === undefined || second !== undefined || isDisabledEntry(valuesIn(entry))) return undefined;
    // A directory ignores extra spaces and more. One entry must not open several accounts by such spellings.
    return entry.dn !== '' && namesIn(entry, attribute).some((name) => localpartOf(name) === localpart)
      ? entry
      : undefined;
  }

  async #connected<T>(signal: AbortSignal, work: (client: Client) => Promise<T>): Promise<T> {
    const { url, startTls, authorities, searcher } = this.#options;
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
      if (searcher !== undefined) await client.bind(searcher.dn, searcher.password).catch(explained('ldap.bindDn'));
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
      throw new DirectoryFailure(`the directory ${url} can't be used: ${message || code}`, { cause: error });
    } finally {
      signal.removeEventListener('abort', giveUp);
      socket?.destroy();
    }
  }
}

/** The values of an entry, by attribute in lower case. */
const valuesIn = (entry: Entry): ReadonlyMap<string, readonly string[]> =>
  new Map(
    Object.entries(entry)
      .filter(([, values]) => values.length > 0)
      .map(([key, values]) => [key.toLowerCase(), [values].flat().map(String)]),
  );

const otherKeys: ReadonlySet<string> = new Set(
  ['dn', ...statusAttributes, ...markAttributes].map((key) => key.toLowerCase()),
);

/** The user names of an entry, under whichever name of their attribute the directory has sent them. */
const namesIn = (entry: Entry, attribute: string): readonly string[] =>
  [...valuesIn(entry)].flatMap(([key, values]) =>
    otherKeys.has(key) && key !== attribute.toLowerCase() ? [] : values,
  );

function filterIn(key: string, text: string): Filter {
  try {
    return parseFilter(text);
  } catch (error) {
    throw new Error(`The key ldap.${key} is not an LDAP filter: ${(error as Error).message}`, { cause: error });
  }
}

/** Names the step that the directory has refused: its own message is often just a number. */
function explained(step: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof ResultCodeError)) throw error;
    throw new Error(`it refuses ${step} (${error.name}: ${error.message.trim()})`, { cause: error });
  };
}
