/** The generator of histories. Each history has a few subjects, and only some of their kinds of act, since rare acts
 *  meet only where few kinds compete (swarm testing: Groce and others, ISSTA 2012). @module */
import * as fc from 'fast-check';
import { draw } from '../../support/fast-check.ts';
import { actOf } from './acts.ts';
import type { Act, Kind, Pause } from './acts.ts';
import { withClaims, withJwts, withSuccessor } from './authority.ts';
import { withConversations } from './conversations.ts';
import { LOCAL_ROOM, NURSE, PHONE, ROMEO, join, openings } from './openings.ts';
import type { Opening } from './openings.ts';
import { races } from './races.ts';
import { lastsDays, oneOf, settings } from './settings.ts';
import type { Profile, Settings } from './settings.ts';
import { withUnconfirmedWrites } from './unconfirmed.ts';
import { withEventsInCrash, withSubscribers } from './subscriptions.ts';

/** All that decides a run. It is plain JSON, and the same history gives the same bytes. */
export interface History {
  readonly settings: Settings;
  readonly acts: readonly Act[];
}

type Weights = Partial<Record<Kind, number>>;

const always: Weights = { message: 10, login: 3, close: 2, presence: 2, unavailable: 1 };

const backlogs: Weights = { read: 7, burst: 7, cut: 4, relogin: 3, close: 2, login: 2 };
const rooms: Weights = { join: 9, say: 3, leave: 2, status: 1, close: 2, unavailable: 1, relogin: 1 };
const connections: Weights = { cut: 5, relogin: 3, login: 3, abort: 2, keepalive: 1 };

/** What is listed twice is chosen twice as often. */
const subjects: readonly Weights[] = [
  backlogs,
  backlogs,
  backlogs,
  rooms,
  rooms,
  connections,
  connections,
  { join: 14, moderate: 24, operate: 6, say: 2 },
  { presence: 6, unavailable: 3, directed: 14, login: 3, disk: 1 },
  { invisible: 12, presence: 10, unavailable: 4, directed: 2 },
  { subscription: 30, roster: 6, presence: 4 },
  { block: 7, presence: 3, directed: 2, subscription: 2, close: 4 },
  { clientState: 4, carbons: 4, assortment: 3, presence: 3, login: 3, retrieve: 4 },
  { request: 12, misaddress: 2, announce: 1, call: 1 },
  { announce: 5, call: 8, operate: 3, join: 2, cut: 2, login: 2 },
  { link: 5, deny: 2, join: 6, close: 3 },
  { disk: 6, clock: 1, request: 5, abort: 3, cut: 3, peer: 3 },
  { restart: 2 },
  { restart: 6, cut: 4, close: 2, link: 2, login: 3, misaddress: 1 },
  { password: 2, remove: 2, dismiss: 2, groups: 1, reload: 1 },
  { peer: 24 },
  { doze: 6, visit: 5, message: 6, assortment: 1, read: 2, cut: 3, push: 2, password: 1 },
  { foreign: 20, peer: 8 },
  { doze: 10, visit: 8, chatter: 2, login: 4 },
];

/** A third of the histories have some of these, whatever their subjects are. */
const failures = fc.oneof(
  { weight: 2, arbitrary: fc.constant<Weights>({}) },
  {
    weight: 1,
    arbitrary: oneOf<Weights>(
      { restart: 3 },
      { disk: 4 },
      { link: 4 },
      { restart: 3, disk: 3 },
      { restart: 2, link: 2, cut: 2 },
    ),
  },
);

/** A flood takes as long as ten other histories, so it is rarer than any subject. */
const extras = fc.oneof(
  { weight: 40, arbitrary: fc.constant<Weights>({}) },
  { weight: 1, arbitrary: fc.constant<Weights>({ flood: 6, read: 8, cut: 2 }) },
);

/** The devices that act in a history, by the number that an act has drawn: all, or few that meet often. */
const casts: readonly (readonly number[])[] = [
  [0, 1, 2, 3, 4, 5],
  [0, 1, 2, 3, 4, 5],
  [0, 1, 2, 2, 2, 0],
  [0, 1, 4, 4, 4, 0],
  [0, 0, 2, 0, 4, 0],
];

/** @param room the one room of the history, if it has only one */
function narrowed(act: Act, cast: readonly number[], room: number | undefined): Act {
  return {
    ...act,
    ...('by' in act && { by: cast[act.by] }),
    ...('to' in act && typeof act.to === 'number' && act.do !== 'moderate' && { to: cast[act.to] }),
    ...('room' in act && room !== undefined && { room }),
    // An aimed failure counts the steps that the next act causes.
    ...('step' in act && Boolean(act.step) && typeof act.then !== 'number' && { then: 'none' }),
    // A night is longer than a session without push lasts.
    ...(act.do === 'doze' && act.how === 'reset' && act.then === 'rest' && { then: 700 }),
  } as Act;
}

