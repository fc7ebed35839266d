/** Makes the traces that the inspector offers to try: `src/inspector/page/traces/NAME.jsonl`. built-files.ts writes
 *  them. The first is played on a real core, with a clock and a store that are fixed; the others are what the checker
 *  finds of two wrong servers. @module */
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { composedCheck } from '../../properties/checker/scopes.ts';
import { Composed } from '../../properties/checker/composed.ts';
import { explore } from '../../properties/checker/explore.ts';
import { traceOf } from '../../properties/checker/trace.ts';
import { negativeControls } from '../../properties/checker/variants.ts';
import { encodeTrace } from '../../src/core/traces/trace.ts';
import type { Trace } from '../../src/core/traces/trace.ts';
import { articleTrace } from './article.ts';

const directory = join(import.meta.dirname, '..', '..', 'src', 'inspector', 'page', 'traces');

/** The shortest way loses the room's welcome. This one is what users meet: the goodbye is lost. */
const leavingARoom = [
  'a1 connects', 'a1: available', 'a1: join 1', "room 1 takes a1's join", "server takes room 1's welcome to a1",
  'a1: unavailable', "room 1 takes a1's unavailable", "server takes room 1's goodbye to a1",
];

const traces: Readonly<Record<string, () => Trace | Promise<Trace>>> = {
  article: articleTrace,
  'openfire-no-route': () => controlTrace('openfire-route-on-initial-presence',
    'A server that makes the route only when presence comes: a message to somebody who is connected is put away'),
  'openfire-route-removed': () => controlTrace('openfire-4.6.0-route-removed-on-unavailable, in a room',
    'A server that removes the route when presence goes: the goodbye of a remote room never arrives', leavingARoom),
};

/** What makes the text of each example, by its name. `waystate inspect` calls these after a save. */
export const exampleMakers: ReadonlyMap<string, () => Promise<string>> = new Map(
  Object.entries(traces).map(([name, make]) => [name, async () => encodeTrace(await make())]),
);

/** Every example, by file name. */
export async function examples(): Promise<ReadonlyMap<string, string>> {
  const texts = new Map<string, string>();
  for (const [name, make] of exampleMakers) texts.set(`${name}.jsonl`, await make());
  return texts;
}

/** A way in which a wrong server is found out; the shortest unless one is given. */
function controlTrace(name: string, title: string, given?: readonly string[]): Trace {
  const control = negativeControls.find((each) => each.name === name);
  const way = given
    ?? (control && explore(new Composed(control.scope, control.variant), { until: control.refutes })
      .broken.get(control.refutes));
  if (control === undefined || way === undefined) throw new Error(`${name} is no negative control, or is not refuted any more`);
  const trace = traceOf(composedCheck, control.name, way, { variant: name, broken: control.refutes });
  return { ...trace, header: { ...trace.header, title } };
}

/** The names of the examples that are missing, out of date, or left over; none when all is in order. */
export async function staleExamples(): Promise<readonly string[]> {
  const fresh = await examples();
  const kept = new Set(readdirSync(directory));
  const changed = [...fresh].filter(([name, text]) => !kept.has(name) || readFileSync(join(directory, name), 'utf8') !== text);
  return [...changed.map(([name]) => name), ...[...kept].filter((name) => !fresh.has(name))];
}
