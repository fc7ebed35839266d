/** Plays histories on a server, judges each by every theorem, and looks for the shortest dialogue that shows a fault.
 *  Not here: how a history reaches the server (remote-server.ts), what it is judged by
 *  (properties/conformance/server/profile.ts), how the outcome is told (report.ts). @module */
import type { Act, History } from '../../random/arbitrary/history.ts';
import { oneFate } from '../../message.property.ts';
import { withShorterBursts } from '../server/burst.ts';
import { notServed } from '../server/discrepancy.ts';
import type { Discrepancy } from '../server/discrepancy.ts';
import { readHistory, writeHistory } from '../server/notation.ts';
import { isTakenAsBroadcast, toOwnBareJid, withBroadcasts } from '../server/own-bare-jid.ts';
import { playOn } from '../server/play.ts';
import { isElsewhere } from '../server/elsewhere.ts';
import {
  answers,
  backlog,
  dueAtOnce,
  fullMailbox,
  historiesFor,
  isSame,
  outcomeOf,
  questions,
  theoremsOf,
} from '../server/profile.ts';
import type { Choices, ProfileName, ServerTheorem } from '../server/profile.ts';
import { list, shrinkAsync } from '../../support/shrink.ts';
import type { Run } from '../../random/world/run.ts';
import { forgetEachOther, softwareOf } from './accounts.ts';
import { RemoteServer } from './remote-server.ts';
import type { ObservedBehaviour, PlayOptions } from './remote-server.ts';
import type { Replay } from './replay.ts';
import { goesTo, roomHistories, roomTheorem } from './room.ts';
import { ServerFault } from './stream.ts';
import type { Transcript } from './transcript.ts';

/** The server, the theorems and the extent of a check. */
export interface Campaign {
  readonly options: Omit<PlayOptions, 'tag' | 'observed' | keyof Timeouts>;
  /** The profiles whose theorems the server is judged by. */
  readonly profiles: readonly ProfileName[];
  readonly runs: number;
  readonly seed: number;
  /** The prefix of every name that a history makes. */
  readonly tag: string;
  /** Called for each history that was played, those that look for a shorter one included. */
  readonly progress?: (played: number) => void;
  /** Called for each theorem as soon as it fails: a wrong server may take minutes for the rest. */
  readonly found?: (theorem: ServerTheorem) => void;
  /** Ends the check before its time. */
  readonly isOver?: () => boolean;
  /** How many histories are played to make one shorter; 100 unless given. */
  readonly search?: number;
  /** How many milliseconds a message that is due may take after its mark; 2,000 unless given. */
  readonly waitMs?: number | undefined;
  /** The bare JID of a room of the server, in lower case. */
  readonly room?: string | undefined;
  /** One case, in place of all histories. */
  readonly replay?: Replay | undefined;
}

/** The smallest history that was found, and what is wrong with it. */
export interface Finding {
  readonly fault: string;
  readonly discrepancy: Discrepancy;
  readonly transcript: Transcript;
  readonly history: History;
  /** The history's run; undefined when it did not finish. */
  readonly run: Run | undefined;
  /** How often the history was replayed, and how often it failed then. */
  readonly again: { readonly failed: number; readonly played: number };
}

/** The result for one theorem. */
export interface Judgement {
  readonly theorem: ServerTheorem;
  /** How often the theorem's premise occurred. */
  readonly seen: number;
  readonly finding: Finding | undefined;
}

/** The results of a check. */
export interface Outcomes {
  /** The server's name and version. It is asked for them only after a failure. */
  readonly software?: string | undefined;
  /** What the server does where the RFCs leave a choice; undefined when the check ended before that was found. */
  readonly choices: Choices | undefined;
  readonly played: number;
  readonly judgements: readonly Judgement[];
  /** How long a message that was due was awaited, and the longest wait that has ended with one, in milliseconds. */
  readonly waits?: { readonly limitMs: number; readonly longestMs: number };
}

