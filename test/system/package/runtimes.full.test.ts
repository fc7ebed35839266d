/** Both packages under Bun and Deno. @module */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project, programNamed } from './installed.ts';
import { machinesProject, testExample } from './machines-project.ts';
import { anywhere, hub, saidAnywhere } from './portable-programs.ts';

let project: Project;
beforeAll(() => {
  project = new Project();
});
afterAll(() => project.remove());

const others: readonly (readonly [name: string, args: readonly string[]])[] = [
  ['deno', ['run', '--node-modules-dir=manual', '--allow-env']],
  ['bun', ['run']],
];
for (const { name, args, program } of others.map(([name, args]) => ({ name, args, program: programNamed(name) }))) {
  test.runIf(program !== undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
    `machines and core run under ${name}${program === undefined ? ` (skipped: ${name} is not installed)` : ''}`,
    async () => {
      project.write('anywhere.js', anywhere);
      const { stdout, code } = await project.run(program ?? name, ...args, 'anywhere.js');
      expect({ stdout, code }).toEqual({ stdout: `${saidAnywhere}\n`, code: 0 });
      project.write('hub.js', hub);
      expect(await project.run(program ?? name, ...args, 'hub.js')).toMatchObject({
        stdout: 'stored\nlive\n',
        code: 0,
      });
    },
  );
}

const machines = machinesProject();
testExample(machines.project, 'bun', programNamed('bun'), ['run']);
testExample(machines.project, 'deno', programNamed('deno'), ['run', '--allow-net', '--allow-env']);
