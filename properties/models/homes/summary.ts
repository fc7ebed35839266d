/** What clients have read, in a form that two runs of one script agree on. Left out is what one core and several homes
 *  may do differently without anybody being misled. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Session } from '../../simulator/client/session.ts';
import type { Heard } from '../../simulator/client/stream.ts';
import { isOfRoom } from '../../simulator/client/view.ts';
import { shortName } from '../../simulator/dialogue.ts';
import { EPOCH } from '../../simulator/environment/server.ts';
import type { World } from '../../simulator/world.ts';
import { isStanza } from '../../random/world/acknowledging.ts';

export class Summaries {
  readonly #world: World;
  readonly #precisionMs: number;
  /** Whom each session sees available, and whether by presence for its full JID, which outlasts its own. */
  readonly #seen = new Map<Session, Map<string, boolean>>();
  /** Each session with each sender of directed presence that it has read. */
  readonly #told = new Set<string>();
  /** The sessions that were asked what their capabilities mean. The next home may ask again, with the next id. */
  readonly #asked = new Set<Session>();

  /** @param precisionMs the time between two summaries; time stamps are rounded down to it */
  constructor(world: World, precisionMs: number) {
    this.#world = world;
    this.#precisionMs = precisionMs;
  }

  /** The stanzas of each sender, in their order. Those of different senders may come from different homes. */
  of(session: Session, heard: readonly Heard[]): string[] {
    const keyOf = ({ name, attrs: { from } }: Element): string => `${name} ${from}`;
    const all = heard.flatMap((each) => (typeof each !== 'string' && isStanza(each.name) ? each : []));
    const hasResumed = session.stream.openedAt > this.#world.loop.now - this.#precisionMs && session.streams.length > 1;
    // Of the presence that has waited for a session, the server may send only the latest of each sender.
    const isOutdated = (stanza: Element): boolean =>
      hasResumed && stanza.name === 'presence' && all.findLast((each) => keyOf(each) === keyOf(stanza)) !== stanza;
    if (all.some(isQuestion)) this.#asked.add(session);
    return all
      .filter((stanza) => {
        if (stanza.attrs.type === 'unavailable' && stanza.attrs.from === session.jid) this.#forgetBroadcasts(session);
        if (isOutdated(stanza) || isQuestion(stanza) || this.#isStrayAnswer(session, stanza)) return false;
        return !this.#isStrayReminder(session, stanza) && !this.#isIdleGoodbye(session, stanza);
      })
      .sort((a, b) => keyOf(a).localeCompare(keyOf(b)))
      .map((stanza) =>
        shortName(isPlainGoodbye(stanza) ? `${stanza.attrs.from} has gone` : textOf(stanza))
          .replace(/(?<=stamp=)\S+Z/g, (time) => String(Math.floor((Date.parse(time) - EPOCH) / this.#precisionMs)))
          // Two runs differ by milliseconds, which can change a whole number of seconds.
          .replace(/(?<=seconds=)[1-9]\d*/, (seconds) => `about ${Math.round((+seconds * 1_000) / this.#precisionMs)}`)
          // A stanza id has the time in it, to the millisecond, also in a room without an archive.
          .replace(/\w+-[\da-f]{16}\b|(?<=<stanza-id by=\S+ id=)[\da-f]{32}/g, '')
          // The simulated clients take these numbers from one counter.
          .replace(/(?<=id=q|name=n|<status>)\d+/g, '')
          .replace(/(?<=id=server-)\d+/, (number) => (this.#asked.has(session) ? '' : number)),
      );
  }

  /** One core answers the session that has asked. Another home sends to its full JID, through its privacy lists. */
  #isStrayAnswer({ requests, account }: Session, { name, attrs: { type, id = '', from = account } }: Element): boolean {
    if (name !== 'iq' || type === 'get' || type === 'set') return false;
    return !requests.has(id) || this.#world.blocks.mayPart(account, bareOf(from), 0);
  }

  /** After a block, one core shows a session whoever has told its full JID of itself, even before it began. */
  #isStrayReminder(session: Session, { name, attrs: { type, id, from }, children }: Element): boolean {
    if (type === 'unavailable' && id === 'directed') this.#told.delete(`${session.name} ${from}`);
    if (name !== 'presence' || type !== undefined) return false;
    if (id === 'directed') this.#told.add(`${session.name} ${from}`);
    // A contact is shown with its broadcast presence, also to a session that is not available.
    const isUnasked = session.priority === undefined && id === undefined && !isOfRoom(from ?? '');
    return (children.length === 0 || isUnasked) && !this.#told.has(`${session.name} ${from}`);
  }

  /** One core may tell a session that somebody has gone whom it does not see; a home remembers whom it sees. */
  #isIdleGoodbye(session: Session, { name, attrs: { type, id, from = '', to } }: Element): boolean {
    if (name !== 'presence' || isOfRoom(from) || from === bareOf(from)) return false;
    const seen = this.#seen.getOrInsertComputed(session, () => new Map());
    if (type === undefined) seen.set(from, seen.get(from) === true || (id === 'directed' && to === session.jid));
    if (type !== 'unavailable') return false;
    return !seen.delete(from) && id === undefined;
  }

  /** A session that has been unavailable knows nothing of those who have told only its bare JID of themselves. */
  #forgetBroadcasts(session: Session): void {
    const seen = this.#seen.get(session);
    for (const [other, isNamed] of seen ?? []) {
      if (isNamed || other === session.jid) continue;
      seen?.delete(other);
      this.#told.delete(`${session.name} ${other}`);
    }
  }
}

/** Whether no more counts of presence than its sender. Of two goodbyes, for a bare and a full JID, either may come
 *  first; and a home that speaks for a room of another home knows less of the occupant. */
function isPlainGoodbye(stanza: Element): boolean {
  const { type, id } = stanza.attrs;
  const isOwnExit = (xml: string): boolean => xml.includes('code="110"') && !xml.includes('code="30');
  return type === 'unavailable' && ((id === undefined && stanza.children.length === 0) || isOwnExit(stanza.toString()));
}

const isQuestion = (stanza: Element): boolean => stanza.getChild('query', NS.discoInfo) !== undefined;

function textOf(node: Element | string): string {
  if (typeof node === 'string') return node;
  const attributes = Object.entries(node.attrs).flatMap(([name, value]) =>
    name === 'xmlns' ? [] : ` ${name}=${value}`,
  );
  return `<${node.name}${attributes.sort().join('')}>${node.children.map(textOf).join('')}</>`;
}
