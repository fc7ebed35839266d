/** `waystate guarantees` in a project that has only the package, with its own configuration and plugins. @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Project } from './installed.ts';

let project: Project;
beforeAll(() => {
  project = new Project([], { isHoisted: false });
  project.write(
    'passing.js',
    `let banned;
    export const start = () => void (banned = ['cheap pills']);
    export const filter = async ({ body }) => (banned.includes(body) ? null : undefined);`,
  );
  project.write('down.js', "export function start() { throw new Error('the backend is down'); }");
  project.write('crashing.js', "export const start = () => void Promise.reject(new Error('out of ink'));");
  project.write('logins.js', 'export const authenticator = { mechanisms: () => [], begin() {} };');
  project.write(
    'dropping.js',
    `export const extensions = [{
      name: 'dropping',
      stanza: (_, { stanza }) => (stanza.name === 'message' && stanza.attrs.type === 'chat' ? null : undefined),
    }];`,
  );
  project.write('memory.cjs', 'exports.announced = new Set();');
  project.write(
    'remembering.mjs',
    `import memory from './memory.cjs';
    const bare = (jid = '') => jid.split('/')[0];
    export const extensions = [{
      name: 'remembering',
      stanza(_, { stanza: { name, attrs: { from, to, type } } }) {
        if (name === 'presence' && !to && !type) memory.announced.add(bare(from));
        // This needs a fresh memory, and a process that has played before.
        if (name === 'message' && memory.announced.size === 0 && globalThis.loads > 12) return null;
      },
    }];
    globalThis.loads = (globalThis.loads ?? 0) + 1;`,
  );
});
afterAll(() => project.remove());

function guarantees(config: object, ...args: string[]) {
  project.write('own.json', JSON.stringify(config));
  const command = ['node_modules/waystate/dist/src/cli/main.js', 'guarantees', '--config', 'own.json'];
  return project.run(process.execPath, ...command, ...args);
}

test('both hold with a configuration and a plugin, and no data is written', async () => {
  const config = { plugins: ['./passing.js'], offline: { limit: 5, waitMs: 1_000 }, workers: 2 };
  const { code, stdout } = await guarantees(config, '--runs', '4', '--seed', '1');
  expect(stdout).toContain("offline.limit is 500, since the histories can't run with 5.");
  expect(stdout).toContain('offline.waitMs is 1000.');
  expect(stdout).toContain('Two workers stand for');
  expect(stdout).toContain('The plugin passing.js runs in each process of both servers.');
  expect(stdout).toMatch(/\d cases were judged, and [\d,]+ were left out; --details lists them\./);
  expect([code, stdout.trimEnd().split('\n').at(-1)]).toEqual([0, 'Both guarantees hold.']);
  expect(existsSync(join(project.folder, 'data'))).toBe(false);
});

test('a plugin that drops chats fails with a story, and the printed command plays it again', async () => {
  const config = { plugins: ['./dropping.js'], memory: true };
  const story = /1 {2}Juliet writes m1 to Romeo[^]*✗ {2}Romeo was owed message m1, and it never came\./;
  const found = await guarantees(config, '--runs', '4', '--seed', '1');
  const again = /again: npx waystate guarantees --config own\.json (.*)/.exec(found.stdout)?.[1] ?? '';
  const replayed = await guarantees(config, ...again.split(' '));
  for (const each of [found, replayed]) expect(each).toMatchObject({ code: 1, stdout: expect.stringMatching(story) });
  expect(replayed.stdout).toContain('the history at that path');
  expect(replayed.stdout).not.toContain('A route closes');
});

test('each play has fresh plugins, and a failure that a new process does not repeat is no verdict', async () => {
  const { code, stdout, stderr } = await guarantees({ plugins: ['./remembering.mjs'] }, '--runs', '4', '--seed', '1');
  expect(stdout).toContain('UNCONFIRMED  Presence may choose');
  expect([code, stderr]).toEqual([3, expect.stringContaining('passes in a new process')]);
});

test.for([
  ['./down.js', 'The plugin down.js has failed in start: the backend is down'],
  ['./crashing.js', 'Nothing has caught this: Error: out of ink'],
] as const)('the plugin %s is not checked', async ([plugin, cause]) => {
  const { code, stdout, stderr } = await guarantees({ plugins: [plugin] });
  expect([code, stderr]).toEqual([3, expect.stringContaining(`not checked. ${cause}`)]);
  expect(stdout).not.toMatch(/FAIL|hold/);
});

test('an authenticator, a key and a domain that no history has are named, and the rest is checked', async () => {
  const domains = { 'other.example': { offline: { waitMs: 0 } } };
  const config = { plugins: ['./logins.js'], archiveOnly: ['bot@localhost'], domains, memory: true };
  const { code, stdout, stderr } = await guarantees(config, '--runs', '1', '--seed', '1');
  expect(stderr).toMatch(/not checked\. The authenticator of logins\.js .* archiveOnly\. other\.example has other/);
  expect([code, stdout]).toEqual([3, expect.stringContaining('cases were judged')]);
});

test.for<[string, object, string[], string]>([
  ['a path without its seed', {}, ['--path', '3:0'], '--path needs the seed'],
  ['a path of another form', {}, ['--seed', '1', '--path', 'x'], '--path must be as a failure has printed it'],
  ['a plugin that is missing', { plugins: ['./none.js'] }, [], "none.js can't be loaded"],
  ['an unknown key', { offlin: {} }, [], 'offlin'],
])('%s is refused before any history', async ([, config, args, complaint]) => {
  const { code, stdout, stderr } = await guarantees(config, ...args);
  expect([code > 0, stdout, stderr]).toEqual([true, '', expect.stringContaining(complaint)]);
});
