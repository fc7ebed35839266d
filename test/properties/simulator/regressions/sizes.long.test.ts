/** Faults that small pages and batches have shown, as written histories. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { JULIET, NURSE, ROMEO, faultOf } from '../written-history.ts';

test.each([
  ['shorter', { pageLength: 1 }],
  ['longer', { pageLength: 20_000, clientWindow: 2 }],
])('pages that are %s than the window follow each other without the delay of acknowledgements', async (_, sizes) => {
  const acts: Act[] = [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 8, then: 'rest' },
    { do: 'login', by: JULIET, then: 'rest' },
    { do: 'message', by: NURSE, to: JULIET, isFull: false, type: 'chat', content: 'text', then: 'rest' },
  ];
  const phone = { management: 'resumption', push: true } as const;
  expect(await faultOf({ seed: 1, sizes }, { [JULIET]: phone }, acts)).toBeUndefined();
});
