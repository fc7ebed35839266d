/** The next account of a name is not the author of what the removed one has written. Not here: restarts and homes
 *  (properties/models/authority/removal.ts). @module */
import { expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { options, pubsub } from '../../src/core/modules/pubsub/asking.ts';
import { joining, until } from '../../src/embedded/embedded.ts';
import type { Connection } from '../../support/world/connection.ts';
import { correction, retraction, say, withBackend, withWebhooks } from './backend.ts';

const hall = 'hall@rooms.localhost';
const from = 'romeo';

/** Romeo writes `former` with the id `m`, and is removed. */
async function succession(to: string) {
  const started = await withWebhooks();
  const { admin, rooms } = started.server;
  await rooms.create('hall');
  async function enter() {
    const client = await started.online(from);
    client.send(joining('hall', 'Romeo'));
    await until(client, '<subject');
    return client;
  }
  async function write(client: Connection, children: string, id: string) {
    await say(client, to, children, id);
    await rooms.describe('hall');
  }
  const history = async () =>
    (await admin.messages.history(to === hall ? { with: hall } : { account: 'juliet', with: from })).items;
  await write(await enter(), '<body>former</body>', 'm');
  const archiveId = (await history())[0]?.archiveId ?? '';
  await admin.accounts.remove({ account: from });
  const next = await enter();
  return { ...started, admin, archiveId, history, write: write.bind(null, next) };
}

const places = [hall, 'juliet@localhost'];

test.each(places)("its client's edits count only for its own messages to %s", async (to) => {
  const { archiveId, history, write, heard } = await succession(to);
  for (const name of ['m', archiveId]) await write(retraction(name), 'r');
  for (const name of ['m', archiveId]) await write(correction(name, 'forged'), `to ${name}`);
  await write(correction('to m', 'own'), 'c');
  const items = await history();
  const lines = items.map(({ body, original }) => [body, items.find((each) => each.archiveId === original)?.id]);
  expect(lines.map((line) => line.join(' ').trim()).sort()).toEqual(['forged', 'forged', 'former', 'own to m']);
  await expect.poll(() => heard.filter((each) => 'original' in each).map(({ body }) => body)).toEqual(['own']);
});

test.each(places)("a backend can only erase the removed account's message to %s", async (to) => {
  const { admin, archiveId, history, write } = await succession(to);
  for (const id of ['m', archiveId]) {
    await expect(admin.messages.correct({ from, to, id, body: 'forged' })).rejects.toThrow('removed account');
    await expect(admin.messages.retract({ from, to, id })).rejects.toThrow('removed account');
  }
  await write(correction('m', 'forged'), 'c');
  await admin.messages.retract({ from, to, id: 'c' });
  expect(JSON.stringify(await history())).toContain('former');
  for (const erased of [1, 0]) expect(await admin.messages.erase({ from, to, id: 'm' })).toEqual({ erased });
  expect(JSON.stringify(await history())).not.toContain('former');
  expect((await history()).filter(({ original }) => original === archiveId)).toHaveLength(1);
});

test("its client and its backend share an occupant id, which is not the removed account's", async () => {
  const { send, history, write } = await succession(hall);
  await write('<body>client</body>', 'c');
  await send({ from, to: hall, body: 'backend' });
  const ids = new Map((await history()).map(({ body, xml }) => [body, /<occupant-id[^>]+>/.exec(xml)?.[0]]));
  expect(ids.get('backend')).toBe(ids.get('client'));
  expect(new Set(ids.values()).size).toBe(2);
});

test("it changes only its own items at somebody else's node", async () => {
  const { server, online } = await withBackend();
  async function ask(client: Connection, request: string) {
    client.send(`<iq type="set" id="asked" to="juliet@localhost">${pubsub(request)}</iq>`);
    return (await until(client, 'asked')).getChild('error')?.getChild('forbidden', NS.stanzas)?.name ?? 'done';
  }
  const publish = (id: string) => `<publish node="n"><item id="${id}"><note xmlns="n"/></item></publish>`;
  const retract = (id: string) => `<retract node="n"><item id="${id}"/></retract>`;
  const form = options({ access_model: 'open', publish_model: 'open', max_items: '9' }, 'node_config');
  await ask(await online('juliet'), `<create node="n"/><configure>${form}</configure>`);
  await ask(await online(from), publish('former'));
  await server.accounts.remove(from);
  const [next, answers] = [await online(from), [] as string[]];
  for (const id of ['former', 'own']) answers.push(await ask(next, publish(id)), await ask(next, retract(id)));
  expect(answers).toEqual(['forbidden', 'forbidden', 'done', 'done']);
});
