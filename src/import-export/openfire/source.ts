/** What all parts of an Openfire database are read with. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import type { Collector } from '../collect/collector.ts';
import type { Row, Tables } from '../sql/tables.ts';
import type { Noun } from '../tally.ts';
import type { Properties } from './properties.ts';

/** A time in milliseconds since the epoch, which Openfire pads with zeros or blanks; undefined if it is none. */
export const timeOf = (text = ''): number | undefined => (/^\d{1,15} *$/.test(text) ? Number(text) : undefined);

/** An Openfire database whose domain is the one of the import. */
export class Source {
  readonly collector: Collector;
  readonly tables: Tables;
  readonly properties: Properties;
  /** Whether `ofUser` lists all users. Otherwise a directory does, and the database has only their data. */
  readonly #hasAllUsers: boolean;

  constructor(collector: Collector, tables: Tables, properties: Properties) {
    this.collector = collector;
    this.tables = tables;
    this.properties = properties;
    this.#hasAllUsers = this.providerOf('user') === undefined;
  }

  /** The class that Openfire asks for users, groups or the like, without its package; undefined for the database. */
  providerOf(kind: 'user' | 'auth' | 'group' | 'admin' | 'lockout'): string | undefined {
    const name = this.properties.get(`provider.${kind}.className`);
    return name === undefined || /^org\.jivesoftware\.openfire\.\w+\.Default\w+$/.test(name)
      ? undefined
      : name.slice(name.lastIndexOf('.') + 1);
  }

  /** The account of a user who has data; undefined if the name is not valid. */
  account(username = ''): BareJid | undefined {
    const account = this.collector.account(username, this.collector.options.domain);
    if (account !== undefined && !this.#hasAllUsers) this.collector.staging.put('account', account, true);
    return account;
  }

  /** The same for an address; undefined also if that is of another domain. */
  accountAt(address = ''): BareJid | undefined {
    const jid = parseJid(address);
    return jid?.domain === this.collector.options.domain ? this.account(jid.local) : undefined;
  }

  /** Whether the import has an account. Openfire leaves some rows of a deleted user behind. */
  has(account: BareJid | undefined): account is BareJid {
    return account !== undefined && this.collector.staging.get('account', account) !== undefined;
  }

  /** Reads the rows of a table that has the column `username`. A row that is malformed is skipped.
   *  @param order as for `Tables.rows` */
  readOwned(table: string, noun: Noun, read: (account: BareJid, row: Row) => void, order?: string): void {
    for (const row of this.tables.rows(table, {}, order)) {
      const account = this.account(row['username']);
      if (account === undefined) this.collector.tally.skip(noun, 'not a valid user name', row['username'] ?? '');
      else this.collector.tolerating(noun, account, () => read(account, row));
    }
  }
}
