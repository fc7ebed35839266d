/** The steps that only Waystate's servers play, and short scenes that reach the code of each part of a deployment.
 *  Single random steps would seldom line up so. Not here: which of them are possible (possible.ts). @module */
import fc from 'fast-check';
import { bareOf } from '../../../src/judges/presence.ts';
import { ENDINGS } from '../client.ts';
import { CLIENTS, GARDEN, PHONE, ROOMS, USERS, domainOf, message, presence, speech } from '../history.ts';
import type { Step } from '../history.ts';
import { SILENT_ROOM } from '../silent-room.ts';
import { contactActs } from './contacts.ts';
import type { ContactAct } from './contacts.ts';
import type { Incident } from './incidents.ts';

type Rounds = Step[][];

const client = fc.constantFrom(...CLIENTS);
const room = fc.constantFrom(...ROOMS);
const answeringRoom = fc.constantFrom(...ROOMS.filter((each) => each !== SILENT_ROOM));
const clientsOf = (user: string): string[] => CLIENTS.filter((each) => bareOf(each) === user);

/** A step of whichever client the scene is about. */
type Role = (by: string) => Step[];

const does = (...kinds: ('logIn' | 'close' | 'replace' | 'reconnect' | 'disconnect' | 'inactive' | 'unavailable')[]) =>
  fc.constantFrom(...kinds.map((kind): Role => (by) => [{ by, does: kind }]));
const nothing = fc.constant<Role>(() => []);
const anyPresence = presence.map((step): Role => (by) => [{ ...step, by }]);
/** Most faults of the first kind need a client without presence, and most of the second one that has had it. */
const somePresence = fc.oneof(
  nothing,
  anyPresence,
  fc.constant<Role>((by) => [{ by, does: 'available', priority: 0 }]),
  fc.constant<Role>((by) => [
    { by, does: 'available', priority: 0 },
    { by, does: 'unavailable' },
  ]),
);

const ending = fc.oneof(
  does('close', 'close', 'replace'),
  fc.constantFrom(...ENDINGS).map((how): Role => (by) => [{ by, does: 'close', how }]),
);

const incident = (...kinds: Exclude<Incident['does'], 'ban'>[]) =>
  fc.constantFrom(...kinds).map((kind): Role => (jid) => {
    if (kind === 'stop') return [{ by: domainOf(PHONE), does: kind }];
    if (kind === 'wait' || kind === 'load' || kind === 'announce') return [{ by: domainOf(jid), does: kind }];
    const isOfUser = kind === 'revoke' || kind === 'remove' || kind === 'delete';
    return [{ by: domainOf(jid), does: kind, of: isOfUser ? bareOf(jid) : jid }];
  });

const backend = domainOf(PHONE);

/** A step that sends something to a client, or to its user. */
type Letter = (to: string) => Step;

const ofUser = fc.oneof(
  {
    weight: 2,
    arbitrary: fc.constantFrom(...CLIENTS).map(
      (by): Letter =>
        (to) =>
          chat(by, bareOf(to)),
    ),
  },
  { weight: 2, arbitrary: message.map((step): Letter => (to) => ({ ...step, to: bareOf(to) })) },
  { weight: 1, arbitrary: message.map((step): Letter => (to) => ({ ...step, to })) },
);
const ofBackend = message.map((step): Letter => (to) => ({ ...step, by: backend, to: bareOf(to), type: 'chat' }));
const ofRoom = fc.oneof(
  { weight: 3, arbitrary: speech.map((step): Letter => (to) => ({ ...step, by: speakerFor(to), room: GARDEN })) },
  { weight: 1, arbitrary: fc.constant<Letter>((to) => subject(speakerFor(to))) },
);
const some = (letter: fc.Arbitrary<Letter>) => fc.array(letter, { minLength: 3, maxLength: 4 });

/** What others write. It is often all of one kind, since a message of another kind may bring the rest along. */
const mail = fc.oneof(some(ofUser), some(ofRoom), some(fc.oneof(ofUser, ofRoom, ofBackend))).map(
  (all): Role =>
    (to) =>
      all.map((each) => byAnother(each(to), to)),
);

const chat = (by: string, to: string): Step => ({ by, does: 'message', to, type: 'chat', content: 'text' });
const subject = (by: string): Step => ({ by, does: 'speak', room: GARDEN, content: 'subject' });
const speakerFor = (to: string): string => (bareOf(to) === bareOf(PHONE) ? 'romeo@verona.test/phone' : PHONE);
/** A client that writes would log in first. */
const byAnother = (step: Step, to: string): Step =>
  bareOf(step.by) === bareOf(to) ? { ...step, by: speakerFor(to) } : step;

/** The same for each client of the user. */
const all = (role: fc.Arbitrary<Role>) =>
  role.map(
    (each): Role =>
      (by) =>
        clientsOf(bareOf(by)).flatMap(each),
  );
const inTurn = (...roles: fc.Arbitrary<Role>[]) =>
  fc.tuple(...roles).map(
    (each): Role =>
      (by) =>
        each.flatMap((role) => role(by)),
  );
const join = (where = room) => where.map((each): Role => (by) => [{ by, does: 'join', room: each }]);

/** Rounds about one client. */
const scene = (...rounds: fc.Arbitrary<Role>[]): fc.Arbitrary<Rounds> =>
  fc.tuple(client, ...rounds).map(([by, ...roles]) => roles.map((role) => role(by)));

const optOut = fc.constant<Role>((by) => [{ by, does: 'available', priority: -1 }]);
const loss = incident('wait', 'wait', 'overflow', 'overflow', 'overflow', 'revoke', 'forget', 'dismiss', 'stop');

/** A stop that begins while requests wait for the store, perhaps behind the loss of a connection. */
const busyStop = inTurn(incident('load'), fc.oneof(nothing, incident('reset')), incident('stop'));
/** Only a message that may be stored is sure to outlast a stop. One for another server may be sent twice (D16). */
const fromBackend = fc.constant<Role>((to) =>
  domainOf(to) === backend ? [to, bareOf(to), bareOf(to)].map((each) => chat(backend, each)) : [],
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

/** Two clients are in a room, and one writes to the other. */
const whispering = fc.tuple(client, answeringRoom, somePresence).map(([to, at, arrive]): Rounds => {
  const by = speakerFor(to);
  return [
    [...arrive(to), { by: to, does: 'join', room: at }, { by, does: 'join', room: at }],
    [{ by, does: 'whisper', room: at, to }],
  ];
});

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
  { weight: 1, arbitrary: scene(does('disconnect'), mail, inTurn(incident('outdate'), does('logIn'))) },
  { weight: 1, arbitrary: fc.oneof(scene(all(somePresence), incident('announce')), whispering) },
  { weight: 1, arbitrary: scene(everybody(somePresence), contacts, inTurn(contacts, mail)) },
);

/** Each client of the first server. */
const together = (role: fc.Arbitrary<Role>) =>
  role.map(
    (each): Role =>
      () =>
        CLIENTS.filter((by) => domainOf(by) === backend).flatMap(each),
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
  // Each end of a session owes the goodbyes, also behind a leave that has no answer yet.
  { weight: 2, arbitrary: visit(room, fc.oneof(anywhere(ending), leaveAnd(ending))) },
  {
    weight: 3,
    arbitrary: visit(
      room,
      anywhere(incident('stop', 'stop', 'revoke', 'remove', 'forget', 'forget', 'wait')),
      returning,
    ),
  },
  {
    weight: 2,
    arbitrary: visit(room, anywhere(fc.oneof(incident('dismiss', 'delete', 'cancel'), busyStop)), returning),
  },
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
