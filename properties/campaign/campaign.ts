/** A campaign: jobs on all cores, their counts added up, and their failures grouped by cause. @module */
import { Counts } from '../simulator/coverage/counts.ts';
import type { ReportOptions } from '../simulator/finding.ts';
import type { Finding, Job, ReportJob } from './jobs.ts';
import type { Pool } from './pool.ts';

/** How many seeds of one cause are named. */
const MAX_NAMED = 8;

/** Tells on a terminal how far a campaign is; the empty text clears the line. */
function showProgress(words: string): void {
  if (process.stdout.isTTY) process.stdout.write(`\r${words}\x1b[K`);
}

export class Campaign {
  readonly counts = new Counts();
  /** By cause, in the order in which they were found. */
  readonly findings = new Map<string, Finding[]>();
  histories = 0;
  readonly #pool: Pick<Pool, 'run'>;

  constructor(pool: Pick<Pool, 'run'>) {
    this.#pool = pool;
  }

  /** How many histories have failed. */
  get failed(): number {
    return [...this.findings.values()].flat().length;
  }

  /** @param onFinding told of each failure, as soon as it is found
   *  @param onHolding told of each job without one */
  async play(
    jobs: Iterable<Exclude<Job, ReportJob>>,
    onFinding?: (finding: Finding) => void,
    onHolding?: (job: Job) => void,
  ): Promise<void> {
    await this.#pool.run(jobs, ({ findings, tallies }, job) => {
      showProgress('');
      if (findings.length === 0) onHolding?.(job);
      this.counts.add(tallies);
      this.histories += job.runs;
      for (const finding of findings) {
        const known = this.findings.get(finding.cause) ?? [];
        this.findings.set(finding.cause, [...known, finding]);
        onFinding?.(finding);
      }
      showProgress(`  ${this.histories} histories${this.failed > 0 ? `, ${this.failed} failed` : ''}`);
    });
    showProgress('');
  }

  /** Reduces and prints the shortest history of each cause.
   *  @param most of only so many causes */
  async report(options: ReportOptions, print: (text: string) => void, most = Infinity): Promise<void> {
    const lengthOf = ({ found, mismatch }: Finding): number => found?.history.acts.length ?? mismatch?.step ?? 0;
    const jobs = [...this.findings.values()].slice(0, most).map((group): ReportJob => {
      const finding = group.reduce((best, each) => (lengthOf(each) < lengthOf(best) ? each : best));
      return { kind: 'report', finding, ...options };
    });
    await this.#pool.run(jobs, ({ findings: [finding] }) => print(`\n${finding?.text}`));
  }

  /** One entry for each cause, the most frequent first. */
  get summary(): string {
    const groups = [...this.findings].toSorted(([, a], [, b]) => b.length - a.length);
    const entries = groups.map(([cause, group]) => {
      const names = group.slice(0, MAX_NAMED).map(({ name }) => name);
      const more = group.length > MAX_NAMED ? ' …' : '';
      return `${String(group.length).padStart(6)}  ${cause}\n        ${names.join(' ')}${more}`;
    });
    return entries.join('\n');
  }
}
