/** What the core does for common work, counted: the same on every machine. A count that grows by a tenth is a cost that
 *  somebody has added, and is to be justified where it is pinned. Not here: time (test/bench). @module */
import { expect, test } from 'vitest';
import type { Core } from '../../../src/core/server.ts';
import { room } from '../../../src/inspector/play/buttons.ts';
import { PlayServer } from '../../../src/inspector/play/server.ts';
import type { Act } from '../../../src/inspector/play/acts.ts';
import { memoryStore } from '../../../src/stores/memory/memory.ts';

interface Counts {
  inputs: number;
  effects: number;
  transitions: number;
  requests: number;
}

/** Plays what is before, and counts what an act costs. */
async function cost(before: readonly Act[], ...acts: readonly Act[]): Promise<Counts> {
  const counts: Counts = { inputs: 0, effects: 0, transitions: 0, requests: 0 };
  const counted = (core: Core): Core => {
    core.observe({ onTransition: () => void (counts.transitions += 1) });
    return {
      ...core,
      step(input, at) {
        const effects = core.step(input, at);
        counts.inputs += 1;
        counts.effects += effects.length;
        counts.requests += effects.filter(({ type }) => type === 'store').length;
        return effects;
      },
    };
  };
  const server = new PlayServer(memoryStore(), 0, counted);
  for (const act of before) await server.act(act);
  Object.assign(counts, { inputs: 0, effects: 0, transitions: 0, requests: 0 });
  for (const act of acts) await server.act(act);
  return counts;
}

const connect = (who: string, mayReturn = false): Act => ({ do: 'connect', who, mayReturn });
const say = (who: string, xml: string): Act => ({ do: 'send', who, xml });
const people = Array.from({ length: 10 }, (_, n) => `friend${n}/home`);
const [juliet, romeo] = ['juliet/balcony', 'romeo/orchard'];
const both = [connect(juliet), say(juliet, '<presence/>'), connect(romeo), say(romeo, '<presence/>')];
const message = say(juliet, '<message to="romeo@localhost" type="chat"><body>hello</body></message>');
const friends = people.flatMap((who) => {
  const [name = ''] = who.split('/');
  return [
    connect(who),
    say(who, '<presence/>'),
    say(who, '<presence to="juliet@localhost" type="subscribe"/>'),
    say(juliet, `<presence to="${name}@localhost" type="subscribed"/>`),
  ];
});

test.each<readonly [string, Counts, readonly Act[], Act]>([
  // The client is silent, so the wait for its next element runs out. The second request loads the ledger.
  ['a login', { inputs: 9, effects: 16, transitions: 9, requests: 2 }, [], connect(juliet)],
  // This driver confirms nothing by itself, so a request asks for its count. One timer delays the ledger's save.
  ['a message to somebody who is there', { inputs: 2, effects: 3, transitions: 2, requests: 1 }, both, message],
  [
    'an acknowledged message',
    // The request for its acknowledgement and the answer are included. Without an archive, the text is saved at once.
    { inputs: 4, effects: 7, transitions: 8, requests: 1 },
    [connect(juliet, true), connect(romeo, true), say(romeo, '<presence/>')],
    message,
  ],
  [
    'a message to somebody who is away',
    { inputs: 2, effects: 1, transitions: 0, requests: 1 },
    [...both, { do: 'close', who: romeo }],
    message,
  ],
  [
    'presence for ten contacts',
    { inputs: 1, effects: 11, transitions: 2, requests: 0 },
    [connect(juliet), say(juliet, '<presence/>'), ...friends],
    say(juliet, '<presence><show>away</show></presence>'),
  ],
  [
    'a message in a room of ten',
    { inputs: 1, effects: 10, transitions: 0, requests: 0 },
    people.flatMap((who) => [connect(who), { do: 'enter', who } as const]),
    say(people[0] ?? '', `<message to="${room}" type="groupchat"><body>hello</body></message>`),
  ],
])('cost: %s', async (_, pinned, before, act) => {
  const counts = await cost(before, act);
  for (const [what, count] of Object.entries(counts))
    expect.soft(count, what).toBeLessThanOrEqual(Math.floor(pinned[what as keyof Counts] * 1.1));
});