/** Histories at rest show exactly who must have read what; hasty ones have the races. */
const paces: readonly fc.Arbitrary<Pause>[] = [
  oneOf(...Array<Pause>(20).fill('rest'), 'moment', 'none', 10, 130, 700),
  oneOf(...Array<Pause>(10).fill('rest'), ...Array<Pause>(8).fill('moment'), 'none', 'none', 'none', 10, 130),
  oneOf(...Array<Pause>(10).fill('none'), ...Array<Pause>(8).fill('moment'), 'rest', 'rest', 'rest', 10),
];

/** The kinds of act of one history, with their weights: each of its subjects' kinds is left out one time in five. */
const swarm = fc
  .tuple(fc.array(oneOf(...subjects), { minLength: 1, maxLength: 3 }), failures, extras)
  .map(([some, ...more]) =>
    [always, ...some, ...more].flatMap((weights) => Object.entries(weights) as [Kind, number][]),
  )
  .chain((weighted) => {
    const kept = [...new Set(weighted.map(([kind]) => kind))].map((kind) => oneOf(kind, kind, kind, kind, undefined));
    return fc.tuple(...kept).map((kinds) => weighted.filter(([kind]) => kinds.includes(kind) || kind === 'login'));
  });

const opening = fc.oneof(fc.constant<Opening>({ acts: [] }), oneOf(...Object.values(openings)));

/** @param length how many acts a history has at most, beside those of its opening and its races */
export function histories(length = 40): fc.Arbitrary<History> {
  const drawn = fc.tuple(swarm, opening, oneOf(...paces), oneOf(...casts), oneOf(undefined, 0, 1));
  return drawn
    .chain(([weighted, first, pace, cast, room]) => {
      const act = fc
        .oneof(...weighted.map(([kind, weight]) => ({ weight, arbitrary: actOf(kind, pace) })))
        .map((each) => narrowed(each, cast, room));
      // What an opening has built up lasts for some acts only.
      const maxLength = first.acts.length === 0 ? length : Math.ceil(length / 2);
      const acts = fc.array(act, { minLength: Math.ceil(maxLength / 2), maxLength, size: 'max' });
      const placed = fc.array(fc.tuple(races(act), fc.nat()), { maxLength: 2 });
      return fc.tuple(settings, acts, placed).map(([own, some, raced]): History => {
        const runs = some.map((each): readonly Act[] => [each]);
        // A race takes the place of two acts, so that histories hardly grow.
        for (const [race, place] of raced) runs.splice(place % runs.length, 2, race.acts);
        const parts = [first, ...raced.map(([race]) => race)];
        return { settings: parts.reduce(settingsFor, own), acts: [...first.acts, ...runs.flat()] };
      });
    })
    .map(withVerdicts)
    .map(withGroup)
    .map(withConversations)
    .map(withSubscribers)
    .map(withClaims)
    .map(withSuccessor)
    .map(withJwts)
    .map(withTelephones)
    .map(withDiscreetPush)
    .map(withQuotedMarkup)
    .map(withSavedSessions)
    .map(withFewPages)
    .map(withBosh)
    .map(withSlowLogins)
    .map(withShortCounts)
    .map(withUnloading)
    .map(withWebhooks)
    .map(({ settings: drawn, acts }) => withUnconfirmedWrites(drawn, acts))
    .map(withEventsInCrash)
    .map(withInterruptedWaking)
    .map(withSiblings);
}

/** In one history of five with two servers, they are domains of one process. */
function withSiblings({ settings: drawn, acts }: History): History {
  const areSiblings = drawn.servers === 2 && drawn.seed % 5 === 3;
  return { settings: areSiblings ? { ...drawn, areSiblings } : drawn, acts };
}

function settingsFor(drawn: Settings, { settings: own, isResumable }: Opening): Settings {
  const profiles = drawn.profiles.map((profile, device): Profile => {
    return isResumable && device === 0 ? { ...profile, management: 'resumption' } : profile;
  });
  return { ...drawn, profiles, ...own };
}

/** A flood across a block would leave a thousand messages without a verdict, and so does a sleeping session that a
 *  message ends. So nobody blocks before a flood, and two phones of three come back after a quiet night. */
