/** Messages for a client whose socket is at another node than its home, and dies. Spec: DESIGN D7, RFC 6120 §10.1.
 *  @module */
import { expect, test } from 'vitest';
import { Clustered } from '../../../support/world/clustered.ts';
import { bodiesIn, say } from './people.ts';

async function begin() {
  const world = new Clustered();
  for (const name of ['juliet', 'romeo']) await world.account(name);
  const home = world.nodeOf('juliet@localhost');
  const edge = [...world.nodes.keys()].find((name) => name !== home && name !== world.nodeOf('romeo@localhost'));
  world.edge = edge;
  const phone = await world.connect('juliet', 'phone');
  await say(phone, '<presence/>');
  world.edge = world.nodeOf('romeo@localhost');
  const romeo = await world.connect('romeo', 'orchard');
  /** @returns what the edge has been given to write */
  const chat = async (body: string) => {
    const start = world.effects.length;
    await say(romeo, `<message to="juliet@localhost/phone" type="chat"><body>${body}</body></message>`);
    return world.effects.slice(start).filter((effect) => effect.type === 'send');
  };
  const atNextLogin = async () => bodiesIn(await say(await world.connect('juliet', 'phone'), '<presence/>'));
  const stall = () => void (world.isLost = (from, to) => from === home && to === edge);
  return { world, phone, chat, atNextLogin, stall, edge: edge ?? '' };
}

test('what has not left the edge, what was on its way there and what comes meanwhile all arrive, in order', async () => {
  const { world, phone, chat, atNextLogin, stall } = await begin();
  world.isOutputStuck = true;
  const written = await chat('1');
  stall();
  expect(await chat('2')).toEqual([]);
  world.feed({ type: 'stream.unsent', stream: written[0]?.stream ?? '', stanzas: written.map(({ xml }) => xml) });
  phone.drop();
  await chat('3');
  [world.isLost, world.isOutputStuck] = [() => false, false];
  await world.fireAll('links', 4);
  expect(await atNextLogin()).toEqual(['1', '2', '3']);
});

test('they arrive too when the edge dies before it has returned them', async () => {
  const { world, phone, chat, atNextLogin, stall, edge } = await begin();
  stall();
  await chat('1');
  phone.drop();
  await chat('2');
  await world.kill(edge);
  expect(await atNextLogin()).toEqual(['1', '2']);
});

test('what the socket of a replaced session gives back arrives', async () => {
  const { world, chat } = await begin();
  world.isOutputStuck = true;
  const written = await chat('1');
  world.isOutputStuck = false;
  const stream = written[0]?.stream ?? '';
  world.stuckStreams.add(stream);
  const again = await world.connect('juliet', 'phone');
  world.feed({ type: 'stream.unsent', stream, stanzas: written.map(({ xml }) => xml) });
  world.lose(stream);
  expect(bodiesIn(await say(again, '<presence/>'))).toEqual(['1']);
});

test.each([
  ['arrives', ''],
  ['is left to the session, if the client acknowledges', '<enable xmlns="urn:xmpp:sm:3"/>'],
])('what a socket gives back after its home has moved %s', async (_what, first) => {
  const { world, phone, chat, atNextLogin, edge } = await begin();
  await say(phone, first);
  const written = await chat('1');
  const stream = written[0]?.stream ?? '';
  world.isLingering = true;
  await world.move(world.shardOf('juliet@localhost'), edge);
  world.feed({ type: 'stream.unsent', stream, stanzas: written.map(({ xml }) => xml) });
  world.feed({ type: 'stream.lost', stream });
  await world.settle();
  expect(await atNextLogin()).toEqual(['1']);
});

test('a home does not move while the last copy of a message is a carbon in a socket', async () => {
  const { world, chat, atNextLogin, edge } = await begin();
  world.edge = edge;
  const desktop = await world.connect('juliet', 'desktop');
  await say(desktop, '<iq id="c" type="set"><enable xmlns="urn:xmpp:carbons:2"/></iq><presence/>');
  world.isOutputStuck = true;
  const [message, carbon] = await chat('1');
  world.isOutputStuck = false;
  const giveBack = async ({ stream, xml } = { stream: '', xml: '' }) => {
    world.feed({ type: 'stream.unsent', stream, stanzas: [xml] });
    world.feed({ type: 'stream.lost', stream });
    await world.settle();
  };
  expect(carbon?.xml).toContain('carbons');
  world.stuckStreams.add(carbon?.stream ?? '');
  await giveBack(message);
  world.isLingering = true;
  const shard = world.shardOf('juliet@localhost');
  await expect(world.move(shard, edge)).rejects.toThrow('does not close');
  await giveBack(carbon);
  await world.move(shard, edge);
  expect(await atNextLogin()).toEqual(['1']);
});