/** The result of playing a history once. */
interface Played {
  /** The history's run; undefined when it did not finish. */
  readonly run?: Run;
  /** The server did not serve its clients. */
  readonly failure?: string;
  readonly discrepancy?: Discrepancy | undefined;
  readonly transcript: Transcript;
  /** Something was due and has not come: in all of the stated wait, or in a shorter one, which proves nothing. */
  readonly missed?: 'in full' | 'in haste' | undefined;
}

/** The timeouts for playing a history. */
type Timeouts = Pick<PlayOptions, 'quietMs' | 'endMs' | 'markMs'> & {
  /** Messages are awaited only about as long as any has taken so far. */
  readonly isBrief?: boolean;
  /** Errors are awaited too. A server may leave most of them out, so only a replay takes that time. */
  readonly withErrors?: boolean;
};

const defaultWaitMs = 2_000;
const usual: Timeouts = { endMs: 1_500, markMs: 4_500 };
/** How long a server may take to close the stream of somebody who is in a room elsewhere
 *  (properties/conformance/server/elsewhere.ts). */
const longestCloseMs = 10_000;
/** A failed history is replayed with this much silence after each act. */
const patient: Timeouts = { ...usual, quietMs: 40, withErrors: true };
/** A server that has been seen to fail is not waited for so long. */
const hasty: Timeouts = { endMs: 300, markMs: 300, isBrief: true };

/** Checks a server, to which the accounts can log in. */
export async function verify(campaign: Campaign): Promise<Outcomes> {
  const outcomes = await judgeAll(campaign);
  if (outcomes.judgements.every(({ finding }) => finding === undefined)) return outcomes;
  return { ...outcomes, software: await softwareOf(campaign.options.access, campaign.options.cast.juliet) };
}

async function judgeAll(campaign: Campaign): Promise<Outcomes> {
  const choices: { -readonly [Name in keyof Choices]?: Choices[Name] } = {};
  const player = new Player(campaign, choices);
  for (const { choice, history } of questions) {
    const { run, failure = '', transcript } = await player.play(history);
    if (run === undefined) {
      const finding = {
        fault: failure,
        discrepancy: notServed,
        transcript,
        history,
        run,
        again: { failed: 1, played: 1 },
      };
      return { choices: undefined, played: 1, judgements: [{ theorem: answers, seen: 1, finding }] };
    }
    choices[choice] = outcomeOf(run, 1);
  }
  const { run: ofOwnJid } = await player.play(toOwnBareJid);
  if (ofOwnJid !== undefined && isTakenAsBroadcast(ofOwnJid)) choices.ownBareJid = 'broadcast';
  const elsewhere = campaign.options.other !== undefined;
  const { profiles, room, replay } = campaign;
  const ofRoom = room === undefined ? [] : [roomTheorem(room, profiles.includes('strict'))];
  const theorems = [
    ...distinct(profiles.flatMap((profile) => theoremsOf(profile, choices as Choices, elsewhere, room))),
    ...ofRoom,
  ].filter((theorem) => replay === undefined || theorem === answers || theorem.key === replay.key);
  const histories = replay
    ? [replay.history]
    : [...historiesFor(campaign.runs, campaign.seed, elsewhere), ...(room === undefined ? [] : roomHistories(room))];
  const losing = questions.filter(({ choice }) => choices[choice] === 'lost').map(({ history }) => history);
  // A server that is known to lose messages would take the whole wait for each one.
  let isBrief = losing.length > 0 && replay === undefined;
  const seen = new Map<ServerTheorem, number>();
  const findings = new Map<ServerTheorem, Finding>();
  let played = 0;
  const ofRandom = theorems.filter(({ isOfTrialsOnly }) => isOfTrialsOnly !== true);
  const plays: readonly { readonly history: History; readonly only?: ServerTheorem | undefined }[] = replay
    ? [{ history: replay.history, only: theorems.at(-1) }]
    : [
        ...[...histories, backlog, ...losing, fullMailbox].map((history) => ({ history })),
        ...theorems.flatMap((only) => (only.trials ?? []).map((history) => ({ history, only }))),
      ];
  for (const { history: drawn, only } of plays) {
    const history = choices.ownBareJid ? withBroadcasts(drawn) : drawn;
    if (campaign.isOver?.() === true) break;
    if (only !== undefined && findings.has(only)) continue;
    const outcome: Played = await player.play(history, { ...usual, isBrief }, only);
    played += 1;
    for (const theorem of new Set([answers, ...(only ? [only] : goesTo(room, history) ? ofRoom : ofRandom)])) {
      if (findings.has(theorem) || theorem.speaksOf?.(history) === false) continue;
      if (outcome.run !== undefined)
        seen.set(theorem, (seen.get(theorem) ?? 0) + theorem.witness(outcome.run, history));
      const found = faultOf(theorem, outcome, history);
      if (found === undefined) continue;
      const isOfLoss = theorem.formula === oneFate.formula && hasLoss(outcome.run);
      const isCertain = isOfLoss ? outcome.missed === 'in full' : outcome.missed !== 'in haste';
      if (isCertain) campaign.found?.(theorem);
      const finding = await player.smallest(theorem, found, isCertain);
      if (finding === undefined) continue;
      if (!isCertain) campaign.found?.(theorem);
      findings.set(theorem, finding);
      isBrief ||= outcome.missed !== undefined;
    }
  }
  return {
    choices: choices as Choices,
    // The last few belong to the questions and the trials, which are not counted.
    played: Math.min(played, histories.length),
    waits: player.waits,
    judgements: theorems.map((theorem) => ({ theorem, seen: seen.get(theorem) ?? 0, finding: findings.get(theorem) })),
  };
}

