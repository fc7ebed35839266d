/** A session reads exactly what it is owed of itself and of its place in each room, also while it lasts, and then
 *  the closing tag. Spec: RFC 6121 §4.2.2, §4.5.2, XEP-0045 §7.2.2, §7.14. @module */
import { CELL, ROOMS } from '../history.ts';
import { isOver } from '../play.ts';
import type { Session } from '../play.ts';
import { SILENT_ROOM } from '../silent-room.ts';
import { isReachable } from './exceptions.ts';
import { farewell } from './obligations.ts';
import { isWelcomedAsFormer, presenceFrom } from './reading.ts';

export function readsEachAnswer(session: Session): void {
  if (!isReachable(session)) return farewell.allow('connection-lost', session.nick);
  isTold(session, session.jid, ownPresence(session));
  for (const room of [...ROOMS, CELL]) isTold(session, `${room}/${session.nick}`, answersOf(room, session));
  if (!isOver(session)) return;
  // A server that stops sends no closing tag to a client that may resume.
  if (session.state === 'stopped' && session.traits.includes('resumes')) farewell.allow('may-resume', session.nick);
  else farewell.expect('closing tags', { to: session }, session.hasClosingTag).toBe(true);
}

type Answer = 'echoes' | 'own goodbyes' | 'welcomes' | 'goodbyes of rooms';

/** A client reads each presence that it broadcasts, and its goodbye if it is available when it hides or leaves. */
function ownPresence({ steps }: Session): Answer[] {
  const owed: Answer[] = [];
  for (const { does, isHidden, isEnd } of steps) {
    if (does === 'unavailable' || does === 'invisible') owed.push('own goodbyes');
    if ((does === 'available' || does === 'invisible') && !isHidden) owed.push('echoes');
    if ((isHidden || isEnd) && owed.at(-1) === 'echoes') owed.push('own goodbyes');
  }
  return owed;
}

/** A room welcomes each join, and says one goodbye. For a silent room the server says it, when the session ends. */
function answersOf(room: string, session: Session): Answer[] {
  const owed: Answer[] = [];
  for (const step of session.steps) {
    if (step.does === 'join' && step.room === room) owed.push('welcomes');
    const hasLeft = room === SILENT_ROOM ? step.isEnd : !step.rooms.includes(room);
    if (hasLeft && owed.at(-1) === 'welcomes') owed.push('goodbyes of rooms');
  }
  const why = session.state === 'replaced' ? 'replaced' : session.mayBeDisplaced ? 'displaced' : undefined;
  if (why === undefined || owed.length === 0) return owed;
  // Such a session waits for no room: one goodbye stands for all the answers that are still under way.
  farewell.allow(why, session.nick, room);
  // That goodbye then has the welcome's nick, and the guarantee itself demands it.
  if (isWelcomedAsFormer(session, room)) return [];
  const answered = Math.max(0, presenceFrom(session, `${room}/${session.nick}`).length - 1);
  return [...owed.slice(0, -1).slice(0, answered), 'goodbyes of rooms'];
}

function isTold(session: Session, from: string, owed: readonly Answer[]): void {
  const told = presenceFrom(session, from);
  for (const [index, kind] of owed.entries()) {
    const type = kind.includes('goodbyes') ? 'unavailable' : 'available';
    // The last goodbye is the obligation of the guarantee itself, and counts once.
    const isLast = type === 'unavailable' && index === owed.length - 1 && isOver(session);
    farewell.expect(kind, { ...(!isLast && { number: index + 1 }), from, to: session }, told[index]).toBe(type);
  }
  farewell.expectNone('more presence', { from, to: session }, told.slice(owed.length));
}
