/** Finds the versions of a message that wait for its recipients, and that no archive of theirs has. Not here: the
 *  search at their homes (src/core/modules/erasure), archived versions (versions.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { WaitingCall, WaitingVersion } from '../../core/application/call.ts';
import { correctedBy } from '../../core/modules/erasure/chat.ts';
import type { Calls } from '../calls/calls.ts';
import { inTime } from '../calls/deadline.ts';
import { entryOf, type Unchecked } from './archived.ts';
import type { Copy } from './versions.ts';

/** Some clients correct their last correction, and each link of such a chain takes a search. */
const mostSearches = 16;

export interface Waiting {
  /** What names these versions at her home. */
  readonly selection: Pick<WaitingCall, 'address' | 'from' | 'ids' | 'corrected'>;
  /** They have no number in an archive. */
  readonly versions: readonly Unchecked[];
  /** For a room's message, the id that the room has given each version. */
  readonly stanzaIds: readonly string[];
}

/** The ids by which a version is linked to the others. */
const linksOf = ({ names, stanza }: Unchecked): readonly string[] =>
  [...names, correctedBy(stanza)].filter((id) => id !== undefined);

/** @param id what the request calls the message
 *  @param copies what the archives have of it
 *  @throws (rejects) BackendError */
export async function waitingOf(
  calls: Calls,
  { from, to }: { readonly from: BareJid; readonly to: BareJid },
  id: string,
  copies: readonly Copy[],
): Promise<Waiting> {
  const versionsOf = ({ original, corrections }: Copy) => [original, ...corrections];
  const hers = copies.filter(({ conversation }) => conversation.owner === to).flatMap(versionsOf);
  // Clients use an id again, so a waiting message with the id of one that her archive has is another message.
  const corrected = hers.flatMap(({ names }) => names);
  const ids = new Set([id]);
  const follow = (versions: readonly Unchecked[]): void => {
    for (const link of versions.flatMap(linksOf)) if (!corrected.includes(link)) ids.add(link);
  };
  follow(copies.flatMap(versionsOf));
  for (let searches = 1; ; searches += 1) {
    const selection = { address: to, from, ids: [...ids], corrected };
    const found = await inTime(calls.make<readonly WaitingVersion[]>({ type: 'waiting.find', ...selection }));
    const versions = found.map((version) => entryOf({ ...version, id: 0, peer: from }, to));
    follow(versions);
    const stanzaIds = found.flatMap(({ stanzaId }) => stanzaId ?? []);
    if (ids.size === selection.ids.length || searches === mostSearches) return { selection, versions, stanzaIds };
  }
}
