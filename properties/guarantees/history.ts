/** The histories of the two guarantees that any server can play: what four clients are like, and what they do.
 *  Not here: what Waystate's own servers play besides (generator/deployed.ts). @module */
import * as fc from 'fast-check';
import { addressOf } from '../../src/core/traces/stanza-words.ts';
import { bareOf } from '../../src/judges/presence.ts';
import type { Ending, Trait } from './client.ts';
import { PRIORITIES, contents, presenceContents } from './contents.ts';
import type { Content, PresenceContent } from './contents.ts';
import type { ContactAct } from './deployments/contacts.ts';
import type { Incident } from './deployments/incidents.ts';
import { describeDeployment } from './deployments/parts.ts';
import type { Deployment } from './deployments/parts.ts';
import { describeRooms } from './deployments/room-options.ts';
import type { RoomSetup } from './deployments/room-options.ts';
import { SILENT_ROOM } from './silent-room.ts';

export const PHONE = 'juliet@verona.test/phone';
export const CLIENTS = [PHONE, 'romeo@verona.test/phone', 'juliet@verona.test/desk', 'nurse@mantua.test/desk'];
export const USERS = ['romeo@verona.test', 'juliet@verona.test', 'nurse@mantua.test'];
export const GARDEN = 'garden@rooms.verona.test';
export const ROOMS = ['hall@rooms.mantua.test', GARDEN, SILENT_ROOM];
/** A room that doesn't exist until somebody joins it. */
export const CELL = 'cell@rooms.verona.test';
/** By room, the users who have subscribed to it. They get its messages, and may speak, without joining. */
export const SUBSCRIBERS: Readonly<Record<string, readonly string[]>> = {
  [GARDEN]: ['romeo@verona.test', 'juliet@verona.test'],
};

export const domainOf = (jid: string): string => bareOf(jid).replace(/^.*@(rooms\.)?/, '');

/** The first client does most and gets most, so that its steps meet. */
const by = fc.oneof(fc.constant(PHONE), fc.constantFrom(...CLIENTS));
const to = fc.oneof(
  { withCrossShrink: true },
  fc.constantFrom(...USERS, ...CLIENTS),
  fc.constantFrom(PHONE, bareOf(PHONE)),
);

export const message = fc.record({
  by: fc.constantFrom(...CLIENTS),
  does: fc.constant('message'),
  to,
  // `none` is a message without a type, which counts as `normal` (RFC 6121 §5.2.2).
  type: fc.constantFrom('chat', 'chat', 'chat', 'chat', 'normal', 'none', 'headline', 'groupchat', 'error'),
  content: fc.oneof(
    { withCrossShrink: true },
    fc.constantFrom<Content>('text', 'text', 'text', 'no-store', 'no-store', 'typing', 'burst', 'twice'),
    fc.constantFrom(...(Object.keys(contents) as Content[])),
  ),
});
/** Any priority, and more often those that clients use, the bounds, and ties. */
export const priority = fc.oneof(
  { weight: 2, arbitrary: fc.constantFrom(0, 0, 1, -1) },
  fc.constantFrom(5, 10, 50, 100, Math.max(...PRIORITIES), Math.min(...PRIORITIES)),
  { weight: 2, arbitrary: fc.constantFrom(...PRIORITIES.filter((each) => each >= 0)) },
  fc.constantFrom(...PRIORITIES.filter((each) => each < 0)),
);

const presenceContent = fc.constantFrom<{ shows?: PresenceContent }>(
  {},
  {},
  ...(Object.keys(presenceContents) as PresenceContent[]).map((shows) => ({ shows })),
);

/** `fc.record` for a step that sends presence, perhaps with a status or other children. */
export const withContent = <Value extends object>(fields: { [Name in keyof Value]: fc.Arbitrary<Value[Name]> }) =>
  fc.tuple(fc.record(fields) as fc.Arbitrary<Value>, presenceContent).map(([own, more]) => ({ ...own, ...more }));

