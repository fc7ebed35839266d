/** Ends the sessions of those who have left the directory and, with `ldap.sync`, keeps accounts, display names and
 *  groups in step with it. One process reads the directory and stores a snapshot; every process takes its groups from
 *  that snapshot. Not here: the searches (ldap-review.ts), the snapshot (src/runtime/ldap), what groups do
 *  (src/core/presence/groups.ts). @module */
import type { LdapSettings } from '../../config/settings.ts';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { lockOut } from '../../core/accounts/changes.ts';
import { credentialsFrom } from '../../core/store/keys.ts';
import { ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import type { Directory } from '../../runtime/ldap/directory.ts';
import { nextSnapshot, readSnapshot, writeSnapshot, type StoredSnapshot } from '../../runtime/ldap/snapshot.ts';
import type { Log } from '../../runtime/log.ts';
import { reportNewAccount } from '../../runtime/new-accounts.ts';
import { makeChange, type ChangedServer } from '../changes/change-host.ts';
import type { Engine } from '../engine/engine.ts';
import type { GroupRegistry } from '../shared-groups/registry.ts';
import { bindAccount, claimAccount } from '../../runtime/ldap/binding.ts';
import { DirectoryReview } from './ldap-review.ts';

/** The server that is kept in step. */
export interface SyncHost {
  readonly domain: string;
  readonly store: Store;
  readonly log: Log;
  readonly engine: Pick<Engine, 'isFirst' | 'openSignal'>;
  readonly groups: Pick<GroupRegistry, 'setDirectory'>;
}

/** How often a process looks whether it has missed a snapshot, or has become the one that reads the directory. */
const pollMs = 5_000;
/** The longest wait after a failure. */
const retryMs = 30_000;
/** How many accounts are written at a time, so that the store goes on serving clients. */
const batchSize = 256;
/** How many accounts a log line names. */
const mostNamed = 20;
/** As many as a directory may have users. */
const mostReturned = 200_000;

const ofReplaced =
  "new entries of the directory have the names of accounts, and can't log in; for another person, remove the account; "
  + 'for the same, run: waystate account rebind';

export class DirectorySync {
  readonly #review: DirectoryReview;
  readonly #settings: LdapSettings;
  readonly #host: SyncHost;
  readonly #intervalMs: number;
  readonly #stopping = new AbortController();
  /** Makes every process load the stored snapshot. */
  readonly #announce: (() => Promise<void>) | undefined;
  /** The absent users who have logged in since the last round, at any process. */
  readonly #returned: ServerList;
  #server: ChangedServer | undefined;
  #snapshot: StoredSnapshot | undefined;
  #isListed = new Map<string, boolean>();
  /** The accounts whose names another entry had in the last round. */
  #replaced: ReadonlySet<string> = new Set();
  #timer: NodeJS.Timeout | undefined;
  /** When the directory is to be read next, by `performance.now()`. */
  #dueAt = 0;
  /** The end of the last round. Rounds never overlap, so an older answer can't replace a newer one. */
  #round: Promise<void> = Promise.resolve();
  /** The last problem that was logged, so that each round does not repeat it. */
  #said: string | undefined;

  constructor(directory: Directory, settings: LdapSettings, host: SyncHost) {
    this.#review = new DirectoryReview(directory, settings, host);
    this.#settings = settings;
    this.#host = host;
    this.#intervalMs = settings.syncSeconds * 1000;
    this.#returned = new ServerList(host.store, host.domain, 'urn:waystate:ldap#returned', mostReturned);
    this.#announce = host.engine.openSignal?.('directory', () => void this.#enqueue());
  }

  /** What was wrong in the last round of this process, with `ldap.sync`. Without, logins fail for the same cause. */
  get problem(): string | undefined {
    return !this.#settings.sync || this.#host.engine.isFirst?.() === false ? undefined : this.#said;
  }

  /** Whether the directory had a user at the last round; undefined for an account that is newer, and without
   *  `ldap.sync` unless its entry was replaced. */
  has(localpart: string): boolean | undefined {
    return this.#replaced.has(localpart) ? false : this.#isListed.get(localpart);
  }

  /** Takes the stored snapshot, if it is a new one.
   *  @throws (rejects) when the store fails */
  async load(): Promise<void> {
    const snapshot = await readSnapshot(this.#host.store, this.#host.domain, this.#snapshot?.id);
    if (snapshot === undefined) return;
    this.#snapshot = snapshot;
    if (!this.#settings.sync) return;
    this.#isListed = new Map(snapshot.users.map(([name]) => [name, true]));
    for (const name of snapshot.absent) this.#isListed.set(name, false);
    await this.#regroup(snapshot);
  }

  /** Reads the directory in the background, now and at each interval.
   *  @returns a function that stops it */
  keep(server: ChangedServer): () => void {
    this.#server = server;
    void this.#enqueue();
    return () => {
      this.#stopping.abort();
      clearTimeout(this.#timer);
    };
  }

  /** Reads the directory now, if this process is the one that does. What goes wrong is in the log. */
  refresh(): Promise<void> {
    return this.#enqueue(true);
  }

  /** Notes the login of an absent user. She may leave again before the next round, which must then end her sessions.
   *  @throws (rejects) when the store fails */
  async noteLogin(account: BareJid): Promise<void> {
    const id = account.slice(0, account.indexOf('@'));
    if (this.#snapshot?.absent.includes(id) !== true) return;
    await this.#returned.write({ id, at: Date.now(), xml: '' });
  }

  #enqueue(isForced = false): Promise<void> {
    return (this.#round = this.#round.then(() => this.#play(isForced)));
  }

  async #play(isForced: boolean): Promise<void> {
    const { signal } = this.#stopping;
    const server = this.#server;
    if (server === undefined || signal.aborted) return;
    clearTimeout(this.#timer);
    try {
      await this.load();
      if ((isForced || performance.now() >= this.#dueAt) && this.#host.engine.isFirst?.() !== false) {
        await this.#synchronize(server);
        this.#dueAt = performance.now() + this.#intervalMs;
      }
    } catch (error) {
      this.#dueAt = performance.now() + Math.min(retryMs, this.#intervalMs);
      if (!signal.aborted) this.#say(`accounts and groups stay as they are: ${(error as Error).message}`);
    }
    const untilDue = this.#dueAt - performance.now();
    const waitMs = Math.min(untilDue > 0 ? untilDue : this.#intervalMs, pollMs);
    if (!signal.aborted) this.#timer = setTimeout(() => void this.#enqueue(), waitMs).unref();
  }

  /** The snapshot is written last: whatever an interruption leaves undone, the next round finds again. */
  async #synchronize(server: ChangedServer): Promise<void> {
    const { store, domain, log } = this.#host;
    const jids = await store.perform({ op: 'account.list', domain });
    const accounts = new Set(jids.map((account) => account.slice(0, account.indexOf('@'))));
    const hasAccount = (name: string): boolean => accounts.has(name);
    const returned = new Set((await this.#returned.read()).map(({ id }) => id));
    const former = this.#snapshot && {
      ...this.#snapshot,
      absent: this.#snapshot.absent.filter((name) => !returned.has(name)),
    };
    const listing = await this.#review.read(accounts, this.#stopping.signal);
    const snapshot = nextSnapshot(former, listing, [...accounts], listing.found);

    const joined = [...listing.users.keys()].filter((name) => !hasAccount(name));
    // As at a first login, the account has no keys.
    const credentials = credentialsFrom({});
    await this.#inBatches(joined, async (account, name) => {
      if (await store.perform({ op: 'account.create', account, credentials })) reportNewAccount(store, account);
      await claimAccount(store, account, listing.marks.get(name)!);
    });
    await this.#inBatches(listing.outdated, async (account, name) => {
      await makeChange(server, undefined, lockOut, account, 'outdated');
      await bindAccount(store, account, listing.marks.get(name)!);
    });
    const wereAbsent = new Set(former?.absent);
    const left = snapshot.absent.filter((name) => !wereAbsent.has(name));
    // The account is not marked as disabled: the directory decides its logins, also when its user comes back.
    await this.#inBatches(left, (account) => makeChange(server, undefined, lockOut, account, 'disabled'));
    if (left.length > 0) {
      const facts = { count: left.length, accounts: left.slice(0, mostNamed) };
      log.info(facts, 'accounts are not in the directory: their sessions have ended, and their data stays');
    }
    const replaced = listing.replaced.filter((name) => !this.#replaced.has(name));
    this.#replaced = new Set(listing.replaced);
    if (replaced.length > 0) log.warn({ count: replaced.length, accounts: replaced.slice(0, mostNamed) }, ofReplaced);

    const isNew = await writeSnapshot(this.#host.store, domain, snapshot, this.#snapshot?.id);
    if (isNew) await Promise.all([this.#announce?.(), this.load()]);
    else if (joined.length > 0) server.runtime.setGroups();
    for (const name of returned) await this.#returned.remove(name);
    if (!this.#settings.sync) return void (this.#said = undefined);
    const gap = listing.usersGap ?? listing.groupsGap;
    if (gap !== undefined)
      return this.#say(`the directory answers in part, so missing groups and members stay: ${gap}`);
    if (isNew || this.#said !== undefined)
      log.info({ users: listing.users.size, groups: listing.groups.size, created: joined.length }, 'directory read');
    this.#said = undefined;
  }

  async #inBatches(
    names: readonly string[],
    work: (account: BareJid, name: string) => Promise<unknown>,
  ): Promise<void> {
    for (let from = 0; from < names.length; from += batchSize) {
      this.#stopping.signal.throwIfAborted();
      await Promise.all(names.slice(from, from + batchSize).map((name) => work(this.#jidOf(name), name)));
    }
  }

  #regroup({ users, groups }: StoredSnapshot): Promise<void> {
    // The snapshot may be older than the configuration.
    const wanted = this.#settings.groupBase === undefined ? [] : groups;
    return this.#host.groups.setDirectory({
      users: new Map(users.map(([name, shown]) => [this.#jidOf(name), shown])),
      groups: Object.fromEntries(wanted.map(([name, members]) => [name, members.map((member) => this.#jidOf(member))])),
    });
  }

  #jidOf(localpart: string): BareJid {
    return `${localpart}@${this.#host.domain}` as BareJid;
  }

  #say(problem: string): void {
    if (problem !== this.#said) this.#host.log.warn({}, problem);
    this.#said = problem;
  }
}
