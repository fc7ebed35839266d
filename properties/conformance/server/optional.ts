/** The theorems of `checkServer`'s optional steps: a client's own presence, and a room's goodbye. @module */
import * as fc from 'fast-check';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import type { Presence } from '../../../src/judges/presence.ts';
import { actor } from '../../random/arbitrary/history.ts';
import type { Actor, Deed, History } from '../../random/arbitrary/history.ts';
import { turnsOf, withClosing } from '../../random/arbitrary/turns.ts';
import type { Turn } from '../../random/arbitrary/turns.ts';
import { isOwn } from '../../presence.property.ts';
import type { Theorem } from '../../random/theorem.ts';
import { itemOf } from '../../random/world/parse.ts';
import type { Run, Session } from '../../random/world/run.ts';
import { noRoomGoodbye, noWelcome, notClosed, wayBy, wrongRoomGoodbye } from './discrepancy.ts';
import { byCases } from './server-theorem.ts';
import type { Case } from './server-theorem.ts';

/** A theorem whose directed presence goes to a room. */
export interface RoomTheorem extends Theorem {
  readonly room: string;
}

const available: Deed = { do: 'available', priority: 0 };

/** Histories with each script once, by any client and in any order, so that a few short ones try them all. */
function eachOnce(scripts: readonly ((by: Actor) => readonly Deed[])[]): fc.Arbitrary<History> {
  const parts = scripts.map((script) =>
    fc.tuple(actor, fc.subarray([available])).map(([by, presence]) => {
      return [{ do: 'roster' } as const, ...presence, ...script(by)].map((deed) => ({ by, deed }));
    }),
  );
  const shuffled = fc.tuple(...parts).chain((all) => fc.shuffledSubarray(all, { minLength: all.length }));
  return shuffled.map((all) => all.flat());
}

export const ownPresence: Theorem = {
  name: 'a client hears its own presence, and its goodbye once',
  statement: 'A client hears each available presence that it sends, and one goodbye each time that it goes.',
  formula: '□ (in(r, available) ⇒ ◇ out(r, available)) ∧ #out(r, Self(r)) = #becomesUnavailable(r)',
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.4.2', 'RFC 6121 §4.5.2'],
  bounds: '3 users, 2 resources each, 13 steps',
  given: eachOnce([
    () => [available, { do: 'close' }],
    () => [available, { do: 'unavailable' }],
    () => [available, { do: 'unavailable' }, available],
  ]),
  fault: ({ sessions }, history) => {
    const turns = turnsOf(withClosing(history));
    for (const [place, session] of sessions.entries()) {
      const deeds = turns.flatMap((turn) => (turn.session === place && turn.deed.do !== 'roster' ? turn.deed.do : []));
      const sent = deeds.filter((deed) => deed === 'available').length;
      if (sent === 0) continue;
      const own = session.heard.filter((item) => item !== 'closed').filter((item) => isOwn(session, item));
      const goodbyes = own.filter(({ attrs }) => attrs.type === 'unavailable').length;
      const due = deeds.filter((deed, at) => deed !== 'available' && deeds[at - 1] === 'available').length;
      // A server may echo the unavailable presence of a client that was not available, or not.
      const optional = deeds.filter((deed, at) => deed === 'unavailable' && deeds[at - 1] !== 'available').length;
      if (own.length - goodbyes < sent) return `${session.jid} does not hear its own available presence`;
      if (goodbyes < due) return `${session.jid} does not hear its own goodbye`;
      if (goodbyes > due + optional) return `${session.jid} hears its own goodbye twice`;
    }
    return undefined;
  },
  premise: 'A client sends available presence.',
  witness: (_, history) => turnsOf(history).filter(({ deed }) => deed.do === 'available').length,
};

export const joinOf = (occupant: string): string => `<presence to="${occupant}"><x xmlns="${NS.muc}"/></presence>`;

/** What a room has told a client about itself before its stream closed: welcomes, refusals and goodbyes. */
export function answersIn(heard: Session['heard'], room: string): readonly Presence[] {
  return heard
    .slice(0, heard.includes('closed') ? heard.indexOf('closed') : undefined)
    .flatMap((item) => (item !== 'closed' && item.name === 'presence' ? presenceOf(item) : []))
    .filter(({ from, type, codes }) => bareOf(from) === room && (type === 'error' || codes?.includes('110')));
}

