/** The golden matrix of each machine, in test/machines/golden: every cell says whether an event moves the machine,
 *  leaves it where it is, is ignored, or is refused (answered with an error). @module */
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { standardsIn } from '../../src/machine-formats/citations.ts';
import { catalogue } from '../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { Ordered } from '../../machines/engine/interpreter.ts';
import { eventText, keyOf, outcomeOf, reachedBy } from '../../src/inspector/data/matrix.ts';

const folder = join(import.meta.dirname, '../../test/machines/golden');

/** These matrices have thousands of lines. The build writes them, and only their digests are committed. */
export const isLarge = ({ name }: CatalogueEntry): boolean => ['acknowledged', 'stream'].includes(name);

export const matrixPathOf = ({ name }: CatalogueEntry): string => join(folder, `${name}.txt`);

const effectsText = (effects: readonly Ordered[]): string =>
  effects.length === 0
    ? ''
    : ` / ${effects.map(({ type, params }) => type + (params ? JSON.stringify(params) : '')).join(', ')}`;

export function matrixText(entry: CatalogueEntry): string {
  const { name, about, spec, step, alphabet } = entry;
  const lines = [
    `# ${name}: ${about} ${standardsIn(spec)}`.trimEnd(),
    `# begins in ${keyOf(step.initial)}${effectsText(step.initialEffects)}`,
  ];
  for (const state of reachedBy(entry)) {
    lines.push('', keyOf(state));
    for (const event of alphabet) {
      const taken = step(state, event);
      const outcome = outcomeOf(state, taken);
      const target = keyOf(taken.state) === keyOf(state) ? '' : `→ ${keyOf(taken.state)}`;
      const answer = [outcome === 'move' ? '' : outcome, target].filter(Boolean).join(' ');
      lines.push(`  ${eventText(event as { type: string })}: ${answer}${effectsText(taken.effects)}`);
    }
  }
  return `${lines.join('\n')}\n`;
}

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 16);

/** A digest of the whole matrix, and one for each type of event, which shows a reviewer what a change has touched. */
function digestsOf(entry: CatalogueEntry): string {
  const text = matrixText(entry);
  const cells = Map.groupBy(text.matchAll(/^ {2}([\w.-]+).*/gm), ([, type]) => type);
  const ofEvents = [...cells].map(([type, all]) => `${digestOf(all.map(([cell]) => cell).join('\n'))}  ${type}\n`);
  return `${digestOf(text)}  ${entry.name}.txt\n${ofEvents.join('')}`;
}

/** What is committed of a machine's matrix. */
export const goldenFileOf = (entry: CatalogueEntry): { readonly path: string; readonly text: string } =>
  isLarge(entry)
    ? { path: join(folder, `${entry.name}.digests`), text: digestsOf(entry) }
    : { path: matrixPathOf(entry), text: matrixText(entry) };

export function writeMatrices(): void {
  for (const { path, text } of catalogue.map(goldenFileOf)) writeFileSync(path, text);
  for (const entry of catalogue.filter(isLarge)) writeFileSync(matrixPathOf(entry), matrixText(entry));
}
