/** Plays histories on a server, judges each by every theorem, and looks for the shortest dialogue that shows a fault.
 *  Not here: how a history reaches the server (remote-server.ts), what it is judged by (properties/server/profile.ts),
 *  how the outcome is told (report.ts). @module */
import type { History } from '../arbitrary/history.ts';
import { playOn } from '../server/play.ts';
import { isElsewhere } from '../server/elsewhere.ts';
import { answers, historiesFor, isSame, outcomeOf, questions, theoremsOf } from '../server/profile.ts';
import type { Choices, ProfileName, ServerTheorem } from '../server/profile.ts';
import { list, shrinkAsync } from '../shrink.ts';
import type { Run } from '../world/run.ts';
import { forgetEachOther } from './accounts.ts';
import { RemoteServer } from './remote-server.ts';
import type { ObservedBehaviour, PlayOptions } from './remote-server.ts';
import { ServerFault } from './stream.ts';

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
}

/** The smallest history that was found, and what is wrong with it. */
export interface Finding {
  readonly fault: string;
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
  /** What the server does where the RFCs leave a choice; undefined when the check ended before that was found. */
  readonly choices: Choices | undefined;
  readonly played: number;
  readonly judgements: readonly Judgement[];
}

/** The result of playing a history once. */
interface Played {
  /** The history's run; undefined when it did not finish. */
  readonly run?: Run;
  /** The server did not serve its clients. */
  readonly failure?: string;
}

/** The timeouts for playing a history. */
type Timeouts = Pick<PlayOptions, 'quietMs' | 'endMs' | 'markMs'>;

const usual: Timeouts = { endMs: 1_500, markMs: 4_500 };
/** How long a server may take to close the stream of somebody who is in a room elsewhere
 *  (properties/server/elsewhere.ts). */
const longestCloseMs = 10_000;
/** A failed history is replayed with this much silence after each act. */
const patient: Timeouts = { ...usual, quietMs: 40 };
/** A server that has been seen to fail is not waited for so long. */
const hasty: Timeouts = { endMs: 300, markMs: 300 };

/** Checks a server, to which the accounts can log in. */
export async function verify(campaign: Campaign): Promise<Outcomes> {
  const player = new Player(campaign);
  const choices: Record<string, string> = {};
  for (const { choice, history } of questions) {
    const { run, failure } = await player.play(history);
    if (run === undefined) {
      const finding = { fault: failure ?? '', history, run, again: { failed: 1, played: 1 } };
      return { choices: undefined, played: 1, judgements: [{ theorem: answers, seen: 1, finding }] };
    }
    choices[choice] = outcomeOf(run, 1);
  }
  const elsewhere = campaign.options.other !== undefined;
  const theorems = distinct(campaign.profiles.flatMap((profile) => theoremsOf(profile, choices as Choices, elsewhere)));
  const seen = new Map<ServerTheorem, number>();
  const findings = new Map<ServerTheorem, Finding>();
  let played = 0;
  for (const history of historiesFor(campaign.runs, campaign.seed, elsewhere)) {
    if (campaign.isOver?.() === true) break;
    const outcome = await player.play(history);
    played += 1;
    for (const theorem of theorems) {
      if (findings.has(theorem) || theorem.speaksOf?.(history) === false) continue;
      if (outcome.run !== undefined)
        seen.set(theorem, (seen.get(theorem) ?? 0) + theorem.witness(outcome.run, history));
      const fault = faultOf(theorem, outcome, history);
      if (fault === undefined) continue;
      campaign.found?.(theorem);
      findings.set(theorem, await player.smallest(theorem, { fault, history, run: outcome.run }));
    }
  }
  return {
    choices: choices as Choices,
    played,
    judgements: theorems.map((theorem) => ({ theorem, seen: seen.get(theorem) ?? 0, finding: findings.get(theorem) })),
  };
}

/** Removes duplicates, so that a theorem of two profiles is judged once. */
const distinct = (theorems: readonly ServerTheorem[]): readonly ServerTheorem[] =>
  theorems.filter((theorem, index) => theorems.findIndex((other) => isSame(theorem, other)) === index);

function faultOf(theorem: ServerTheorem, { run, failure }: Played, history: History): string | undefined {
  if (theorem === answers) return failure;
  return run && theorem.fault(run, history, []);
}

class Player {
  readonly #campaign: Campaign;
  readonly #observed: ObservedBehaviour = { returnsLost: undefined, losses: 0 };
  #played = 0;

  constructor(campaign: Campaign) {
    this.#campaign = campaign;
  }

  /** Plays a history, and leaves nothing of it. */
  async play(history: History, timeouts: Timeouts = usual): Promise<Played> {
    const { options, tag, progress } = this.#campaign;
    this.#played += 1;
    progress?.(this.#played);
    const { other, ...near } = options;
    const server = new RemoteServer({
      ...near,
      ...timeouts,
      observed: this.#observed,
      ...(isElsewhere(history) && other !== undefined && { other, closeMs: longestCloseMs }),
      tag: `${tag}${this.#played.toString(36)}`,
    });
    try {
      const run = { ...(await playOn(server, history)), rooms: server.rooms };
      if (server.isMarked) await forgetEachOther(options.access, options.cast);
      return { run, ...(server.fault !== undefined && { failure: server.fault }) };
    } catch (error) {
      if (!(error instanceof ServerFault)) throw error;
      if (server.isMarked) await forgetEachOther(options.access, options.cast).catch(() => {});
      return { failure: error.message };
    }
  }

  /** Shrinks a history that fails again, as far as the budget of the search allows. */
  async smallest(theorem: ServerTheorem, found: Omit<Finding, 'again'>): Promise<Finding> {
    const again = { failed: 0, played: 0 };
    const judge = async (history: History, timeouts: Timeouts): Promise<Finding | undefined> => {
      if (theorem.speaksOf?.(history) === false) return undefined;
      const outcome = await this.play(history, timeouts);
      const fault = faultOf(theorem, outcome, history);
      return fault === undefined ? undefined : { fault, history, run: outcome.run, again };
    };
    let best: Finding = { ...found, again };
    while (again.played < 3) {
      const repeated = await judge(found.history, patient);
      again.played += 1;
      if (repeated !== undefined) {
        again.failed += 1;
        best = repeated;
      }
      if (again.failed === again.played) break;
    }
    if (again.failed === 0) return best;
    const whole = best;
    const until = this.#played + (this.#campaign.search ?? 100);
    await shrinkAsync(whole.history, list(), async (history) => {
      if (this.#played >= until || this.#campaign.isOver?.() === true) return false;
      const smaller = await judge(history, hasty);
      best = smaller ?? best;
      return smaller !== undefined;
    });
    // A failure found with short timeouts must also occur with long ones.
    return best === whole ? whole : ((await judge(best.history, patient)) ?? whole);
  }
}
