/** The two guarantees of Waystate, as two fast-check properties.
 *
 *      npm run guarantees                  # both hold
 *      npm run guarantees -- --openfire    # both fail, where a route lasts only as long as presence
 *
 *  A history says what four clients of three users do on two real servers: they write, change their presence, join
 *  rooms, lose connections and log out. The scheduler chooses the order of all packets and store requests. `play` runs
 *  a history, and calls `atRest` each time that nothing is under way. Only what the clients have read is judged.
 *
 *  `expect` asserts and counts, so a server that does nothing can't pass. `allow` counts a case that is left out.
 *  `alsoJudge` has the same plays checked for order, repetition and the like (guarantees/judges). @module */
import * as fc from 'fast-check';
import { guarantee } from './guarantees/check.ts';
import { historiesOf } from './guarantees/generator/deployed.ts';
import { sweepOf } from './guarantees/generator/sweep.ts';
import { judgeMessages, judgeVisits } from './guarantees/judges/all.ts';
import { exceptionFor, namesLiveClient, raceOf, takerOf } from './guarantees/judges/exceptions.ts';
import { delivery, farewell } from './guarantees/judges/obligations.ts';
import { presenceFrom, readersOf, roomsOf, usersWith } from './guarantees/judges/reading.ts';
import { comeBack, isOver, logOut, play } from './guarantees/play.ts';
import type { Message, Rest, Session } from './guarantees/play.ts';
import type { ServersOptions } from './guarantees/servers.ts';
import { withoutPresence } from './guarantees/without-presence.ts';

/** The first guarantee. Each message arrives, and the same users have it if nobody sends presence. */
export const first = (options?: ServersOptions, alsoJudge = judgeMessages) =>
  fc.property(historiesOf('messages', options), fc.scheduler(), async (history, scheduler) => {
    const atRest = (rest: Rest): void => {
      for (const message of rest.messages) arrives(message, rest);
      alsoJudge(rest);
    };
    // At the end, whoever is away or has opted out logs in again, and sends no presence.
    const rules = { ...options, scheduler, atRest, lastStep: comeBack };

    delivery.beginPlay('with presence');
    const one = await play(history, rules);
    // The sweep plays its messages without presence only once, as its first history.
    if (history.isOfSweep) return;
    delivery.beginPlay('without presence');
    const other = await play(withoutPresence(history), rules);

    for (const message of one.messages) {
      const { id, user } = message;
      // A message that is never stored, such as a chat state, may cross a logout in one play and not in the other.
      const race = raceOf(message, one);
      if (race) delivery.allow(race, id);
      else delivery.expect('independent', { id, to: user }, usersWith(message, other)).toEqual(usersWith(message, one));
    }
  });

/** A message reaches the client that it names, if that is there, and otherwise any client of its user. */
function arrives(message: Message, rest: Rest): void {
  const { id, to, user } = message;
  const owed = { id, to: namesLiveClient(message) ? to : user, taker: takerOf(message, rest) };
  const readers = readersOf(message, rest).flatMap((session) => [session.client, session.user]);

  // It may wait while her clients are away, have lost their connections, or have opted out by a negative priority.
  // That they have sent no presence, or unavailable presence, is no exception.
  const exception = exceptionFor(message, rest);
  if (exception === undefined) delivery.expect('arrivals', owed, readers).toContain(owed.to);
  else if (readers.length === 0) delivery.allow(exception, id);
}

/** The second guarantee. However a session ends, its client reads all its goodbyes before the stream closes. */
export const second = (options?: ServersOptions, alsoJudge = judgeVisits) =>
  fc.property(historiesOf('visits', options), fc.scheduler(), async (history, scheduler) => {
    const atRest = (rest: Rest): void => {
      for (const session of rest.sessions.filter(isOver)) wasTold(session);
      alsoJudge(rest);
    };
    await play(history, { ...options, scheduler, atRest, lastStep: logOut });
  });

/** Only what a client reads before the server's closing tag counts as told. */
function wasTold(session: Session): void {
  const { jid, nick, state } = session;
  if (state === 'lost') return farewell.allow('connection-lost', nick);

  // The last word of each room that has welcomed it, here or on the other server, is that it has left.
  for (const [room, lastWord] of roomsOf(session))
    farewell.expect('goodbyes of rooms', { from: `${room}/${nick}`, to: session }, lastWord).toBe('unavailable');

  // So is that of its own server, if that has ever shown the client its own presence.
  const lastEcho = presenceFrom(session, jid).at(-1);
  if (lastEcho) farewell.expect('own goodbyes', { from: jid, to: session }, lastEcho).toBe('unavailable');
}

export const guarantees = [
  guarantee(
    'Presence may choose which of your clients gets a message. It never decides whether you get it',
    first,
    delivery,
    sweepOf,
  ),
  guarantee('A route closes only after the user has been told that they left', second, farewell),
] as const;

export { delivery, farewell };
