/** Finds and erases the waiting events of a message that no archive has: its room has none, has let it expire, or is
 *  gone. So nothing tells who has such an event, and all inboxes are searched. Spec: XEP-0424 §4, DESIGN D25. Not here:
 *  a message that its room knows (../../erasure/room-events.ts). @module */
import { Element } from 'ltx';
import { removalsOf } from '../../../accounts/predecessors.ts';
import type { WaitingCall, WaitingVersion } from '../../../application/call.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { ShardRequest } from '../../../kernel/shard-request.ts';
import { namesOf } from '../../../messages/meaning.ts';
import { keyOf, occupantIdOf } from '../state/identifiers.ts';
import { childIn } from '../../../stanzas/stanza.ts';
import { stampOf } from '../../../stanzas/time.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { attributeXml, serialize } from '../../../xml/writer.ts';
import { correctedBy } from '../../erasure/chat.ts';
import { clear } from '../../erasure/places.ts';
import { eraseIn, saidIn } from '../../erasure/room-events.ts';
import type { Visitor } from '../../erasure/waiting.ts';

type Search = Pick<ShardRequest<'events.search'>, 'call' | 'occupantIds'>;
/** By stanza id. */
type Versions = Map<string, WaitingVersion>;

/** Carries out `waiting.find` or `waiting.erase` at the home of a room. Both go through the same places, and the first
 *  changes nothing there.
 *  @returns the versions as they were before
 *  @throws StoreFailure */
export function* searchEvents(kernel: Kernel, call: WaitingCall): Task<readonly WaitingVersion[]> {
  const { address: room, from, ids } = call;
  // An event names its author only by an occupant id, and each account that has had her name had another.
  const [key, { length }] = [keyOf(kernel.config.secret ?? '', room), yield* removalsOf(kernel.config, from)];
  const search = { call, occupantIds: Array.from({ length: length + 1 }, (_, n) => occupantIdOf(key, from, n)) };
  const found: Versions = new Map();
  function* askHomes(): Task {
    const replies = (yield* kernel.home?.askOthers({ type: 'events.search', ...search }) ?? []) ?? [];
    for (const each of replies.flat()) if (!found.has(each.stanzaId ?? '')) found.set(each.stanzaId ?? '', each);
  }
  const parts = ids.map((id) => attributeXml('id', id));
  yield* clear(kernel, { parts, visit: visitorOf(kernel, search, found), tellHomes: askHomes, scope: { room } });
  return [...found.values()];
}

/** Searches the memory of this home. */
export function* searchInboxes(kernel: Kernel, search: Search): Task<readonly WaitingVersion[]> {
  const found: Versions = new Map();
  yield* clear(kernel, { parts: [search.call.address], visit: visitorOf(kernel, search, found) });
  return [...found.values()];
}

/** @param found gets each version */
function visitorOf({ at: now }: Kernel, { call, occupantIds }: Search, found: Versions): Visitor {
  return (event, at) => {
    const said = saidIn(call.address, event);
    if (said === undefined) return undefined;
    const { message, own } = said;
    const [stanzaId = '', author = ''] = [own.attrs.id, childIn(message, 'occupant-id', NS.occupantIds)?.attrs.id];
    const links = [stanzaId, ...namesOf(message), correctedBy(message)];
    if (!occupantIds.includes(author) || !call.ids.some((id) => links.includes(id))) return undefined;
    if (!found.has(stanzaId)) found.set(stanzaId, { at, stanzaId, xml: serialize(message) });
    if (call.type === 'waiting.find') return undefined;
    const mark = new Element('retracted', { xmlns: NS.retraction, id: call.retraction, stamp: stampOf(now) });
    return eraseIn(event, said, [serialize(mark)]);
  };
}
