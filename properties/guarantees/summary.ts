/** Says what a check of the guarantees has played, judged and left out. @module */
import { allowanceNames, allowances } from '../support/allowances.ts';
import type { Allowance } from '../support/allowances.ts';
import { SWEEP_EXTENT } from './generator/sweep.ts';
import type { Obligations } from './judges/obligations.ts';
import type { Kind } from './judges/owed.ts';

export function extentOf(hasSweep: boolean, runs: number, path: string | undefined): string {
  if (path !== undefined) return 'the history at that path';
  return `${hasSweep ? `a sweep of ${SWEEP_EXTENT},\nand ` : ''}${runs} random ${runs === 1 ? 'history' : 'histories'}`;
}

const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0);
const row = (count: number, text: string): string => `${String(count).padStart(7)}  ${text}`;

/** @param details whether to list each kind of case */
export function summaryOf(checked: readonly Obligations<Kind>[], details: boolean): string[] {
  const judged = checked.flatMap(({ counts }) => [...counts]);
  const timesOf = (name: Allowance): number => sum(checked.map((each) => each.allowances.get(name) ?? 0));
  const leftOut = allowanceNames.map((name) => [name, timesOf(name)] as const).filter(([, count]) => count > 0);
  const [all, others] = [judged, leftOut].map((counts) => sum(counts.map(([, count]) => count)).toLocaleString('en'));
  if (!details) return [`${all} cases were judged, and ${others} were left out; --details lists them.`];
  return [
    `${all} cases were judged:`,
    ...judged.map(([kind, count]) => row(count, kind)),
    `${others} cases were left out:`,
    ...leftOut.map(([name, count]) => row(count, `${name}: ${allowances[name]}`)),
  ];
}
