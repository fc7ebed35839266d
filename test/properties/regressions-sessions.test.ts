/** Reduced histories about sessions, presence and rooms, in which the server once broke a theorem. @module */
import { expect, test } from 'vitest';
import { faultOf, JULIET, ROMEO } from './written-history.ts';

test('a client whose line dies behind a backlog that filled its socket is given up (RFC 6120 §4.6.1)', async () => {
  const fault = await faultOf({ seed: 644427958 }, { [JULIET]: { presence: 0 } }, [
    { do: 'burst', by: ROMEO, to: JULIET, isFull: false, count: 48, then: 'rest' },
    { do: 'read', by: JULIET, speed: 'full', then: 'rest' },
    { do: 'cut', by: JULIET, how: 'silence', step: 4, isAtStore: false, then: 130 },
    { do: 'login', by: JULIET, then: 'rest' },
  ]);
  expect(fault).toBeUndefined();
});
