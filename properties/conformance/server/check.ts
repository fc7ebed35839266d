/** Checks theorems on any server: the same histories and the same judgement as for a core, played on what an adapter gives.
 *  Not here: the theorem about a core's memory, which no client sees. @module */
import * as fc from 'fast-check';
import { encodeTrace } from '../../../src/core/traces/trace.ts';
import { dialogueOf } from '../../random/arbitrary/history.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { inOrder, oneFate, presenceDecidesNothing, reached } from '../../message.property.ts';
import { goodbyeFirst, noGhosts, noLeak } from '../../presence.property.ts';
import { runProperty } from '../../support/fast-check.ts';
import { list, shrinkAsync } from '../../support/shrink.ts';
import { quoted, storyText } from '../../random/story/text.ts';
import type { Theorem, Verdict } from '../../random/theorem.ts';
import type { Run } from '../../random/world/run.ts';
import { hidingTrial, invisibility } from './offered.ts';
import type { PlayedTheorem } from './offered.ts';
import { ownPresence, roomGoodbye } from './optional.ts';
import { ending, playOn } from './play.ts';
import { partsOf, reportOf } from './report.ts';
import type { ServerPart, ServerReport } from './report.ts';
import type { Awaitable, TestedServer } from './tested-server.ts';
import { traceOf } from './trace.ts';

/** What every server of RFC 6121 must hold. Those about blocking (XEP-0191) and lists (XEP-0016) are in `theorems`.
 *  @public
 *  @example
 *  serverTheorems[0]?.name; // 'presence does not decide whether a message is delivered' */
export const serverTheorems: readonly Theorem[] = [presenceDecidesNothing, reached, oneFate, inOrder, goodbyeFirst, noGhosts, noLeak];

/** {@link serverTheorems}, and a theorem for each optional step that you name.
 *  @param steps `selfPresence`: a client hears its own presence, and its goodbye only once. `room`: the bare JID of a
 *  room that the three users can join; each must hear its goodbye before the stream closes.
 *  @throws TypeError if `room` is not a bare JID
 *  @public
 *  @example
 *  serverTheoremsWith({ selfPresence: true, room: 'garden@rooms.localhost' }).length - serverTheorems.length; // 2 */
export function serverTheoremsWith(
  steps: { readonly selfPresence?: boolean; readonly room?: string },
): readonly Theorem[] {
  const { selfPresence = false, room } = steps;
  return serverTheorems.concat(selfPresence ? ownPresence : [], room === undefined ? [] : roomGoodbye(room));
}

/** How long, and from which seed, to look.
 *  @public */
export interface ServerCheckOptions {
  readonly runs: number;
  readonly seed: number;
  /** The longest history that is played; 50 acts unless given. Servers that take their time want fewer. */
  readonly acts?: number;
  /** A directory, in which the trace of each failure is saved. It needs Node; without it no file is written. */
  readonly traces?: string;
}

/** How to check a whole server. `runs` counts the random histories of each theorem.
 *  @public */
export interface ServerReportOptions extends ServerCheckOptions {
  /** The parts to check; all unless given. The report names the others as unchecked. */
  readonly only?: readonly ServerPart[];
}

type ServerMaker = () => Awaitable<TestedServer>;

/** Checks every part of a server that its adapter offers, and names the parts that it leaves unchecked.
 *  @param makeServer gives a fresh server for each history
 *  @throws (rejects) when `makeServer` does at first, or a trace can't be saved; TypeError for a room that is no bare JID; RangeError for an
 *  unknown part, or a time in `offers` that is negative or not finite
 *  @public
 *  @example
 *  // A server that takes everything, and says nothing.
 *  const silent: TestedServer = { connect: () => ({ send() {}, cut() {} }), advance() {} };
 *  const { failures, unchecked } = await checkServer(() => silent, { runs: 10, seed: 1 });
 *  failures.length > 0; // true
 *  unchecked.at(-1)?.reason; // 'the adapter has no restart' */
export function checkServer(
  makeServer: () => Awaitable<TestedServer>,
  options: ServerReportOptions,
): Promise<ServerReport>;
/** Checks one theorem over random histories of a server.
 *  @param makeServer gives a fresh server for each history
 *  @returns with the smallest history that was found when it fails
 *  @throws (rejects) when the adapter does, outside of any history
 *  @public
 *  @example
 *  // A server that takes everything, and says nothing.
 *  const silent: TestedServer = { connect: () => ({ send() {}, cut() {} }), advance() {} };
 *  const reached = serverTheorems.find(({ name }) => name === 'a connected resource is reached at its full JID')!;
 *  const { failure } = await checkServer(reached, () => silent, { runs: 100, seed: 1 });
 *  failure?.fault; // 'romeo@localhost/a is connected, and does not hear message 1' */
