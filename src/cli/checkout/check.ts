/** One run of the two guarantees in the background, as `npm run guarantees` does it: under vitest, in processes that
 *  load the sources anew. @module */
import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { decodeTrace } from '../../core/traces/trace.ts';
import type { CheckStatus, Verdict } from '../../inspector/data/checkout.ts';
import { root } from '../../server/processes/built.ts';
import type { Reported } from './check-reporter.ts';

/** The seed is fixed, so that only an edit changes a verdict. Thirty histories have obligations of every kind. */
const { WAYSTATE_SEED = '1', WAYSTATE_RUNS = '30' } = process.env;
const GUARANTEES = 2;
/** Ends a run in which a machine loops. */
const LONGEST_MS = 600_000;
/** Windows has no groups of processes. */
const hasGroups = process.platform !== 'win32';

export class Check {
  /** The counterexamples, by the number of their guarantee. */
  readonly traces = new Map<string, string>();
  readonly #folder = mkdtempSync(join(tmpdir(), 'waystate-check-'));
  readonly #verdicts: Verdict[] = [];
  readonly #process: ChildProcess;
  #fault: string | undefined;
  #isRunning = true;

  /** Starts the run.
   *  @param onEnd is not called after `stop` */
  constructor(onEnd: () => void) {
    const reporter = `--reporter=${join(import.meta.dirname, 'check-reporter.ts')}`;
    const chosen = { WAYSTATE_SEED, WAYSTATE_RUNS, WAYSTATE_TRACES: this.#folder, WAYSTATE_OPENFIRE: '' };
    this.#process = fork(join(root, 'node_modules/vitest/vitest.mjs'), ['run', '--project=guarantees', reporter], {
      cwd: root,
      env: { ...process.env, NO_COLOR: '1', ...chosen },
      execArgv: [],
      stdio: 'ignore',
      detached: hasGroups,
    });
    const end = (why: string): void => {
      clearTimeout(late);
      if (!this.#isRunning) return;
      if (this.#verdicts.length < GUARANTEES) this.#fault ??= why;
      this.stop();
      onEnd();
    };
    const late = setTimeout(end, LONGEST_MS, `They take more than ${LONGEST_MS / 60_000} minutes.`).unref();
    this.#process.on('message', (reported: Reported) => this.#isRunning && this.#take(reported));
    this.#process.on('error', ({ message }) => end(message));
    this.#process.once('close', (code) => end(`vitest has ended with code ${code}. Try npm run guarantees.`));
  }

  get status(): CheckStatus {
    return {
      seed: Number(WAYSTATE_SEED),
      histories: Number(WAYSTATE_RUNS),
      isRunning: this.#isRunning,
      verdicts: this.#verdicts,
      ...(this.#fault !== undefined && { fault: this.#fault }),
    };
  }

  /** Ends vitest and its worker, which would otherwise finish its histories. */
  stop(): void {
    const { pid } = this.#process;
    if (!this.#isRunning) return;
    this.#isRunning = false;
    try {
      if (pid !== undefined) process.kill(hasGroups ? -pid : pid, 'SIGKILL');
    } catch {
      // They have ended by themselves.
    }
    rmSync(this.#folder, { recursive: true, force: true, maxRetries: 3 });
  }

  #take(reported: Reported): void {
    if ('fault' in reported) return void (this.#fault = reported.fault);
    const { statement, isHolding, message } = reported;
    this.#verdicts.push({ statement, isHolding, ...(!isHolding && { reason: message, ...this.#keep(statement) }) });
  }

  /** Keeps the counterexample of a guarantee, if it has written one. */
  #keep(statement: string): Pick<Verdict, 'trace' | 'reason'> {
    for (const name of readdirSync(this.#folder)) {
      const text = readFileSync(join(this.#folder, name), 'utf8');
      const { theorem, story } = headerOf(text) ?? {};
      if (theorem?.statement !== statement) continue;
      const number = String(this.#verdicts.length + 1);
      this.traces.set(number, text);
      return { trace: `guarantee:${number}`, ...(story && { reason: story.ending }) };
    }
    return {};
  }
}

/** Undefined for the trace that the next guarantee is still writing. */
function headerOf(text: string): ReturnType<typeof decodeTrace>['header'] | undefined {
  try {
    return decodeTrace(text).header;
  } catch {
    return undefined;
  }
}
