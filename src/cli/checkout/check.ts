/** The checks of one version of the sources, in the background and the cheapest first: each machine alone, and then in
 *  two lanes the types, the early tests and the guarantees, and the joined machines and the account. The lane that ends
 *  first takes the proofs. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { decodeTrace } from '../../core/traces/trace.ts';
import type {
  CheckoutStatus,
  ExplorationStatus,
  ProofStatus,
  Unchecked,
  Verdict,
} from '../../inspector/data/checkout.ts';
import type { Reported } from './check-reporter.ts';
import { checkText, explorationText, proofsText, testsText, typesText } from './check-text.ts';
import type { Explored } from './exploration.ts';
import { Job } from './job.ts';
import { checkProofs, checkTypes, exploreSystems } from './static-checks.ts';
import { runEarlyTests, runVitest } from './tests.ts';

/** The seed is fixed, so that only an edit changes a verdict. Thirty histories have obligations of every kind. */
const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '30' } = process.env;
const GUARANTEES = 2;

/** The commands of the checks that take too long for each save. */
export const omitted = { properties: 'npm run check', largerScopes: 'npm run explore' };

export class Check {
  /** The counterexamples, by the number of their guarantee, the name of their theorem, or as `explored`. */
  readonly traces = new Map<string, string>();
  readonly #verdicts: Verdict[] = [];
  readonly #signal: AbortSignal;
  readonly #print: (text: string) => void;
  readonly #machinesAlone: Promise<void>;
  readonly #edited: CheckoutStatus['edited'];
  #progress: NonNullable<CheckoutStatus['progress']> = {};
  #exploration: ExplorationStatus = { isRunning: true, scopes: 0, verdicts: [], hints: [] };
  #results: Pick<CheckoutStatus, 'types' | 'tests' | 'proofs'> = {};
  #fault: string | undefined;
  #isRunning = true;

