/** Records the log of one schedule, and has the specification read it. A step counts as a millisecond. @module */
import type { StreamId } from '../../../src/core/input.ts';
import type { Core } from '../../../src/core/server.ts';
import type { StoreRequest } from '../../../src/core/store/store.ts';
import { Recorder } from '../../simulator/environment/recorder.ts';
import { Failures } from '../../simulator/failures.ts';
import { Obligations } from '../../simulator/obligations.ts';
import type { Context } from '../../simulator/specification/context.ts';
import type { Connection, Phase, Premises } from '../../simulator/specification/log.ts';
import { Specification } from '../../simulator/specification/specification.ts';
import { statements } from '../../simulator/specification/statements.ts';
import type { Statement } from '../../simulator/specification/statements.ts';
import type { StepClock } from '../../random/world/driver.ts';
import { peek } from '../../random/world/parse.ts';
import { isAway } from '../../random/world/transcript.ts';
import type { Heard } from '../../random/world/transcript.ts';
import { bareOf, siteOf } from './programme.ts';
import type { Programme } from './programme.ts';
import type { Mishap, Said, Session, Verdict } from './run.ts';

/** Longer than any schedule. */
const WAIT_MS = 10_000;

export class Log {
  readonly verdicts = new Map<Statement, Verdict>();
  readonly #failures = new Failures();
  readonly #recorder = new Recorder(this, this.#failures);
  readonly #connections = new Map<string, Map<StreamId, Connection>>();
  /** Owner and contact. */
  readonly #blocks = new Set<string>();
  readonly #clock: StepClock;
  #waitedMs = 0;

  constructor(programme: Programme, clock: StepClock) {
    this.#clock = clock;
    const ledgers = Object.entries(statements).map(([key, statement]) => {
      const verdict: Verdict = { met: 0 };
      this.verdicts.set(statement, verdict);
      const ledger = new Obligations(statement, this.#failures, {
        settled: (outcome) => (verdict.met += Number(outcome === 'judged')),
        violated: (fault) => (verdict.fault ??= fault),
      });
      return [key, ledger];
    });
    const reader = new Specification(this.#premisesOf(programme), Object.fromEntries(ledgers) as Context['ledgers']);
    this.#recorder.onEntry = (entry) => reader.take(entry);
  }

  get now(): number {
    return this.#clock.now + this.#waitedMs;
  }

  watch(site: string, core: Core): Core {
    this.#connections.set(site, new Map());
    return this.#recorder.watch(site, core, core, this.#connections.get(site));
  }

  said({ jid }: Session, { deed, id }: Said): void {
    if (deed.do === 'block') this.#blocks.add(`${bareOf(jid)} ${deed.of}`);
    if (deed.do !== 'message') return;
    const { to, type, isTyping: isChatState = false } = deed;
    const isCopied = type === 'chat' || type === 'normal';
    const isDurable = isCopied && !isChatState;
    const way = { from: bareOf(jid), to, origin: siteOf(jid), home: siteOf(to), target: 'account' } as const;
    const kind = { type, isChatState, isCopied, isDurable, isLasting: isDurable, isFromProgram: false };
    this.#recorder.record({ type: 'sent', message: { id, name: `message ${id}`, sentAt: this.now, ...way, ...kind } });
  }

  accepted(id: string): void {
    this.#recorder.accepted(id);
  }

  heard(session: Session, { name, xml }: Heard): void {
    this.#recorder.read(this.#connectionOf(session), name === 'closed' ? 'closing tag' : peek(xml));
  }

  committed(site: string, request: StoreRequest, reply: unknown): void {
    this.#recorder.holdings.committed(site, request, reply);
  }

  refused(site: string, request: StoreRequest): void {
    const failure = this.#failures.noteRefusal(site, request, this.now);
    // No schedule fires the timer of a retry, so nothing is due before the last login.
    failure.until = Infinity;
    this.#recorder.holdings.refused(request, failure);
  }

  /** @param isLinkUp a line that breaks can be resumed, and so excuses nothing */
  failed({ what, site }: Mishap, isLinkUp: boolean): void {
    const { now } = this;
    if (what === 'stop') this.#failures.add({ kind: 'stop', at: site, from: now, until: Infinity });
    else if (what !== 'drain')
      this.#failures.add({ kind: what === 'cut' && isLinkUp ? 'reset' : 'link', at: '', from: now, until: now });
  }

  /** Every wait for stored messages, and for a client's return, is over. */
  endWaits(): void {
    this.#waitedMs += 100 * WAIT_MS;
  }

  rest(phase: Phase, sessions: readonly Session[]): void {
    this.#failures.noteRest(this.now);
    this.#recorder.rest(phase, new Set(sessions.filter(isAway).map((each) => this.#connectionOf(each))));
  }

  #connectionOf({ jid, stream }: Session): Connection {
    return this.#connections.get(siteOf(jid))?.get(stream) as Connection;
  }

  #premisesOf({ before, clients, hasArchives, mayExpire, setsAside }: Programme): Premises {
    return {
      accounts: [...before, ...clients].map(({ jid }) => bareOf(jid)),
      admins: [],
      failures: this.#failures,
      hasArchive: hasArchives === true,
      savesSessions: false,
      drainTimeoutMs: Infinity,
      lingerMs: Infinity,
      offlineWaitMs: mayExpire === 'wait' ? WAIT_MS : Infinity,
      offlineLimit: Infinity,
      timerLatenessMs: 0,
      hasRoomFor: () => setsAside === true,
      longestAbsenceMs: () => WAIT_MS,
      mayBeDismissed: () => false,
      mayBlock: (owner, contact) => this.#blocks.has(`${owner} ${contact}`),
      wasRemoved: () => false,
    };
  }
}
