/** A user's list of her subscriptions, which she asks of the service. It is read from the store, so it loads no room
 *  and asks no other home. Spec: XEP-0059 §2.1, §2.2. @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { childIn } from '../../stanzas/stanza.ts';
import { askRoomStore, compareAddresses } from '../../store/room-operations.ts';
import type { RoomRecord } from '../../store/store.ts';
import { ask, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { rangeIn } from '../service-disco.ts';
import { answer } from '../state/answer.ts';
import type { Received, Sent, Subscription } from '../state/room.ts';
import { withNodes } from './requests.ts';

/** So many subscriptions make a stanza of about 200 KB. */
const MOST_LISTED = 1_000;

/** A user's subscription in a stored room. */
export const subscriptionIn = (record: RoomRecord | null, user: BareJid): Subscription | undefined =>
  record?.affiliations.find(({ jid }) => jid === user)?.subscription;

/** The task that answers a request for the list; undefined for any other stanza. */
export function listAskedBy(kernel: Kernel, received: Received): Task<readonly Sent[]> | undefined {
  const { stanza } = received;
  const isRequest = kernel.config.roomSubscriptions === true && stanza.name === 'iq' && stanza.attrs.type === 'get';
  const request = isRequest ? childIn(stanza, 'subscriptions', NS.mucSub) : undefined;
  return request && list(kernel, received, rangeIn(request, MOST_LISTED));
}

function* list(kernel: Kernel, received: Received, range: ReturnType<typeof rangeIn>): Task<readonly Sent[]> {
  const { from, to } = received;
  const found: Element[] = [];
  function* read(room: BareJid): Task<readonly Element[]> {
    const subscription = subscriptionIn(yield* ask({ op: 'room.read', room }), from.bare);
    return subscription === undefined ? [] : [withNodes('subscription', { jid: room }, subscription)];
  }
  let after = from.local === undefined ? undefined : range.after;
  while (after !== undefined && found.length <= range.limit) {
    const rooms: readonly BareJid[] = yield* candidates(kernel, to.domain, from.bare, after);
    found.push(...(yield* kernel.all(rooms.map(read))).flat());
    after = rooms.at(-1);
  }
  const result = new Element('subscriptions', { xmlns: NS.mucSub });
  const page = found.slice(0, range.limit);
  for (const each of page) result.cnode(each);
  const last = found.length > page.length ? page.at(-1)?.attrs.jid : undefined;
  if (last !== undefined) result.c('set', { xmlns: NS.resultSets }).c('last').t(last);
  return answer(received, result);
}

/** The next batch of the rooms that may know a user. */
function* candidates(kernel: Kernel, domain: string, user: BareJid, after: string): Task<readonly BareJid[]> {
  const limit = kernel.sizes.removalBatch;
  if (kernel.config.indexesRooms === true)
    return yield* askRoomStore({ op: 'room.knowing', domain, user, after, limit });
  const rooms = (yield* ask({ op: 'room.list', domain })).map(({ room }) => room);
  return rooms
    .filter((room) => compareAddresses(room, after) > 0)
    .sort(compareAddresses)
    .slice(0, limit);
}
