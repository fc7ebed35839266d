/** What `waystate inspect FILE.ts` prints about a module's machines, and the files of their diagrams. @module */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { DiagramError, Renderer } from '../../machine-formats/diagram/renderer.ts';
import { mermaid } from '../../machine-formats/mermaid.ts';
import type { OwnMachine } from '../../inspector/own/listing.ts';
import { done, failed, type Outcome } from '../terminal/outcome.ts';
import { printable } from '../../support/printable.ts';

type Machines = ReadonlyMap<string, OwnMachine>;

/** What was read: the names, how they were got, and the warnings. */
export function readingOf(machines: Machines): readonly string[] {
  const ran = [...machines].flatMap(([name, { provenance }]) => (provenance?.how === 'run' ? name : []));
  const run = ran.length === 0 ? [] : [`By running the code: ${ran.join(', ')}.`];
  return [`Read ${[...machines.keys()].join(', ')}.`, ...run, ...sourcesOf(machines), ...warningsOf(machines)];
}

/** One line for each reason for which sources were read, and one for each part that they leave unknown. */
function sourcesOf(machines: Machines): readonly string[] {
  const read = [...machines].flatMap(([name, { provenance }]) =>
    provenance?.how === 'source' ? { name, ...provenance } : [],
  );
  const reasons = [...Map.groupBy(read, ({ why }) => why)].map(([why, group]) => {
    return `From the source: ${group.map(({ name }) => name).join(', ')}, because ${why}.`;
  });
  const gaps = read.flatMap(({ name, unknown }) => unknown.map((text) => `${name}: not known: ${text}`));
  const assumed = read.flatMap(({ name, assumptions = [] }) => assumptions.map((text) => `${name}: assumes ${text}`));
  const versions = [...Map.groupBy(machines, ([, { provenance }]) => provenance?.whyVersion4)].flatMap(
    ([why, group]) =>
      why === undefined ? [] : `As XState 4: ${group.map(([name]) => name).join(', ')}, because ${why}.`,
  );
  return [...reasons, ...versions, ...gaps, ...assumed].map(printable);
}

/** One line for each probable mistake, and for each machine that can't be shown. */
function warningsOf(machines: Machines): readonly string[] {
  return [...machines].flatMap(([name, { outline, findings, provenance }]) => {
    const hints = findings.map(({ kind, state }) => `${state} is ${kind === 'dead end' ? 'a dead end' : kind}`);
    const texts = [...(provenance?.mistakes ?? []), ...hints];
    return ('problem' in outline ? [outline.problem] : texts).map((text) => printable(`${name}: ${text}`));
  });
}

/** Writes `NAME.svg` or `NAME.mmd` for each machine. An exported machine's file has the name of the export, on which
 *  users' scripts and links rely.
 *  @returns the paths and the warnings; 1 if a machine can't be drawn or a file can't be written */
export async function writeDiagrams(
  machines: Machines,
  directory: string,
  formats: readonly ('svg' | 'mermaid')[] = ['svg'],
): Promise<Outcome> {
  const renderer = new Renderer();
  const written = new Set<string>();
  try {
    mkdirSync(directory, { recursive: true });
    for (const [name, { model, provenance }] of machines) {
      if (model === undefined) continue;
      const stem = (provenance?.exportName ?? name).replaceAll(/[^\p{L}\p{N}$_-]/gu, '_');
      for (const format of new Set(formats)) {
        let file = join(directory, `${stem}.${format === 'svg' ? 'svg' : 'mmd'}`);
        while (written.has(file)) file = file.replace(/\.\w+$/, '_$&');
        writeFileSync(file, format === 'svg' ? await renderer.svgOf(model) : `${mermaid(model)}\n`);
        written.add(file);
      }
    }
  } catch (error) {
    if (error instanceof DiagramError) return failed(printable(error.message));
    return failed(`can't write to ${directory} (${(error as NodeJS.ErrnoException).code ?? 'unknown error'}).`);
  }
  const output = [...written, ...sourcesOf(machines), ...warningsOf(machines)].join('\n');
  const missing = [...machines.values()].filter(({ model }) => model === undefined).length;
  return missing === 0
    ? done(output)
    : { ...failed(`${missing} of ${machines.size} machines were not drawn.`), output };
}
