/** The rule of who sees a resource, where a judge knows only some of the facts. @module */
import { expect, test } from 'vitest';
import { sees } from '../../../properties/random/presence/sight.ts';

const shared = { isShown: true, isSubscribed: true, isListening: true, isWithdrawn: false, isBlocked: false };

test.each([
  ['a subscriber, whatever was directed', shared, true],
  ['one who was told directly', { isDirected: true, isBlocked: false }, true],
  ['a subscriber who may be blocked', { ...shared, isBlocked: undefined }, undefined],
  ['a stranger who may have been told', { isSubscribed: false }, undefined],
  ['a stranger', { isSubscribed: false, isDirected: false }, false],
  ['a subscriber from whom it has withdrawn', { ...shared, isWithdrawn: true, isDirected: false }, false],
  ['one who is blocked', { isDirected: true, isBlocked: true }, false],
])('%s', (_who, sight, expected) => {
  expect(sees(sight)).toBe(expected);
});
