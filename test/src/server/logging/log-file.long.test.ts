/** A log that can't be written costs the log, and nothing else. Over real descriptors: a full device, a reader who has stopped, a program
 *  that has ended. @module */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, existsSync, mkdtempSync, openSync, readFileSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { LogFile } from '../../../../src/server/logging/log-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-log-'));
afterAll(() => rmSync(directory, { recursive: true }));

const line = (n: number): string => `${JSON.stringify({ n, text: 'x'.repeat(80) })}\n`;
const lines = (count: number): readonly string[] => Array.from({ length: count }, (_, n) => line(n));

describe('log file', () => {
  test('log file: lines come whole and in order', async () => {
    const file = join(directory, 'log');
    const descriptor = openSync(file, 'a');
    const log = new LogFile(descriptor);
    for (const [n, each] of lines(500).entries()) {
      log.write(each);
      if (n % 50 === 0) await new Promise(setImmediate);
    }
    while (readFileSync(file, 'utf8').split('\n').length <= 500) await new Promise(setImmediate);
    closeSync(descriptor);
    expect(readFileSync(file, 'utf8')).toBe(lines(500).join(''));
  });

  test.skipIf(process.platform === 'win32')('log file: nobody waits for a reader who has stopped, and he misses nothing that there was room for', async () => {
    const fifo = join(directory, 'fifo');
    execFileSync('mkfifo', [fifo]);
    const descriptor = openSync(fifo, constants.O_RDWR);
    const log = new LogFile(descriptor);
    // A pipe holds 64 KiB: who writes more waits for its reader.
    for (const each of lines(3_000)) log.write(each);
    await new Promise(setImmediate);
    const wanted = lines(3_000).join('');
    const room = Buffer.alloc(1 << 16);
    let read = '';
    while (read.length < wanted.length) {
      read += room.toString('latin1', 0, readSync(descriptor, room));
      await new Promise(setImmediate);
    }
    closeSync(descriptor);
    expect(read).toBe(wanted);
  });
});

describe('log file: the program goes on', () => {
  const main = fileURLToPath(new URL('../../../../src/cli/main.ts', import.meta.url));
  const serve = [main, 'serve', '--memory', '--log-level', 'debug', '--inspector-port', 'off', ...['c2s', 'c2s-tls', 'http', 'https'].flatMap((name) => [`--${name}-port`, '0'])];

  test.runIf(existsSync('/dev/full'))('log file: a server whose log is on a full disk serves, and ends in order', async () => {
    const full = openSync('/dev/full', 'w');
    const child = spawn(process.execPath, serve, { stdio: ['ignore', 'pipe', full] });
    closeSync(full);
    await once(child.stdout!, 'data');
    child.kill('SIGHUP');
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([0, null]);
  });

  test.runIf(existsSync('/dev/full'))('log file: so does one that can\'t say where it listens', async () => {
    const full = openSync('/dev/full', 'w');
    const child = spawn(process.execPath, serve, { stdio: ['ignore', full, 'pipe'] });
    closeSync(full);
    let said = '';
    for await (const part of child.stderr!) {
      said += String(part);
      if (/"msg":"serving"/.test(said) && said.includes('(ENOSPC)')) break;
    }
    child.kill('SIGTERM');
    expect(await once(child, 'exit')).toEqual([0, null]);
  });

  test.runIf(existsSync('/dev/full'))('log file: a command whose output is lost has failed', async () => {
    const full = openSync('/dev/full', 'w');
    const child = spawn(process.execPath, [main, '--version'], { stdio: ['ignore', full, 'pipe'] });
    closeSync(full);
    expect(await once(child, 'exit')).toEqual([1, null]);
  });
});
