/** Brings what accounts keep about a room up to date when a message is erased or a membership ends: their unread
 *  counts, waiting events and invitations. Spec: XEP-0424 §4, XEP-0045 §9.4, §10.9, THEOREMS T16. Not here: new
 *  messages (wake-rounds.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { eraseInInbox, eraseInStore } from '../erasure/room-events.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { RoomErasure, ShardRequest } from '../kernel/shard-request.ts';
import { parseJid } from '../stanzas/jid.ts';
import { askOfflineStore } from '../store/offline-operations.ts';
import { ask, unlessFailed, type Task } from '../store/task.ts';
import { serialize } from '../xml/writer.ts';
import type { Room } from './state/room.ts';

/** The users whose accounts may keep something of a room's messages. */
const audienceOf = (room: Room): ReadonlySet<BareJid> =>
  new Set([
    ...room.affiliations.keys(),
    ...room.subscribers.keys(),
    ...[...room.occupants.values()].map(({ user }) => user),
  ]);

/** Ends when the store has no event with the text. The room doesn't wait for other homes, since one may be down.
 *  @throws StoreFailure */
export function* tellErased(kernel: Kernel, room: Room, erasure: RoomErasure): Task {
  const { own, asks } = split(kernel, audienceOf(room), { type: 'room.erased', ...erasure, recipients: [] });
  for (const account of own) takeErased(kernel, account, erasure);
  function* eraseLateEvents(): Task {
    yield* unlessFailed(kernel.all(asks));
    yield* eraseInStore(kernel, erasure);
  }
  if (asks.length > 0) kernel.run(unlessFailed(eraseLateEvents()));
  yield* eraseInStore(kernel, erasure);
}

/** Takes an erasure at the home of an account. */
export function takeErased(kernel: Kernel, account: BareJid, erasure: RoomErasure): void {
  eraseInInbox(kernel, account, erasure);
  for (const position of erasure.unread) kernel.missed.groups.retracted(account, erasure.room, position);
}

/** Tells the accounts whose memberships a step of a room has ended. Call it before the room is saved. */
export function tellFormerMembers(kernel: Kernel, room: Room): void {
  // An open, temporary room has invited nobody, and has woken no absent member.
  const endsAll = room.isDestroyed && (room.configuration.isMembersOnly || room.unkept === 'remove');
  if (!endsAll && room.formerMembers === undefined) return;
  const users = new Set([...(room.formerMembers ?? []), ...(endsAll ? audienceOf(room) : [])]);
  room.formerMembers = undefined;
  const { bare } = room.jid;
  const { own, asks } = split(kernel, users, { type: 'membership.ended', room: bare, recipients: [] });
  for (const task of [...own.map((account) => endMembership(kernel, account, bare)), ...asks])
    kernel.run(unlessFailed<unknown>(task));
}

/** Takes the end of a membership at the home of its account. A user's invitation stays, since it is her message.
 *  @throws StoreFailure */
export function* endMembership(kernel: Kernel, account: BareJid, room: BareJid): Task {
  const { domain, indexesOffline, offlineRanges } = kernel.config;
  kernel.missed.groups.removed(account, room);
  if (indexesOffline !== true || offlineRanges !== true) return;
  const part = serialize(new Element('invite', { from: domain }));
  const keys = yield* askOfflineStore({ op: 'offline.find', room, account, part });
  const ranges = keys.map(({ sequence }) => ({ after: sequence - 1, upTo: sequence }));
  const upTo = ranges.at(-1)?.upTo;
  if (upTo !== undefined) yield* ask({ op: 'offline.remove', account, upTo, ranges });
}

/** The accounts of this home among some users, and a request to each other home that has any. */
function split({ config, home }: Kernel, users: Iterable<BareJid>, request: ShardRequest<Update>) {
  const accounts = [...users].filter((user) => user.endsWith(`@${config.domain}`));
  if (home === undefined) return { own: accounts, asks: [] };
  const others = [...home.byShard(accounts.flatMap((account) => parseJid(account) ?? []))];
  return {
    own: accounts.filter((account) => home.owns(account)),
    asks: others.map(([shard, recipients]) => home.ask<Update>(shard, { ...request, recipients })),
  };
}

type Update = 'room.erased' | 'membership.ended';
