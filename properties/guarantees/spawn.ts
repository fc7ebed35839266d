/** Runs `npm run guarantees` in a process of its own, and says how many histories the checks play. @module */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';

/** How many histories each of the two properties plays as one of many checks, and by itself. */
export const GUARANTEE_HISTORIES = 40;
export const DEFAULT_HISTORIES = 100;

/** @returns whether both hold, and what the command has printed */
export function runGuarantees(seed: number, runs: number, ...more: string[]): { isHolding: boolean; output: string } {
  const args = [join(import.meta.dirname, 'run.ts'), '--seed', `${seed}`, '--runs', `${runs}`, ...more];
  const { status, output } = spawnSync(process.execPath, args, { encoding: 'utf8' });
  return { isHolding: status === 0, output: output.join('').trim() };
}
