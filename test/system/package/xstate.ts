/** What must hold in a project that has installed this package beside an XState of its own choice. @module */
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import packageFile from '../../../package.json' with { type: 'json' };

const root = join(import.meta.dirname, '../../..');
const range = packageFile.dependencies.xstate;

/** What to give `npm install` for either end of the range. */
export const xstates = { oldest: `xstate@${range.slice(1)}`, newest: `xstate@${range}` };

/** Prints the answers of every machine in its first 50 states, and whether the compiled table gave them. */
const answers = `
import { catalogue } from 'waystate/machines';
for (const { name, step, alphabet } of catalogue) {
  const seen = new Map([['', step.initial]]);
  for (const state of seen.values()) for (const event of alphabet) {
    const taken = step(state, event);
    console.log(name, JSON.stringify([taken.state.value, taken.state.context, taken.effects, taken.ignored]));
    if (seen.size < 50) seen.set(JSON.stringify([taken.state.value, taken.state.context]), taken.state);
  }
  step.machine.getTransitionData = () => { throw new Error(name + ' is interpreted'); };
  step(step.initial, alphabet[0]);
}`;

export async function expectOneXState(
  project: string,
  run: (program: string, args: readonly string[], cwd: string) => Promise<string>,
): Promise<void> {
  const copies = await run('npm', ['ls', 'xstate', '--all', '--parseable'], project);
  expect(copies.trim().split('\n')).toEqual([expect.stringMatching(/project-\d.node_modules.xstate$/)]);

  // The example gives a machine of the package to the project's own createActor. Declarations are checked too.
  cpSync(join(root, 'docs/examples/one-machine.ts'), join(project, 'one-machine.ts'));
  const compilerOptions = { strict: true, noEmit: true, module: 'nodenext', target: 'es2024', types: [] };
  writeFileSync(join(project, 'tsconfig.json'), JSON.stringify({ compilerOptions, files: ['one-machine.ts'] }));
  await run(process.execPath, [join(root, 'node_modules/typescript-native/bin/tsc')], project);
  await run(process.execPath, ['one-machine.ts'], project);

  const program = ['--input-type=module', '--eval', answers];
  const { version } = JSON.parse(readFileSync(join(project, 'node_modules/xstate/package.json'), 'utf8'));
  expect(await run(process.execPath, program, project), `XState ${version}`).toBe(
    await run(process.execPath, ['--conditions=waystate-source', ...program], root),
  );
}
