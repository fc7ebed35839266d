/** The groups of the configuration, from the server's start to its end: a file with them is read again when it has
 *  changed. Not here: what groups do (src/core/presence/groups.ts). @module */
import type { Groups } from '../../core/state/groups.ts';
import { parseBare } from '../../core/stanzas/jid.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import { checkAgainst } from '../../config/config-check.ts';
import { schemaAt, type SchemaNode } from '../../config/config-schema.ts';
import { fileSource, settingsText } from '../../config/config-source.ts';
import type { Config } from '../../config/config.ts';

/** The interval between two checks of the file. */
const lookMs = 60_000;

const shape: SchemaNode = schemaAt(['groups'])?.anyOf?.find(({ type }) => type === 'object') ?? {};

/** Reads a file with groups.
 *  @throws ConfigError for the first mistake */
export function groupsIn(text: string, file: string): Groups {
  const source = fileSource(text, file);
  checkAgainst(source, shape, ['groups']);
  return source.value as Groups;
}

/** How many members a warning names. */
const mostNamed = 20;

/** A sentence about the members that have no account, and are probably misspelt; undefined when all have one.
 *  @param accounts at least the members that have one */
export function unknownMembersText(groups: Groups, domain: string, accounts: readonly string[]): string | undefined {
  const known = new Set(accounts);
  const unknown = Object.entries(groups).flatMap(([name, members]) =>
    members
      .map((member) => parseBare(member) ?? member)
      .filter((member) => member.endsWith(`@${domain}`) && !known.has(member))
      .map((member) => `${member} (${name})`),
  );
  if (unknown.length === 0) return undefined;
  const more = unknown.length > mostNamed ? ` and ${unknown.length - mostNamed} more` : '';
  return `these members of groups have no account: ${unknown.slice(0, mostNamed).join(', ')}${more}`;
}

/** The groups of one server. */
export class GroupsKeeper {
  #config: Pick<Config, 'groups' | 'domain'>;
  readonly #log: Log;
  readonly #set: (groups: Groups) => unknown;
  readonly #store: Store | undefined;
  #text: string | undefined;
  /** The last problem that was logged, so that each check does not repeat it. */
  #said: string | undefined;

  /** @param set takes the groups, now and whenever they have changed
   *  @param store where members without an account are to be logged: the store that has the accounts */
  constructor(config: Pick<Config, 'groups' | 'domain'>, log: Log, set: (groups: Groups) => unknown, store?: Store) {
    this.#store = store;
    this.#config = config;
    this.#log = log;
    this.#set = set;
  }

  /** Takes the key `groups` of a configuration that was read again, for the next reading. */
  reconfigure({ groups, domain }: Pick<Config, 'groups' | 'domain'>): void {
    if (groups === this.#config.groups) return;
    this.#config = { domain, groups: groups ?? {} };
    this.#text = undefined;
  }

  /** Reads the groups. If that fails, the present ones stay in use.
   *  @throws (rejects) when the file can't be read, or has a mistake */
  async read(): Promise<void> {
    const { groups } = this.#config;
    if (groups === undefined) return;
    if (typeof groups !== 'string') return this.#use(groups);
    const text = settingsText(groups);
    if (text === this.#text) return;
    this.#said = undefined;
    this.#text = text;
    await this.#use(groupsIn(text, groups));
  }

  /** Checks the file every minute.
   *  @returns a function that stops the checks */
  keep(): () => void {
    const timer = setInterval(() => void (typeof this.#config.groups === 'string' && this.look()), lookMs).unref();
    return () => clearInterval(timer);
  }

  async look(): Promise<void> {
    try {
      await this.read();
    } catch (error) {
      const { message } = error as Error;
      if (message !== this.#said)
        this.#log.error({ err: error }, `the groups could not be read, and stay as they are: ${message}`);
      this.#said = message;
    }
  }

  async #use(written: Groups): Promise<void> {
    const { domain } = this.#config;
    const groups = Object.fromEntries(
      Object.entries(written).map(([name, members]) => [name, members.map((member) => parseBare(member) ?? member)]),
    );
    const strangers = new Set(
      Object.values(groups)
        .flat()
        .filter((member) => member !== '@all' && !member.endsWith(`@${domain}`)),
    );
    if (strangers.size > 0)
      this.#log.warn({}, `groups can only have accounts of ${domain}, not ${[...strangers].join(', ')}`);
    await this.#set(groups);
    this.#log.info({ groups: Object.keys(groups).length }, 'groups read');
    const among = Object.values(groups)
      .flat()
      .filter((member) => member !== '@all');
    if (this.#store === undefined || among.length === 0) return;
    // The hint is not worth a failed start.
    const accounts = await this.#store.perform({ op: 'account.list', domain, among }).catch(() => undefined);
    const text = accounts && unknownMembersText(groups, domain, accounts);
    if (text !== undefined) this.#log.warn({}, text);
  }
}
