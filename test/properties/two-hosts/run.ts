/** `node test/properties/two-hosts/run.ts hosts|callbacks RUNS [SEED]`: plays the histories of a seed, and prints each
 *  kind of failure once, with a short history. @module */
import { failuresOf, properties } from './survey.ts';

const [name = '', runs = '1000', seed = '1'] = process.argv.slice(2);
if (!Object.hasOwn(properties, name) || !/^\d+ \d+$/.test(`${runs} ${seed}`)) {
  console.error('Usage: node test/properties/two-hosts/run.ts hosts|callbacks RUNS [SEED]');
  process.exit(2);
}
const failures = await failuresOf(properties[name as keyof typeof properties], Number(runs), Number(seed));
const { user, system } = process.cpuUsage();
const failed = failures.reduce((sum, { count }) => sum + count, 0);
for (const { count, text } of failures) console.log(`${count} times: ${text}\n`);
console.log(
  `${failed} of ${runs} histories fail (seed ${seed}, ${((user + system) / 1e6).toFixed(0)} s of processor).`,
);
process.exitCode = failed === 0 ? 0 : 1;
