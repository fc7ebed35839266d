/** A removal in the store. Its record is a document of the account, so every store can keep it, and it never applies
 *  to the next account of the name. A note only tells the next core where to look. Spec: XEP-0077 §3.2.
 *  Not here: the removal (../sessions/removal.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { RecoveryNote } from '../kernel/notes.ts';
import type { Note } from '../store/shards.ts';
import type { RemovalRecord } from '../state/removal.ts';
import type { StoreRequest } from '../store/store.ts';
import { ask, type Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';

const document = { space: 'urn:waystate:removal', key: '' } as const;
const NOTE_PREFIX = 'removing ';

/** @param at in milliseconds since the epoch */
export const newRemoval = (at: number, isOwn = false): RemovalRecord => ({
  since: Math.floor(at),
  isOwn,
  stage: 'storing',
  rooms: 0,
});

/** The store request that reads the record. Its text changes with each batch. */
export function readRemoval(account: BareJid): Extract<StoreRequest, { op: 'document.read' }> {
  return { op: 'document.read', account, ...document };
}

/** The record of an account's removal, if one has begun. */
export function* storedRemovalOf(account: BareJid): Task<RemovalRecord | undefined> {
  const xml = yield* ask(readRemoval(account));
  if (xml === null) return undefined;
  const { since, own, stage = '', rooms } = parse(xml).attrs;
  return { since: Number(since), isOwn: own === 'true', stage, rooms: Number(rooms) };
}

/** @param at in milliseconds since the epoch */
export function* writeRemoval(account: BareJid, { since, isOwn, stage, rooms }: RemovalRecord, at: number): Task {
  const attrs = { xmlns: document.space, since: `${since}`, at: `${at}`, own: `${isOwn}`, stage, rooms: `${rooms}` };
  yield* ask({ op: 'document.write', account, ...document, xml: serialize(new Element('removal', attrs)) });
}

/** Writes a record, unless the account has one.
 *  @returns the record that the store has now */
export function* ensureRemoval(account: BareJid, record: RemovalRecord): Task<RemovalRecord> {
  const earlier = yield* storedRemovalOf(account);
  if (earlier === undefined) yield* writeRemoval(account, record, record.since);
  return earlier ?? record;
}

/** @param id tells this removal from others of the name, whose notes may be deleted late */
export const removingNoteOf = (owner: BareJid, id: string): Note => ({
  owner,
  key: NOTE_PREFIX + id,
  text: JSON.stringify({ type: 'removing' } satisfies RecoveryNote),
});

export const isRemovingNote = ({ key }: Note): boolean => key.startsWith(NOTE_PREFIX);