function withVerdicts({ settings: drawn, acts }: History): History {
  const flood = acts.findIndex((act) => act.do === 'flood');
  const steered = acts.flatMap((act, index): Act[] => {
    if (act.do === 'block' && index < flood) return [];
    if (act.do !== 'doze' || act.how !== 'reset' || (drawn.seed + index) % 3 === 0) return [act];
    // Those of the openings are to sleep through what follows.
    return act.then === 'rest'
      ? [act]
      : [
          { ...act, then: 700 },
          { do: 'login', by: act.by, then: 'rest' },
        ];
  });
  return { settings: drawn, acts: steered };
}

/** In one history of thirteen the first room is a group. A phone with push visits it at the beginning and in the
 *  middle. Others speak there after each visit, at the end, and as each restart or failure of a disk begins. */
function withGroup({ settings: drawn, acts }: History): History {
  if (drawn.seed % 13 !== 6) return { settings: drawn, acts };
  const speak = (by: number, then: Pause): Act => ({ do: 'visit', by, room: LOCAL_ROOM, then });
  const visit = (last: Act): Act[] => [
    { do: 'push', by: PHONE, is: true, then: 'rest' },
    join(PHONE, LOCAL_ROOM),
    last,
  ];
  const mixed = acts.flatMap((act, index): Act[] => {
    if (act.do === 'restart' || act.do === 'disk') return [speak(ROMEO, 'moment'), act];
    if (index !== acts.length >> 1) return [act];
    return [act, ...visit({ do: 'unavailable', by: PHONE, then: 'rest' }), speak(NURSE, 10)];
  });
  const first = [...visit({ do: 'close', by: PHONE, how: 'tag', then: 'rest' }), speak(ROMEO, 10)];
  const sizes = { ...drawn.sizes, ...(drawn.seed % 2 === 0 && { wakeBatch: 1 }) };
  return { settings: { ...drawn, sizes, hasGroup: true }, acts: [...first, ...mixed, speak(ROMEO, 10)] };
}

/** Two groups of five begin with a crash between the first words and the notification of an absent phone. */
function withInterruptedWaking({ settings: drawn, acts }: History): History {
  if (drawn.hasGroup !== true || drawn.seed % 5 > 1) return { settings: drawn, acts };
  const first: Act[] = [
    { do: 'push', by: PHONE, is: true, then: 'rest' },
    { do: 'close', by: PHONE, how: 'tag', then: 'rest' },
    join(ROMEO, LOCAL_ROOM),
    { do: 'restart', server: 0, signal: 'SIGKILL', step: 5 + (drawn.seed % 2), then: 'none' },
    { do: 'say', by: ROMEO, room: LOCAL_ROOM, then: 'rest' },
    // The room's history shows that the message was accepted.
    { ...join(ROMEO, LOCAL_ROOM), then: 130 },
  ];
  return { settings: drawn, acts: [...first, ...acts] };
}

/** A device that dozes is a telephone, and those can resume their sessions. One that is revoked has a token. */
function withTelephones({ settings: drawn, acts }: History): History {
  const dozes = (device: number): boolean => acts.some((act) => act.do === 'doze' && act.by === device);
  const profiles = drawn.profiles.map((profile, device): Profile => {
    const isRevoked = acts.some((act) => act.do === 'dismiss' && act.isRevoked === true && act.by === device);
    return { ...profile, ...(dozes(device) && { management: 'resumption' }), ...(isRevoked && { login: 'token' }) };
  });
  return { settings: { ...drawn, profiles }, acts };
}

/** Only in one history of five, since a notification without a text doesn't name its cause. */
function withDiscreetPush({ settings: drawn, acts }: History): History {
  return { settings: drawn.seed % 5 === 0 ? { ...drawn, isPushDiscreet: true } : drawn, acts };
}

/** Only in three histories of eleven, since such ids make a dialogue hard to read. */
function withQuotedMarkup({ settings: drawn, acts }: History): History {
  return { settings: drawn.seed % 11 < 3 ? { ...drawn, quotesMarkup: true } : drawn, acts };
}

/** A third of the histories with a restart save their sessions: a key that is drawn by itself would seldom meet one. */
function withSavedSessions({ settings: drawn, acts }: History): History {
  if (drawn.seed % 2 === 0 || drawn.seed % 3 === 0 || !acts.some((act) => act.do === 'restart'))
    return { settings: drawn, acts };
  return { settings: { ...drawn, config: { ...drawn.config, 'resumption.acrossRestarts': true } }, acts };
}

