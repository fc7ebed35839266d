/** The health of all domains of a process, for the one port that they share. Not here: the port
 *  (src/server/monitoring/health.ts). @module */
import { labelled, type Metric } from '../driver/metrics.ts';

/** What the health port asks of a domain. */
export interface Monitored {
  state(): 'starting' | 'serving' | 'stopping' | 'without lease';
  problem?(): Promise<string | undefined>;
  metrics(): Promise<readonly Metric[]>;
}

/** Is ready when every domain is. Each sample has the label `host`, as each line of the log has.
 *  @param domains undefined for one that has no engine yet */
export function allDomains(domains: ReadonlyMap<string, Monitored | undefined>): Monitored {
  return {
    state: () =>
      [...domains.values()].map((each) => each?.state() ?? 'starting').find((state) => state !== 'serving')
      ?? 'serving',
    async problem() {
      const problems = [...domains].map(async ([domain, each]) => {
        const problem = await each?.problem?.();
        return problem === undefined ? [] : [`${domain}: ${problem}`];
      });
      return (await Promise.all(problems)).flat().join('\n') || undefined;
    },
    async metrics() {
      const ofEach = [...domains].map(async ([domain, each]) => [domain, (await each?.metrics()) ?? []] as const);
      return labelled('host', await Promise.all(ofEach));
    },
  };
}
