/** The package as others install it: every entry point loads, in plain JavaScript and in strict TypeScript, with no side effect;
 *  machines and core also without Node. Not here: in a browser (browser.long.test.ts), as npm installs it
 *  (install.long.test.ts). @module */
import { cpSync, globSync, readFileSync } from 'node:fs';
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
    expect(isStale(installed), 'run: node docs/tools/api-report.ts, and tell of it in CHANGELOG.md').toBe(false);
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

  test.for(['typescript', 'typescript-native'])('%s writes declarations for types without an export', async (name) => {
    project.write(
      'library.ts',
      `import { createServer, routeMachine, stepResource, initialResource } from 'waystate';
      import { createHub } from 'waystate/hub';
      import { checkStore } from 'waystate/properties';
      const server = await createServer();
      export const { rooms, accounts } = server;
      export const room = await rooms.describe('hall');
      export const machine = routeMachine.provide({});
      export const { visits } = stepResource(initialResource(), { type: 'stream.ended' }).state;
      export const { unsaved } = await createHub().stop();
      export const failureOf = (verdict: Awaited<ReturnType<typeof checkStore>>) => verdict.failure;`,
    );
    const tsc = [join(import.meta.dirname, '../../../node_modules', name, 'bin/tsc'), '--strict', '--skipLibCheck'];
    const compile = (words: string) => project.run(process.execPath, ...tsc, ...words.split(' '));
    const options = '--module nodenext --types node';
    expect(await compile(`${options} --declaration --outDir ${name} library.ts`)).toMatchObject({ code: 0, stdout: '' });
    expect(readFileSync(join(project.folder, name, 'library.d.ts'), 'utf8')).toContain('waystate/declarations/');
    project.write('user.ts', `import { room } from './${name}/library.js';\nexport const name: number = room;`);
    expect((await compile(`${options} --noEmit user.ts`)).stdout).toContain("'RoomDescription | undefined' is not");
  });

  test('its declarations declare no ambient module and no global', () => {
    const dist = join(project.folder, 'node_modules/waystate/dist');
    const files = globSync('**/*.d.ts', { cwd: dist });
    const changesOthers = (name: string): boolean => {
      const file = ts.createSourceFile(name, readFileSync(join(dist, name), 'utf8'), ts.ScriptTarget.Latest);
      const isAmbient = (statement: ts.Statement): boolean =>
        ts.isNamespaceExportDeclaration(statement)
        || (ts.isModuleDeclaration(statement)
          && (ts.isStringLiteral(statement.name) || statement.name.text === 'global'));
      return !ts.isExternalModule(file) || file.referencedFiles.length > 0 || file.statements.some(isAmbient);
    };
    expect(files).toContain(join('src', 'index.d.ts'));
    expect(files.filter(changesOthers)).toEqual([]);
  });

  test('a project keeps all of @types/ltx, and the recipes compile there', async () => {
    const root = join(import.meta.dirname, '../../..');
    cpSync(join(root, 'docs/examples/host-features'), join(project.folder, 'recipes'), { recursive: true });
    project.write(
      'own.ts',
      `import { clone } from 'ltx';
      import { parse } from 'waystate';
      export const id = clone(parse('<a/>')).getChildByAttr('id', '1')?.attr('id');`,
    );
    const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
    const options = '--strict --noEmit --skipLibCheck --allowImportingTsExtensions --module nodenext --types node';
    const said = await project.run(process.execPath, tsc, ...options.split(' '), 'own.ts', 'recipes/features.ts');
    expect(said).toMatchObject({ code: 0, stdout: '' });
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
