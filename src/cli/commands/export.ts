/** `waystate export`: writes the machines into files for other languages and tools. Not here: the formats of one machine
 *  (src/machine-formats/formats.ts), how the composed system is written in Promela (properties/checker/promela). @module */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { checkMachines } from '../../machine-formats/source/derived.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../../machines/catalogue.ts';
import { machinesScript, scriptName } from '../../machine-formats/bundle/script.ts';
import { Renderer } from '../../machine-formats/diagram/renderer.ts';
import { formats } from '../../machine-formats/formats.ts';
import { joinedFiles } from '../../machine-formats/joined/files.ts';
import { modelOf } from '../../machine-formats/model.ts';
import { printable } from '../../support/printable.ts';
import { ModuleFile } from '../modules/module-file.ts';
import { writeDiagrams } from './inspect-module.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';

/** The formats that are one file for several machines. */
export const jointFormats: readonly string[] = ['promela', 'composition', 'bundle'];

/** Every format that there is. */
export const exportFormats: readonly string[] = [...Object.keys(formats), 'svg', ...jointFormats];

/** What is to be written, and where. */
export interface ExportOptions {
  readonly format: readonly string[];
  /** By name; left out, all of them. */
  readonly machine?: readonly string[];
  readonly out: string;
  /** With `false` no file of the user is run: machines are read from their sources. */
  readonly run?: boolean;
}

/** A file by its name, and what it will hold. */
type ExportFile = readonly [name: string, text: () => string];

/** Writes the files; one that is there already is written anew.
 *  @returns the paths of the files; 2 when there is no such machine, 1 when they can't be written
 *  @example
 *  await exportMachines({ format: ['scxml'], machine: ['route'], out: 'out' }); // out/route.scxml */
export async function exportMachines({ format, machine: wanted, out }: ExportOptions): Promise<Outcome> {
  checkMachines();
  const names = catalogue.map(({ name }) => name);
  const refusal = refuseUnknown(wanted, names);
  if (refusal !== undefined) return refusal;
  const strange = format.find((name) => !exportFormats.includes(name));
  if (strange !== undefined) return misused(`there is no format ${JSON.stringify(strange)}; choose from ${exportFormats.join(', ')}`);
  const joint = format.find((name) => jointFormats.includes(name));
  if (wanted !== undefined && joint !== undefined) {
    if (joint === 'bundle') return misused('bundle is one script with the machines of an account; remove --machine');
    const which = joint === 'promela' ? 'all machines' : 'the machines of a resource';
    return misused(`${joint} is one model of ${which}; remove --machine`);
  }
  const files = (await Promise.all([...new Set(format)].map((name) => filesOf(name, wanted ?? names)))).flat();
  const joined = [...new Set(format)].flatMap((name) => Object.entries(joinedFiles[name] ?? {}));
  if (wanted === undefined) files.push(...joined);
  try {
    mkdirSync(out, { recursive: true });
    for (const [name, text] of files) writeFileSync(join(out, name), text());
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === undefined) throw error;
    return failed(`can't write to ${out} (${code})`);
  }
  return done(files.map(([name]) => join(out, name)).join('\n'));
}

/** Writes the diagrams of the machines in a user's file or folder.
 *  @returns the paths and the warnings; 2 when the machines can't be read, 1 when the files can't be written */
export async function exportOwn(path: string, options: ExportOptions, warn: (text: string) => void): Promise<Outcome> {
  const { format, machine: wanted, out } = options;
  if (!format.every((name) => name === 'mermaid' || name === 'svg')) {
    return misused('your own machines can be written as mermaid or svg');
  }
  if (!existsSync(path)) return misused(`${path}: cannot read the file (ENOENT)`);
  const module = new ModuleFile(path, options);
  await module.read();
  if (module.error !== undefined) return misused(printable(module.error));
  for (const notice of module.notices()) warn(printable(notice));
  const machines = module.machines();
  const chosen = new Map([...machines].filter(([name]) => wanted?.includes(name) ?? true));
  return refuseUnknown(wanted, [...machines.keys()]) ?? writeDiagrams(chosen, out, format);
}

function refuseUnknown(wanted: readonly string[] | undefined, names: readonly string[]): Outcome | undefined {
  const unknown = wanted?.find((name) => !names.includes(name));
  if (unknown === undefined) return undefined;
  return misused(printable(`there is no machine ${JSON.stringify(unknown)}; choose from ${names.join(', ')}`));
}

async function filesOf(format: string, wanted: readonly string[]): Promise<readonly ExportFile[]> {
  if (format === 'promela') {
    // Loaded only here: it brings the properties with it.
    const { composedInPromela } = await import('../../../properties/checker/promela/composed-model.ts');
    return [['composed.pml', composedInPromela]];
  }
  if (format === 'composition') return [];
  if (format === 'bundle') return [[scriptName, machinesScript]];
  if (format === 'svg') {
    const renderer = new Renderer();
    const drawn = async (entry: CatalogueEntry): Promise<ExportFile> => {
      const svg = await renderer.svgOf(modelOf(entry));
      return [`${entry.name}.svg`, () => svg];
    };
    return Promise.all(catalogue.filter(({ name }) => wanted.includes(name)).map(drawn));
  }
  const { suffix, write } = formats[format as keyof typeof formats];
  return catalogue.filter(({ name }) => wanted.includes(name)).map((entry) => [`${entry.name}${suffix}`, () => write(entry)]);
}
