/** Compares the processor time of a machine's overview with that of its detailed drawing. Each is the first layout of a
 *  new process, with the loading of its code: `node test/bench/overview.ts`. @module */
import { execFileSync } from 'node:child_process';
import { workflow } from '../src/inspector/own/workflow.ts';

const [kind, states, group] = process.argv.slice(2);

if (kind === undefined) {
  for (const size of [
    ['10', '10'],
    ['50', '50'],
    ['50', '10'],
    ['200', '10'],
  ]) {
    const timeOf = (what: string): number =>
      Number(execFileSync(process.execPath, [import.meta.filename, what, ...size]));
    const [overview, details] = [timeOf('overview'), timeOf('details')];
    const ratio = (details / overview).toFixed(1);
    console.log(
      `${size.join(' states in groups of ')}: overview ${overview} ms, details ${details} ms, ratio ${ratio}`,
    );
  }
} else {
  const { model, sheet } = workflow(Number(states), Number(group));
  const before = process.cpuUsage();
  if (kind === 'details') await (await import('../../src/machine-formats/diagram/layout.ts')).layoutOf(model);
  else {
    const { layOut } = await import('../../src/inspector/page/diagram/overview/layout.js');
    const { layOutLabelled } = await import('../../src/inspector/page/diagram/overview/labelled.js');
    const [frame, measure] = [{ width: 1400, height: 650, mostHeight: 650 }, (text: string) => 7.5 * text.length];
    if (layOutLabelled(sheet, frame, measure) === undefined) layOut(sheet, frame, measure);
  }
  const { user, system } = process.cpuUsage(before);
  process.stdout.write(((user + system) / 1_000).toFixed(0));
}
