/** A value or a text can't pass for a part of the start tag. @module */
import { expect, test } from 'vitest';
import { elementFromOf, elementNameOf, elementTypeOf } from '../../../../src/core/xml/start-tag.ts';

test.each([
  ['<presence id="1" type="unavailable"/>', 'presence', 'unavailable'],
  [`<presence xmlns='jabber:client' type="unavailable"/>`, 'presence', 'unavailable'],
  [`<presence id=" type='unavailable'"/>`, 'presence', undefined],
  ['<message><body> type="error"</body><x type="form"/></message>', 'message', undefined],
  ['</stream:stream>', '', undefined],
])('%s', (xml, name, type) => {
  expect([elementNameOf(xml), elementTypeOf(xml)]).toEqual([name, type]);
});

test('the sender is read from the start tag alone', () => {
  expect(elementFromOf(`<presence id=" from='tybalt'" from="romeo@example.org/o'clock"/>`)).toBe(
    "romeo@example.org/o'clock",
  );
  expect(elementFromOf('<message><forwarded from="tybalt"/></message>')).toBeUndefined();
});
