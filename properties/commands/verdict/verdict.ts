/** Runs the parts of `npm run check` in their order, and prints the verdict. Not here: the parts (parts.ts). @module */
import { showProgress } from '../campaign/campaign.ts';
import { titles } from '../campaign/summary.ts';

const methods = ['proved', 'explored', 'sampled'] as const;

/** The cases that a part's judges have met. */
export interface Cases {
  readonly judged: number;
  /** Those in which they have demanded nothing or less, by reason. A reason may occur several times. */
  readonly leftOut: readonly (readonly [reason: string, count: number])[];
}

export interface Passed {
  /** How much it has done, such as `12 scopes`. */
  readonly extent: string;
  /** What may be a slip, and fails no run. */
  readonly hints?: readonly string[];
  /** One for each statement that it has judged. A name begins with the number of its theorem, if there is one. */
  readonly statements: readonly string[];
  /** What breaks no statement, and fails only a strict run. */
  readonly warnings?: readonly string[];
  /** Absent for a part whose judges leave nothing out. */
  readonly cases?: Cases;
}

export type Outcome = Passed | { readonly failure: string };

export interface Part {
  readonly name: string;
  readonly method: (typeof methods)[number];
  /** @param onProgress is told the share that is done, from 0 to 1 */
  run(onProgress: (share: number) => void): Promise<Outcome>;
}

type Print = (text: string) => void;

const secondsSince = (start: number): string => `${Math.round((performance.now() - start) / 1_000)} s`;

/** A terminal shows the progress every second, and a log gets a line for each quarter. */
async function runPart(part: Part, title: string, print: Print): Promise<Outcome> {
  const start = performance.now();
  let percent = 0;
  const words = (): string => `${title}: ${percent > 0 ? `${percent} %, ` : ''}${secondsSince(start)}`;
  const ticking = setInterval(() => showProgress(words()), 1_000);
  const outcome = await part
    .run((share) => {
      const isNewQuarter = share < 1 && Math.floor(4 * share) > Math.floor(percent / 25);
      percent = Math.floor(100 * share);
      if (isNewQuarter && !process.stdout.isTTY) print(words());
    })
    .catch((error: unknown) => ({ failure: `FAILED  ${error instanceof Error ? error.stack : String(error)}` }));
  clearInterval(ticking);
  showProgress('');
  print(`${title}: ${'failure' in outcome ? 'failed' : `passed, ${outcome.extent}`} (${secondsSince(start)})`);
  return outcome;
}

/** One row for each theorem, with the number of its statements that each method has judged. */
function tableOf(passed: readonly (Passed & Pick<Part, 'method'>)[]): string {
  const rowOf = (subject: string, cells: readonly (string | number)[], verdict = ''): string =>
    `${subject.padEnd(49)}${cells.map((cell) => String(cell).padStart(9)).join('')}  ${verdict}`.trimEnd();
  const rows = Object.entries({ ...titles, '': 'further rules of the machines and the core' }).map(
    ([number, title]) => {
      const counts = methods.map((method) => {
        const names = passed.flatMap((part) => (part.method === method ? part.statements : []));
        return names.filter((name) => (/^T\d+/.exec(name)?.[0] ?? '') === number).length;
      });
      const cells = counts.map((count) => count || '-');
      return rowOf(`${number.padEnd(4)}${title}`, cells, counts.some(Boolean) ? 'holds' : 'not judged');
    },
  );
  return [
    rowOf('How many statements of each theorem are', methods),
    ...rows,
    'Proved: by induction. Explored: in every order, within bounds. Sampled: at random.',
    'docs/explanation/what-is-proved.md leads to the assumptions, the bounds, and the reasons for leaving a case out.',
  ].join('\n');
}

/** How many of a part's cases were left out, and the most frequent reasons (DESIGN D23). */
function leftOutOf(name: string, { judged, leftOut }: Cases): string {
  const sumOf = (some: Cases['leftOut']): number => some.reduce((sum, [, count]) => sum + count, 0);
  const reasons = [...Map.groupBy(leftOut, ([reason]) => reason)].sort(([, a], [, b]) => sumOf(b) - sumOf(a));
  const [count, all] = [sumOf(leftOut), sumOf(leftOut) + judged];
  const share = `${count.toLocaleString('en-US')} of ${all.toLocaleString('en-US')} cases`;
  if (count === 0) return `Left out in ${name}: ${share}.`;
  const frequent = reasons.slice(0, 2).map(([reason]) => reason);
  return `Left out in ${name}: ${share} (${((100 * count) / all).toFixed(1)} %), most often ${frequent.join(' and ')}.`;
}

/** @returns whether the check has passed */
export async function runParts(parts: readonly Part[], isStrict: boolean, print: Print): Promise<boolean> {
  const passed = [];
  for (const [index, part] of parts.entries()) {
    const outcome = await runPart(part, `[${index + 1}/${parts.length}] ${part.name}`, print);
    if ('failure' in outcome) {
      const rest = parts.slice(index + 1).map(({ name }) => name);
      print(`\n${outcome.failure}\n`);
      print(`Verdict: FAILED in ${part.name}.${rest.length > 0 ? ` Not checked: ${rest.join(', ')}.` : ''}`);
      return false;
    }
    passed.push({ ...outcome, method: part.method, name: part.name });
  }
  const warnings = passed.flatMap((part) => part.warnings ?? []);
  for (const hint of passed.flatMap((part) => part.hints ?? [])) print(`Hint: ${hint}`);
  for (const warning of warnings) print(`Warning: ${warning}`);
  print(`\n${tableOf(passed)}`);
  for (const { name, cases } of passed) if (cases !== undefined) print(leftOutOf(name, cases));
  const isRefused = isStrict && warnings.length > 0;
  print(`Verdict: ${isRefused ? 'FAILED' : 'PASSED'}${warnings.length > 0 ? ', with the warnings above' : ''}.`);
  return !isRefused;
}
