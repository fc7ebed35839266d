/** What an inbox knows of a room's event beside its text, on its way to the next home. Not here: the message itself
 *  (moved-log.ts). @module */
import type { MessageEntry } from '../messages/log/entry.ts';
import type { Account, Resource } from '../state/resources.ts';
import { invariant } from '../support/invariant.ts';

export interface MovedEvent {
  /** It is the event of a room that has gone. */
  readonly hasEnded?: true;
  /** The sessions that were in the room, each with the message that it reads in place of the event. */
  readonly occupants?: readonly { readonly resourcepart: string; readonly xml: string }[];
}

/** @returns no fields for any other message */
export function packEvent(account: Account, { event }: MessageEntry): MovedEvent {
  if (event === undefined) return {};
  const { hasEnded, occupants } = event;
  const isLive = (session: Resource): boolean => account.resources.get(session.resourcepart) === session;
  const copies = occupants?.sessions
    .filter(isLive)
    .map(({ resourcepart, jid }) => ({ resourcepart, xml: occupants.write(jid) }));
  return { ...(hasEnded === true && { hasEnded }), ...(copies && { occupants: copies }) };
}

/** @param resources the restored sessions of the entry's account */
export function restoreEvent({ event }: MessageEntry, moved: MovedEvent, resources: readonly Resource[]): void {
  if (event === undefined) return;
  if (moved.hasEnded === true) event.hasEnded = true;
  if (moved.occupants === undefined) return;
  const texts = new Map(moved.occupants.map(({ resourcepart, xml }) => [resourcepart, xml]));
  const sessions = resources.filter(({ resourcepart }) => texts.has(resourcepart));
  const write = (to: string): string => {
    const xml = texts.get(sessions.find(({ jid }) => jid === to)?.resourcepart ?? '');
    invariant(xml !== undefined, "a room's message is written only for its occupants");
    return xml;
  };
  event.occupants = { sessions, write };
}