export const presence = fc.oneof(
  { weight: 3, arbitrary: withContent({ by, does: fc.constant('available'), priority }) },
  withContent({ by, does: fc.constant('unavailable') }),
  // `invisible` is the article's way: unavailable presence, a privacy list, and presence that nobody is shown.
  // `hide` and `reveal` are the commands of XEP-0186.
  { weight: 2, arbitrary: fc.record({ by, does: fc.constantFrom('invisible', 'hide', 'hide', 'reveal') }) },
);
const visit = withContent({ by, does: fc.constantFrom('join', 'join', 'leave'), room: fc.constantFrom(...ROOMS) });
/** Without `content` it is text. */
export const speech = fc.record(
  {
    by,
    does: fc.constant('speak'),
    room: fc.constantFrom(...ROOMS.filter((room) => room !== SILENT_ROOM)),
    content: fc.constantFrom(
      'reaction without a body',
      'encrypted without a body',
      'marker',
      'equal text',
      'origin-id',
    ),
  },
  { requiredKeys: ['by', 'does', 'room'] },
);
/** Each is a method of `Client`, or its argument. After `close` or `disconnect`, the next step connects again. */
const connection = fc.record({
  by,
  does: fc.constantFrom('logIn', 'close', 'close', 'replace', 'disconnect', 'reconnect', 'inactive', 'active'),
});
/** The server stops in order, and starts again. That is a round of its own. */
const stop = fc.record({ by: fc.constant('verona.test'), does: fc.constant('stop') });

type ValueOf<Arbitrary> = Arbitrary extends fc.Arbitrary<infer Value> ? Value : never;
/** A backend's message is `by` one of the senders of deployments/backends.ts. */
export type MessageStep = ValueOf<typeof message> & {
  /** The children in place of those of its `content`, which still says what the message is owed. */
  readonly payload?: string;
};
export type Step =
  | MessageStep
  | ValueOf<typeof presence | typeof visit>
  | (Omit<ValueOf<typeof speech>, 'content'> & { readonly content?: Content })
  /** A private message to the nick of a client. */
  | { readonly by: string; readonly does: 'whisper'; readonly room: string; readonly to: string }
  | { readonly by: string; readonly does: 'contact'; readonly what: ContactAct; readonly to: string }
  | (ValueOf<typeof connection> & { readonly how?: Ending })
  | Incident;

/** The most frequent kind of step. */
export type Mostly = 'messages' | 'visits';

export interface History {
  /** Set for those of generator/sweep.ts. */
  readonly isOfSweep?: true;
  /** The simplest one unless given. */
  readonly deployment?: Deployment;
  /** The stored rooms have their defaults unless given. */
  readonly rooms?: RoomSetup;
  /** By full JID. */
  readonly traits: Readonly<Record<string, readonly Trait[]>>;
  /** Each first user has a subscription to the presence of the second from the start. */
  readonly contacts?: readonly Contact[];
  /** The steps of one round race with each other. Between two rounds everything comes to rest. */
  readonly rounds: readonly (readonly Step[])[];
}

export type Contact = readonly [subscriber: string, user: string];

export const contacts = fc.subarray(
  USERS.flatMap((one) => USERS.flatMap((other): Contact[] => (one === other ? [] : [[one, other]]))),
);

const traits = fc
  .tuple(
    fc.constantFrom<Trait[]>([], ['acknowledges'], ['resumes'], ['resumes']),
    fc.constantFrom<Trait[]>([], ['slow']),
    fc.constantFrom<Trait[]>([], ['unnamed'], ['sasl2'], ['deaf']),
    ...(['carbons', 'websocket', 'halfCloses'] as const).map((trait) => fc.constantFrom([], [], [trait])),
  )
  .map((lists) => lists.flat());

/** Only a client that resumes loses its connection, since another may lose messages with it. One that gets a new name
 *  at each login can't replace its session, and logs out first. */
export function possibleFor(step: Step, traits: readonly Trait[] = []): Step[] {
  const { by, does } = step;
  if (does === 'replace' && traits.includes('unnamed'))
    return [
      { by, does: 'close' },
      { by, does: 'logIn' },
    ];
  return (does === 'disconnect' || does === 'reconnect') && !traits.includes('resumes') ? [] : [step];
}

/** Each kind of presence must meet a message, also where its user has no other client to get that. */
const messageAfterPresence = fc
  .tuple(fc.constantFrom(...CLIENTS.slice(1), PHONE), presence, message)
  .map(([client, change, sent]): Step[] => [
    { ...change, by: client },
    { ...sent, to: bareOf(client), type: 'chat' },
  ]);

/** Only an occupant or a subscriber is heard. */
const joinAndSpeak = speech.map((step): Step[] => [{ by: step.by, does: 'join', room: step.room }, step]);