/** Each page takes a round trip, so hundreds of tiny ones would hold a message up for longer than real ones can. */
function withFewPages({ settings: drawn, acts }: History): History {
  const { pageLength, ...sizes } = drawn.sizes ?? {};
  const backlog = acts.reduce((sum, act) => sum + (act.do === 'burst' ? act.count : 0), 0);
  const isLong = backlog > 64 || acts.some((act) => act.do === 'flood');
  return { settings: isLong && pageLength !== undefined ? { ...drawn, sizes } : drawn, acts };
}

/** In one history of seven the web clients use BOSH. The seed decides, so that nothing more is drawn. A client that
 *  stalls or vanishes may get a whole answer again, which is more than the one write that the judges allow a client
 *  without stream management. Such clients are left to models/bosh. */
function withBosh({ settings: drawn, acts }: History): History {
  // Three days of polling would take seconds.
  if (drawn.seed % 7 !== 3 || lastsDays(drawn)) return { settings: drawn, acts };
  const hasBacklog = acts.some((act) => act.do === 'burst' || act.do === 'flood');
  const profiles = drawn.profiles.map((profile, device): Profile => {
    const counts = profile.management !== 'none' && drawn.config['streamManagement'] !== false;
    const fails = acts.some((act) => (act.do === 'read' || (act.do === 'cut' && hasBacklog)) && act.by === device);
    if (profile.transport !== 'websocket' || (fails && !counts)) return profile;
    return { ...profile, transport: 'bosh', bosh: { usesAcks: counts && device % 2 === 0, mishaps: 0.2, retryMs: 1 } };
  });
  return { settings: { ...drawn, profiles }, acts };
}

/** In five histories of 23, clients take their time after a binding by iq, and half of them ask for a session. */
function withSlowLogins({ settings: drawn, acts }: History): History {
  const turn = drawn.seed % 23;
  if (turn > 4) return { settings: drawn, acts };
  const profiles = drawn.profiles.map((profile, device): Profile => {
    return { ...profile, bindPauseMs: device % 3 === 2 ? 1 : 150, asksForSession: (turn + device) % 2 === 0 };
  });
  return { settings: { ...drawn, profiles }, acts };
}

/** In three histories of 29, the clients with acknowledgements miscount. A short count has the server repeat stanzas at
 *  a resumption, and a withheld one at each login, which only a model can tell from a fault (short-counts.ts). */
function withShortCounts({ settings: drawn, acts }: History): History {
  if (drawn.seed % 29 > 2) return { settings: drawn, acts };
  const profiles = drawn.profiles.map((profile): Profile => {
    return profile.management === 'acks' ? { ...profile, uncounted: 'answers' } : profile;
  });
  return { settings: { ...drawn, profiles }, acts };
}

/** In two histories of three an empty room leaves memory within moments. In half of those with a group, which is
 *  persistent, its visitors also become unavailable after a third of the acts, and before each restart or failure of
 *  a disk. One of them comes back behind that act. */
function withUnloading({ settings: drawn, acts }: History): History {
  const turn = drawn.seed % 9;
  if (turn % 3 === 2) return { settings: drawn, acts };
  const batches = { roomPage: 1 + (turn % 2), removalBatch: 1 + (turn % 2) };
  const sizes = { ...drawn.sizes, roomIdleMs: turn < 5 ? 1 : 300, idleRooms: 1, ...batches };
  if (drawn.hasGroup !== true || turn % 3 === 1) return { settings: { ...drawn, sizes }, acts };
  const visitors = new Set<number>();
  const mixed = acts.flatMap((act, index): Act[] => {
    if (act.do === 'join' || act.do === 'visit') visitors.add(act.by);
    if (act.do !== 'restart' && act.do !== 'disk' && index !== Math.floor(acts.length / 3)) return [act];
    const leaving = [...visitors].map((by): Act => ({ do: 'unavailable', by, then: 10 }));
    visitors.clear();
    visitors.add(NURSE);
    return [...leaving, act, { do: 'visit', by: NURSE, room: LOCAL_ROOM, then: 'moment' }];
  });
  return { settings: { ...drawn, sizes }, acts: mixed };
}

/** Three histories of seventeen have webhooks, and so have half of those with a group. */
function withWebhooks({ settings: drawn, acts }: History): History {
  const { seed, hasGroup } = drawn;
  if (seed % 17 > (hasGroup === true ? 8 : 2)) return { settings: drawn, acts };
  const trouble = (['slow', 'busy', 'down'] as const)[(seed % 17) % 3] ?? 'slow';
  return { settings: { ...drawn, webhooks: { trouble, asksForMissed: seed % 19 < 12 } }, acts };
}

/** The history of a seed. */
export function historyOf(seed: number, length?: number): History {
  return draw(histories(length), { seed, numRuns: 1, unbiased: true })[0] as History;
}