  /** @param signal ends the checks
   *  @param print takes the result of each
   *  @param alone the exploration of each machine alone, which is under way
   *  @param edited the machine that was saved last */
  constructor(
    signal: AbortSignal,
    print: (text: string) => void,
    alone: Promise<Explored>,
    edited?: CheckoutStatus['edited'],
  ) {
    this.#edited = edited;
    this.#signal = signal;
    this.#print = (text) => void (signal.aborted || text === '' || print(text));
    this.#machinesAlone = alone
      .catch(({ message }: Error) => ({ fault: message }))
      .then((result) => this.#noteExplored(result, false));
  }

  async runLongerChecks(): Promise<void> {
    await this.#machinesAlone;
    const running = this.#checkTypes()
      .then(() => this.#runTests())
      .then(() => this.#checkGuarantees());
    const exploring = this.#exploreSystems();
    await Promise.race([running, exploring]);
    const proofs = await this.#inJob((job) => checkProofs(job, this.traces), 'proofs');
    // Until the exploration has ended, nobody knows whether a run breaks a theorem that is not proved.
    if ('verdicts' in proofs && proofs.verdicts.some(isOpen)) await exploring;
    this.#results = { ...this.#results, proofs: 'fault' in proofs ? proofs : withRuns(proofs, this.#exploration) };
    this.#print(proofsText(this.#results.proofs ?? proofs));
  }

  get status() {
    const check = {
      seed: Number(WAYSTATE_SEED),
      histories: Number(WAYSTATE_RUNS),
      isRunning: this.#isRunning,
      verdicts: this.#verdicts,
      ...(this.#fault !== undefined && { fault: this.#fault }),
    };
    const edited = this.#edited && { edited: this.#edited };
    const rest = { ...this.#results, progress: this.#progress, omitted: Object.values(omitted) };
    return { ...edited, exploration: this.#exploration, check, ...rest };
  }

  /** @param name under which the page shows its progress */
  async #inJob<T>(
    work: (job: Job) => Promise<T>,
    name?: keyof NonNullable<CheckoutStatus['progress']>,
  ): Promise<T | Unchecked> {
    try {
      const job = new Job(
        this.#signal,
        (progress) => name && (this.#progress = { ...this.#progress, [name]: progress }),
      );
      return await work(job).finally(() => job.stop());
    } catch (error) {
      return { fault: (error as Error).message };
    }
  }

  async #exploreSystems(): Promise<void> {
    if (this.#exploration.isRunning) this.#noteExplored(await this.#inJob(exploreSystems, 'exploration'), true);
  }

  #noteExplored(result: Explored | Unchecked, isLast: boolean): void {
    if ('fault' in result) this.#exploration = { ...this.#exploration, ...result, isRunning: false };
    else {
      const { refutation } = result;
      if (refutation) this.traces.set('explored', refutation.trace);
      this.#exploration = {
        isRunning: !isLast && refutation === undefined,
        scopes: this.#exploration.scopes + result.scopes,
        verdicts: refutation ? [{ ...refutation, isHolding: false, trace: 'guarantee:explored' }] : [],
        hints: [...this.#exploration.hints, ...result.hints],
      };
    }
    if (!this.#exploration.isRunning) this.#print(explorationText(this.#exploration));
  }

  async #checkTypes(): Promise<void> {
    const types = await this.#inJob(checkTypes);
    this.#results = { ...this.#results, types };
    this.#print(typesText(types));
  }

  async #runTests(): Promise<void> {
    const tests = await this.#inJob(runEarlyTests, 'scenarios');
    this.#results = { ...this.#results, tests };
    this.#print(testsText(tests, this.#edited));
  }

  async #checkGuarantees(): Promise<void> {
    const { fault } = await this.#inJob(async (job) => {
      const env = { WAYSTATE_SEED, WAYSTATE_RUNS, WAYSTATE_TRACES: job.folder, WAYSTATE_OPENFIRE: '' };
      const code = await runVitest(job, 'guarantees', (reported) => this.#take(reported, job.folder), env);
      return { fault: `vitest has ended with code ${code}. Try npm run guarantees.` };
    }, 'guarantees');
    if (this.#verdicts.length < GUARANTEES) this.#fault ??= fault;
    this.#isRunning = false;
    this.#print(checkText(this.status.check));
  }

  #take(reported: Reported, folder: string): void {
    if ('fault' in reported) return void (this.#fault = reported.fault);
    const { statement, isHolding, message } = reported;
    this.#verdicts.push({
      statement,
      isHolding,
      ...(!isHolding && { reason: message, ...this.#keep(statement, folder) }),
    });
  }

  /** Keeps the counterexample of a guarantee, if it has written one. */
  #keep(statement: string, folder: string): Pick<Verdict, 'trace' | 'reason'> {
    for (const name of readdirSync(folder)) {
      const text = readFileSync(join(folder, name), 'utf8');
      const { theorem, story } = headerOf(text) ?? {};
      if (theorem?.statement !== statement) continue;
      const number = String(this.#verdicts.length + 1);
      this.traces.set(number, text);
      return { trace: `guarantee:${number}`, ...(story && { reason: story.ending }) };
    }
    return {};
  }
}

const isOpen = ({ isHolding, trace }: Verdict): boolean => !isHolding && trace === undefined;

/** A theorem that is not proved is refuted if the explorer has broken a part of it, as `T1.a reach` is of `T1.a`. */
export function withRuns({ verdicts }: ProofStatus, { verdicts: [refuted] }: ExplorationStatus): ProofStatus {
  const { statement = '', trace } = refuted ?? {};
  const isRefuted = (proof: Verdict): boolean => isOpen(proof) && statement.startsWith(`${proof.statement} `);
  return { verdicts: verdicts.map((each) => (trace !== undefined && isRefuted(each) ? { ...each, trace } : each)) };
}

/** Undefined for the trace that the next guarantee is still writing. */
function headerOf(text: string): ReturnType<typeof decodeTrace>['header'] | undefined {
  try {
    return decodeTrace(text).header;
  } catch {
    return undefined;
  }
}
