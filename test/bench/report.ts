/** Turns the measures of all runs into Markdown tables of medians. @module */
import type { Measure } from './load/job.ts';
import type { Row, Scenario } from './plan.ts';

/** One measure of one server in one run. */
export interface Result {
  readonly server: string;
  readonly run: number;
  readonly measure: string;
  readonly figures: Measure;
}

const OURS = 'Waystate';
const PEERS = ['Prosody', 'ejabberd'];

/** The first table: value of each server, our ratio to each other one, and whether the goal was met.
 *  @param hasGoals they are for the default configuration */
export function comparison(
  chosen: readonly Scenario[], servers: readonly string[], results: readonly Result[], hasGoals = true,
): string {
  const others = servers.filter((server) => server !== OURS && servers.includes(OURS));
  const rows = chosen.flatMap((scenario) => scenario.rows).map((row) => {
    const value = (server: string): number | undefined => median(results, server, row.measure, 'value');
    return [
      row.measure, row.unit, ...servers.map((server) => show(value(server))),
      ...others.map((other) => ratio(value(OURS), value(other))), ...verdict(hasGoals ? row.goal : undefined, value),
    ];
  });
  return table(['measure', 'unit', ...servers, ...others.map((other) => `ratio to ${other}`), 'goal', 'met'], rows);
}

/** The second table: rates, latencies and who was busy, which depend on the machine and its other work. */
export function indications(chosen: readonly Scenario[], servers: readonly string[], results: readonly Result[]): string {
  const columns = ['perSecond', 'p50Ms', 'p99Ms', 'serverBusy', 'primaryBusy', 'generatorBusy', 'othersBusy'] as const;
  const rows = chosen.flatMap((scenario) => scenario.rows).flatMap((row) => servers.map((server) => [
    row.measure, server, ...columns.map((column) => show(median(results, server, row.measure, column))),
  ]));
  const busy = ['server', 'primary', 'generator', 'others'].map((who) => `${who} busy`);
  return table(['measure', 'server', 'per second', 'p50 ms', 'p99 ms', ...busy], rows.filter((row) => row[2] !== ''));
}

/** The third table: what a server does for a unit of work, where that was counted. */
export function counts(chosen: readonly Scenario[], servers: readonly string[], results: readonly Result[]): string {
  const columns = ['records', 'systemCalls', 'switches', 'syncs', 'timers'] as const;
  const rows = chosen.flatMap((scenario) => scenario.rows).flatMap((row) => servers.map((server) => [
    row.measure, server, ...columns.map((column) => show(median(results, server, row.measure, column))),
  ]));
  const head = ['measure', 'server', 'TLS records', 'system calls', 'switches', 'fsync calls', 'timer wake-ups'];
  return table(head, rows.filter((row) => row[2] !== ''));
}

/** The value in the middle, or the mean of the two there. */
export function median(results: readonly Result[], server: string, measure: string, figure: Exclude<keyof Measure, 'span'>): number | undefined {
  const values = results
    .filter((result) => result.server === server && result.measure === measure)
    .map((result) => result.figures[figure])
    .filter((value) => value !== undefined)
    .sort((a, b) => a - b);
  const upper = values[values.length >> 1];
  const lower = values[(values.length - 1) >> 1];
  return upper === undefined || lower === undefined ? undefined : (upper + lower) / 2;
}

function ratio(ours: number | undefined, theirs: number | undefined): string {
  return ours === undefined || theirs === undefined || theirs === 0 ? '' : `${(ours / theirs).toFixed(2)}`;
}

/** The cells `goal` and `met`. There is no verdict without a figure of each server that the goal speaks of. */
function verdict(goal: Row['goal'], value: (server: string) => number | undefined): readonly [string, string] {
  if (goal === undefined) return ['', ''];
  const peers = goal.to === 'best' ? PEERS : [goal.to];
  const measured = (value(goal.of ?? OURS) ?? NaN) / Math.min(...peers.map((peer) => value(peer) ?? NaN));
  const text = `${goal.of ?? ''} ${goal.isLowest ? '≥' : '≤'} ${goal.ratio} of ${goal.to}`.trimStart();
  const isMet = goal.isLowest ? measured >= goal.ratio : measured <= goal.ratio;
  return [text, Number.isNaN(measured) ? '' : isMet ? 'yes' : 'NO'];
}

/** Three significant digits. */
export function show(value: number | undefined): string {
  if (value === undefined) return '';
  if (value >= 100) return Math.round(value).toLocaleString('en');
  return String(Number(value.toPrecision(3)));
}

/** A Markdown table that lines up in a terminal too; columns of figures are set flush right. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const columns = head.map((title, i) => {
    const cells = rows.map((row) => row[i] ?? '');
    const right = cells.every((cell) => /^(?:[-≤\d]|$)/.test(cell));
    return { width: Math.max(title.length, ...cells.map((cell) => cell.length)), right };
  });
  const line = (cells: readonly string[]): string =>
    `| ${columns.map(({ width, right }, i) => (right ? (cells[i] ?? '').padStart(width) : (cells[i] ?? '').padEnd(width))).join(' | ')} |`;
  const rule = columns.map(({ width, right }) => (right ? `${'-'.repeat(width + 1)}:` : '-'.repeat(width + 2))).join('|');
  return [line(head), `|${rule}|`, ...rows.map(line)].join('\n');
}
