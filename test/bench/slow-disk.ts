/** A slow disk for any server: a preloaded library makes each `fsync` and `fdatasync` take longer. @module */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { installed } from './server.ts';

const source = (delayMs: number): string => `
#define _GNU_SOURCE
#include <sys/syscall.h>
#include <unistd.h>
int fsync(int file) { usleep(${Math.round(delayMs * 1000)}); return syscall(SYS_fsync, file); }
int fdatasync(int file) { usleep(${Math.round(delayMs * 1000)}); return syscall(SYS_fdatasync, file); }
`;

/** Compiles the library into a folder.
 *  @returns the variables with which a process loads it */
export function slowDisk(folder: string, delayMs: number): Readonly<Record<string, string>> {
  if (!installed('cc')) throw new Error('--slow-disk needs a C compiler (Debian: gcc)');
  const library = join(folder, 'slow-disk.so');
  execFileSync('cc', ['-shared', '-fPIC', '-x', 'c', '-o', library, '-'], { input: source(delayMs) });
  return { LD_PRELOAD: library };
}
