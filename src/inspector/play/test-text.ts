/** What somebody has played with machines, as a test that can be kept: TypeScript with the step functions. Not here:
 *  scenarios of a whole server (scenario-text.ts). @module */
import { stateValue } from '../data/sheets.ts';
import type { Play, Taken } from './play.ts';

/** The text of the test.
 *  @param play in which something has happened */
export function testOf(play: Play): string {
  const taken = play.way.flatMap((moment) => moment.taken);
  const machines = [...play.machines.keys()].filter((name) => taken.some(({ machine }) => machine === name));
  const begun = new Set<string>();
  return [
    "import { expect, test } from 'vitest';",
    `import { ${machines.map(stepName).join(', ')} } from 'waystate/machines';`,
    '',
    `test('${machines.join(', ')}: ${titleOf(play)}', () => {`,
    ...taken.flatMap((each) => linesOf(each, begun)),
    '});',
    '',
  ].join('\n');
}

const titleOf = (play: Play): string =>
  play.way
    .map(({ taken: [first] }) => first?.event.type ?? '')
    .join(', ')
    .slice(0, 100);

function linesOf({ machine, event, effects, ignored, to }: Taken, begun: Set<string>): readonly string[] {
  const name = camelCase(machine);
  const isFirst = !begun.has(name);
  begun.add(name);
  return [
    `  ${isFirst ? 'let ' : ''}${name} = `
      + `${stepName(machine)}(${isFirst ? `${stepName(machine)}.initial` : `${name}.state`}, ${literal(event)});`,
    ...(ignored
      ? [`  expect(${name}.ignored).toBe(true);`]
      : [
          `  expect(${name}.state.value).toEqual(${literal(stateValue(to))});`,
          `  expect(${name}.effects).toEqual(${literal(effects)});`,
        ]),
  ];
}

const camelCase = (name: string): string => name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase());
const stepName = (name: string): string => camelCase(`step-${name}`);

/** A value as TypeScript, as one writes it. */
function literal(value: unknown): string {
  if (typeof value === 'string')
    return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  if (Array.isArray(value)) return value.length === 0 ? '[]' : `[${value.map(literal).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return fields.length === 0
    ? '{}'
    : `{ ${fields
        .map(([key, field]) => `${/^[A-Za-z_$][\w$]*$/.test(key) ? key : literal(key)}: ${literal(field)}`)
        .join(', ')} }`;
}