export function checkServer(
  theorem: Theorem,
  makeServer: () => Awaitable<TestedServer>,
  { runs, seed, acts, traces }: ServerCheckOptions,
): Promise<Verdict>;
export function checkServer(
  subject: Theorem | ServerMaker,
  second: ServerMaker | ServerReportOptions,
  options?: ServerCheckOptions,
): Promise<ServerReport | Verdict> {
  return typeof subject === 'function'
    ? checkParts(subject, second as ServerReportOptions)
    : checkTheorem(subject, second as ServerMaker, options as ServerCheckOptions);
}

async function checkParts(makeServer: ServerMaker, { only, ...options }: ServerReportOptions): Promise<ServerReport> {
  const server = await makeServer();
  const { run } = await judgeOn(() => server, invisibility(undefined), hidingTrial);
  // A server that throws in the trial is put to the theorem, which reports that.
  const canHide = run === undefined || invisibility(undefined).witness(run, hidingTrial) > 0;
  const parts = partsOf(server, serverTheorems, canHide);
  const unknown = only?.find((part) => !parts.has(part));
  if (unknown !== undefined) throw new RangeError(`"${unknown}" is none of: ${[...parts.keys()].join(', ')}.`);
  const outcomes = new Map<ServerPart, readonly Verdict[] | string>();
  for (const [part, offered] of parts) {
    const theorems = only?.includes(part) === false ? 'the option only leaves it out' : offered;
    const verdicts: Verdict[] = [];
    if (typeof theorems !== 'string')
      for (const theorem of theorems) verdicts.push(await checkTheorem(theorem, makeServer, options));
    outcomes.set(part, typeof theorems === 'string' ? theorems : verdicts);
  }
  return reportOf(outcomes);
}

async function checkTheorem(
  theorem: PlayedTheorem,
  makeServer: ServerMaker,
  { runs, seed, acts = 50, traces }: ServerCheckOptions,
): Promise<Verdict> {
  let premises = 0;
  const faultOf = async (history: History): Promise<string | undefined> => {
    const { run, fault } = await judgeOn(makeServer, theorem, history);
    if (run !== undefined) premises += theorem.witness(run, history);
    return fault;
  };
  const given = theorem.given.map((history) => history.slice(0, acts));
  const examples = (theorem.examples ?? []).map((history): [History] => [history]);
  const property = fc.property(given, async (history) => (await faultOf(history)) === undefined);
  const outcome = await runProperty(property, { numRuns: examples.length + runs, seed, examples });
  const [found] = outcome.counterexample ?? [];
  if (found === undefined) return { theorem, runs: outcome.numRuns, premises, failure: undefined };
  const history = await shrinkAsync(found, list(), async (smaller) => (await faultOf(smaller)) !== undefined);
  const { run, fault = 'the history has another outcome each time' } = await judgeOn(makeServer, theorem, history);
  const traced = traceOf(theorem, { fault, history, run }, 'a server');
  const trace = encodeTrace(traced);
  const story = `${storyText(traced.header.story, true)}\n  see it: ${howToOpen(trace, theorem.name, traces)}`;
  const dialogue = [...(history.length > 0 ? [dialogueOf(history)] : []), `   then  ${ending}`].join('\n');
  const failure = { fault, history, dialogue, story, trace, seed: outcome.seed, path: outcome.counterexamplePath ?? '' };
  return { theorem, runs: outcome.numRuns, premises, failure };
}

/** Saves a trace if there is a directory for it. The file system is loaded only then, so that browsers need none. */
function howToOpen(trace: string, name: string, directory: string | undefined): string {
  if (directory === undefined) return "pass the option traces: 'traces', which saves a file for waystate inspect";
  const { mkdirSync, writeFileSync } = process.getBuiltinModule('node:fs');
  const file = `${directory}/${name.replaceAll(/\W+/g, '-')}.jsonl`;
  mkdirSync(directory, { recursive: true });
  writeFileSync(file, trace);
  return `npx waystate inspect ${quoted(file)}`;
}

async function judgeOn(makeServer: ServerMaker, theorem: PlayedTheorem, history: History): Promise<{ readonly run?: Run; readonly fault?: string }> {
  let run: Run | undefined;
  try {
    run = await playOn(await makeServer(), history, theorem.room);
    const beside: Run[] = [];
    for (const each of theorem.beside?.(history) ?? []) beside.push(await playOn(await makeServer(), each));
    const fault = theorem.fault(run, history, beside);
    return fault === undefined ? { run } : { run, fault };
  } catch (error) {
    return { ...(run && { run }), fault: `the server fails: ${String(error)}` };
  }
}
