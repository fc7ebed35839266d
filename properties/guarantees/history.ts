/** The histories of the two guarantees: what four clients are like, and what they do. @module */
import fc from 'fast-check';
import { bareOf } from '../../src/judges/presence.ts';
import type { Trait } from './client.ts';
import { SILENT_ROOM } from './silent-room.ts';

const PHONE = 'juliet@verona.test/phone';
export const CLIENTS = [PHONE, 'romeo@verona.test/phone', 'juliet@verona.test/desk', 'nurse@mantua.test/desk'];
export const USERS = ['romeo@verona.test', 'juliet@verona.test', 'nurse@mantua.test'];
export const ROOMS = ['hall@rooms.mantua.test', 'garden@rooms.verona.test', SILENT_ROOM];

/** The first client does most and gets most, so that its steps meet. */
const by = fc.oneof(fc.constant(PHONE), fc.constantFrom(...CLIENTS));
const to = fc.oneof(fc.constantFrom(...USERS, ...CLIENTS), fc.constantFrom(PHONE, bareOf(PHONE)));

const message = fc.record({
  by: fc.constantFrom(...CLIENTS),
  does: fc.constant('message'),
  to,
  type: fc.constantFrom('chat', 'chat', 'chat', 'chat', 'normal', 'normal', 'headline', 'groupchat', 'error'),
  // A `burst` is several long messages, more than the socket of a slow client takes.
  content: fc.oneof({ weight: 3, arbitrary: fc.constant('text') }, fc.constantFrom('no-store', 'no-store', 'burst')),
});
const presence = fc.oneof(
  fc.record({ by, does: fc.constant('available'), priority: fc.constantFrom(0, 1, -1) }),
  // `invisible` is the article's way: unavailable presence, a privacy list, and presence that nobody is shown.
  fc.record({ by, does: fc.constantFrom('unavailable', 'invisible') }),
);
const visit = fc.record({ by, does: fc.constantFrom('join', 'join', 'leave'), room: fc.constantFrom(...ROOMS) });
/** Each is a method of `Client`, or its argument. After `close` or `disconnect`, the next step connects again. */
const connection = fc.record({
  by,
  does: fc.constantFrom('logIn', 'close', 'close', 'replace', 'disconnect', 'reconnect', 'inactive', 'active'),
});

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
export type MessageStep = ValueOf<typeof message>;
export type Step = MessageStep | ValueOf<typeof presence | typeof visit | typeof connection>;

export interface History {
  /** By full JID. */
  readonly traits: Readonly<Record<string, readonly Trait[]>>;
  /** The steps of one round race with each other. Between two rounds everything comes to rest. */
  readonly rounds: readonly (readonly Step[])[];
}

const traits = fc
  .tuple(
    fc.constantFrom<Trait[]>([], ['acknowledges'], ['resumes'], ['resumes']),
    fc.constantFrom<Trait[]>([], ['slow']),
    ...(['carbons', 'sasl2', 'websocket', 'halfCloses'] as const).map((trait) => fc.constantFrom([], [], [trait])),
  )
  .map((lists) => lists.flat());

/** Only a client that resumes loses its connection, since another may lose messages with it. */
const isPossible = ({ by, does }: Step, { traits }: History): boolean =>
  (does !== 'disconnect' && does !== 'reconnect') || traits[by]?.includes('resumes') === true;

/** Goodbyes must also reach a client whose socket is full. */
const exitAfterBurst = fc
  .tuple(fc.constantFrom(...CLIENTS), fc.constantFrom('close', 'replace'))
  .map(([sender, does]): Step[] => [
    { by: sender, does: 'message', to: PHONE, type: 'chat', content: 'burst' },
    { by: PHONE, does },
  ]);

/** Histories with all kinds of steps, and most of one kind. */
export function histories(mostly: 'messages' | 'visits'): fc.Arbitrary<History> {
  const step = fc.oneof(
    { weight: mostly === 'messages' ? 7 : 1, arbitrary: message },
    { weight: mostly === 'messages' ? 1 : 6, arbitrary: visit },
    { weight: 3, arbitrary: presence },
    { weight: 4, arbitrary: connection },
  );
  const steps = fc.oneof(
    { weight: 14, arbitrary: step.map((each): Step[] => [each]) },
    { weight: mostly === 'visits' ? 1 : 0, arbitrary: exitAfterBurst },
  );
  const round = fc.array(steps, { maxLength: 12 }).map((lists) => lists.flat());
  return fc
    .record({
      rounds: fc.array(round, { maxLength: 6 }),
      traits: fc.record(Object.fromEntries(CLIENTS.map((jid) => [jid, traits]))),
    })
    .map((all) => ({ ...all, rounds: all.rounds.map((steps) => steps.filter((each) => isPossible(each, all))) }));
}

/** Whether a client has a negative priority after a step of its own. */
export function optsOut(hadOptedOut: boolean, step: Step): boolean {
  if (step.does === 'available') return step.priority < 0;
  return hadOptedOut && !['unavailable', 'invisible', 'close', 'replace'].includes(step.does);
}

/** The same history, in which clients send presence only to opt out, and unavailable presence to opt in again. */
export function withoutPresence({ traits, rounds }: History): History {
  const hasOptedOut = new Map<string, boolean>();
  const erase = (step: Step): Step => {
    const before = hasOptedOut.get(step.by) ?? false;
    hasOptedOut.set(step.by, optsOut(before, step));
    if (step.does === 'join' || step.does === 'leave') return { by: step.by, does: 'logIn' };
    if (!['available', 'unavailable', 'invisible'].includes(step.does) || optsOut(before, step)) return step;
    return before ? { by: step.by, does: 'unavailable' } : { by: step.by, does: 'logIn' };
  };
  return { traits, rounds: rounds.map((steps) => steps.map(erase)) };
}

/** A history in words: a line for each client with traits, and one for each round. */
export const describe = ({ traits, rounds }: History): string[] => [
  ...Object.entries(traits).flatMap(([jid, list]) => (list.length > 0 ? `${jid}: ${list.join(', ')}` : [])),
  ...rounds.map((steps, number) => `round ${number}: ${steps.map((step) => Object.values(step).join(' ')).join('; ')}`),
];
