/** Finds the other side's copy of a private message through a room of this server. Spec: XEP-0045 §7.5, XEP-0421 §4.
 *  Not here: the two copies of a chat (../conversations/versions.ts), erasing (erase.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { keyOf, occupantIdOf } from '../../core/modules/rooms/state/identifiers.ts';
import { childIn } from '../../core/stanzas/stanza.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { isErased, isOfRoom, removalsIn, scan } from '../conversations/archived.ts';
import type { Archives, Unchecked } from '../conversations/archived.ts';
import { isRoom } from '../conversations/list.ts';
import { copyOf, payloadOf } from '../conversations/versions.ts';
import type { Found } from './edits.ts';
import type { Context } from './operation.ts';

/** How far apart the times of the two copies may be, in milliseconds. */
const mostDelayMs = 600_000;
/** How many archives are read at a time, so that the requests of users come in between. */
const batchSize = 32;
const ofRoom = [NS.occupantIds, NS.mucUser];

/** Whether a room has made the second entry of the first. Nicks change hands, so only the occupant id tells the author.
 *  A request that has failed may have erased one of them. */
async function isPassedOn(archives: Archives, room: BareJid, sent: Unchecked, received: Unchecked): Promise<boolean> {
  const { id = received.stanza.attrs.id } = sent.stanza.attrs;
  if (sent.author === room || received.author !== room || id !== received.stanza.attrs.id) return false;
  if (!isErased(sent) && !isErased(received) && payloadOf(sent, ofRoom) !== payloadOf(received, ofRoom)) return false;
  const { length } = (await removalsIn(archives, sent.author)).filter((at) => at < sent.archived.at);
  const author = occupantIdOf(keyOf(archives.secret, room), sent.author, length);
  return childIn(received.stanza, 'occupant-id', NS.occupantIds)?.attrs.id === author;
}

/** Neither copy names the other side's account, so the archive of each account is read around the message's time.
 *  @returns undefined for any other message, for one that is erased, and where this server has no other copy */
export async function otherSideOf(context: Context, found: Found): Promise<Found | undefined> {
  const { archives, from, to, copy } = found;
  const { original } = copy;
  const room = [from, to].find((each) => isRoom(context.config(), each));
  if (room === undefined || isOfRoom(original) || isErased(original)) return undefined;
  // An invitation names the room itself, and no occupant.
  if (original.stanza.attrs[room === to ? 'to' : 'from']?.includes('/') !== true) return undefined;
  const { at } = original.archived;
  const matches: { readonly owner: BareJid; readonly entry: Unchecked }[] = [];
  const search = async (owner: BareJid): Promise<void> => {
    for await (const entry of scan(archives.store, {
      owner,
      with: room,
      start: at - mostDelayMs,
      end: at + mostDelayMs,
    })) {
      const [sent, received] = room === to ? [original, entry] : [entry, original];
      if (await isPassedOn(archives, room, sent, received)) matches.push({ owner, entry });
    }
  };
  const accounts = await context.store.perform({ op: 'account.list', domain: context.config().domain });
  for (let next = 0; next < accounts.length; next += batchSize)
    await Promise.all(accounts.slice(next, next + batchSize).map(search));
  const distanceOf = ({ entry }: (typeof matches)[number]): number =>
    Math.abs(entry.archived.at - at) + (isErased(entry) ? 2 * mostDelayMs : 0);
  const [nearest] = matches.sort((one, other) => distanceOf(one) - distanceOf(other));
  if (nearest === undefined) return undefined;
  const { owner, entry } = nearest;
  const other = await copyOf(archives, { owner, with: room }, entry);
  const parties = room === to ? { from: room, to: owner } : { from: owner, to: room };
  return { ...parties, archives, copy: other, copies: [other] };
}
