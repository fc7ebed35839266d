/** `npm run bench -- --only save`: the time from saving a machine until the inspector's page shows the change, in a
 *  copy of the checkout. Each save comes while the guarantees of the one before are running. @module */
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { launch } from '../src/inspector/browser/chromium.ts';
import { median } from '../src/inspector/browser/page-watch.ts';
import { inspectCopy } from '../src/inspector/checkout.ts';
import { table } from './report.ts';

const { values } = parseArgs({ options: { saves: { type: 'string', default: '5' } } });
const BETWEEN_SAVES_MS = 4_000;

/** Each view, its address, and where it draws the name of a state. */
const views = [
  ['first screen', '#/guarantees', '.resource svg'],
  ['Machines', '#/machines/route', '.diagram svg.overview'],
  ['Details', '#/machines/route', '.diagram svg:not(.overview)'],
  ['an example trace', '#/traces/example%3Aarticle', '.resource svg'],
] as const;

/** The processor time in ms of the inspector, its bundler and the browser, by process. It needs Linux. */
function processorTimes(pid = String(process.pid)): (readonly [pid: string, ms: number])[] {
  const read = (file: string): string => readFileSync(`/proc/${pid}/${file}`, 'utf8');
  try {
    if (/vitest|prove|tsc|explore-systems/.test(read('cmdline'))) return [];
    const [user, system] = read('stat').replace(/.*\) /, '').split(' ').slice(11);
    const children = readdirSync(`/proc/${pid}/task`).flatMap((id) => read(`task/${id}/children`).match(/\d+/g) ?? []);
    const own = pid === String(process.pid) ? [] : [[pid, 10 * (Number(user) + Number(system))] as const];
    return [...own, ...children.flatMap((child) => processorTimes(child))];
  } catch {
    // A process or a thread has ended meanwhile.
    return existsSync(`/proc/${pid}`) ? processorTimes(pid) : [];
  }
}

await using copy = await inspectCopy();
await using browser = await launch();
const page = await browser.newPage({ viewport: { width: 1440, height: 900 } });
await page.goto(copy.address);
const rows: string[][] = [];
let saves = 0;
for (const [view, hash, drawing] of views) {
  await page.goto(new URL(hash, page.url()).href);
  if (view === 'Details') await page.getByRole('button', { name: 'Details', exact: true }).click();
  await page.locator(drawing).first().waitFor();
  const [times, costs, verdicts]: [number[], number[], number[]] = [[], [], []];
  while (times.length < Number(values.saves)) {
    await sleep(BETWEEN_SAVES_MS);
    const before = new Map(processorTimes());
    const [state, begun] = [`added${(saves += 1)}`, performance.now()];
    copy.save('machines/route.ts', ['\n  states: {\n', `\n  states: {\n    ${state}: { tags: 'open' },\n`]);
    const isDrawn = `[...document.querySelectorAll('${drawing}')].some((svg) => svg.textContent.includes('${state}'))`;
    while (!(await page.evaluate(isDrawn))) await sleep(50);
    times.push(performance.now() - begun);
    costs.push(processorTimes().reduce((sum, [pid, ms]) => sum + ms - (before.get(pid) ?? 0), 0));
    // No transition leads to the new state, which the exploration of the route finds.
    await page.getByText('Refuted:').waitFor();
    verdicts.push(performance.now() - begun - (times.at(-1) ?? 0));
  }
  rows.push([view, ...[median(times), Math.max(...times), median(costs), median(verdicts)].map((ms) => ms.toFixed(0))]);
}
const head = ['shown', 'ms, median', 'ms, most', 'processor ms, median', 'then refuted in ms, median'];
process.stdout.write(`${table(head, [...rows, ['mark', '', '< 2000', '', '< 1000']])}\n`);
