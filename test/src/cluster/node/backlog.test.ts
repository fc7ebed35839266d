/** The limit on what one bare JID has at the store, when other homes send to it. Spec: RFC 6120 §10.1. @module */
import { expect, test } from 'vitest';
import { apart, bodiesIn, say } from './people.ts';

test('a slow store gets at most backlogLimit messages for an account; senders pause and none is lost', async () => {
  const { world, juliet, romeo, nurse } = await apart({ config: { backlogLimit: 4 } });
  romeo.drop();
  await world.settle();
  const start = world.effects.length;
  const effects = () => world.effects.slice(start);
  const streamsWith = (type: 'pause' | 'resume') =>
    new Set(effects().flatMap((effect) => (effect.type === type ? effect.stream : [])));
  const bodiesOf = (name: string) => Array.from({ length: 12 }, (_, index) => `${name} ${index}`);
  const toRomeo = (body: string) => `<message to="romeo@localhost" type="chat"><body>${body}</body></message>`;

  world.isStoreHeld = true;
  juliet.send(bodiesOf('juliet').map(toRomeo).join(''));
  nurse.send(bodiesOf('nurse').map(toRomeo).join(''));
  await world.settle();
  const appends = effects().filter((effect) => effect.type === 'store' && effect.operation.op === 'offline.append');
  expect(appends.length).toBe(4);
  expect([streamsWith('pause').size, streamsWith('resume').size]).toEqual([2, 0]);

  await world.releaseStore();
  expect(streamsWith('resume')).toEqual(streamsWith('pause'));
  const bodies = bodiesIn(await say(await world.connect('romeo', 'orchard'), '<presence/>'));
  for (const name of ['juliet', 'nurse']) {
    expect(bodies.filter((body) => body.startsWith(name))).toEqual(bodiesOf(name));
  }
});
