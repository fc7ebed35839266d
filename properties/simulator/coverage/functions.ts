/** Which functions of the server have run, by V8's own coverage. Start it before the server's modules are loaded.
 *  @module */
import { readFileSync } from 'node:fs';
import { Session } from 'node:inspector/promises';
import { fileURLToPath } from 'node:url';

const root = new URL('../../../', import.meta.url).href;

const connectionFiles =
  'connection|throttle|intake|output|pressure|liveness|framing|tcp|websocket|turn|shares|driver|performer';

/** The code in which a message can wait or a route can end. */
const areas: Readonly<Record<string, RegExp>> = {
  'core: messages, presence, sessions, streams, routing':
    /\/(machines\/(inbox|sessions)|src\/core\/(messages|presence|host|sessions|streams|routing))\//,
  'runtime: connections and driver': new RegExp(
    `/(src/runtime/((connection|driver)/)?(${connectionFiles})|machines/streams/pulse)\\.ts$`,
  ),
};

export interface AreaCoverage {
  readonly area: string;
  readonly total: number;
  /** As `file:line name`. */
  readonly missed: readonly string[];
}

/** The functions of the areas that one thread has seen, by file and offset. */
export type FunctionRuns = Map<string, FunctionRun>;

interface FunctionRun {
  readonly url: string;
  readonly offset: number;
  readonly name: string;
  readonly hasRun: boolean;
}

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
      .filter((each) => !each.hasRun && !isConstructed(each, all))
      .map(({ url, offset, name }) => `${placeOf(url, offset)} ${name}`);
    return { area, total: all.length, missed };
  });
}

/** Whether a function initializes the fields of a class whose constructor has run. V8 lists it as a function, and never
 *  reports that it has run once it has reported that it hasn't. */
function isConstructed({ url, offset, name }: FunctionRun, all: readonly FunctionRun[]): boolean {
  if (name !== '<instance_members_initializer>') return false;
  const className = [...sourceBefore(url, offset).matchAll(/^(?:export )?(?:abstract )?class (\w+)/gm)].at(-1)?.[1];
  return all.some((each) => each.url === url && each.name === className && each.hasRun);
}

const sourceBefore = (url: string, offset: number): string => readFileSync(fileURLToPath(url), 'utf8').slice(0, offset);

function placeOf(url: string, offset: number): string {
  const line = sourceBefore(url, offset).split('\n').length;
  return `${url.slice(root.length)}:${line}`;
}
