/** What a user's read markers and bookmarks mean for the notifications of her group. Spec: XEP-0333 §4, XEP-0402 §3.
 *  Not here: the verdicts (absent-members.ts, application.ts). @module */
import type { Device } from '../client/device.ts';
import type { Message } from '../client/session.ts';
import { DISTURBING, RESTARTS } from '../failures.ts';
import { GROUP } from '../world.ts';
import type { World } from '../world.ts';
import { loginsOf } from './push-causes.ts';

/** Whether a user's bookmark, or its removal, may keep the group from waking her for a message of this time. */
export function mayHaveMuted({ conditions }: World, user: string, at: number): boolean {
  const changes = conditions.groupBookmarks.filter((each) => each.user === user);
  const followed = changes.findLastIndex(({ how, doneAt }) => how === 'follow' && doneAt < at);
  return changes.slice(followed + 1).some(({ how }) => how !== 'follow');
}

/** Whether a user is sure to have muted the group, or to have given it up, from one time until now. */
export function hasMuted({ conditions, sessions, failures, messages }: World, user: string, at: number): boolean {
  const last = conditions.groupBookmarks.findLast((each) => each.user === user);
  if (last === undefined || last.how === 'follow') return false;
  const { how, askedAt, doneAt } = last;
  if (!failures.rests.some((rest) => rest > doneAt && rest <= at)) return false;
  if (conditions.happened(['removal'], user, askedAt) !== undefined) return false;
  if (how === 'mute') return true;
  const isBack =
    sessions.some((each) => each.account === user && (each.askedAt.get(GROUP) ?? -1) >= askedAt)
    || [...messages.values()].some(
      ({ to, from, sentAt }) => to === GROUP && from.account === user && sentAt >= askedAt,
    );
  // The room may not have stored her leave, or may have made her a member anew.
  const failure = failures.during([...RESTARTS, 'store'], [GROUP, user], askedAt);
  return !isBack && failure === undefined && !conditions.administered.has(GROUP);
}

/** Whether a device's last session is sure to have entered the group with push, and has not left it. Another client's
 *  leave then doesn't speak for the device.
 *  @param at when it made the last request to enter that the room has granted */
export function hasStayed(world: World, device: Device, at = NaN): boolean {
  const { account, registration, sessions } = device;
  const last = sessions.at(-1);
  if (last?.rooms.has(GROUP) !== true || last.enteredAt.get(GROUP) !== at || registration.changedAt >= at) return false;
  // The registration of an earlier session may be under another resource.
  if (loginsOf(world, device).some(({ begunAt }) => begunAt > registration.changedAt)) return false;
  return world.failures.find(DISTURBING, [GROUP, account, device.jid], 0) === undefined;
}

/** Whether a marker or a bookmark may have ended a user's notifications after a time. */
export function mayHaveCaughtUp({ conditions }: World, user: string, at: number): boolean {
  const isOwn = ({ marker }: { marker: Message }): boolean =>
    marker.from.account === user && (marker.acceptedAt ?? Infinity) >= at;
  return (
    conditions.groupMarkers.some(isOwn)
    || conditions.groupBookmarks.some((each) => each.user === user && each.how !== 'follow' && each.doneAt >= at)
  );
}

/** When a user has last marked all of the group as read for certain; 0 if she never has.
 *  @param said the group's texts so far
 *  @param roundMs how long her server may take to learn the name of a message, which a failure can make it lose */
export function markedAt(
  { conditions, failures }: World,
  user: string,
  said: readonly Message[],
  roundMs: number,
): number {
  const certain = conditions.groupMarkers.findLast(({ marker: { from, sentAt, acceptedAt }, read }) => {
    if (from.account !== user || acceptedAt === undefined) return false;
    const isLate = failures.rests.some((rest) => rest > read.sentAt && rest + roundMs <= sentAt);
    const isLast = said.every(
      (each) => each === read || each.sentAt < read.sentAt - roundMs || each.sentAt > acceptedAt,
    );
    return isLate && isLast && !failures.find(DISTURBING, [GROUP, user, read.from.jid], read.sentAt, acceptedAt);
  });
  return certain?.marker.sentAt ?? 0;
}