/** A subscriber's clients must all get a room's message, whichever of them presence would choose. */
const speechAfterPresence = fc
  .tuple(presence, speech)
  .map(([change, spoken]): Step[] => [change, { ...spoken, by: 'romeo@verona.test/phone', room: GARDEN }]);

/** Goodbyes must also reach a client whose socket is full. */
const exitAfterBurst = fc
  .tuple(fc.constantFrom(...CLIENTS), fc.constantFrom('close', 'replace'))
  .map(([sender, does]): Step[] => [
    { by: sender, does: 'message', to: PHONE, type: 'chat', content: 'burst' },
    { by: PHONE, does },
  ]);

/** A message that is not stored must cross the loss of the connection that presence has chosen. */
const alertAmidLoss = fc
  .constantFrom<Pick<MessageStep, 'type' | 'content'>>(
    { type: 'headline', content: 'text' },
    { type: 'chat', content: 'no-store' },
    { type: 'chat', content: 'typing' },
  )
  .map((kind): Step[] => [
    { by: PHONE, does: 'available', priority: 1 },
    { by: PHONE, does: 'disconnect' },
    ...CLIENTS.slice(1).map((sender): Step => ({ by: sender, does: 'message', to: bareOf(PHONE), ...kind })),
  ]);

/** So many steps that are nearly always drawn together, and that shrinking can part. */
function separable(steps: fc.Arbitrary<Step[]>, length = 2): fc.Arbitrary<Step[]> {
  const areKept = fc.tuple(...Array.from({ length }, () => fc.option(fc.constant(true), { freq: 100, nil: false })));
  return fc.tuple(areKept, steps).map(([kept, all]) => all.filter((_, index) => kept[index]));
}

/** A round with all kinds of steps, and most of one kind. */
export function roundOf(mostly: Mostly): fc.Arbitrary<Step[]> {
  const step = fc.oneof(
    { weight: mostly === 'messages' ? 7 : 1, arbitrary: message },
    { weight: mostly === 'messages' ? 1 : 6, arbitrary: visit },
    { weight: 4, arbitrary: presence },
    { weight: 4, arbitrary: connection },
  );
  const steps = fc.oneof(
    { weight: 14, arbitrary: step.map((each): Step[] => [each]) },
    { weight: mostly === 'visits' ? 1 : 0, arbitrary: separable(exitAfterBurst) },
    { weight: 1, arbitrary: separable(joinAndSpeak) },
    { weight: mostly === 'messages' ? 4 : 0, arbitrary: separable(messageAfterPresence) },
    { weight: mostly === 'messages' ? 1 : 0, arbitrary: separable(speechAfterPresence) },
  );
  return fc.oneof(
    { weight: 7, arbitrary: fc.array(steps, { maxLength: 12 }).map((lists) => lists.flat()) },
    fc.tuple(stop),
    { weight: mostly === 'messages' ? 2 : 0, arbitrary: separable(alertAmidLoss, 5) },
  );
}

export function histories(mostly: Mostly): fc.Arbitrary<History> {
  return fc
    .record({
      rounds: fc.array(roundOf(mostly), { maxLength: 7 }),
      traits: fc.record(Object.fromEntries(CLIENTS.map((jid) => [jid, traits]))),
      contacts,
    })
    .map((all) => ({
      ...all,
      rounds: all.rounds.map((steps) => steps.flatMap((each) => possibleFor(each, all.traits[each.by]))),
    }));
}

/** What is so from the start: the deployment, the rooms, and each contact. */
export const describePremises = ({
  contacts = [],
  deployment,
  rooms,
}: Omit<History, 'traits' | 'rounds'>): string[] => [
  ...describeDeployment(deployment),
  ...describeRooms(rooms),
  ...contacts.map(([subscriber, user]) => `${addressOf(subscriber)} may see the presence of ${addressOf(user)}`),
];

const valuesOf = (step: Step): string => Object.values(step).join(' ').trimEnd();

/** A history in words: a line for each premise, each client with traits, and each round. */
export const describe = ({ traits, rounds, ...rest }: History): string[] => [
  ...describePremises(rest),
  ...Object.entries(traits).flatMap(([jid, list]) => (list.length > 0 ? `${jid}: ${list.join(', ')}` : [])),
  ...rounds.map((steps, number) => `round ${number}: ${steps.map(valuesOf).join('; ')}`),
];
