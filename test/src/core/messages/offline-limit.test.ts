/** A message over the offline limit is delivered, or bounced and not archived for its recipient (DESIGN D15).
 *  @module */
import { afterEach, expect, test } from 'vitest';
import type { Store } from '../../../../src/core/store/store.ts';
import type { Fate } from '../../../../src/core/kernel/observer.ts';
import { parseBare } from '../../../../src/core/stanzas/jid.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess } from '../../../support/world/in-process.ts';

let world: InProcess;
let fates: Fate[];
afterEach(() => world.dispose());

async function begin(store = memoryStore()) {
  world = new InProcess({ config: { archive: {}, offlineLimit: 2 }, store });
  fates = [];
  world.core.observe({ onFate: (fate) => void (fate.type === 'chat' && fates.push(fate)) });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  return world.connect('romeo', 'orchard');
}

const ids = ['1', '2', '3', '4'];
const chats = (some = ids) =>
  some.map((id) => `<message id="${id}" to="juliet@localhost" type="chat"><body>${id}</body></message>`).join('');

async function archiveOf(name: string) {
  const query = { owner: parseBare(`${name}@localhost`)!, isLast: false, limit: 99, maxLength: 99_999 };
  const page = await (world.store as Store).perform({ op: 'archive.read', ...query });
  return page?.messages.map(({ xml }) => /<body>(.*)<\/body>/.exec(xml)?.[1]);
}

async function logIn() {
  const juliet = await world.connect('juliet', 'chamber');
  juliet.send('<presence/>');
  return heard(juliet);
}

test('a message over the limit is bounced, and only the archive of its sender has it', async () => {
  const romeo = await begin();
  romeo.send(chats());
  expect(await heard(romeo)).toEqual(['3', '4']);
  expect(fates.map(({ fate }) => fate)).toEqual(['stored', 'stored', 'bounced', 'bounced']);
  expect([await logIn(), await archiveOf('juliet'), await archiveOf('romeo')]).toEqual([['1', '2'], ['1', '2'], ids]);
});

test('archived messages that a client has not acknowledged wait beyond the limit', async () => {
  const romeo = await begin();
  const phone = await world.connect('juliet', 'phone');
  phone.send('<enable xmlns="urn:xmpp:sm:3"/><presence/>');
  romeo.send(chats());
  await world.settle();
  phone.drop();
  expect([await heard(romeo), await logIn()]).toEqual([[], ids]);
});

test('a message whose sender is blocked while it waits is not said to be stored', async () => {
  const romeo = await begin();
  const phone = await world.connect('juliet', 'phone');
  const stream = world.core.standing().find(({ jid }) => jid === phone.jid)?.stream ?? '';
  world.feed({ type: 'stream.congested', stream });
  romeo.send(chats(['1']));
  await world.settle();
  phone.send('<iq id="b" type="set"><block xmlns="urn:xmpp:blocking"><item jid="romeo@localhost"/></block></iq>');
  await world.settle();
  world.feed({ type: 'stream.relieved', stream });
  expect(await heard(phone)).toEqual([]);
  expect(fates).toMatchObject([{ fate: 'dropped', rule: expect.stringContaining('XEP-0191') }]);
});
