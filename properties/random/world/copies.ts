/** What a client hears of a message, whichever way it comes: by itself, as a copy of what another client sends or gets,
 *  or from the archive. Spec: XEP-0280 §6, XEP-0313 §4.2, XEP-0359. @module */
import type { Element } from 'ltx';
import type { Run } from './run.ts';

/** One message as it came to a client. */
export interface Heard {
  readonly how: 'live' | 'received' | 'sent' | 'archive';
  /** The message itself. */
  readonly message: Element;
  /** Its identifier in the client's archive, where it has come with one. */
  readonly archiveId: string | undefined;
}

const forwardedIn = (shell: Element): Element | undefined =>
  shell.getChild('forwarded', 'urn:xmpp:forward:0')?.getChild('message', 'jabber:client');

/** Looks into a stanza that a client has heard.
 *  @param owner its bare JID
 *  @returns undefined for what is no message */
export function messageIn(stanza: Element | 'closed', owner: string): Heard | undefined {
  if (stanza === 'closed' || stanza.name !== 'message') return undefined;
  const result = stanza.getChild('result', 'urn:xmpp:mam:2');
  const copy = stanza.getChild('received', 'urn:xmpp:carbons:2') ?? stanza.getChild('sent', 'urn:xmpp:carbons:2');
  const message = forwardedIn(result ?? copy ?? stanza) ?? stanza;
  if (result !== undefined) return { how: 'archive', message, archiveId: result.attrs.id };
  const mark = message.getChildren('stanza-id', 'urn:xmpp:sid:0').find(({ attrs }) => attrs.by === owner);
  return {
    how: copy === undefined ? 'live' : copy.name === 'sent' ? 'sent' : 'received',
    message,
    archiveId: mark?.attrs.id,
  };
}

/** The message of a room within a subscriber's event (MUC/Sub); undefined for any other stanza. */
export const publishedMessageIn = (stanza: Element): Element | undefined =>
  stanza.getChild('event')?.getChild('items')?.getChild('item')?.getChild('message');

/** The ids of the messages of which a sender was told that it has blocked their recipient itself: its server has not
 *  taken them (XEP-0191 §3.3). */
export function refusedIn({ sessions }: Run): ReadonlySet<string> {
  const refusals = sessions.flatMap(({ heard }) =>
    heard.filter(
      (item) =>
        item !== 'closed'
        && item.attrs.type === 'error'
        && item.getChild('error')?.getChild('not-acceptable') !== undefined,
    ),
  );
  return new Set(refusals.map((item) => (item === 'closed' ? '' : (item.attrs.id ?? ''))));
}
