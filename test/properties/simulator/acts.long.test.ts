/** Every input of the core, every call and every operation that changes something is played by some history. The lists
 *  come from the source, so a new one fails here until it has an act. @module */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { steps } from '../../../properties/models/operations/operations.ts';
import { exceptionOf } from '../../../properties/simulator/coverage/exceptions.ts';
import type { CoreWrapper } from '../../../properties/simulator/environment/server.ts';
import type { Act } from '../../../properties/simulator/generator/acts.ts';
import { historyOf } from '../../../properties/simulator/generator/history.ts';
import { play } from '../../../properties/simulator/play.ts';
import type { AnyOrder, Input } from '../../../src/core/input.ts';
import { inputTypes, tell } from '../../../src/core/traces/recording.ts';
import { accountsAt } from '../../../src/server/control/control.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';

const callSource = readFileSync(new URL('../../../src/core/application/call.ts', import.meta.url), 'utf8');
const callTypes = [...callSource.matchAll(/readonly type: '(.+?)'/g)].map(([, type]) => type!);

const variantOf = (act: Act) => JSON.stringify(act, ['do', 'what', 'how', 'who', 'isRevoked']);

test('drawn histories give a core every input, order and call', async () => {
  expect(callTypes).toContain('message.send');
  const missing = new Set([...inputTypes, ...callTypes].filter((type) => exceptionOf(type)?.kind !== 'elsewhere'));
  const wrapCore: CoreWrapper = (core) => {
    const take = (told: Input | AnyOrder, at: number) => {
      missing.delete(told.type);
      if (told.type === 'call.made') missing.delete(told.call.type);
      return tell(core, told, at);
    };
    return { ...core, step: take, order: take };
  };
  const played = new Map<string, number>();
  for (let seed = 1; seed <= 1_000 && missing.size > 0; seed += 1) {
    const { settings, acts: all } = historyOf(seed);
    // An act that several histories have played is unlikely to bring anything new.
    // But a socket is blocked only by several acts together.
    const acts = all.filter((act) => missing.has('stream.blocked') || (played.get(variantOf(act)) ?? 0) < 3);
    for (const variant of new Set(acts.map(variantOf))) played.set(variant, (played.get(variant) ?? 0) + 1);
    if (acts.length > 0) await play({ settings, acts }, { theorems: [], wrapCore });
  }
  expect([...missing]).toEqual([]);
}, 120_000);

test('the model of operations has a step for each operation and each call of the control socket that writes', () => {
  const operations = [...operationsByName].flatMap(([name, { audit, writes }]) =>
    audit !== undefined || writes === true ? name : [],
  );
  const calls = Object.keys(accountsAt('')).filter((name) => !['list', 'listDisabled', 'lacking'].includes(name));
  expect(Object.keys(steps).sort()).toEqual([...operations, ...calls.map((name) => `control.${name}`)].sort());
});
