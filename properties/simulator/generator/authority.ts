/** What a history gains for T18: peers that claim names, logins that expire or are revoked, and names that pass to a
 *  new account. The history's seed decides, so that all other histories stay as they are. @module */
import { Random } from '../../random/world/random.ts';
import { draw } from '../../support/fast-check.ts';
import { actOf } from './acts.ts';
import type { Act } from './acts.ts';
import { LOCAL_ROOM, NURSE, PHONE, ROMEO, join } from './openings.ts';
import { lastsDays, oneOf } from './settings.ts';
import type { Profile, Settings } from './settings.ts';

/** A history while it is being drawn (history.ts). */
export interface Draft {
  readonly settings: Settings;
  readonly acts: readonly Act[];
}

/** Puts runs of acts at random places, in their order. */
function mixed(acts: readonly Act[], runs: readonly (readonly Act[])[], random: Random): Act[] {
  const places = runs.map(() => random.below(acts.length + 1)).sort((a, b) => a - b);
  const runsAt = (place: number): Act[] => runs.filter((_, index) => places[index] === place).flat();
  return [...acts.flatMap((act, index) => [...runsAt(index), act]), ...runsAt(acts.length)];
}

/** One history in seven has claims. */
export function withClaims({ settings, acts }: Draft): Draft {
  const { seed } = settings;
  if (seed % 29 >= 4) return { settings, acts };
  const claims = draw(actOf('claim', oneOf('rest', 'rest', 'moment')), { seed, numRuns: 6, unbiased: true });
  // A post to a room needs somebody who reads it.
  const runs = [[join(PHONE, LOCAL_ROOM)], ...claims.map((claim) => [claim])];
  return { settings: { ...settings, admins: ['admin'] }, acts: mixed(acts, runs, new Random(seed)) };
}

/** In one history of fifteen most devices have JWTs, which the pauses outlast. A phone with push goes away, and is
 *  written to when its login has expired. The time of an expiry is known only while no clock jumps. */
export function withJwts({ settings, acts }: Draft): Draft {
  if (settings.seed % 31 >= 2 || lastsDays(settings)) return { settings, acts };
  const random = new Random(settings.seed);
  const profiles = settings.profiles.map((profile, device): Profile => {
    const login = random.chance(0.4) ? 'token' : profile.login;
    return device === PHONE || random.chance(0.7)
      ? { ...profile, login, jwtSeconds: random.pick([100, 600]) }
      : profile;
  });
  // The key `jwt` contradicts these.
  const keys = Object.entries(settings.config).filter(([key]) => !/^(registration|openRegistration|invit)/.test(key));
  const away: Act[] = [
    { do: 'push', by: PHONE, is: true, then: 'rest' },
    random.chance(0.5) ? { do: 'close', by: PHONE, how: 'tag', then: 700 } : { do: 'keepalive', by: PHONE, then: 700 },
    { do: 'message', by: ROMEO, to: PHONE, isFull: false, type: 'chat', content: 'text', then: 'rest' },
    { do: 'login', by: PHONE, then: 'rest' },
  ];
  return {
    settings: { ...settings, profiles, config: Object.fromEntries(keys), hasJwt: true },
    acts: mixed(
      acts.filter((act) => act.do !== 'clock'),
      [away],
      random,
    ),
  };
}

/** In one history of twelve a member of the group loses its account, or its token, and comes back. */
export function withSuccessor({ settings, acts }: Draft): Draft {
  if (settings.seed % 37 >= 3) return { settings, acts };
  const random = new Random(settings.seed);
  const by = random.pick([ROMEO, ROMEO, NURSE]);
  const then = random.pick(['rest', 'rest', 'moment'] as const);
  const loss = random.pick<Act>([
    { do: 'remove', by, who: 'operator', isStopped: true, then },
    { do: 'remove', by, who: 'operator', isStopped: true, then },
    { do: 'remove', by, who: 'operator', then },
    { do: 'remove', by, who: 'user', then },
    { do: 'dismiss', by, isRevoked: true, then },
  ]);
  const profiles = settings.profiles.with(by, {
    ...(settings.profiles[by] as Profile),
    login: 'token',
    management: 'resumption',
  });
  // Only a stop saves sessions, so the other histories keep their configuration, which is mostly the default.
  const savesSessions = random.chance(0.7) && loss.do === 'remove' && loss.isStopped === true;
  const config = { ...settings.config, ...(savesSessions && { 'resumption.acrossRestarts': true }) };
  const runs = [[join(PHONE, LOCAL_ROOM), join(by, LOCAL_ROOM), loss], [join(by, LOCAL_ROOM)]];
  return { settings: { ...settings, profiles, config, hasGroup: true }, acts: mixed(acts, runs, random) };
}
