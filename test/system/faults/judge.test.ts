/** The judge of the rounds of faults finds each thing that it looks for. @module */
import { expect, test } from 'vitest';
import { illusions, Judge } from './judge.ts';

type Entry = readonly [message: number, stanzaId: string];
type History = Record<'heard' | 'romeo' | 'juliet' | 'nurse', readonly Entry[]> & {
  readonly acknowledged: readonly number[];
};

const both: readonly Entry[] = [
  [1, 'a'],
  [2, 'b'],
];
const right: History = { acknowledged: [1, 2], heard: both, romeo: both, juliet: both, nurse: [] };

/** Romeo writes to Juliet twice. */
function verdictOn(history: History): readonly string[] {
  const judge = new Judge();
  const ids = ['', judge.written('romeo', 'juliet'), judge.written('romeo', 'juliet')];
  for (const message of history.acknowledged) judge.acknowledged(ids[message] ?? '');
  for (const [message, stanzaId] of history.heard) judge.heard('juliet', ids[message] ?? 'a rumour', stanzaId);
  for (const owner of ['romeo', 'juliet', 'nurse'] as const)
    for (const [message, stanzaId] of history[owner]) judge.archived(owner, ids[message] ?? '', stanzaId);
  return judge.verdict();
}

test('judge: a message may be heard again with its stanza-id', () => {
  expect(verdictOn({ ...right, heard: [...both, ...both] })).toEqual([]);
});

test.each<[string, Partial<History>]>([
  ['romeo-juliet-2 is not acknowledged', { acknowledged: [1] }],
  ['romeo-juliet-1 was acknowledged, and is not heard', { heard: [[2, 'b']] }],
  [
    'juliet reads message romeo-juliet-1 after message romeo-juliet-2, which was sent later',
    { heard: both.toReversed() },
  ],
  ['romeo-juliet-2 was heard again with another stanza-id', { heard: [...both, [2, 'c']] }],
  [
    'romeo-juliet-2 was heard with another stanza-id than the archive has',
    {
      heard: [
        [1, 'a'],
        [2, 'c'],
      ],
    },
  ],
  ['a rumour has reached juliet', { heard: [...both, [3, 'c']] }],
  ['romeo-juliet-2 is not in the archive of romeo', { romeo: [[1, 'a']] }],
  ['romeo-juliet-2 is not in the archive of juliet', { juliet: [[1, 'a']] }],
  ['romeo-juliet-2 is in the archive of romeo twice', { romeo: [...both, [2, 'c']] }],
  ['romeo-juliet-1 has strayed into the archive of nurse', { nurse: [[1, 'a']] }],
])('judge: finds that %s', (finding, wrong) => {
  expect(verdictOn({ ...right, ...wrong })).toEqual([finding]);
});

test('judge: finds a ghost, and somebody who is not seen', () => {
  expect(
    illusions([
      { name: 'romeo', addresses: ['romeo/1'], sees: new Set(['romeo/1', 'juliet/1']) },
      { name: 'juliet', addresses: ['juliet/2'], sees: new Set(['romeo/1', 'juliet/2']) },
    ]),
  ).toEqual(['romeo sees juliet/1, who is gone', 'romeo does not see juliet/2']);
});
