/** Judges how sessions end, and what others are told of them, after each act. Spec: RFC 6120 §4.4, §7.7.2.2, RFC 6121
 *  §4.5.2, XEP-0186 §3, XEP-0198 §5, DESIGN D5, D6. Not here: messages (custody.ts). @module */
import type { Element } from 'ltx';
import { GoodbyeJudge } from '../../../src/judges/goodbye.ts';
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import { beliefsOf, isOwn } from '../../presence.property.ts';
import { isAway } from './client.ts';
import type { SessionState } from './client.ts';
import type { Moment, PlayedRun } from './play.ts';

const isElement = (item: Element | 'closed'): item is Element => item !== 'closed';

/** A client hears one goodbye for each welcome, its own included, and then the closing tag.
 *  @param isFirst no earlier session has had its full JID, so no room's answer is for another one (decision 0011) */
function goodbyeFault(session: SessionState, isFirst: boolean): string | undefined {
  const { jid, heard } = session;
  const judge = new GoodbyeJudge(jid);
  for (const item of heard) {
    if (item === 'closed' || item.name !== 'presence') {
      const fault = item === 'closed' ? judge.closed() : judge.readOther();
      if (fault !== undefined) return fault;
      continue;
    }
    const presence = presenceOf(item);
    const room = bareOf(presence.from);
    if (isFirst && presence.type === 'unavailable' && presence.codes?.includes('110') && !judge.rooms.includes(room))
      return `${jid} hears a goodbye of ${room}, and is not in it`;
    const fault = judge.readPresence(isOwn(session, item) ? { ...presence, to: '' } : presence);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

/** A stream ends if and only if its client has closed it, or another has bound its resource. */
function streamFault({ jid, heard, state }: SessionState, wasAway: boolean): string | undefined {
  const isClosed = heard.includes('closed');
  if (state === 'connected' && isClosed) return `the server closes the stream of ${jid} for no reason`;
  if (state === 'closed' && !isClosed) return `the stream of ${jid} is never closed`;
  if (state !== 'replaced' || wasAway) return undefined;
  if (!isClosed) return `${jid} is replaced, and its old stream stays open`;
  const isTold = heard.filter(isElement).some((item) => item.getName() === 'error' && item.getChild('conflict'));
  return isTold ? undefined : `${jid} is replaced, and hears no stream error <conflict/>`;
}

/** Nobody believes in a resource that is gone, unavailable or invisible. */
function ghostFault(watcher: SessionState, { sessions }: Moment): string | undefined {
  if (watcher.state !== 'connected' || watcher.priority === undefined) return undefined;
  for (const jid of beliefsOf(watcher).believed) {
    const session = sessions.findLast((each) => each.jid === jid);
    if (session === undefined) continue;
    if (session.isInvisible) return `${watcher.jid} believes that ${jid} is available, which is invisible`;
    if (session.priority === undefined || !(session.state === 'connected' || isAway(session)))
      return `${watcher.jid} still believes in ${jid}`;
  }
  return undefined;
}

/** Nobody is shown a resource while it hides, or told that it has gone while it can resume. */
function newsFault(place: number, before: Moment, now: Moment): string | undefined {
  const [was, watcher] = [before.sessions[place], now.sessions[place] as SessionState];
  // A client that resumes hears old news.
  if (was !== undefined && isAway(was)) return undefined;
  const news = watcher.heard.slice(was?.heard.length).filter(isElement);
  for (const { from, type } of news.filter(({ name }) => name === 'presence').map(presenceOf)) {
    const subject = before.sessions.findLastIndex(({ jid }) => jid === from);
    const both = [before, now].flatMap(({ sessions }) => sessions[subject] ?? []);
    if (both.length === 0 || from === watcher.jid) continue;
    const hides = (each: SessionState): boolean =>
      each.isInvisible || (each.hasList && bareOf(from) !== bareOf(watcher.jid));
    if (type === undefined && both.every(hides)) return `${watcher.jid} hears the presence of ${from}, which hides`;
    const lasts = both.some(isAway) && both.every((each) => isAway(each) || each.state === 'connected');
    if (type === 'unavailable' && lasts) return `${watcher.jid} is told that ${from} has gone, which can still resume`;
  }
  return undefined;
}

/** What is wrong with the sessions of a run; undefined when nothing is. */
export function sessionFault({ moments }: PlayedRun): string | undefined {
  for (const [at, now] of moments.entries()) {
    const before = moments[at - 1] ?? { ...now, sessions: [] };
    for (const [place, session] of now.sessions.entries()) {
      const was = before.sessions[place];
      const hasEnded = was !== undefined && was.state !== 'connected' && !isAway(was);
      const fault =
        session.fault
        ?? (hasEnded ? undefined : streamFault(session, was !== undefined && isAway(was)))
        ?? newsFault(place, before, now)
        ?? ghostFault(session, now);
      if (fault !== undefined) return fault;
    }
  }
  const sessions = moments.at(-1)?.sessions ?? [];
  const isFirst = (session: SessionState): boolean => sessions.find(({ jid }) => jid === session.jid) === session;
  // A client that is cut hears nothing, whatever the server writes to it.
  return sessions.flatMap((each) => (each.state !== 'cut' && goodbyeFault(each, isFirst(each))) || [])[0];
}