export const isInside = (answers: readonly Presence[]): boolean => answers.length > 0 && !answers.at(-1)?.type;

export const isWayOut = (deed: Turn['deed']): boolean =>
  deed.do === 'close' || deed.do === 'unavailable' || (deed.do === 'directed' && !deed.isAvailable);

export const isRoomJid = (jid: string): boolean => /^[^\s"&/<>@]+@[^\s"&/<>@]+$/.test(jid);

/** A room's JID in lower case.
 *  @throws TypeError if it is not a bare JID */
export function checkedRoom(jid: string): string {
  if (!isRoomJid(jid)) throw new TypeError(`The room "${jid}" is not a bare JID.`);
  return jid.toLowerCase();
}

/** Judges each exit from a room, and each join that has no answer.
 *  @internal */
export const exitsFrom =
  (room: string) =>
  ({ steps }: Run, history: History): Case[] => {
    const occupants = new Map<string, string>();
    return turnsOf(history).flatMap(({ jid: who, deed }, at): Case | [] => {
      const heard = (steps[at] ?? []).filter(({ to }) => to === who).map(({ what }) => itemOf(what));
      const answers = answersIn(heard, room);
      if (isInside(answers)) occupants.set(who, answers.at(-1)?.from ?? room);
      const occupant = occupants.get(who);
      if (deed.do === 'directed' && deed.isAvailable && occupant === undefined && answers.length === 0)
        return {
          fault: `${who} joins ${room}, and hears no answer with the status 110`,
          ...noWelcome(who, deed.to, 'room'),
        };
      if (!isWayOut(deed) || occupant === undefined) return [];
      occupants.delete(who);
      const [goodbye, second] = answers.filter(({ type }) => type === 'unavailable');
      const isClosed = heard.includes('closed');
      if (goodbye === undefined) {
        const fault = isClosed
          ? `${who} is closed before ${room} has answered`
          : `${who} does not hear the goodbye of ${room}`;
        return { fault, ...noRoomGoodbye(who, occupant, 'room', wayBy[deed.do] ?? 'leaves the room') };
      }
      if (second !== undefined)
        return { fault: `${who} hears the goodbye of ${room} twice`, ...wrongRoomGoodbye(who, occupant, 'twice') };
      if (goodbye.codes?.includes('333'))
        return {
          fault: `the server speaks for ${room} (333) before the room has answered`,
          ...wrongRoomGoodbye(who, occupant, 'with the status code 333'),
        };
      if (deed.do === 'close' && !isClosed) return { fault: `the stream of ${who} is never closed`, ...notClosed(who) };
      return 'holds';
    });
  };

export function roomGoodbye(jid: string): RoomTheorem {
  const room = checkedRoom(jid);
  const tell = ({ name, resource }: Actor, isAvailable: boolean): Deed => {
    return { do: 'directed', to: `${room}/${name}-${resource}`, isAvailable };
  };
  return {
    room,
    name: "a client hears a room's goodbye before its stream closes",
    statement: 'A client in a room that leaves, becomes unavailable or closes its stream hears the room say so, once.',
    formula: '□ (in(r, room) ∧ leaves(r) ⇒ ¬close(r) W out(r, Echo(r, room)))',
    spec: ['XEP-0045 §7.14', 'RFC 6120 §4.4', 'DESIGN D5'],
    bounds: '3 users, 2 resources each, 12 steps, one room that answers',
    given: eachOnce([
      (by) => [tell(by, true), { do: 'close' }],
      (by) => [tell(by, true), { do: 'unavailable' }],
      (by) => [tell(by, true), tell(by, false)],
    ]),
    fault: byCases(exitsFrom(room)).fault,
    premise: 'A client joins the room, and the room lets it in.',
    witness: ({ sessions }) =>
      sessions.flatMap(({ heard }) => answersIn(heard, room)).filter(({ type }) => !type).length,
  };
}
