/** The acts that make something fail: a client's connection, a link, a store, a clock, a server. @module */
import { bounds } from '../bounds.ts';
import { Site, type Signal } from '../environment/site.ts';
import type { World } from '../world.ts';
import { deviceOf, serverOf } from './cast.ts';
import type { Performers } from './cast.ts';

/** How long a login can be under way: behind the longest stall of a store. */
const DOUBT_MS = 20_000;
const DAY_MS = 86_400_000;

function healIn({ conditions, loop }: World, ms: number): void {
  conditions.healsAt = Math.max(conditions.healsAt, loop.now + ms);
}

/** The domains that run in the same process as one, itself included. */
const inProcessOf = ({ settings, sites }: World, site: Site): readonly Site[] =>
  settings.areSiblings === true ? sites : [site];

/** @param whileDown what the operator does between the two processes */
export function restart(world: World, site: Site, signal: Signal, whileDown?: () => Promise<void>): void {
  const all = inProcessOf(world, site);
  if (!all.every((each) => each.heeds(signal))) return;
  const onSignal = (each: Site): void => noteSignal(world, each, signal);
  if (whileDown !== undefined) Site.restartWithCommand(all, signal, onSignal, whileDown);
  else for (const each of all) each.restart(signal, () => onSignal(each));
}

function noteSignal(world: World, site: Site, signal: Signal): void {
  const online = world.sessions.filter((session) => !world.hasEnded(session));
  const kind = signal === 'SIGKILL' ? 'crash' : 'stop';
  world.failures.add({ kind, at: site.domain, from: world.loop.now, until: Infinity });
  world.unconfirmed?.signal(site.domain, kind);
  for (const session of online)
    if (kind === 'stop' && world.siteOf(session.jid) === site) session.noteRead('system-shutdown');
}

export const injected: Performers<'cut' | 'cutComponent' | 'abort' | 'link' | 'deny' | 'disk' | 'clock' | 'restart'> = {
  cut: (world, { by, how }) => {
    const { sessions, account } = deviceOf(world, by);
    const streams = sessions.flatMap((session) => session.streams);
    world.noteUnresponsive(account);
    streams.find(({ releasedAt, line }) => releasedAt === undefined && line.state !== 'reset')?.cut(how);
  },
  cutComponent: (world, { server }) => world.pushServiceOf(serverOf(world, server).domain)?.cut(),
  abort: (world, { by, after }) => {
    const device = deviceOf(world, by);
    const { length } = world.logins;
    device.logIn(true);
    const { stream } = world.logins[length] ?? {};
    // The server may have made or resumed a session, and keeps it for a client that never heard of it.
    world.noteUnresponsive(device.account, world.longestAbsenceMs(device.account) + DOUBT_MS);
    world.loop.io(Math.round(after * (1 + world.settings.latencyMs / 2)), () => stream?.cut('reset'));
  },
  link: (world, { how, forMs }) => {
    healIn(world, forMs + bounds.linkRecoveryMs.value);
    world.network.fail(how, forMs);
  },
  deny: (world, { server, forMs }) => {
    const { loop, sites, failures } = world;
    const site = serverOf(world, server);
    // The block is not stored here, so a restart ends it early.
    const { driver } = site.server;
    healIn(world, forMs + bounds.linkRecoveryMs.value);
    failures.add({ kind: 'link', at: '', from: loop.now, until: loop.now + forMs });
    driver.feed({ type: 'domains.blocked', domains: sites.flatMap((each) => (each === site ? [] : each.domain)) });
    loop.after(forMs, () => site.server.driver.feed({ type: 'domains.blocked', domains: [] }));
  },
  disk: (world, { server, how, forMs }) => {
    const { conditions, loop } = world;
    const { disk } = serverOf(world, server);
    if (how === 'stall') {
      conditions.diskStalledUntil = Math.max(conditions.diskStalledUntil, loop.now + forMs);
      return disk.stall(forMs);
    }
    healIn(world, forMs + bounds.storeRecoveryMs.value);
    disk.fail(forMs, how === 'fail' ? 1 : 0.3);
  },
  clock: (world, { server, aheadMs }) => {
    const { now } = world.loop;
    for (const site of inProcessOf(world, serverOf(world, server))) {
      site.advanceClock(aheadMs);
      if (aheadMs < DAY_MS) continue;
      world.failures.add({ kind: 'clock', at: site.domain, from: now, until: Infinity, isOver: () => true });
    }
  },
  restart: (world, { server, signal }) => restart(world, serverOf(world, server), signal),
};
