/** The meanings of the machines' effects, for the manual and the API pages. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { machineFile } from '../../machines/catalogue.ts';

/** What each effect of a machine means, as its source says above it.
 *  @throws Error when it says nothing of one */
export function effectsOf(name: string): ReadonlyMap<string, string> {
  const source = readFileSync(join(import.meta.dirname, '..', '..', machineFile(name)), 'utf8');
  const actions = /^ {2}actions: \{\n(.*?)^ {2}\},$/ms.exec(source)?.[1] ?? '';
  const named = [...actions.matchAll(/^ {4}(?:\/\*\* (.*?) \*\/\s+)?(?!note)(\w+): /gms)];
  return new Map(
    named.map(([, meaning, effect = '']) => {
      if (meaning === undefined) throw new Error(`${machineFile(name)} does not say what ${effect} means`);
      return [effect, meaning.replaceAll(/\s+(\* )?/g, ' ')];
    }),
  );
}
