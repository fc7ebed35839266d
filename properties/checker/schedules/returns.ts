/** How a session goes from stream to stream, as its client sees it: what it counts, what it says again, and what it has
 *  to find fault with. Spec: XEP-0198 §3, §4, §5. Not here: the streams themselves (clients.ts). @module */
import { Acknowledging, isStanza } from '../../world/acknowledging.ts';
import type { StreamId } from '../../../src/core/input.ts';
import { isAway } from './run.ts';
import type { Acknowledged, Heard, Session } from './run.ts';

/** The client has asked for acknowledgements. */
export function begin(session: Session): void {
  session.acknowledged = {
    counts: new Acknowledging(),
    written: [],
    returns: [],
    away: [],
    told: [],
    strays: [],
    confirmed: 0,
    fault: undefined,
  };
}

/** The client has lost its stream, whether or not the server knows. */
export function leave(session: Session, at: number): void {
  if (session.acknowledged !== undefined && !isAway(session))
    session.acknowledged.away.push({ from: at, until: Infinity });
}

/** What the client says: kept until the server has handled it.
 *  @returns whether it can be said now */
export function keep(session: Session, xml: string): boolean {
  session.acknowledged?.counts.left.push(xml);
  return !isAway(session);
}

/** Takes what came over the session's own stream.
 *  @returns whether the client hears it, and it is no affair of the counts */
export function take(session: Session, heard: Heard): boolean {
  const { acknowledged, stream } = session;
  if (acknowledged === undefined) return true;
  const { counts, written } = acknowledged;
  const { at, xml, name } = heard;
  const isHeard = !isAway(session);
  if (isStanza(name)) {
    if (counts.isEnabled) written.push({ at, stream, xml });
    if (counts.isEnabled && isHeard) counts.heard += 1;
    return isHeard;
  }
  if (name === 'enabled') Object.assign(counts, { isEnabled: true, id: / id="([^"]*)"/.exec(xml)?.[1] });
  if (name === 'a' && isHeard) note(acknowledged, heard);
  return isHeard && name !== 'enabled' && name !== 'a' && name !== 'r';
}

/** The server has the session go on over another stream.
 *  @returns what the client says again */
export function goOn(session: Session, stream: StreamId, heard: Heard): readonly string[] {
  const { acknowledged } = session;
  const last = acknowledged?.away.at(-1);
  if (acknowledged === undefined || last === undefined) return [];
  last.until = heard.at;
  session.stream = stream;
  acknowledged.confirmed = session.heard.length;
  acknowledged.returns.push({ at: heard.at, stream, h: acknowledged.counts.heard });
  note(acknowledged, heard);
  return acknowledged.counts.left;
}

/** The session is not to be had any more.
 *  @returns what the client says again in another one: what was not handled, if the server knows */
export function giveUp({ acknowledged }: Session, heard: Heard): readonly string[] {
  if (acknowledged === undefined || !heard.xml.includes(' h="')) return [];
  note(acknowledged, heard);
  return acknowledged.counts.left;
}

function note(acknowledged: Acknowledged, { at, xml }: Heard): void {
  const { left } = acknowledged.counts;
  acknowledged.fault ??= acknowledged.counts.handled(Number(/ h="(\d+)"/.exec(xml)?.[1]));
  acknowledged.told.push({ at, handled: left.slice(0, left.length - acknowledged.counts.left.length) });
}
