/** Writes the pages under docs/reference/machines, the drawings that they show, and the traces that the inspector offers
 *  to try, from the machines themselves: what is drawn and listed there is what runs. `node docs/tools/generate.ts` writes them; with
 *  `--check` it writes nothing and fails on any difference. Not here: the API pages, which TypeDoc makes of the doc comments. @module */
import { mkdirSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { catalogue, machineFile } from '../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import { notificationWires, wires } from '../../machines/wires.ts';
import type { Wire } from '../../machines/wires.ts';
import { writeGenerated } from '../../src/build/generated.js';
import { grouped } from '../../src/inspector/data/groups.ts';
import { mermaid } from '../../src/machine-formats/mermaid.ts';
import { isPictureStale, writePicture } from './architecture.ts';
import { EMBEDDING_ONLY, modelOf } from '../../src/machine-formats/model.ts';
import { staleDrawings, writeDrawings } from './diagrams.ts';
import { effectsOf } from './effects.ts';
import { staleExamples } from './examples.ts';
import { pictureOf } from './overviews.ts';
import { withRuleLinks } from './rule-links.ts';

const directory = join(import.meta.dirname, '..', 'reference', 'machines');

/** Every page, by its file name.
 *  @example
 *  pages().get('route.md'); // '# Machine: route …' */
export function pages(): ReadonlyMap<string, string> {
  const machines = catalogue.map((entry) => [`${entry.name}.md`, pageOf(entry)] as const);
  return new Map([['README.md', indexPage()], ...machines]);
}

/** The names of the pages that are missing, out of date, or left over; none when all is in order. */
export function stalePages(): readonly string[] {
  const fresh = pages();
  const kept = new Set(readdirSync(directory));
  const changed = [...fresh].filter(([name, text]) => !kept.has(name) || readFileSync(join(directory, name), 'utf8') !== text);
  return [...changed.map(([name]) => name), ...[...kept].filter((name) => !fresh.has(name))];
}

function writePages(): void {
  rmSync(directory, { recursive: true, force: true });
  mkdirSync(directory, { recursive: true });
  for (const [name, text] of pages()) writeFileSync(join(directory, name), text);
}

function indexPage(): string {
  const listed = grouped(catalogue);
  return lines(
    '# The machines', '',
    generated('machines/catalogue.ts'), '',
    'Begin with the three lifecycles. Each page has a diagram, every state and every transition with',
    'the section that asks for it. What a machine answers to each event in each state is in its golden matrix.', '',
    table(['Group', 'Machine', 'What it is', 'Specification', 'States', 'Transitions'], listed.map((entry) => {
      const { states, transitions } = modelOf(entry);
      const link = `[${entry.name}](${entry.name}.md)`;
      return [entry.group, link, entry.about, linked(entry.spec), String(states.length), String(transitions.length)];
    })), '',
    '## Notation', '',
    "A page shows [the inspector's overview](../inspector.md#state-diagrams). A dot marks the initial state, and a",
    'double border a final one. Each arrow runs through a label with its events. The machine takes a dashed one by',
    'itself.', '',
    'A transition without a target leaves the state as it is. The overview marks it by a small loop, the detailed',
    'drawing lists it inside the state, and the Mermaid text leaves it out. In the detailed drawing, a clock marks a',
    'timer.', '',
    "An action whose name begins with `note` keeps something in the machine's context. Every other one is an effect",
    'for the core to carry out. An event that is listed neither for a state nor for the state around it is ignored',
    'there, and the step says so.', '',
    '## Side by side', '',
    'Machines of one hue are about one thing: streams, the session, presence, subscriptions, the route, rooms, requests.', '',
    listed.map(({ name }) => `[<img src="${overviewOf(name)}" alt="${name}" height="240">](${name}.md)`).join('\n'), '',
    '## Wires', '',
    'Machines never call each other. These effects of one machine are events for another machine of the same',
    'resource, and the core carries them over ([machines/wires.ts](../../../machines/wires.ts)).', '',
    table(['Machine', 'Effect', 'Machine', 'Event'], wireRows()), '',
    'The notification machine of a session is told of the state that the session enters, before any of these effects.', '',
    table(['State of the session', 'Event'], Object.entries(notificationWires).map(([state, event]) => [`\`${state}\``, `\`${event?.type}\``])),
  );
}

function wireRows(): readonly (readonly string[])[] {
  const rowOf = (from: string, effect: string, { to, event }: Wire): readonly string[] => [from, `\`${effect}\``, to, `\`${event.type}\``];
  return Object.entries(wires).flatMap(([from, effects]) =>
    Object.entries<Wire | Readonly<Record<string, Wire>>>(effects).flatMap(([effect, wire]) => isWire(wire)
      ? [rowOf(from, effect, wire)]
      : Object.entries(wire).map(([parameter, each]) => rowOf(from, `${effect}(${parameter})`, each))));
}

/** Not a table of wires by the effect's parameter. */
const isWire = (wire: Wire | Readonly<Record<string, Wire>>): wire is Wire => typeof wire.to === 'string';

function pageOf(entry: CatalogueEntry): string {
  const model = modelOf(entry);
  const { name, about, spec, states, transitions } = model;
  const meanings = [...effectsOf(name)].map(([effect, meaning]) => [`\`${effect}\``, meaning]);
  return lines(
    `# Machine: ${name}`, '',
    generated(machineFile(name)), '',
    `${about} Specification: ${linked(spec)}.`, '',
    `Source: [${machineFile(name)}](../../../${machineFile(name)}).`,
    `Every state against every event: [golden matrix](../../../test/machines/golden/${name}.txt).`, '',
    pictureOf(overviewOf(name), `State diagram of ${name}`), '',
    `[The detailed drawing](${drawingOf(name)}) adds all guards, effects and sections.`,
    '[Notation](README.md#notation). The same as text:', '',
    '```mermaid', mermaid(model), '```', '',
    '## States', '',
    table(['State', 'Meaning', 'Section'], states.map(({ id, description, spec: section }) => [`\`${id}\``, description, linked(section)])), '',
    ...(meanings.length > 0 ? ['## Effects', '', table(['Effect', 'Meaning'], meanings), ''] : []),
    '## Transitions', '',
    ...(transitions.some(({ isForEmbedding }) => isForEmbedding)
      ? [`The server never takes a transition that is marked *${EMBEDDING_ONLY}*. It is for programs that embed the machine.`, '']
      : []),
    table(['State', 'Event', 'Guard', 'Target', 'Effects', 'Section'], transitions.map(({ source, event, guard, target, effects, spec: section, isForEmbedding }) => [
      `\`${source}\``, `\`${event}\`${isForEmbedding ? ` (*${EMBEDDING_ONLY}*)` : ''}`, guard === undefined ? '' : `\`${guard}\``, target === undefined ? '' : `\`${target}\``,
      effects.map((effect) => `\`${effect}\``).join(', '), linked(section),
    ])),
  );
}

const linked = (spec: string): string => withRuleLinks(spec, '../..');

/** The pictures of a machine, from its page. */
const overviewOf = (name: string): string => `../../pictures/machines/${name}.svg`;
const drawingOf = (name: string): string => `../../../src/inspector/page/machines/${name}.svg`;

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const row = (cells: readonly string[]): string => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |`;
  return [row(head), `|${'---|'.repeat(head.length)}`, ...rows.map(row)].join('\n');
}

const generated = (from: string): string => `<!-- Generated by docs/tools/generate.ts from ${from}; edit that, then run: npm run generate -->`;
const lines = (...parts: readonly string[]): string => `${parts.join('\n')}\n`;

const command = new Command().option('--check', 'only fails if a page or a drawing is out of date');
if (process.argv[1] === import.meta.filename && !command.parse().opts()['check']) {
  writePages();
  await writeDrawings();
  writeGenerated();
  writePicture();
} else if (process.argv[1] === import.meta.filename) {
  const stale = [...stalePages(), ...await staleDrawings(), ...await staleExamples(), ...(isPictureStale() ? ['the picture of the architecture'] : [])];
  if (stale.length > 0) console.error(`What is drawn or written of the machines is not what they say: ${stale.join(', ')}. Run: npm run generate`);
  process.exitCode = stale.length > 0 ? 1 : 0;
}
