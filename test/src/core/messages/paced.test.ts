/** Many unacknowledged messages are decided about again over many steps. Spec: XEP-0198 §5, DESIGN D7, D12. @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { defaultSizes } from '../../../../src/core/config/sizes.ts';
import { heard } from '../../../support/world/heard.ts';
import { InProcess, worldConfig } from '../../../support/world/in-process.ts';
import type { Client } from '../../../support/world/world.ts';

const SLICE = defaultSizes.releaseBatch;
const many = 10 * SLICE;
const ids = (count: number) => Array.from({ length: count }, (_, id) => String(id));
let world: InProcess;
let romeo: Client;
let stream: string;
/** The most fates that one step has had, and the most requests that were pending after one. */
let most: { fates: number; requests: number };

const say = (id: string) =>
  romeo.send(`<message id="${id}" to="juliet@localhost/phone" type="chat"><body>${id}</body></message>`);

beforeEach(async () => {
  world = new InProcess({ config: { ...worldConfig, offlineLimit: 2 * many } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  const phone = await world.connect('juliet', 'phone');
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '';
  ids(many).forEach(say);
  await world.settle();
  most = { fates: 0, requests: 0 };
  let fates = 0;
  const { core } = world;
  const step = core.step.bind(core);
  core.observe({ onFate: () => void (fates += 1) });
  core.step = (input, at) => {
    fates = 0;
    const effects = step(input, at);
    most = { fates: Math.max(most.fates, fates), requests: Math.max(most.requests, core.census().requests) };
    return effects;
  };
});
afterEach(() => world.dispose());

test('they are stored a slice at a time, before a later message of their sender', async () => {
  world.feed({ type: 'stream.lost', stream });
  say(String(many));
  await world.settle();
  expect(most.requests).toBeGreaterThanOrEqual(SLICE);
  expect(most.requests).toBeLessThan(2 * SLICE);
  expect(world.core.census()).toMatchObject({ held: 0, requests: 0, accounts: 1 });
  const desktop = await world.connect('juliet', 'desktop');
  desktop.send('<presence/>');
  expect(await heard(desktop)).toEqual(ids(many + 1));
});

test('another client gets them a slice at a time, and their sender is read from again', async () => {
  const desktop = await world.connect('juliet', 'desktop');
  world.feed({ type: 'stream.ended', stream });
  say(String(many));
  await world.settle();
  say(String(many + 1));
  expect(await heard(desktop)).toEqual(ids(many + 2));
  // The later message follows the last slice in its step.
  expect(most.fates).toBe(SLICE + 1);
});

test('a stop waits for them: a request to the store is pending until the last is stored', async () => {
  world.feed({ type: 'server.stopping' });
  expect(world.core.census()).toMatchObject({ held: many - SLICE, requests: SLICE + 1 });
  await world.settle();
  expect(world.core.census().held).toBe(0);
});

test('of those that a client without presence has had, the store is asked only for as many as it keeps', async () => {
  const limit = SLICE + 20;
  await world.dispose();
  world = new InProcess({ config: { archive: {}, offlineLimit: limit } });
  for (const name of ['juliet', 'romeo']) await world.account(name);
  romeo = await world.connect('romeo', 'orchard');
  const [phone, bot] = [await world.connect('juliet', 'phone'), await world.connect('juliet', 'bot')];
  phone.send('<enable xmlns="urn:xmpp:sm:3"/>');
  const all = ids(3 * limit);
  for (const id of all) romeo.send(`<message id="${id}" to="juliet@localhost" type="chat"><body>.</body></message>`);
  expect(await heard(bot)).toEqual(all);
  stream = world.core.standing().find(({ jid }) => jid === 'juliet@localhost/phone')?.stream ?? '';
  world.feed({ type: 'stream.lost', stream });
  expect(world.core.census().requests).toBe(limit);
  await world.settle();
  const desktop = await world.connect('juliet', 'desktop');
  desktop.send('<presence/>');
  expect(await heard(desktop)).toEqual(all.slice(-limit));
});
