/** `npm run bench -- --only page`: what the inspector's page costs a browser at five thousand sessions and two thousand
 *  messages a second, and how long a message takes in the server meanwhile. Not here: what is counted of it
 *  (test/src/inspector/browser/browser-crowd.alone.full.test.ts). @module */
import { parseArgs } from 'node:util';
import { launch } from '../src/inspector/browser/chromium.ts';
import { startCrowd } from '../src/inspector/crowd.ts';
import { median, PageWatch } from '../src/inspector/browser/page-watch.ts';
import { table } from './report.ts';

const { values } = parseArgs({ options: { seconds: { type: 'string', default: '5' } } });
const [browser, crowd] = await Promise.all([launch(), startCrowd({ sessions: 5000, rate: 2000 })]);
const page = await browser.newPage({ viewport: { width: 1280, height: 860 } });
const watch = await PageWatch.on(page);
const rows: string[][] = [];

async function measure(view: string): Promise<void> {
  await crowd.report();
  const seconds = await watch.seconds(Number(values.seconds));
  const frames = seconds.map((second) => second.frames);
  const figures = [
    median(seconds.map(({ workMs }) => workMs)),
    median(frames),
    Math.min(...frames),
    (await crowd.report()).medianMicros,
  ];
  rows.push([view, ...figures.map((figure) => figure.toFixed(0))]);
}

await page.goto('about:blank');
await measure('nothing');
await page.goto(crowd.address);
await page.locator('.row').first().waitFor();
await measure('the list');
await page.getByLabel('Search').fill('user3@localhost');
await page.locator('.row a', { hasText: 'user3@localhost' }).click();
await page.getByLabel('Search').fill('');
await measure('a busy session');
await page.getByRole('button', { name: /^Messages/ }).click();
await measure('the messages');
await Promise.all([browser.close(), crowd.stop()]);
process.stdout.write(
  `${table(
    ['shown', 'ms of work a second', 'frames, median', 'frames, least', 'µs per message'],
    [...rows, ['mark', '< 400', '≥ 30', '≥ 10', '']],
  )}\n`,
);
