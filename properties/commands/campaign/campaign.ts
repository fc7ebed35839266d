/** A campaign: jobs on all cores, their counts added up, and their failures grouped by cause. @module */
import { Counts } from '../../simulator/coverage/counts.ts';
import type { ReportOptions } from '../../simulator/finding.ts';
import type { Finding, Job, ReportJob } from './jobs.ts';
import { SERVER_HISTORIES } from './plan.ts';
import type { Pool } from './pool.ts';

/** How many seeds of one cause are named. */
const MAX_NAMED = 8;

/** Tells on a terminal how far a campaign is; the empty text clears the line. */
export function showProgress(words: string): void {
  if (process.stdout.isTTY) process.stdout.write(`\r${words}\x1b[K`);
}

export class Campaign {
  readonly counts = new Counts();
  /** By cause, in the order in which they were found. */
  readonly findings = new Map<string, Finding[]>();
  /** How many histories of each kind have been played. */
  readonly played = { guarantees: 0, server: 0, model: 0, core: 0, cluster: 0 };
  readonly #begunAt = performance.now();
  readonly #pool: Pick<Pool, 'run'>;

  constructor(pool: Pick<Pool, 'run'>) {
    this.#pool = pool;
  }

  get histories(): number {
    return Object.values(this.played).reduce((sum, each) => sum + each);
  }

  get progress(): string {
    const seconds = Math.floor((performance.now() - this.#begunAt) / 1_000);
    return `${this.histories} histories, ${this.failed} failed, ${Math.floor(seconds / 60)} min ${seconds % 60} s`;
  }

  /** How many histories have failed. */
  get failed(): number {
    return [...this.findings.values()].flat().length;
  }

  /** Plays the jobs. A terminal shows the progress from the start, and every second.
   *  @param onFinding told of each failure, as soon as it is found
   *  @param onDone told of each job, once its histories are counted */
  async play(
    jobs: Iterable<Exclude<Job, ReportJob>>,
    onFinding?: (finding: Finding) => void,
    onDone?: (job: Job) => void,
  ): Promise<void> {
    const show = (): void => showProgress(`  ${this.progress}`);
    const ticking = setInterval(show, 1_000);
    show();
    try {
      await this.#pool.run(jobs, ({ findings, tallies }, job) => {
        showProgress('');
        this.counts.add(tallies);
        this.played[job.kind] += job.runs;
        for (const finding of findings) {
          const known = this.findings.get(finding.cause) ?? [];
          this.findings.set(finding.cause, [...known, finding]);
          onFinding?.(finding);
        }
        onDone?.(job);
        show();
      });
    } finally {
      clearInterval(ticking);
      showProgress('');
    }
  }

  /** The line that a long campaign prints after a job; undefined unless the job completes a default run's worth.
   *  @param kind the kind of histories that are counted */
  milestoneAfter(job: Job, kind: 'server' | 'cluster'): string | undefined {
    if (job.kind !== kind) return undefined;
    const played = this.played[kind];
    if (played % SERVER_HISTORIES >= job.runs) return undefined;
    return `  ${played} histories of ${kind === 'server' ? 'the server' : 'a cluster'}; in all ${this.progress}`;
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
