/** A client gets each stored message, and only once, also where the store is full or refuses to remove. Spec: XEP-0160
 *  §2, XEP-0280 §6. @module */
import { afterEach, expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';

let world: InProcess;
afterEach(() => world.dispose());

/** @returns what has Romeo write to Juliet */
async function begin(options: ConstructorParameters<typeof InProcess>[0]): Promise<(id: string) => Promise<void>> {
  world = new InProcess(options);
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const romeo = await world.connect('romeo', 'orchard');
  return (id) => {
    romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`);
    return world.settle();
  };
}

test('the next page follows although the store refuses to remove one', async () => {
  const store = memoryStore();
  const say = await begin({
    config: { asideTime: 0, pageLength: 1 },
    store: {
      perform: (request) => (request.op === 'inbox.save' ? Promise.reject(new Error('full')) : store.perform(request)),
      close: () => store.close(),
    },
  });
  for (const id of ['first', 'second']) await say(id);
  const juliet = await world.connect('juliet', 'balcony');
  juliet.send('<presence/>');
  expect(await heard(juliet)).toEqual(['first', 'second']);
});

test('a client that opts in is spared what it has had a copy of, however much is set aside before that', async () => {
  const say = await begin({ config: { archive: {}, offlineLimit: 1 } });
  const script = await world.connect('juliet', 'script');
  await say('aside');
  script.send('<presence><priority>-1</priority></presence>');
  const desk = await world.connect('juliet', 'desk');
  desk.send(`<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
  desk.send('<presence><priority>-1</priority></presence>');
  await world.settle();
  await say('copied');
  expect(await heard(desk)).toHaveLength(1);
  desk.send('<presence/>');
  expect(await heard(desk)).toEqual(['aside']);
});
