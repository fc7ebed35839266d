/** The section on servers of any protocol in docs/guides/check-with-adapter.md, from the installed package. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from './installed.ts';

const root = join(import.meta.dirname, '../../..');
const example = readFileSync(join(root, 'docs/examples/check-hub.ts'), 'utf8');

const allHold = { code: 0, stdout: expect.stringMatching(/^(holds .*\n){10}not seen +no reading after removal\nholds .*\n$/), stderr: '' };

let project: Project;
beforeAll(() => {
  project = new Project(['@types/node', 'undici-types']);
  project.write('check-hub.ts', example);
});
afterAll(() => project.remove());

test('check-hub.ts compiles in a strict project', async () => {
  const strict = { strict: true, exactOptionalPropertyTypes: true, noUncheckedIndexedAccess: true };
  const compilerOptions = { ...strict, noEmit: true, skipLibCheck: true, module: 'nodenext', types: ['node'] };
  project.write('tsconfig.json', JSON.stringify({ compilerOptions, files: ['check-hub.ts'] }));
  const compiler = join(root, 'node_modules/typescript-native/bin/tsc');
  expect(await project.run(process.execPath, compiler)).toEqual({ code: 0, stdout: '', stderr: '' });
});

test('check-hub.ts: every theorem holds for the hub', async () => {
  expect(await project.run(process.execPath, 'check-hub.ts')).toEqual(allHold);
});

test("check-hub.ts: every theorem holds for hub-attach.ts", async () => {
  project.write('hub-attach.ts', readFileSync(join(root, 'docs/examples/hub-attach.ts'), 'utf8'));
  const accept = `
    import { EventEmitter } from 'node:events';
    import { attach } from './hub-attach.ts';
    function accept(hub, user, calls) {
      const socket = Object.assign(new EventEmitter(), calls);
      attach(hub, user, socket);
      return { receive: (text) => socket.emit('message', Buffer.from(text)), closed: () => socket.emit('close') };
    }`;
  expect(example).toContain('hub.accept(');
  project.write(
    'readme.ts',
    example.replace('hub.accept(', 'accept(hub, ').replace('200, seed: 1', '100, seed: 2') + accept,
  );
  expect(await project.run(process.execPath, 'readme.ts')).toEqual(allHold);
});

test('check-hub.ts: a restart without the snapshot loses a message, and the inspector takes the trace', async () => {
  project.write(
    'forgetful.ts',
    example.replace('restore: await hub.stop()', '...void (await hub.stop())').replace('runs: 200', 'runs: 60'),
  );
  const { code, stdout } = await project.run(process.execPath, 'forgetful.ts');
  expect({ code, stdout }).toEqual({
    code: 1,
    stdout: expect.stringMatching(/^no loss: .*(\n .*)*the server restarts/m),
  });

  const command = ['node_modules/waystate/dist/src/cli/main.js', 'inspect', 'no-loss.jsonl', '--html', 'no-loss.html'];
  expect(await project.run(process.execPath, ...command)).toMatchObject({ code: 0, stderr: '' });
});
