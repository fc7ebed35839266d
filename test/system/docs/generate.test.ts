/** The pages of the machines say what the machines say. @module */
import { expect, test } from 'vitest';
import type { AnyStateNode } from 'xstate';
import { importedBy, isPictureStale } from '../../../docs/tools/architecture.ts';
import { pages, stalePages } from '../../../docs/tools/generate.ts';
import { isStale } from '../../../docs/tools/theorems.ts';
import { catalogue } from '../../../machines/catalogue.ts';
import { changedMachines } from '../../../src/inspector/data/drawn.ts';

test('docs: the pages of the machines are up to date; if not, run npm run generate', () => {
  expect(stalePages()).toEqual([]);
  expect(changedMachines()).toEqual([]);
});

test.each(catalogue)('docs: the page of $name has each of its states and each of its transitions', ({ name, step }) => {
  const page = pages().get(`${name}.md`) ?? '';
  const transitions = page.slice(page.indexOf('## Transitions')).match(/^\| `/gm) ?? [];
  const nodes = below(step.machine.root);
  for (const node of nodes) expect(page).toContain(`| \`${node.path.join('.')}\` | ${node.description} |`);
  const defined = nodes.flatMap((node) => [...node.transitions.values(), node.always ?? []].flat());
  expect(transitions).toHaveLength(defined.length);
});

function below(node: AnyStateNode): AnyStateNode[] {
  return Object.values(node.states as Record<string, AnyStateNode>).flatMap((child) => [child, ...below(child)]);
}

test('docs: the picture of the architecture shows what the files import; if not, run npm run generate', () => {
  expect(isPictureStale()).toBe(false);
  expect(importedBy('src/core')).toEqual(['machines']);
});

test('docs: the page of the theorems says what they say; if not, run node docs/tools/theorems.ts', () => {
  expect(isStale()).toBe(false);
});
