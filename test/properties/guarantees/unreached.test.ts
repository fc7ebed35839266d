/** The reasons of unreached.ts name lines of the server, so an edit can outdate them. This test needs no run of the
 *  guarantees, and so tells at once. @module */
import { expect, test } from 'vitest';
import { placesIn } from './places.ts';
import { standsFor, unreached } from './unreached.ts';

test('each reason is about a place that exists', () => {
  const [entries, places] = [Object.values(unreached).flat(), placesIn([])];
  expect(entries.filter((entry) => !places.some((place) => standsFor(entry, place)))).toEqual([]);
});
