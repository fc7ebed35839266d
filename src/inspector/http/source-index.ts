/** What the page shows of a chosen state or transition beyond its sheet: its lines, and its guard's expression.
 *  @module */
import { pathToFileURL } from 'node:url';
import { ecmaScript } from '../../machine-formats/expression.ts';
import type { Expression } from '../../machine-formats/expression.ts';
import type { SourceIndex } from '../data/checkout.ts';

export const SOURCE_INDEX = '/source-index.json';

const textOf = (guard: Expression): string =>
  ecmaScript(guard).replaceAll('_event.name', 'event.type').replaceAll('_event.data.', 'event.');

/** @param checkout its folder, for links to an editor. Only a watched checkout tells a page where it is.
 *  @throws (rejects) UnsupportedMachineError */
export async function sourceIndex(checkout?: string): Promise<string> {
  const { checkMachines } = await import('../../machine-formats/source/derived.ts');
  const machines = Object.entries(checkMachines()).map(([name, { guards, lines }]) => {
    const texts = Object.entries(guards).map(([guard, expression]) => [guard, textOf(expression)] as const);
    return [name, { lines, guards: Object.fromEntries(texts) }] as const;
  });
  const folder = checkout && pathToFileURL(checkout).pathname.replace(/\/$/, '');
  const index: SourceIndex = { machines: Object.fromEntries(machines), ...(folder && { folder }) };
  return JSON.stringify(index);
}
