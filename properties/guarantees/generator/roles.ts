/** What scenes are made of: steps that wait to be told which client they are about. @module */
import * as fc from 'fast-check';
import { bareOf } from '../../../src/judges/presence.ts';
import { ENDINGS } from '../client.ts';
import { senders } from '../deployments/backends.ts';
import type { Incident } from '../deployments/incidents.ts';
import { CLIENTS, GARDEN, PHONE, ROOMS, domainOf, message, presence, speech, withContent } from '../history.ts';
import type { Step } from '../history.ts';
import { SILENT_ROOM } from '../silent-room.ts';

export type Rounds = Step[][];

export const client = fc.constantFrom(...CLIENTS);
export const room = fc.constantFrom(...ROOMS);
export const answeringRoom = fc.constantFrom(...ROOMS.filter((each) => each !== SILENT_ROOM));
const clientsOf = (user: string): string[] => CLIENTS.filter((each) => bareOf(each) === user);

/** A step of whichever client the scene is about. */
export type Role = (by: string) => Step[];

export const does = (
  ...kinds: ('logIn' | 'close' | 'replace' | 'reconnect' | 'disconnect' | 'inactive' | 'unavailable' | 'hide')[]
) => fc.constantFrom(...kinds.map((kind): Role => (by) => [{ by, does: kind }]));
export const nothing = fc.constant<Role>(() => []);
export const anyPresence = presence.map((step): Role => (by) => [{ ...step, by }]);
/** Most faults of the first kind need a client without presence, and most of the second one that has had it. */
export const somePresence = fc.oneof(
  nothing,
  anyPresence,
  fc.constant<Role>((by) => [{ by, does: 'available', priority: 0 }]),
  fc.constant<Role>((by) => [
    { by, does: 'available', priority: 0 },
    { by, does: 'unavailable' },
  ]),
);

export const ending = fc.oneof(
  does('close', 'close', 'replace'),
  fc.constantFrom(...ENDINGS).map((how): Role => (by) => [{ by, does: 'close', how }]),
);

export const incident = (...kinds: Exclude<Incident['does'], 'ban'>[]) =>
  fc.constantFrom(...kinds).map((kind): Role => (jid) => {
    if (kind === 'stop') return [{ by: domainOf(PHONE), does: kind }];
    if (kind === 'wait' || kind === 'load' || kind === 'announce') return [{ by: domainOf(jid), does: kind }];
    const isOfUser = kind === 'revoke' || kind === 'remove' || kind === 'delete';
    return [{ by: domainOf(jid), does: kind, of: isOfUser ? bareOf(jid) : jid }];
  });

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
const ofBackend = fc
  .tuple(fc.constantFrom(...Object.values(senders)), ofUser)
  .map(([by, letter]): Letter => (to) => ({ ...letter(to), by }));
const ofRoom = fc.oneof(
  { weight: 3, arbitrary: speech.map((step): Letter => (to) => ({ ...step, by: speakerFor(to), room: GARDEN })) },
  { weight: 1, arbitrary: fc.constant<Letter>((to) => subject(speakerFor(to))) },
);
const some = (letter: fc.Arbitrary<Letter>) => fc.array(letter, { minLength: 3, maxLength: 4 });

/** What others write. It is often all of one kind, since a message of another kind may bring the rest along. */
export const mail = fc
  .oneof(some(ofUser), some(ofRoom), some(ofRoom), some(ofBackend), some(fc.oneof(ofUser, ofRoom, ofBackend)))
  .map(
    (all): Role =>
      (to) =>
        all.map((each) => byAnother(each(to), to)),
  );

export const chat = (by: string, to: string): Step => ({ by, does: 'message', to, type: 'chat', content: 'text' });
const subject = (by: string): Step => ({ by, does: 'speak', room: GARDEN, content: 'subject' });
export const speakerFor = (to: string): string => (bareOf(to) === bareOf(PHONE) ? 'romeo@verona.test/phone' : PHONE);
/** A client that writes would log in first. */
const byAnother = (step: Step, to: string): Step =>
  bareOf(step.by) === bareOf(to) ? { ...step, by: speakerFor(to) } : step;

/** The same for each client of the user. */
export const all = (role: fc.Arbitrary<Role>) =>
  role.map(
    (each): Role =>
      (by) =>
        clientsOf(bareOf(by)).flatMap(each),
  );
export const inTurn = (...roles: fc.Arbitrary<Role>[]) =>
  fc.tuple(...roles).map(
    (each): Role =>
      (by) =>
        each.flatMap((role) => role(by)),
  );
export const join = (where = room) =>
  withContent({ room: where }).map((step): Role => (by) => [{ by, does: 'join', ...step }]);

/** Rounds about one client. */
export const scene = (...rounds: fc.Arbitrary<Role>[]): fc.Arbitrary<Rounds> =>
  fc.tuple(client, ...rounds).map(([by, ...roles]) => roles.map((role) => role(by)));

/** A stop that begins while requests wait for the store, perhaps behind the loss of a connection. */
export const busyStop = inTurn(incident('load'), fc.oneof(nothing, incident('reset')), incident('stop'));
