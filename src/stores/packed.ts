/** Requests and their outcomes as they cross to another thread or process. The usual ones, which archive a message,
 *  travel as flat lists that have the text once: to clone those takes a quarter of the time. @module */
import type { BareJid } from '../../machines/vocabulary.ts';
import type { ArchiveEntry, ArchiveOutcome } from '../core/store/archive-operations.ts';
import type { StoreReply, StoreRequest } from '../core/store/store.ts';

/** What became of one request.
 *  @internal */
export type Outcome<Failure = unknown> = { readonly reply: StoreReply } | { readonly error: Failure };

/** A request; or the time and the text of a message, and then the owner and the peer of each of its entries with
 *  its position if it has one, and the event of the last entry if it has one.
 *  @internal */
export type PackedRequest = StoreRequest | [at: number, xml: string, ...entries: (string | number)[]];

/** An outcome; or the numbers of entries that were archived and do not wait.
 *  @internal */
export type PackedOutcome<Failure = unknown> = Outcome<Failure> | number[];

/** @internal */
export function packRequest(request: StoreRequest): PackedRequest {
  const first = request.op === 'archive.append' ? request.entries[0] : undefined;
  if (request.op !== 'archive.append' || first === undefined) return request;
  const packed: PackedRequest = [first.at, first.xml];
  for (const entry of request.entries) {
    const event = entry === request.entries.at(-1) ? entry.eventJson : undefined;
    const position = entry.log?.room === undefined ? entry.log?.position : undefined;
    const fields = 4 + (event ? 1 : 0) + (position === undefined ? 0 : 1);
    if (entry.at !== first.at || entry.xml !== first.xml || Object.keys(entry).length > fields) return request;
    packed.push(entry.owner, entry.peer);
    if (position !== undefined) packed.push(position);
    if (event) packed.push(event);
  }
  return packed;
}

/** @internal */
export function unpackRequest(packed: PackedRequest): StoreRequest {
  if (!Array.isArray(packed)) return packed;
  const [at, xml] = packed;
  const entries: ArchiveEntry[] = [];
  for (let index = 2; index + 1 < packed.length; index += 2) {
    const [owner, peer] = [packed[index] as BareJid, packed[index + 1] as string];
    const position = packed[index + 2];
    const entry = typeof position === 'number' ? { owner, peer, at, xml, log: { position } } : { owner, peer, at, xml };
    if (typeof position === 'number') index += 1;
    entries.push(
      index + 3 === packed.length ? Object.assign(entry, { eventJson: packed[index + 2] as string }) : entry,
    );
  }
  return { op: 'archive.append', entries };
}

const isArchived = (outcome: ArchiveOutcome): outcome is { readonly id: number } =>
  typeof outcome === 'object' && !('waits' in outcome);

/** @internal */
export function packOutcome<Failure>({ op }: StoreRequest, outcome: Outcome<Failure>): PackedOutcome<Failure> {
  if (op !== 'archive.append' || !('reply' in outcome)) return outcome;
  const reply = outcome.reply as StoreReply<'archive.append'>;
  return reply.every(isArchived) ? reply.map(({ id }) => id) : outcome;
}

/** @internal */
export const unpackOutcome = <Failure>(packed: PackedOutcome<Failure>): Outcome<Failure> =>
  Array.isArray(packed) ? { reply: packed.map((id) => ({ id })) } : packed;
