/** The package under the Nodes that docs/reference/embedding.md names, and under those that lack something
 *  of the newest; `.ci/run full` installs them under these names. @module */
import { mkdirSync, realpathSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Project, programNamed } from './installed.ts';
import { doJob, wellDone } from './job.ts';

let project: Project;
beforeAll(() => {
  project = new Project();
});
afterAll(() => project.remove());

const command = 'node_modules/waystate/dist/src/cli/main.js';

/** A claim about one of them, which says so where it is left out. */
function claim(name: string, what: string, body: (node: string) => Promise<void>): void {
  const node = programNamed(name);
  test.runIf(node !== undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
    `${name}: ${what}${node === undefined ? ` (skipped: ${name} is not installed)` : ''}`,
    { timeout: 120_000 },
    () => body(realpathSync(node ?? name)),
  );
}

describe('package: the server', () => {
  // 22.15 has no DatabaseSync.isTransaction and no option `timeout`, and no 22 has X509Certificate.signatureAlgorithm.
  for (const name of ['node22', 'node22-newest']) {
    claim(
      name,
      'accounts, SCRAM over TLS, messages live, stored, after one that the store refused, '
        + 'and to a server that is believed for its certificate',
      async (node) => {
        const folder = join(project.folder, name);
        mkdirSync(folder);
        expect(await doJob({ words: [node, join(project.folder, command)], folder, node })).toEqual(wellDone);
      },
    );
  }

  claim('node22', 'the inspector shows it', async (node) => {
    project.write(
      'inspect.js',
      `
      import { createCore, defaultConfig, standardFeatures } from 'waystate';
      import { Recorder, startInspector } from 'waystate/inspector';
      const inspector = await startInspector({ recorder: new Recorder(createCore({ domain: 'localhost', ...defaultConfig }, standardFeatures), { keepBodies: false }) });
      const door = await fetch(inspector.address, { redirect: 'manual' });
      const page = await fetch(new URL('/', inspector.address), { headers: { cookie: door.headers.get('set-cookie').split(';')[0] } });
      console.log(page.status);
      await inspector.stop();
    `,
    );
    expect(await project.run(node, 'inspect.js')).toEqual({ code: 0, stdout: '200\n', stderr: '' });
  });

  claim('node20', 'the command says in a sentence that it is too old', async (node) => {
    const { code, stdout, stderr } = await project.run(node, command, 'serve');
    expect({ code, stdout, stderr }).toEqual({
      code: 1,
      stdout: '',
      stderr: expect.stringMatching(/^waystate: Waystate needs Node 22\.15 or later; this is 20\.[\d.]+\.\n$/),
    });
  });

  claim('node20', 'a checkout without its own Node says how to get it', async (node) => {
    const { code, stderr } = await project.run(
      node,
      join(import.meta.dirname, '../../../src/build/start.js'),
      'status',
    );
    expect([code, stderr]).toEqual([1, expect.stringMatching(/^waystate: This Node \(20.*\nRun "npm ci .*\n$/)]);
  });

  for (const [entryPoint, who] of [
    ['waystate', 'waystate/server'],
    ['waystate/server', 'waystate/server'],
    ['waystate/inspector', 'waystate/inspector'],
  ]) {
    claim('node20', `an import of ${entryPoint} says so, too`, async (node) => {
      project.write('import.js', `import('${entryPoint}').catch(({ message }) => console.log(message));\n`);
      expect((await project.run(node, 'import.js')).stdout).toMatch(
        new RegExp(`^${who} needs Node 22\\.15 or later; this is 20\\.[\\d.]+\\.\n$`),
      );
    });
  }
});

describe('package: machines, core and properties', () => {
  claim('node20', 'every theorem holds in some histories of the core', async (node) => {
    project.write(
      'properties.js',
      `
      import { check, theorems } from 'waystate/properties';
      for (const theorem of theorems) if (check(theorem, { runs: 10, seed: 1 }).failure) console.log(theorem.name);
    `,
    );
    expect(await project.run(node, 'properties.js')).toEqual({ code: 0, stdout: '', stderr: '' });
  });
});
