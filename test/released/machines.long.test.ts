/** On every event of the release, in every state, a machine does what it did: the golden traces that the release wrote
 *  (`waystate export --format golden`, docs/reference/export.md) go as they went. What a machine has learnt since is
 *  not asked about. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../machines/index.ts';

interface Answer {
  readonly state: string;
  readonly effects: readonly object[];
  readonly context: object;
  readonly ignored?: true;
}
type Line =
  | { readonly machine: string; readonly initial: Answer }
  | { readonly trace: string; readonly steps: readonly (Answer & { readonly event: { readonly type: string } })[] };

/** What the release had wrong and is right today: the machine, its state and the event, and the reason. A trace is
 *  followed up to there. */
const corrected: readonly (readonly [machine: string, state: string, event: string, reason: string])[] = [];

const lines = gunzipSync(readFileSync(join(import.meta.dirname, 'machines.golden.jsonl.gz')))
  .toString()
  .trimEnd()
  .split('\n')
  .map((line) => JSON.parse(line) as Line);
const machines = lines.flatMap((line, index) =>
  'machine' in line
    ? [
        {
          ...line,
          traces: lines.slice(index + 1, lines.findIndex((next, at) => at > index && 'machine' in next) >>> 0),
        },
      ]
    : [],
);

const pathOf = (value: unknown): string =>
  typeof value === 'object' && value !== null
    ? Object.entries(value)
        .map(([name, inner]) => `${name}.${pathOf(inner)}`)
        .join()
    : String(value);

/** As a trace has it: no parameters and empty ones are the same; the context may have got more. */
function answerOf(
  state: { readonly value: unknown; readonly context: unknown },
  effects: readonly unknown[],
  ignored: boolean,
  { context }: Answer,
): unknown {
  const known = Object.fromEntries(Object.entries(state.context as object).filter(([key]) => key in context));
  const shown = (effects as readonly { readonly type: string; readonly params?: object }[]).map(
    ({ type, params = {} }) => (Object.keys(params).length === 0 ? { type } : { type, params }),
  );
  return JSON.parse(
    JSON.stringify({ state: pathOf(state.value), effects: shown, context: known, ...(ignored && { ignored }) }),
  );
}

describe('machines of the release', () => {
  test('there are fourteen, with traces', () => {
    expect(machines.map(({ traces }) => traces.length > 0)).toEqual(Array(14).fill(true));
  });

  test.each(machines)('$machine does what it did', ({ machine, initial, traces }) => {
    const step = catalogue.find(({ name }) => name === machine)?.step ?? expect.fail('it is gone');
    expect(answerOf(step.initial, step.initialEffects, false, initial)).toEqual(initial);
    for (const line of traces) {
      if (!('trace' in line)) continue;
      let state = step.initial;
      for (const [index, { event, ...answer }] of line.steps.entries()) {
        if (
          corrected.some(
            ([name, from, type]) => name === machine && from === pathOf(state.value) && type === event.type,
          )
        )
          break;
        const next = step(state, event as Parameters<typeof step>[1]);
        expect(
          answerOf(next.state, next.effects, next.ignored, answer),
          `${line.trace}, step ${index + 1}: ${event.type} in ${pathOf(state.value)}`,
        ).toEqual(answer);
        state = next.state;
      }
    }
  });
});
