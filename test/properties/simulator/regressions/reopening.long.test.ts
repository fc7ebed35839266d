/** Lines that die under a client without acknowledgements, as written histories. Spec: DESIGN D33. @module */
import { expect, test } from 'vitest';
import type { Act } from '../../../../properties/simulator/generator/acts.ts';
import { JULIET, JULIET_DESK, ROMEO, faultOf } from '../written-history.ts';

const then = 'rest';
const chat = { do: 'message', by: ROMEO, to: JULIET, isFull: false, type: 'chat', content: 'text', then } as const;

test('what a reset takes back goes to another client before what the socket gives back (THEOREMS T4)', async () => {
  const acts: Act[] = [
    { do: 'presence', by: JULIET_DESK, priority: 0, then },
    { do: 'login', by: ROMEO, then },
    { do: 'presence', by: JULIET, priority: 0, then },
    { do: 'read', by: JULIET, speed: 'stopped', then },
    { do: 'burst', by: ROMEO, to: JULIET, isFull: true, count: 20, then },
    { do: 'cut', by: JULIET, how: 'reset', then },
  ];
  expect(await faultOf({ seed: 1 }, {}, acts)).toBeUndefined();
});

test('a message that a reset takes back from a login has one fate (THEOREMS T3)', async () => {
  const acts: Act[] = [
    { do: 'login', by: ROMEO, then },
    { do: 'login', by: JULIET, then },
    chat,
    { do: 'cut', by: JULIET, how: 'reset', then },
  ];
  expect(await faultOf({ seed: 1 }, { [JULIET]: { roster: true } }, acts)).toBeUndefined();
});

test('a client that is given up as silent finds its goodbyes before the closing tag (THEOREMS T2)', async () => {
  const acts: Act[] = [
    { do: 'login', by: ROMEO, then },
    { do: 'join', by: JULIET, room: 0, nick: 'own', then },
    { do: 'read', by: JULIET, speed: 'stopped', then },
    { ...chat, then: 130 },
  ];
  expect(await faultOf({ seed: 1 }, { [JULIET]: { presence: 0 } }, acts)).toBeUndefined();
});