const weightOf = ({ discrepancy }: Pick<Finding, 'discrepancy'>): number =>
  ({ own: 0, SHOULD: 1, MUST: 2 })[discrepancy.rule.level];

const hasLoss = (run: Run | undefined): boolean =>
  run?.messages.some((_, index) => !run.fates.some(({ id }) => id === String(index + 1))) ?? false;

/** Removes duplicates, so that a theorem of two profiles is judged once. */
const distinct = (theorems: readonly ServerTheorem[]): readonly ServerTheorem[] =>
  theorems.filter((theorem, index) => theorems.findIndex((other) => isSame(theorem, other)) === index);

function faultOf(theorem: ServerTheorem, played: Played, history: History): Omit<Finding, 'again'> | undefined {
  const { run, transcript } = played;
  const fault = theorem === answers ? played.failure : run && theorem.fault(run, history, []);
  if (fault === undefined) return undefined;
  const discrepancy = theorem === answers ? (played.discrepancy ?? notServed) : run && theorem.explain(run, history);
  if (discrepancy === undefined) throw new Error(`"${theorem.name}" can't explain its fault: ${fault}`);
  return { fault, discrepancy, history, run, transcript };
}

class Player {
  readonly waits: { readonly limitMs: number; longestMs: number };
  readonly #campaign: Campaign;
  readonly #choices: Partial<Choices>;
  readonly #observed: ObservedBehaviour = { returnsLost: undefined, losses: 0 };
  #played = 0;

  constructor(campaign: Campaign, choices: Partial<Choices>) {
    this.waits = { limitMs: campaign.waitMs ?? defaultWaitMs, longestMs: 0 };
    this.#choices = choices;
    this.#campaign = campaign;
  }

