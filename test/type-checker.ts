/** Checks types with the native compiler, which takes a sixth of the time; the build and TypeDoc need the other one's
 *  API. @module */
import { execFile } from 'node:child_process';
import { join } from 'node:path';

const root = join(import.meta.dirname, '..');

/** What the compiler prints about the project in this folder or file, which may be relative to the checkout. */
export const complaintsIn = (project: string): Promise<string> =>
  new Promise((resolve, reject) => {
    const tsc = join(root, 'node_modules/typescript-native/bin/tsc');
    const args = [tsc, '-p', project, '--pretty', 'false', '--singleThreaded'];
    // The compiler keeps nearly all that it allocates, so collecting garbage below this limit only costs time.
    const env = { ...process.env, GOGC: 'off', GOMEMLIMIT: '1500MiB' };
    execFile(process.execPath, args, { cwd: root, env, maxBuffer: 1 << 26 }, (error, stdout, stderr) => {
      if (error === null || stdout !== '') resolve(stdout);
      else reject(new Error(stderr || error.message));
    });
  });
