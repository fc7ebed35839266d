/** The groups of the configuration, from the server's start to its end: a file with them is read again when it has
 *  changed. Not here: what groups do (src/core/presence/groups.ts). @module */
import { readFile } from 'node:fs/promises';
import type { Groups } from '../../core/groups.ts';
import { parseBare } from '../../core/stanzas/jid.ts';
import type { Log } from '../../runtime/log.ts';
import { savedText } from '../../runtime/saved-text.ts';
import { ConfigError } from '../config/config-error.ts';
import { allowedText, pathText, schemaAt, type SchemaNode } from '../config/config-schema.ts';
import { fileSource } from '../config/config-source.ts';
import type { Config } from '../config/config.ts';
import { faultsOf } from '../config/schema-check.ts';

/** The interval between two checks of the file. */
const lookMs = 60_000;

const shape: SchemaNode = schemaAt(['groups'])?.anyOf?.find(({ type }) => type === 'object') ?? {};

/** Reads a file with groups.
 *  @throws ConfigError for the first mistake */
export function groupsIn(text: string, file: string): Groups {
  const source = fileSource(text, file);
  const [fault] = faultsOf(source.value, shape);
  if (fault !== undefined)
    throw new ConfigError(
      {
        code: 'config-bad-value',
        key: pathText(fault.path),
        problem: 'is not allowed',
        allowed: allowedText(fault.path.length < 2 ? shape : { format: 'member' }),
      },
      source.place(fault.path),
    );
  return source.value as Groups;
}

/** The groups of one server. */
export class GroupsKeeper {
  #config: Pick<Config, 'groups' | 'domain'>;
  readonly #log: Log;
  readonly #set: (groups: Groups) => void;
  #text: string | undefined;
  /** The last problem that was logged, so that each check does not repeat it. */
  #said: string | undefined;

  /** @param set takes the groups, now and whenever they have changed */
  constructor(config: Pick<Config, 'groups' | 'domain'>, log: Log, set: (groups: Groups) => void) {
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
    const text = savedText(await readFile(groups));
    if (text === this.#text) return;
    this.#said = undefined;
    this.#text = text;
    this.#use(groupsIn(text, groups));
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

  #use(written: Groups): void {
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
    this.#set(groups);
    this.#log.info({ groups: Object.keys(groups).length }, 'groups read');
  }
}