  /** Plays a history, and leaves nothing of it.
   *  @param theorem the one for which it is played */
  async play(
    history: History,
    { isBrief = false, withErrors = false, ...timeouts }: Timeouts = usual,
    theorem?: ServerTheorem,
  ): Promise<Played> {
    const { options, tag, progress } = this.#campaign;
    this.#played += 1;
    progress?.(this.#played);
    const { other, ...near } = options;
    const room = goesTo(this.#campaign.room, history) ? this.#campaign.room : undefined;
    const server = new RemoteServer({
      ...near,
      ...timeouts,
      ...(room !== undefined && { room, closeMs: longestCloseMs }),
      observed: this.#observed,
      ...(isElsewhere(history) && other !== undefined && { other, closeMs: longestCloseMs }),
      tag: `${tag}${this.#played.toString(36)}`,
    });
    let missed: Played['missed'];
    const until = async (hasCome: () => boolean): Promise<void> => {
      if (hasCome()) return;
      const [{ limitMs, longestMs }, began] = [this.waits, performance.now()];
      await server.until(hasCome, isBrief ? Math.min(limitMs, 2 * longestMs) : limitMs);
      if (hasCome()) this.waits.longestMs = Math.max(longestMs, Math.ceil(performance.now() - began));
      else missed = isBrief ? 'in haste' : 'in full';
    };
    const { transcript } = server;
    const hasAllCome = (sessions: Run['sessions']): boolean => theorem?.hasAllCome?.(sessions, history) ?? true;
    try {
      const patience = { due: dueAtOnce(history, this.#choices, withErrors), until, hasAllCome, looksTwice: !isBrief };
      const run = { ...(await playOn(server, history, room, patience)), rooms: server.rooms };
      if (server.isMarked) await forgetEachOther(options.access, options.cast);
      return {
        run,
        missed,
        transcript,
        discrepancy: server.discrepancy,
        ...(server.fault !== undefined && { failure: server.fault }),
      };
    } catch (error) {
      if (!(error instanceof ServerFault)) throw error;
      if (server.isMarked) await forgetEachOther(options.access, options.cast).catch(() => {});
      return { failure: error.message, transcript };
    }
  }

  /** Shrinks a history that fails again, as far as the budget of the search allows.
   *  @param isCertain false if the fault may be due to a brief wait
   *  @returns undefined if such a fault doesn't occur with the whole wait */
  async smallest(
    theorem: ServerTheorem,
    found: Omit<Finding, 'again'>,
    isCertain: boolean,
  ): Promise<Finding | undefined> {
    const again = { failed: 0, played: 0 };
    const judge = async (history: History, timeouts: Timeouts): Promise<Finding | undefined> => {
      if (history.length === 0) return undefined;
      // The text of a replay lacks the deeds in whose place a client connects.
      const replayed = readHistory(writeHistory(history), this.#campaign.room);
      if ([history, replayed].some((each) => theorem.speaksOf?.(each) === false)) return undefined;
      const outcome = await this.play(history, timeouts, theorem);
      const fault = faultOf(theorem, outcome, history);
      // A breach of a standard must not shrink to a case that the standard allows.
      return fault && weightOf(fault) >= weightOf(found) ? { ...fault, again } : undefined;
    };
    const whole: Finding = { ...found, again };
    let shortest = whole.history;
    if (this.#campaign.replay === undefined && (await judge(shortest, { ...patient, isBrief: true })) !== undefined) {
      const until = this.#played + (this.#campaign.search ?? 100);
      const goesOn = (): boolean => this.#played < until && this.#campaign.isOver?.() !== true;
      const shape = { ...list<Act>(), simplerThan: withShorterBursts };
      shortest = await shrinkAsync(shortest, shape, async (each) => goesOn() && !!(await judge(each, hasty)));
    }
    // A failure found with short timeouts must also occur with long ones.
    const shrunk = shortest === whole.history ? undefined : await judge(shortest, patient);
    if (shrunk !== undefined) return { ...shrunk, again: { failed: 1, played: 1 } };
    let best = isCertain ? whole : undefined;
    do {
      const repeated = await judge(whole.history, patient);
      again.played += 1;
      if (repeated !== undefined) again.failed += 1;
      best = repeated ?? best;
    } while (best !== undefined && again.failed < again.played && again.played < 3);
    return best;
  }
}
