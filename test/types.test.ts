/** Every source has its types: the project's, and those of the pages. It is a test, so that the compiler works while others
 *  do. It is the native compiler, which takes a sixth of the time; the build and TypeDoc need the other one's API.
 *  @module */
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { expect, test } from 'vitest';

const root = join(import.meta.dirname, '..');

const complaintsIn = (project: string): Promise<string> => new Promise((resolve, reject) => {
  const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
  const args = [tsc, '-p', project, '--pretty', 'false', '--singleThreaded'];
  // The compiler keeps nearly all that it allocates, so collecting garbage below this limit only costs time.
  const env = { ...process.env, GOGC: 'off', GOMEMLIMIT: '1500MiB' };
  execFile(process.execPath, args, { cwd: root, env, maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
    if (error === null || stdout !== '') resolve(stdout);
    else reject(new Error(stderr || error.message));
  });
});

test.each(['.', 'src/inspector/page'])('types: tsc -p %s has nothing to say', { timeout: 360_000 }, async (project) => {
  expect(await complaintsIn(project)).toBe('');
});

test("types: the console's page agrees with the operations that it calls", { timeout: 360_000 }, async () => {
  // The operations bring in the server's sources, which are checked above, and not meant for the types of the DOM.
  const ofServer = /^\S+\.ts\(\d+,\d+\): .*\n(?: .*\n)*/gm;
  expect((await complaintsIn('src/console/page')).replaceAll(ofServer, '')).toBe('');
});
