/** Divides the cost of a unit of work among the kernel, Node, its libraries and the server's own code, by samples of
 *  `perf`. @module */
import type { Measure } from './load/job.ts';
import { show, table } from './report.ts';

export interface Sample {
  readonly thread: string;
  /** Seconds of the monotonic clock. */
  readonly at: number;
  /** The innermost first. */
  readonly frames: readonly string[];
}

const SHOWN = 25;

/** Reads what `perf script --fields=comm,time,ip,sym,dso` prints. The work of naming functions for `perf` is left
 *  out. */
export function samplesIn(text: string): Sample[] {
  return text.split('\n\n').flatMap((block) => {
    const [head = '', ...lines] = block.trim().split('\n');
    const [, thread, at] = /^(.*?)\s+([\d.]+):/.exec(head) ?? [];
    return thread === undefined || block.includes('Logger::')
      ? []
      : [{ thread, at: Number(at), frames: lines.map((line) => line.replace(/^\s*\w+ /, '')) }];
  });
}

/** By the native code above the innermost JavaScript; the first that matches counts. */
const nativeParts = [
  ['kernel', /^.*\[kernel\./],
  ['garbage collector', /Heap::Collect|Scaveng|Marking|Sweep/],
  ['compiler', /[cC]ompiler::|maglev|Deoptimi/],
  ['SQLite', /sqlite/],
  ['OpenSSL', /ossl|EVP_|SSL_|ecp_|x25519|sha\d+_|bn_|aesni/],
  ['copies between threads', /worker::Message::/],
] as const;

const isScript = (frame: string): boolean => frame.startsWith('JS:');

/** Whose time a sample is. What V8 does for a function, such as joining strings, is that function's. */
export function partOf({ frames }: Pick<Sample, 'frames'>): string {
  const script = frames.findIndex(isScript);
  const native = frames.slice(0, script < 0 ? undefined : script).join('\n');
  return (
    nativeParts.find(([, pattern]) => pattern.test(native))?.[0]
    ?? (frames[script]?.includes(' node:') === false ? 'own code' : 'Node')
  );
}

const functionsOf = ({ frames }: Sample): string[] =>
  frames.filter(isScript).map((frame) => frame.replace(/^JS:[*^~+']*| \(.*$/g, '').replace(/file:\S*\//, ''));

/** Native code is named with the function that has called it: a slow path of V8 is the caller's to avoid. */
function innermostOf(sample: Sample): string {
  const [frame = ''] = sample.frames;
  const [caller = ''] = functionsOf(sample);
  return isScript(frame)
    ? caller
    : `${frame
        .replace(/[(<].*| \[.*/, '')
        .trim()
        .slice(-40)} < ${caller.split(' ')[0]}`;
}

/** Tables of what a measure consists of: by part, by thread, and by function. */
export function partsOf(all: readonly Sample[], { value, span: [from, to] = [0, 0] }: Measure): string {
  const samples = all.filter(({ at }) => at >= from && at <= to);
  const by = (title: string, namesOf: (sample: Sample) => Iterable<string>, most = SHOWN): string => {
    const counts = [
      ...Map.groupBy(
        samples.flatMap((sample) => [...namesOf(sample)]),
        String,
      ),
    ].map(([name, { length }]) => [name, length / samples.length] as const);
    return table(
      [title, 'cost', 'share'],
      counts
        .sort(([, a], [, b]) => b - a)
        .slice(0, most)
        .map(([name, share]) => [name, show(share * value), `${(100 * share).toFixed(1)} %`]),
    );
  };
  return [
    by('part', (sample) => [partOf(sample)]),
    by('thread', ({ thread }) => [thread]),
    by('function', (sample) => functionsOf(sample).slice(0, 1)),
    by('innermost frame', (sample) => [innermostOf(sample)], 2 * SHOWN),
    by('function, with all that it calls', (sample) => new Set(functionsOf(sample)), 3 * SHOWN),
  ].join('\n\n');
}
