/** Writes a staged export to a store, through the store's operations. Accounts and rooms are created with a mark,
 *  then filled, and lose the mark last. A dry run takes the same steps without the writes. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { keyOf, occupantIdElement, occupantIdOf } from '../../core/modules/rooms/state/identifiers.ts';
import type { ArchiveEntry } from '../../core/store/archive-operations.ts';
import { isOldHistory, noteOldHistory, noteRoomDomain } from '../../core/store/imported.ts';
import type { RoomRecord, Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Collector } from '../collect/collector.ts';
import { Peaks } from '../settings.ts';
import type { Noun } from '../tally.ts';
import { loadAccount } from './account.ts';
import type { Loading } from './account.ts';
import { credentialsOf, passwordBatch, unfinished } from './credentials.ts';
import type { Hashing } from './credentials.ts';
import { recordFormerUsers } from './former-users.ts';
import { unfinishedRoom } from './plan.ts';
import type { Plan } from './plan.ts';
import { Writer } from './writer.ts';

/** Where an import is written. */
export interface Target {
  readonly store: Store;
  /** The server's secret, from which rooms derive the ids of their occupants. */
  readonly secret: string;
}

export interface LoadOptions {
  /** Undefined for a dry run. */
  readonly target: Target | undefined;
  readonly hashing: Hashing;
  /** Is told how far a step is. */
  readonly onProgress: (step: string, done: number, all: number) => void;
}

/** What the export needs of the configuration. It includes what was skipped, so that a second run advises the same. */
export interface Needs {
  readonly peaks: Peaks;
  /** The time of the oldest archived message, in milliseconds since the epoch. */
  readonly oldest: number | undefined;
}

/** How many messages are one request, and how many passwords are hashed at once. */
const batch = { messages: 250, passwords: passwordBatch };

/** Imports what the plan says, and counts it in the collector's tally.
 *  @throws (rejects) when the store fails; a second run then completes the import */
export async function load(collector: Collector, plan: Plan, options: LoadOptions): Promise<Needs> {
  const { staging, tally, options: collected } = collector;
  const { target, hashing, onProgress } = options;
  const [writer, nowhere, peaks] = [new Writer(target?.store), new Writer(undefined), new Peaks()];
  const loadingOf = (owner: BareJid, skipped: string | undefined): Loading => ({
    staging,
    peaks,
    now: collected.now,
    writer: skipped === undefined ? writer : nowhere,
    count: (noun) => (skipped === undefined ? tally.add(noun) : tally.skip(noun, skipped, owner)),
  });
  const accounts = [...plan.accounts].flatMap(([account, skipped]) => (skipped === undefined ? [account] : []));

  const hasRooms = [...plan.rooms.values()].includes(undefined);
  if (target !== undefined && hasRooms && plan.roomDomain !== undefined)
    await noteRoomDomain(target.store, collected.domain, collected.now, plan.roomDomain);
  for (const account of accounts) {
    if (plan.leftovers.has(account)) await writer.write({ op: 'account.remove', account });
    await writer.write({ op: 'account.create', account, credentials: unfinished });
  }
  for (const [room, skipped] of plan.rooms) {
    dropUnknownSubscribers(collector, plan, room);
    if (skipped !== undefined) continue;
    if (plan.leftovers.has(room)) await writer.write({ op: 'room.remove', room });
    await writeRoom({ staging, writer }, room, { [unfinishedRoom]: ['1'] });
  }
  await writer.flush();

  const oldest = await loadArchives(collector, plan, writer, options);
  if (target !== undefined) await recordFormerUsers(collector, plan, target.store);

  let done = 0;
  for (const [account, skipped] of plan.accounts) {
    const loading = loadingOf(account, skipped);
    loading.count('account');
    await loadAccount(loading, account);
    onProgress('Writing accounts', (done += 1), plan.accounts.size);
  }
  peaks.note('rooms.limits.rooms', plan.rooms.size);
  const created = new Map<BareJid, number>();
  for (const [room, skipped] of plan.rooms) {
    const loading = loadingOf(room, skipped);
    const { affiliations: users, creator, options: form } = await writeRoom(loading, room, {});
    const affiliations = users.filter(({ affiliation }) => affiliation !== 'none');
    const subscribers = users.filter(({ subscription }) => subscription !== undefined);
    loading.count('room');
    affiliations.forEach(() => loading.count('room affiliation'));
    subscribers.forEach(() => loading.count('room subscription'));
    peaks.note('rooms.limits.affiliations', Math.max(affiliations.length, subscribers.length));
    peaks.note('rooms.limits.occupants', Number(form['muc#roomconfig_maxusers']?.[0] ?? 0));
    created.set(creator, (created.get(creator) ?? 0) + 1);
  }
  for (const count of created.values()) peaks.note('rooms.limits.roomsOfCreator', count);
  await writer.flush();

  for (let from = 0; target !== undefined && from < accounts.length; from += batch.passwords) {
    const finish = async (account: BareJid): Promise<void> =>
      writer.write({ op: 'credentials.write', account, credentials: await credentialsOf(staging, account, hashing) });
    await Promise.all(accounts.slice(from, from + batch.passwords).map(finish));
    await writer.flush();
    onProgress('Writing passwords', from, accounts.length);
  }
  return { peaks, oldest };
}

