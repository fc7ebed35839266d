/** Two ends of one stream that acknowledge each other's stanzas, and the wrong ones that must be refuted. Checked up to
 *  the bounds of each scope, not beyond them; `npm run explore` has the larger ones. @module */
import { describe, expect, test } from 'vitest';
import { endsCheck } from '../../../properties/checker/ends/check.ts';
import { Ends, endsStatements } from '../../../properties/checker/ends/ends.ts';
import { wrongEnds } from '../../../properties/checker/ends/wrong-ends.ts';
import { explore } from '../../../properties/checker/explore.ts';
import { lostWitnesses, witnessesOf } from '../../../properties/checker/witnesses.ts';

const scopes = endsCheck.scopes.filter(({ run }) => run === 'test');

describe('two ends of a stream (XEP-0198 §4, §5)', () => {
  test.each(scopes)('$name: nothing is broken, and each witness occurs ($bounds)', ({ name, system }) => {
    const explored = system();
    const { broken, isComplete } = explore(explored);
    expect([...broken]).toEqual([]);
    expect(lostWitnesses(endsCheck.name, name, witnessesOf(explored))).toBeUndefined();
    expect(isComplete).toBe(true);
  });

  test('what the statements are about happens, so none holds for want of it', () => {
    const ends = new Ends({ modulus: 4, unacknowledged: [2, 0], answersEarly: true });
    explore(ends);
    expect([...ends.seen.keys()].sort()).toEqual([
      'answered early',
      'counts begin anew',
      'dealt out',
      'handled without a stream',
      'sent again',
      'thrown away',
    ]);
  });

  test('no two moves out of one state have the same label', () => {
    const ends = new Ends({ modulus: 4, unacknowledged: [1, 1], answersEarly: true });
    explore(ends, {
      limit: 2_000,
      visit: (state) => {
        const labels: string[] = [];
        ends.moves(state, ({ label }) => labels.push(label));
        if (new Set(labels).size < labels.length) throw new Error(labels.join(', '));
      },
    });
  });
});

describe('wrong ends', () => {
  test.each(wrongEnds)('$name: $about', ({ wrong, scope, refutes }) => {
    const { broken } = explore(new Ends(scope, undefined, wrong), { limit: 20_000 });
    expect(Object.fromEntries([...broken].map(([name, way]) => [name, way.length]))).toEqual(refutes);
  });

  test('every statement refutes one', () => {
    const refuted = new Set(wrongEnds.flatMap(({ refutes }) => Object.keys(refutes)));
    expect(Object.keys(endsStatements).filter((name) => !refuted.has(name))).toEqual([]);
  });
});
