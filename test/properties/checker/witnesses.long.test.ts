/** An exploration must meet its witnesses, however many states it has. @module */
import { expect, test } from 'vitest';
import { checks } from '../../../properties/checker/checks.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { aloneChecks } from '../../../properties/checker/machines/checks.ts';
import { programmes } from '../../../properties/checker/schedules/programmes/all.ts';
import { lostWitnesses, requiredWitnesses, witnessesOf } from '../../../properties/checker/witnesses.ts';

test.each(['composed system', 'subscriptions', 'two ends of a stream', 'login alone'])(
  '%s: an exploration that gets nowhere breaks nothing, but loses witnesses',
  (check) => {
    const scope = checks.find(({ name }) => name === check)!.scopes[0]!;
    const lostWithin = (limit: number) => {
      const system = scope.system();
      expect(explore(system, { limit }).broken.size).toBe(0);
      return lostWitnesses(check, scope.name, witnessesOf(system));
    };
    expect(lostWithin(1)).toContain('no longer has a witness of "');
    expect(lostWithin(Infinity)).toBeUndefined();
  },
);

test('each programme and each machine has witnesses; npm run counts records them', () => {
  const recorded = Object.keys(requiredWitnesses);
  const names = [...programmes, ...aloneChecks.flatMap(({ scopes }) => scopes)].map(({ name }) => name);
  expect(names.filter((name) => !recorded.some((key) => key.endsWith(`: ${name}`)))).toEqual([]);
});
