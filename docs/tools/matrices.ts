/** The golden matrix of each machine, in test/machines/golden: every cell says whether an event moves the machine,
 *  leaves it where it is, is ignored, or is refused (answered with an error). @module */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { catalogue } from '../../machines/catalogue.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import type { Ordered } from '../../machines/engine/interpreter.ts';
import { eventText, keyOf, outcomeOf, reachedBy } from '../../src/inspector/data/matrix.ts';

const effectsText = (effects: readonly Ordered[]): string =>
  effects.length === 0
    ? ''
    : ` / ${effects.map(({ type, params }) => type + (params ? JSON.stringify(params) : '')).join(', ')}`;

export function matrixText(entry: CatalogueEntry): string {
  const { name, about, spec, step, alphabet } = entry;
  const lines = [
    `# ${name}: ${about} ${spec}`,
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

export function writeMatrices(): void {
  const folder = join(import.meta.dirname, '../../test/machines/golden');
  for (const entry of catalogue) writeFileSync(join(folder, `${entry.name}.txt`), matrixText(entry));
}
