/** The rows and columns of states. Not here: whether pictures keep them (test/src/inspector/page). @module */
import { expect, test } from 'vitest';
import { sheets } from '../../../src/inspector/data/sheets.ts';
import { placesOf } from '../../../src/machine-formats/diagram/places.ts';

test.each([...sheets])(
  '%s begins with its initial state, and a new state moves no others past each other',
  (name, sheet) => {
    const states = sheet.states.filter(({ path }) => !path.includes('.'));
    const orderOf = (edited: Parameters<typeof placesOf>[1]) =>
      [...placesOf(name, edited)].map(([path, { column }]) => ({
        column,
        ...edited.find((each) => each.path === path),
      }));
    for (let index = 0; index <= states.length; index += 1) {
      const added = { path: 'added', isInitial: false, isFinal: false };
      const order = orderOf([...states.slice(0, index), added, ...states.slice(index)]);
      expect(order.filter(({ path }) => path !== 'added')).toEqual(orderOf(states));
      expect(order.map(({ isInitial, isFinal }) => (isInitial ? 'i' : isFinal ? 'f' : 's')).join('')).toMatch(
        /^is+f*$/,
      );
    }
  },
);

test('a state that becomes initial moves to the top', () => {
  const states = sheets.get('route')!.states.map((state) => ({ ...state, isInitial: state.path === 'retired' }));
  expect([...placesOf('route', states).keys()]).toEqual(['retired', 'open', 'detached', 'draining', 'closed']);
});
