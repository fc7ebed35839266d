/** Plays one history and judges it: the acts; then healing, as in the liveness mode of TigerBeetle's simulator; a last
 *  login of every account; and everybody's leaving. @module */
import type { Allowance } from '../support/allowances.ts';
import type { BareJid } from '../../machines/vocabulary.ts';
import { readRemoval } from '../../src/core/accounts/stored-removal.ts';
import { NS } from '../../src/core/xml/namespaces.ts';
import type { Context } from './specification/context.ts';
import { bounds } from './bounds.ts';
import { Device } from './client/device.ts';
import type { Session } from './client/session.ts';
import { Livelock } from './environment/event-loop.ts';
import type { Act, Pause } from './generator/acts.ts';
import type { History } from './generator/history.ts';
import { plainProfile } from './generator/settings.ts';
import type { Excuse } from './excuses.ts';
import { RESTARTS } from './failures.ts';
import type { FailureKind } from './failures.ts';
import type { Judge, Phase } from './judge.ts';
import { Obligations } from './obligations.ts';
import type { Outcome } from './obligations.ts';
import { perform } from './perform/all.ts';
import { close, enter, messageOf, speeds } from './perform/clients.ts';
import { awaitCue } from './perform/cues.ts';
import type { Statement, Theorem } from './theorem.ts';
import { comesToRest } from './theorems/resources.ts';
import { specify } from './theorems/specified.ts';
import { SharedProcess } from './siblings.ts';
import { World } from './world.ts';
import type { Wrappers } from './world.ts';

const QUIET_MS = bounds.restMs.value;
/** More stanzas of a flood than a connection parses at a time. */
const STANZAS_PER_PIECE = 70;
/** Longer than any deadline of a connection or a link that has failed. */
const DEADLINES_MS = 140_000;

/** An obligation that is neither met nor excused. */
export interface Violation {
  readonly theorem: Statement;
  readonly fault: string;
  /** The last failure of a server, a store or a link before it. */
  readonly after?: FailureKind | undefined;
}

/** Sees all that the judges see, after the specification has, and each act. */
export interface Watcher extends Judge {
  act?(act: Act): void;
  /** A part of the end begins, which every history has behind its acts. */
  ending?(part: 'healing' | 'last login' | 'archives' | 'leaving'): void;
  /** The last devices have waited for their stored messages, and now send presence (`Settings.isLastPresenceLate`). */
  beforeLastPresence?(): void;
}

export interface PlayOptions extends Wrappers {
  readonly theorems: readonly Theorem[];
  /** Told of each obligation that is met, excused or skipped. */
  readonly onOutcome?: (theorem: Statement, outcome: Outcome, excuse?: Excuse) => void;
  readonly onAllowance?: (theorem: Statement, allowance: Allowance) => void;
  readonly watch?: (world: World, context: Context) => Watcher;
}

/** Ends a run at its first violation. */
class Refuted extends Error {}

/** @returns the first violation; undefined when all theorems hold */
export async function play(history: History, options: PlayOptions): Promise<Violation | undefined> {
  const run = new Run(history, options);
  try {
    await run.play();
  } catch (error) {
    if (error instanceof Livelock)
      run.violation ??= { theorem: comesToRest, fault: 'something is under way without end' };
    else if (!(error instanceof Refuted)) throw error;
  } finally {
    await run.world.end();
  }
  return run.violation;
}

class Run {
  readonly world: World;
  violation: Violation | undefined;
  readonly #history: History;
  readonly #watcher: Watcher | undefined;

