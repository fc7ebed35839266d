/** Acts in which a failure falls between a write and its confirmation. On a socket with room that window is shorter
 *  than a turn of the event loop, so failures at random moments miss it. Not here: counting what has really happened
 *  (../environment/unconfirmed.ts). @module */
import { Random } from '../../random/world/random.ts';
import type { Channel } from '../environment/unconfirmed.ts';
import type { Act } from './acts.ts';
import { NURSE, PHONE, ROMEO, chat } from './openings.ts';
import { lastsDays } from './settings.ts';
import type { Profile, Settings } from './settings.ts';

/** Romeo's desk, which other acts seldom need. */
const READER = 3;

/** What is written, what can interrupt it, and the settings that it needs. */
interface Scene {
  readonly runs: readonly (readonly Act[])[];
  readonly reader?: Partial<Profile>;
  readonly servers?: 2;
}

const signalsAt = (server: 0 | 1): Act[] =>
  (['SIGKILL', 'SIGTERM'] as const).map((signal) => ({ do: 'restart', server, signal, then: 'rest' }));

/** A message, and a failure as soon as a core has written it. */
const interrupted = (message: Act, failure: Act): Act[] => [
  { ...message, then: 'none' },
  { ...failure, cue: 'message' },
];

function toClient(random: Random, reader: Partial<Profile>): Scene {
  const login: Act = { do: 'login', by: READER, then: 'rest' };
  // Only a deadline ends a BOSH session whose client has gone.
  const then = reader.transport === 'bosh' && random.chance(0.7) ? 130 : 'rest';
  const cut: Act = { do: 'cut', by: READER, how: random.pick(['reset', 'hang-up'] as const), then };
  const runs = [cut, ...signalsAt(0)].map((failure): Act[] => {
    // A kernel with room takes a write before it hears of a cut. For a BOSH client that stops, see `withBosh`.
    const isFull = reader.transport !== 'bosh' && (failure === cut || random.chance(0.3));
    const burst: Act = { do: 'burst', by: PHONE, to: READER, isFull: true, count: 20, then: 'rest' };
    if (isFull) return [login, { do: 'read', by: READER, speed: 'stopped', then: 'rest' }, burst, failure];
    const message = { ...chat(PHONE, READER), isFull: random.chance(0.7) } as Act;
    // The core's next step is mostly the confirmation: the kernel has the message then, and the core doesn't know.
    const step = failure !== cut && random.chance(0.5) ? { step: 1 } : {};
    return [login, ...interrupted(message, { ...failure, ...step })];
  });
  return { runs, reader };
}

/** The first message opens the stream, and the second uses it in the same direction or in the other. */
function overLink(random: Random, isOutgoing: boolean): Scene {
  const [writer, reader] = random.chance(0.5) ? [PHONE, NURSE] : [NURSE, PHONE];
  const first = isOutgoing ? chat(writer, reader) : chat(reader, writer);
  const cut: Act = { do: 'link', how: 'reset', forMs: 500, then: 'rest' };
  const runs = [cut, ...signalsAt(0), ...signalsAt(1)].map((failure) => [
    first,
    ...interrupted(chat(writer, reader), failure),
  ]);
  return { runs, servers: 2 };
}

function toPushService(): Scene {
  const cut: Act = { do: 'cutComponent', server: 0, then: 'rest' };
  const runs = [cut, ...signalsAt(0)].map((failure): Act[] => [
    { do: 'push', by: PHONE, is: true, then: 'rest' },
    { do: 'close', by: PHONE, how: 'tag', then: 'rest' },
    { ...chat(ROMEO, PHONE), isFull: true, then: 'none' } as Act,
    { ...failure, cue: 'notification' },
  ]);
  return { runs };
}

const scenes: Readonly<Record<Channel, (random: Random) => Scene>> = {
  tcp: (random) => toClient(random, { transport: random.pick(['tls', 'starttls'] as const), management: 'none' }),
  websocket: (random) => toClient(random, { transport: 'websocket', management: 'none' }),
  bosh: (random) =>
    toClient(random, { transport: 'bosh', management: 'none', bosh: { usesAcks: false, mishaps: 0, retryMs: 1 } }),
  'stream management': (random) => toClient(random, { management: random.pick(['acks', 'resumption'] as const) }),
  'outgoing link': (random) => overLink(random, true),
  'incoming link': (random) => overLink(random, false),
  component: toPushService,
};

/** Before the first restart of a history, each kind of failure meets a write to one channel. Histories without a
 *  restart stay without one, since a failure excuses some of what they would show. */
export function withUnconfirmedWrites(settings: Settings, acts: readonly Act[]): { settings: Settings; acts: Act[] } {
  const place = acts.findIndex((act) => act.do === 'restart' && act.cue === undefined);
  // These acts need the reader's own profile.
  const isReaderTaken = acts.some((act) => /^(doze|read|cut)$/.test(act.do) && 'by' in act && act.by === READER);
  if (place < 0 || isReaderTaken || lastsDays(settings)) return { settings, acts: [...acts] };
  const random = new Random(settings.seed);
  const { runs, reader, servers = settings.servers } = random.pick(Object.values(scenes))(random);
  const first = random.below(runs.length);
  const added = [...runs.slice(first), ...runs.slice(0, first)].flat();
  const profiles = settings.profiles.map((profile, device) => {
    if (device !== READER) return profile;
    // A resumption must repeat what a short count lacks (XEP-0198 §5), so only clients that can't resume miscount.
    const { uncounted, ...exact } = { ...profile, ...reader };
    return uncounted !== undefined && exact.management === 'acks' ? { ...exact, uncounted } : exact;
  });
  return { settings: { ...settings, servers, profiles }, acts: acts.toSpliced(place, 0, ...added) };
}
