/** Short scenes that reach the code of each part of a deployment. Single random steps would seldom line up so.
 *  Not here: the ends of sessions (ends.ts), which steps are possible (possible.ts). @module */
import * as fc from 'fast-check';
import { bareOf } from '../../../src/judges/presence.ts';
import { BACKEND } from '../deployments/backends.ts';
import { contactActs } from '../deployments/contacts.ts';
import type { ContactAct } from '../deployments/contacts.ts';
import { CELL, CLIENTS, GARDEN, USERS, domainOf } from '../history.ts';
import { SILENT_ROOM } from '../silent-room.ts';
import { all, answeringRoom, anyPresence, busyStop, chat, client, does, ending, inTurn, incident } from './roles.ts';
import { join, mail, nothing, room, scene, somePresence, speakerFor } from './roles.ts';
import type { Role, Rounds } from './roles.ts';

const optOut = fc.constant<Role>((by) => [{ by, does: 'available', priority: -1 }]);
const loss = incident('wait', 'wait', 'overflow', 'overflow', 'overflow', 'revoke', 'forget', 'dismiss', 'stop');

/** Only a message that may be stored is sure to outlast a stop. One for another server may be sent twice (D16). */
const fromBackend = fc.constant<Role>((to) =>
  domainOf(to) === BACKEND ? [to, bareOf(to), bareOf(to)].map((each) => chat(BACKEND, each)) : [],
);

/** A client and one of another user do something to each other. */
const contact = fc
  .tuple(fc.constantFrom(...(Object.keys(contactActs) as ContactAct[])), fc.nat(1), fc.boolean())
  .map(([what, place, isReversed]): Role => (one) => {
    const other = CLIENTS.filter((each) => bareOf(each) !== bareOf(one)).at(-place) as string;
    return [{ by: isReversed ? other : one, does: 'contact', what, to: isReversed ? one : other }];
  });
const contacts = inTurn(contact, contact, contact, contact);
const everybody = (role: fc.Arbitrary<Role>) =>
  role.map(
    (each): Role =>
      () =>
        CLIENTS.flatMap(each),
  );

const chats = fc.constant<Role>((to) => Array.from({ length: 4 }, () => chat(speakerFor(to), bareOf(to))));

/** A user leaves, is written to, and comes back, perhaps twice. */
const absence = scene(
  all(fc.oneof(does('close'), ending)),
  mail,
  fc.oneof({ weight: 4, arbitrary: nothing }, incident('stop', 'wait')),
  inTurn(does('logIn'), fc.oneof(nothing, somePresence)),
  fc.oneof(nothing, ending),
);

const ofMessages = fc.oneof(
  { weight: 5, arbitrary: absence },
  // What a user has read must leave room for what comes while she is away.
  {
    weight: 3,
    arbitrary: scene(all(does('replace')), chats, chats, chats, all(does('close')), chats, chats, does('logIn')),
  },
  // What an opt-out has held back comes when it ends, with the session or within it.
  { weight: 1, arbitrary: scene(all(optOut), mail, fc.oneof(does('unavailable', 'replace'), anyPresence)) },
  // What waits for a detached session must outlive each way in which that ends.
  {
    weight: 5,
    arbitrary: scene(all(somePresence), all(does('disconnect')), mail, fc.oneof(loss, loss, loss, does('logIn'))),
  },
  // A session that a stop has saved goes on where it was in the store.
  { weight: 1, arbitrary: scene(all(optOut), mail, all(does('disconnect')), incident('stop'), does('unavailable')) },
  // So must what a client has read and not counted. What it has counted must not come again.
  { weight: 2, arbitrary: scene(somePresence, mail, fc.oneof(ending, incident('reset', 'silence', 'revoke', 'stop'))) },
  // A session that has been idle, or was restored, gets messages as before.
  { weight: 1, arbitrary: scene(all(somePresence), incident('wait', 'stop'), mail) },
  // A message is on its way through filter and store while its recipient's presence changes, or its sender leaves.
  { weight: 1, arbitrary: scene(all(somePresence), inTurn(mail, all(anyPresence))) },
  {
    weight: 1,
    arbitrary: scene(
      somePresence,
      inTurn(
        fc.constantFrom(...USERS).map((to): Role => (by) => [chat(by, to), chat(by, to)]),
        fc.oneof(ending, anyPresence),
      ),
    ),
  },
  { weight: 1, arbitrary: scene(inTurn(all(somePresence), all(does('inactive'))), mail, fc.oneof(nothing, ending)) },
  // What a backend has sent is still in the filter or the store when the stop begins.
  { weight: 1, arbitrary: scene(all(somePresence), inTurn(fromBackend, busyStop), does('logIn')) },
  { weight: 1, arbitrary: scene(all(somePresence), incident('announce')) },
  { weight: 1, arbitrary: scene(everybody(somePresence), contacts, inTurn(contacts, mail)) },
);

