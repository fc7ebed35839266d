/** Stored messages of a client that doesn't acknowledge, and whose last output is never confirmed, as over BOSH. Spec:
 *  DESIGN D20. @module */
import { expect, test } from 'vitest';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { InProcess } from '../../../support/world/in-process.ts';

test.each([
  ['before its presence', 0],
  ['after its presence', 0],
  ['after its closing tag', 0],
  ['never', 1],
])('a page that a transport confirms %s leaves %i in the store at the logout', async (when, left) => {
  const world = new InProcess({
    around: (core) => ({
      ...core,
      step: (input, at) => core.step(input.type === 'stream.opened' ? { ...input, confirms: true } : input, at),
    }),
  });
  const confirm = (): void => world.feed({ type: 'stream.confirmed', stream: 's2', sequence: 1 });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  (await world.connect('romeo', 'orchard')).send('<message to="juliet@localhost" id="m"><body>hi</body></message>');
  const juliet = await world.connect('juliet', 'web');
  world.isOutputStuck = true;
  for (const timer of [...world.timers.keys()].filter((name) => name.startsWith('wait '))) world.fire(timer);
  expect(await juliet.next()).toMatchObject({ attrs: { id: 'm' } });
  if (when === 'before its presence') confirm();
  juliet.send('<presence/>');
  await world.settle();
  if (when === 'after its presence') confirm();
  if (when === 'after its closing tag') {
    world.feed({ type: 'stream.ended', stream: 's2' });
    confirm();
  } else juliet.close();
  await world.pass(1_000);
  const account = 'juliet@localhost' as BareJid;
  expect((await world.store.perform({ op: 'offline.read', account, maxBytes: 10_000 })).messages).toHaveLength(left);
  await world.dispose();
});
