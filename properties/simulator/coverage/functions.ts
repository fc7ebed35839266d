/** Which functions of the server have run, by V8's own coverage. Start it before the server's modules are loaded.
 *  @module */
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { fileURLToPath } from 'node:url';

const connectionFiles = 'connection|intake|output|pressure|liveness|framing|tcp|websocket|turn|shares|driver|performer';

/** The code in which a message can wait or a route can end. */
const areas: Readonly<Record<string, RegExp>> = {
  'core: messages, presence, sessions, streams, routing': /\/src\/core\/(messages|presence|sessions|streams|routing)\//,
  'runtime: connections and driver': new RegExp(`/src/runtime/((connection|driver)/)?(${connectionFiles})\\.ts$`),
};

export interface AreaCoverage {
  readonly area: string;
  readonly total: number;
  /** As `file:line name`. */
  readonly missed: readonly string[];
}

/** The functions of the areas that one thread has seen, by file and offset. */
export type FunctionRuns = Map<string, { url: string; offset: number; name: string; hasRun: boolean }>;

export class FunctionCoverage {
  readonly #session = new Session();
  readonly #functions: FunctionRuns = new Map();

  static async start(): Promise<FunctionCoverage> {
    const coverage = new FunctionCoverage();
    coverage.#session.connect();
    await coverage.#session.post('Profiler.enable');
    await coverage.#session.post('Profiler.startPreciseCoverage', { callCount: false, detailed: false });
    return coverage;
  }

  /** What has run so far. */
  async take(): Promise<FunctionRuns> {
    const { result } = await this.#session.post('Profiler.takePreciseCoverage');
    for (const { url, functions } of result) {
      if (!Object.values(areas).some((pattern) => pattern.test(url))) continue;
      for (const { functionName: name, ranges } of functions) {
        const { startOffset: offset = 0, count = 0 } = ranges[0] ?? {};
        const hasRun = count > 0 || this.#functions.get(`${url} ${offset}`)?.hasRun === true;
        // Offset 0 is the module itself.
        if (offset > 0) this.#functions.set(`${url} ${offset}`, { url, offset, name, hasRun });
      }
    }
    return this.#functions;
  }
}

/** What has run on any thread. */
export function areasOf(threads: readonly FunctionRuns[]): AreaCoverage[] {
  const entries = threads.flatMap((runs) => [...runs]).toSorted(([, a], [, b]) => Number(a.hasRun) - Number(b.hasRun));
  const functions = [...new Map(entries).values()];
  return Object.entries(areas).map(([area, pattern]) => {
    const all = functions.filter(({ url }) => pattern.test(url));
    const missed = all
      .filter(({ hasRun }) => !hasRun)
      .map(({ url, offset, name }) => `${placeOf(url, offset)} ${name}`);
    return { area, total: all.length, missed };
  });
}

function placeOf(url: string, offset: number): string {
  const line = readFileSync(fileURLToPath(url), 'utf8').slice(0, offset).split('\n').length;
  return `${url.slice(url.lastIndexOf('/src/') + 1)}:${line}`;
}