/** Each client of the first server. */
const together = (role: fc.Arbitrary<Role>) =>
  role.map(
    (each): Role =>
      () =>
        CLIENTS.filter((by) => domainOf(by) === BACKEND).flatMap(each),
  );

/** A visit to one room, with rounds that know the room. */
const visit = (where: fc.Arbitrary<string>, ...rounds: fc.Arbitrary<(room: string) => Role>[]) =>
  fc.tuple(client, where, somePresence, ...rounds).map(([by, at, arrive, ...rest]): Rounds => {
    return [[...arrive(by), { by, does: 'join', room: at }], ...rest.map((round) => round(at)(by))];
  });
const anywhere = (role: fc.Arbitrary<Role>) => role.map((each) => () => each);
const ban = fc.constant((at: string): Role => (of) => [{ by: domainOf(at), does: 'ban', of: bareOf(of), room: at }]);
const leaveAnd = (next: fc.Arbitrary<Role>) =>
  fc.tuple(fc.constantFrom('leave', 'unavailable', 'invisible', 'hide'), next).map(([how, then]) => {
    return (at: string): Role =>
      (by) => [how === 'leave' ? { by, does: how, room: at } : { by, does: how }, ...then(by)];
  });
const returning = anywhere(fc.oneof(does('logIn'), ending));

const ofVisits = fc.oneof(
  // A room that its occupant has made ends with her visit.
  {
    weight: 2,
    arbitrary: visit(fc.constant(CELL), fc.oneof(anywhere(ending), leaveAnd(fc.oneof(nothing, ending)))),
  },
  // Several routes drain at once, and wait for a room that may never answer.
  {
    weight: 3,
    arbitrary: scene(together(inTurn(somePresence, join(fc.oneof(fc.constant(SILENT_ROOM), room)))), together(ending)),
  },
  // A room answers during a disconnection.
  { weight: 3, arbitrary: visit(answeringRoom, leaveAnd(does('disconnect', 'disconnect', 'reconnect')), returning) },
  {
    weight: 2,
    arbitrary: visit(answeringRoom, anywhere(fc.oneof(does('disconnect', 'inactive'), nothing)), ban, returning),
  },
  // The end of a session owes the goodbye also behind a leave that has no answer yet.
  { weight: 2, arbitrary: visit(room, leaveAnd(ending)) },
  { weight: 1, arbitrary: scene(everybody(somePresence), inTurn(join(), contacts), inTurn(contacts, ending)) },
  // With workers, the room is at the home of one user and not of the other.
  { weight: 2, arbitrary: scene(together(join(fc.constant(GARDEN))), together(fc.oneof(does('replace'), ending))) },
  // A stop that saves sessions doesn't wait for a silent room.
  { weight: 2, arbitrary: scene(together(join(fc.constant(SILENT_ROOM))), incident('stop')) },
  { weight: 1, arbitrary: visit(room, anywhere(does('disconnect', 'inactive')), returning) },
  // A goodbye may wait behind stored messages.
  {
    weight: 2,
    arbitrary: scene(all(does('close')), mail, inTurn(somePresence, join(), fc.oneof(ending, anyPresence))),
  },
);

export const scenes = { messages: ofMessages, visits: ofVisits };
