/** The package as others install it: every entry point loads, in plain JavaScript and in strict TypeScript, with no side effect;
 *  machines and core also without Node. Not here: in a browser (browser.long.test.ts), under older Nodes
 *  (node.full.test.ts), as npm installs it (install.long.test.ts). @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runInNewContext } from 'node:vm';
import { publint } from 'publint';
import ts from 'typescript';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isStale } from '../../../docs/tools/api-report.ts';
import packageFile from '../../../package.json' with { type: 'json' };
import { version } from '../../../src/support/version.ts';
import { entryPoints, Project, programNamed } from './installed.ts';
import { anywhere, saidAnywhere } from './portable-programs.ts';

let project: Project;
beforeAll(() => {
  project = new Project(['@types/node', 'undici-types']);
});
afterAll(() => project.remove());

describe('package', () => {
  test('its version is the one that the server tells (XEP-0092)', () => {
    expect(version).toBe(packageFile.version);
  });

  test('nothing public has changed without its report', () => {
    const installed = join(project.folder, 'node_modules', 'waystate');
    expect(isStale(installed), 'run: npx node docs/tools/api-report.ts, and tell of it in CHANGELOG.md').toBe(false);
  });

  test('it exports the bundle, without a bundler', async () => {
    const command = join('node_modules', 'waystate', packageFile.bin.waystate);
    await project.run(process.execPath, command, 'export', '--format', 'bundle', '--out', '.');
    const script = readFileSync(join(project.folder, 'waystate-machines.js'), 'utf8');
    expect(runInNewContext(`${script}; waystate.hearsPresence(waystate.initialResource())`)).toBe('false');
  });

  test('publint finds nothing to say of it', async () => {
    const { messages } = await publint({ pkgDir: join(project.folder, 'node_modules', 'waystate'), pack: false, strict: true });
    expect(messages).toEqual([]);
  });

  test.each(entryPoints)('%s loads in plain JavaScript, says nothing and ends by itself', async (name) => {
    project.write('load.js', `import * as all from '${name}';\nif (Object.keys(all).length === 0) throw new Error('nothing');\n`);
    expect(await project.run(process.execPath, 'load.js')).toEqual({ code: 0, stdout: '', stderr: '' });
  });

  // As the kernel starts it: the program of the first line, the rest of that line as one argument, and the file.
  const starters = [['/usr/bin/env'], ['busybox', 'env']].map(([name = '', ...args]) => ({ name, args, program: name.startsWith('/') ? name : programNamed(name) }));
  for (const { name, args, program } of starters) {
    test.runIf(program !== undefined)(`its command starts by the env of ${name}${program === undefined ? ` (skipped: ${name} is not installed)` : ''}`, async () => {
      const file = join(project.folder, 'node_modules/waystate', packageFile.bin.waystate);
      const [, interpreter, argument] = /^#!(\S+) (.+)\n/.exec(readFileSync(file, 'utf8')) ?? [];
      expect(interpreter).toBe('/usr/bin/env');
      expect(await project.run(program ?? name, ...args, argument ?? '', file, '--version')).toEqual({ code: 0, stdout: `${version}\n`, stderr: '' });
    });
  }

  test('its declarations compile in a strict project, libraries included', () => {
    const imports = entryPoints.map((name, index) => `import * as e${index} from '${name}';`).join('\n');
    const file = project.write('strict.ts', `${imports}\nexport const step: e0.Step<typeof e0.routeMachine> = e0.stepRoute(e0.stepRoute.initial, { type: 'drain.begun' });\nexport const all = [${entryPoints.map((_, index) => `e${index}`).join(', ')}];\n`);
    const program = ts.createProgram([file], {
      strict: true, exactOptionalPropertyTypes: true, noEmit: true, skipLibCheck: false, types: ['node'], typeRoots: [join(project.folder, 'node_modules', '@types')],
      module: ts.ModuleKind.NodeNext, moduleResolution: ts.ModuleResolutionKind.NodeNext, target: ts.ScriptTarget.ES2024, lib: ['lib.es2024.d.ts'],
    });
    // What a dependency declares is the dependency's own.
    const found = ts.getPreEmitDiagnostics(program).filter(({ file: where }) => where === undefined || where.fileName.startsWith(project.folder));
    expect(found.map(({ messageText, file: where }) => `${where?.fileName ?? ''}: ${ts.flattenDiagnosticMessageText(messageText, ' ')}`)).toEqual([]);
  });

  test('its declarations have the documentation', () => {
    const declarations = readFileSync(join(project.folder, 'node_modules/waystate/dist/machines/route.d.ts'), 'utf8');
    expect(declarations).toContain('Advances a route by one event');
  });

  test('whoever takes one machine takes no other along', async () => {
    const code = await project.bundled("import { routeMachine } from 'waystate/machines';\nglobalThis.route = routeMachine;\n");
    expect(code).toContain('drain.begun');
    expect(code).not.toContain('presence.available');
    expect(code).not.toContain('stanza.queued');
  });

  test('machines and core need nothing of Node', async () => {
    const code = await project.bundled(anywhere);
    expect(code).not.toMatch(/from ["']node:|require\(/);
    const file = project.write('bundled.mjs', code);
    expect(await project.run(process.execPath, file)).toEqual({ code: 0, stdout: `${saidAnywhere}\n`, stderr: '' });
  });
});