  constructor(history: History, options: PlayOptions) {
    const hasSiblings = history.settings.areSiblings === true && history.settings.servers === 2;
    const siblings = hasSiblings && { siblings: new SharedProcess(() => world) };
    const world: World = new World(history.settings, { ...options, ...siblings });
    const ledgerOf = (theorem: Theorem): Obligations =>
      new Obligations(theorem, world.failures, {
        settled: (outcome, excuse) => options.onOutcome?.(theorem, outcome, excuse),
        allowed: (allowance) => options.onAllowance?.(theorem, allowance),
        violated: (fault) => {
          const after = world.failures.all.findLast(({ kind }) => kind !== 'connection')?.kind;
          this.violation ??= { theorem, fault, after };
        },
      });
    const ledgers = new Map(options.theorems.map((theorem) => [theorem, ledgerOf(theorem)]));
    const specification = specify(world, ledgers);
    const others = [...ledgers].flatMap(([{ judge: judgeOf }, ledger]): Judge[] => {
      const judge = judgeOf?.(world, ledger, specification.context);
      return judge
        ? [{ ...judge, rested: (phase) => (judge.rested?.(phase), ledger.rested(phase, world.loop.now)) }]
        : [];
    });
    this.world = world;
    this.#history = history;
    this.#watcher = options.watch?.(world, specification.context);
    world.judges = [specification, this.#watcher ?? {}, ...others];
  }

  async play(): Promise<void> {
    await this.world.populate();
    this.world.connectPushServices();
    await this.#rest('acts');
    let pause: Pause = 'rest';
    for (const [index, act] of this.#history.acts.entries()) {
      if (pause !== 'none' && pause !== 'moment' && this.world.connectPushServices()) await this.#rest('acts');
      // Where the history is at rest, a login that an act needs is a step of its own.
      const device = 'by' in act && act.do !== 'cut' && act.do !== 'abort' ? this.world.devices[act.by] : undefined;
      if (device !== undefined && device.session === undefined && pause !== 'none' && pause !== 'moment') {
        device.logIn(true);
        await this.#rest('acts');
      }
      if (act.cue !== undefined) await awaitCue(this.world, act.cue);
      this.#watcher?.act?.(act);
      perform(this.world, act, index + 1);
      await this.#pause((pause = act.then));
    }
    this.#watcher?.ending?.('healing');
    await this.#heal();
    this.#watcher?.ending?.('last login');
    const last = await this.#logInLast();
    this.#watcher?.ending?.('archives');
    for (const session of last) readArchive(session);
    await this.#rest('archives');
    this.#watcher?.ending?.('leaving');
    await this.#leave(last);
  }

  async #pause(pause: Pause): Promise<void> {
    if (pause === 'none') return;
    if (pause === 'moment') return this.world.loop.pass(4);
    await this.#rest('acts');
    if (this.world.connectPushServices()) await this.#rest('acts');
    if (pause !== 'rest') await this.#wait(pause * 1_000, 'acts');
  }

