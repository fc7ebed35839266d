/** What all formats write into. The files of this folder take the parts of an export in the vocabulary of XEP-0227,
 *  check them, and stage them in the form of the store. Not here: the formats (../formats). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { parseJid, prepareDomainpart, prepareLocalpart } from '../../core/stanzas/jid.ts';
import { detached } from '../../core/xml/detached.ts';
import type { Setting } from '../settings.ts';
import { Staging } from '../staging.ts';
import { Malformed } from '../syntax/input.ts';
import type { OnRead } from '../syntax/input.ts';
import { Tally } from '../tally.ts';
import type { Noun } from '../tally.ts';

export interface CollectorOptions {
  /** The domain whose accounts are imported, prepared. */
  readonly domain: string;
  /** The configured domain of rooms. Rooms one label below `domain` are collected too. */
  readonly roomDomain: string | false;
  /** The time of the import, in milliseconds since the epoch. */
  readonly now: number;
  readonly onRead: OnRead;
  /** Is told how far a step is that reads no file. */
  readonly onProgress: (text: string) => void;
}

/** Nodeprep allows symbols, and RFC 7622 §3.3 does not. */
const invalidNames = 'These addresses are not valid here (RFC 7622), so their users and rooms stay behind:';

export class Collector {
  readonly options: CollectorOptions;
  readonly staging = new Staging();
  readonly tally = new Tally();
  /** The first few other domains that have accounts in the export. */
  readonly otherDomains = new Set<string>();
  /** How many bookmarks name each domain that could be that of the rooms. */
  readonly bookmarkedDomains = new Map<string, number>();
  /** The latest time in each archive so far. */
  readonly latest = new Map<BareJid, number>();
  /** The members of each shared group, and the administrators (groups.ts). */
  readonly groups = new Map<string, readonly string[]>();
  readonly admins = new Set<BareJid>();
  /** The users of the domain that are known as authors or peers, or as deleted. */
  readonly users = new Set<BareJid>();
  /** Further settings that the old server's behaviour needs; the report leaves out those that are set already. */
  readonly settings: Setting[] = [];
  #numbers = 0;

  constructor(options: CollectorOptions) {
    this.options = options;
  }

  /** Stages an account.
   *  @returns undefined if it is skipped */
  addAccount(name: string, host: string): BareJid | undefined {
    const account = this.account(name, host);
    if (account !== undefined) {
      this.staging.put('account', account, true);
      this.staging.put('spelling', account, true, { key: name });
      return account;
    }
    if (this.isDomain(host)) {
      this.tally.warn(invalidNames, `${name}@${host}`);
      return this.tally.skip('account', 'not a valid user name', name);
    }
    this.noteDomain(host);
    return this.tally.skip('account', 'of another domain', host);
  }

  /** Notes a domain that has users. A server that asks a directory has their rosters, and no accounts. */
  noteDomain(host: string): void {
    if (this.otherDomains.size < 10 && !this.isDomain(host)) this.otherDomains.add(detached(host));
  }

  /** The address of the account to which a record belongs; undefined if that is invalid or of another domain. */
  account(name: string, host: string): BareJid | undefined {
    return this.isDomain(host) ? addressOf(name, host) : undefined;
  }

  /** The same for a room. */
  room(name: string, host: string): BareJid | undefined {
    if (!this.isRoomDomain(host)) return undefined;
    return addressOf(name, host) ?? this.tally.warn(invalidNames, `${name}@${host}`);
  }

  isDomain(host: string): boolean {
    return host === this.options.domain || prepareDomainpart(host) === this.options.domain;
  }

  isRoomDomain(host: string): boolean {
    const prepared = prepareDomainpart(host) ?? '';
    return prepared === this.options.roomDomain || prepared.replace(/^[^.]*\.?/, '') === this.options.domain;
  }

  /** Notes an address that has had an account, if it is a user's of the domain. */
  noteUser(address: string | undefined): void {
    const [bare = ''] = address?.split('/', 1) ?? [];
    if (bare.endsWith(`@${this.options.domain}`) && !this.users.has(bare as BareJid))
      this.users.add(detached(bare) as BareJid);
  }

  /** Notes the room that a bookmark names. */
  noteBookmark(room: string | undefined): void {
    const domain = parseJid(room ?? '')?.domain;
    if (domain === undefined || !this.isRoomDomain(domain)) return;
    this.bookmarkedDomains.set(domain, (this.bookmarkedDomains.get(domain) ?? 0) + 1);
  }

  /** A key for a part that has no name. It has a blank, which no former id has. */
  nextKey(): string {
    return ` ${(this.#numbers += 1)}`;
  }

  /** Reads a message or an item. Users wrote those, so one that is malformed is skipped and does not end the import. */
  tolerating(noun: Noun, place: string, read: () => void): void {
    try {
      read();
    } catch (error) {
      if (!(error instanceof Malformed)) throw error;
      this.tally.skip(noun, error.message, place);
    }
  }
}

function addressOf(name: string, host: string): BareJid | undefined {
  const local = prepareLocalpart(name);
  return local === undefined ? undefined : parseJid(`${local}@${host}`)?.bare;
}
