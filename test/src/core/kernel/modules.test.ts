/** How modules are joined, and the state that they keep. @module */
import { expect, test } from 'vitest';
import { joinModules } from '../../../../src/core/kernel/modules.ts';
import { perCore } from '../../../../src/core/kernel/per-core.ts';

test('every module hears an event, in the order of the list', () => {
  const heard: string[] = [];
  const module = (name: string) => ({ on: { accountRemoved: (jid: string) => void heard.push(`${name} ${jid}`) } });
  joinModules([module('first'), {}, module('second'), module('third')]).accountRemoved?.('a@b' as never);
  expect(heard).toEqual(['first a@b', 'second a@b', 'third a@b']);
});

test('what no module hears or answers is absent', () => {
  expect(Object.keys(joinModules([{ answers: { isToldAfterCrash: () => true } }]))).toEqual(['isToldAfterCrash']);
});

test('a second module that answers a question is refused', () => {
  const module = { answers: { isToldAfterCrash: () => true } };
  expect(() => joinModules([module, module])).toThrow('one module answers isToldAfterCrash');
});

test('each core has its own state, which is made once, also if it is undefined', () => {
  const [one, other, made] = [{}, {}, [] as object[]];
  const stateOf = perCore((core) => void made.push(core));
  for (const core of [one, other, one, other]) stateOf(core);
  expect(made.length).toBe(2);
  expect(made[1]).toBe(other);
});