  /** Readers go on, dead lines are found, and some of the clients that were cut off come back. */
  async #heal(): Promise<void> {
    const { world } = this;
    await this.#rest('acts');
    for (const stream of world.streams) stream.readAt(speeds.full);
    world.connectPushServices();
    await this.#rest('acts');
    const isWaiting = world.streams.some(({ isUnnoticed }) => isUnnoticed);
    const recoveryMs = Math.max(world.conditions.healsAt - world.loop.now, bounds.linkRecoveryMs.value);
    await this.#wait(Math.max(isWaiting ? DEADLINES_MS : 0, recoveryMs), 'acts');
    // TCP's keepalive finds the dead lines to which nothing was written.
    for (const { line } of world.streams) if (line.state === 'silent') line.reset();
    const away = world.devices.filter(({ sessions }) => world.unresponsive.includes(sessions.at(-1) as Session));
    for (const [index, device] of away.entries()) if ((index + world.settings.seed) % 2 === 0) device.logIn(true);
    await this.#rest('acts');
    // At the limit of resources a login waits for a timer, and would take the place of the last one.
    if (away.some(({ isLoggingIn }) => isLoggingIn)) await this.#wait(world.config.drainTimeoutMs, 'acts');
    const absent = world.accounts.filter((account) => !world.conditions.isResponsive(account, world.loop.now));
    const pushMs = world.conditions.withPush.size > 0 ? bounds.pushRecoveryMs.value : 0;
    await this.#wait(Math.max(pushMs, ...absent.map((account) => world.longestAbsenceMs(account) + 30_000)), 'healed');
  }

  /** Everybody leaves, and each account logs in with a new device that becomes available and enters the rooms. */
  async #logInLast(): Promise<Session[]> {
    const { world } = this;
    const rooms = new Set(world.sessions.flatMap((session) => [...session.rooms, ...session.view.rooms.keys()]));
    for (const session of world.connected) close(world, session, 'tag');
    await this.#rest('acts');
    const { waitMs = false } = world.config.offline;
    const isLate = world.settings.isLastPresenceLate === true && waitMs !== false;
    const profile = { ...plainProfile, login: 'scram', presence: isLate ? null : 0, roster: true } as const;
    const devices = world.accounts.map((account) => new Device(world, account, 'last', profile));
    for (const device of devices) device.logIn(false);
    await this.#rest('acts');
    // At the limit of resources a login waits for a route that drains.
    if (devices.some(({ session }) => session === undefined)) await this.#wait(world.config.drainTimeoutMs, 'acts');
    const sessions = devices.flatMap(({ session }) => session ?? []);
    if (isLate) {
      await this.#wait(waitMs, 'acts');
      this.#watcher?.beforeLastPresence?.();
      for (const session of sessions) session.broadcast(0);
      await this.#rest('acts');
    }
    // What is said finds the occupants that a failure has left behind (XEP-0045 §18.1.2).
    for (const session of rooms.size > 0 ? sessions : []) {
      for (const room of rooms) enter(session, room, `${session.account.split('@')[0]}-last`);
      await this.#rest('acts');
    }
    for (const session of rooms.size > 0 ? sessions : []) {
      session.write(
        [...rooms].map((room) => messageOf(world, `last${world.nextNumber()}`, session, room, 'groupchat')),
      );
    }
    await this.#rest('last login');
    return sessions;
  }

  /** One client vanishes first, so that it can be seen who is told. */
  async #leave([first, ...others]: readonly Session[]): Promise<void> {
    const { world } = this;
    first?.stream.cut('reset');
    await this.#rest('acts');
    for (const session of others) close(world, session, 'tag');
    for (const stream of world.streams) if (!others.some((each) => each.stream === stream)) stream.hangUp();
    await this.#rest('acts');
    const hasAbsentService = this.#history.acts.some((act) => act.do === 'request' && act.what.includes('push'));
    const retryMs = hasAbsentService || !world.conditions.areLinksSound ? bounds.retryMs.value : 0;
    await this.#wait(retryMs + 2 * (world.config.s2s.idleMs + DEADLINES_MS), 'empty');
  }

  async #wait(ms: number, phase: Phase): Promise<void> {
    await this.world.loop.pass(ms);
    await this.#rest(phase);
  }

  async #rest(phase: Phase): Promise<void> {
    const { world } = this;
    const { conditions, loop } = world;
    // A session that the server ends goes on for its client while it drains, and a room may keep it that long.
    // One that has forgotten the visit in a restart does so however long ago that was.
    const hasFailed = (since: number): boolean =>
      world.failures.find(['link', 'reset', 'limits', ...RESTARTS], world.accounts, since) !== undefined;
    const mayDrain = (): boolean =>
      (!conditions.isWithinLimits && hasFailed(loop.now))
      || (conditions.incidents.some(({ until }) => until === Infinity) && hasFailed(0));
    await this.#settle();
    // Another login may expire during that wait, and its session has as long to drain.
    for (let awaited = -1; mayDrain() && awaited < conditions.incidents.length;) {
      awaited = conditions.incidents.length;
      await loop.pass(world.config.drainTimeoutMs);
      await this.#settle();
    }
    // The operator makes a removed account again, so that its name is used by somebody new.
    for (const { kind, account, until } of conditions.incidents)
      if (kind === 'removal' && until === Infinity) await world.siteOf(account)?.addAccount(account);
    world.noteRest();
    await world.readRosters();
    for (const work of world.atNextRest.splice(0)) work();
    for (const judge of world.judges) judge.rested?.(phase);
    if (this.violation !== undefined) throw new Refuted();
    conditions.restedAt = loop.now;
  }

  async #settle(waitedMs = 0): Promise<void> {
    const { conditions, config, loop } = this.world;
    // A connection that is over its rate pauses behind each piece of a flood, and no I/O shows that it will go on.
    const rate = Math.min(config.limits.stanzasPerSecond, config.limits.stanzasPerSecondOfServers) || Infinity;
    do await loop.rest(Math.max(QUIET_MS, conditions.isFlooded ? (1_000 * STANZAS_PER_PIECE) / rate : 0));
    while (this.world.sites.some(({ server }) => server.state !== 'running'));
    if (!(await isRemoving(this.world))) return;
    // A suspended removal goes on by a timer.
    if (waitedMs > LONGEST_REMOVAL_MS) throw new Livelock();
    await loop.pass(1_000);
    await this.#settle(waitedMs + 1_000);
  }
}

/** Longer than any failure of a store, and the pause behind it. */
const LONGEST_REMOVAL_MS = 600_000;

/** Whether a store has a removal that has not ended. */
async function isRemoving(world: World): Promise<boolean> {
  for (const { kind, account, until } of world.conditions.incidents) {
    const store = kind === 'removal' && until === Infinity ? world.siteOf(account)?.disk.direct : undefined;
    if (store !== undefined && (await store.perform(readRemoval(account as BareJid))) !== null) return true;
  }
  return false;
}

/** Reads an archive page by page (XEP-0313 §4.3). */
function readArchive(session: Session, after?: string): void {
  const set = after === undefined ? '' : `<set xmlns="${NS.resultSets}"><after>${after}</after></set>`;
  session.request(['set', `<query xmlns="${NS.archive}">${set}</query>`], (answer) => {
    const fin = answer.getChild('fin', NS.archive);
    const last = fin?.getChild('set', NS.resultSets)?.getChildText('last');
    if (fin?.attrs['complete'] !== 'true' && last != null) readArchive(session, last);
  });
}