/** A room has no place for the events of a subscriber without an account. */
function dropUnknownSubscribers({ staging, tally, options }: Collector, { families }: Plan, room: BareJid): void {
  const staged = staging.get('room', room) as RoomRecord;
  const affiliations = staged.affiliations.flatMap((user) => {
    const { subscription, ...rest } = user;
    if (subscription === undefined || families.has(user.jid) || !user.jid.endsWith(`@${options.domain}`)) return user;
    tally.skip('room subscription', 'the user has no account', `${user.jid} in ${room}`);
    return rest.affiliation === 'none' ? [] : rest;
  });
  staging.put('room', room, { ...staged, affiliations });
}

async function writeRoom(
  { staging, writer }: Pick<Loading, 'staging' | 'writer'>,
  room: BareJid,
  marks: RoomRecord['options'],
): Promise<RoomRecord> {
  const staged = staging.get('room', room) as RoomRecord;
  const vcard = staging.get('vcard', room);
  const options = { ...staged.options, ...marks };
  const record = { ...staged, options, ...(vcard !== undefined && { vcard }) };
  const name = options['muc#roomconfig_roomname']?.[0] ?? '';
  const listing = { room, creator: record.creator, name, isPublic: options['muc#roomconfig_publicroom']?.[0] === '1' };
  await writer.write({ op: 'room.write', record, listing }, JSON.stringify(record).length);
  return record;
}

/** @returns the time of the oldest message */
async function loadArchives(
  collector: Collector,
  { accounts, rooms }: Plan,
  writer: Writer,
  { target, onProgress }: LoadOptions,
): Promise<number | undefined> {
  const { staging, tally } = collector;
  const { domain, now } = collector.options;
  const all = staging.countMessages();
  const entries: ArchiveEntry[] = [];
  let [oldest, done, characters, isNoted] = [Infinity, 0, 0, false];
  const send = async (): Promise<void> => {
    if (entries.length > 0) await writer.write({ op: 'archive.append', entries: entries.splice(0) }, characters);
    characters = 0;
  };
  for (const entry of staging.messages()) {
    const { owner, at, xml } = entry;
    const noun: Noun = accounts.has(owner) ? 'archived message' : 'room message';
    const skipped = accounts.get(owner) ?? rooms.get(owner);
    if ((done += 1) % batch.messages === 0) onProgress('Writing messages', done, all);
    if (!accounts.has(owner) && !rooms.has(owner)) {
      tally.skip(noun, 'the room is not imported', owner);
      continue;
    }
    oldest = Math.min(oldest, at);
    collector.noteUser(entry.sender ?? entry.peer);
    // The note comes first, so that not even an interrupted import leaves history without it.
    if (target !== undefined && !isNoted && isOldHistory(at, now)) {
      await noteOldHistory(target.store, domain, now);
      isNoted = true;
    }
    if (skipped !== undefined) {
      tally.skip(noun, skipped, owner);
      continue;
    }
    tally.add(noun);
    entries.push(target === undefined ? entry : withOccupantId(entry, target.secret));
    characters += xml.length;
    if (entries.length >= batch.messages || characters > 250_000) await send();
  }
  await send();
  await writer.flush();
  return oldest === Infinity ? undefined : oldest;
}

/** Gives a room's message the id that its author has in the room from now on (XEP-0421 §4). */
function withOccupantId(entry: ArchiveEntry, secret: string): ArchiveEntry {
  const { owner, sender, xml } = entry;
  if (sender === undefined) return entry;
  const id = serialize(occupantIdElement(occupantIdOf(keyOf(secret, owner), sender)));
  return { ...entry, xml: `${xml.replace(/\/>$/, '>').replace(/<\/message>$/, '')}${id}</message>` };
}
