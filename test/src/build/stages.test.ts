/** How the modules of a bundle are divided into files. @module */
import { expect, test } from 'vitest';
import { inStages } from '../../../src/build/stages.ts';

const imports: Record<string, string[]> = {
  '/dist/main.js': ['/dist/flags.js'],
  '/dist/flags.js': [],
  '/dist/server.js': ['/dist/core.js'],
  '/dist/core.js': ['/dist/flags.js'],
  '/dist/later.js': ['/dist/core.js'],
};
const graph = { getModuleInfo: (id: string) => (imports[id] ? { importedIds: imports[id] } : null) };

function filesOf(stages: Record<string, string>): unknown[] {
  const { groups } = inStages('/dist', stages).codeSplitting as { groups: { name: (...args: unknown[]) => unknown }[] };
  return Object.keys(imports).map((id) => groups[0]?.name(id, graph));
}

test('stages: modules share a file if the same stages import them', () => {
  expect(filesOf({ first: 'main.js', then: 'server.js' })).toEqual(['first', 'first_then', 'then', 'then', null]);
});

test('stages: one whose module has moved stops the build', () => {
  expect(() => filesOf({ first: 'cli/main.js' })).toThrow('The stage /dist/cli/main.js is no module of the bundle.');
});
