/** A saved session keeps its visits. One that 0.4.0 has saved ends, and its rooms are told. @module */
import { expect, test } from 'vitest';
import { HANDOFF_KEY } from '../../src/core/store/shards.ts';
import released from './data-b6b4fd04/visits.json' with { type: 'json' };
import { Restarting, enter, goodbye, leave, lost, stopWithVisits, welcome } from './restarting.ts';
import type { Saved } from './restarting.ts';

async function resumed(from: Saved): Promise<Restarting> {
  const server = new Restarting();
  await server.start(from);
  return server;
}

const saved = await stopWithVisits();

test('a session of 0.4.0 ends, and leaves its rooms', async () => {
  const left = ['former unavailable', 'leaving unavailable', 'present unavailable'];
  expect((await resumed(released)).toRooms.toSorted()).toEqual(left);
});

test('the route of a saved session waits for its present and its left room, and speaks for the unasked', async () => {
  const server = await resumed(saved);
  expect(await server.talk('</stream:stream>', goodbye('present'))).toEqual(['present unavailable 110']);
  const last = ['leaving unavailable 110', 'unrequested unavailable 110 333', 'closed'];
  expect(await server.talk('', goodbye('leaving'))).toEqual(last);
});

test('a leave that was on its way can still be lost', async () => {
  expect(await (await resumed(saved)).talk('', lost('leaving'))).toEqual(['leaving unavailable 110 333']);
});

test('the goodbye to its former session settles nothing', async () => {
  const server = await resumed(saved);
  await server.talk(enter('former'), goodbye('present') + goodbye('leaving') + goodbye('unrequested'));
  expect(await server.talk('</stream:stream>', goodbye('former'))).toEqual(['former unavailable 110']);
  expect((await server.talk('', welcome('former') + goodbye('former'))).at(-1)).toBe('closed');
});

test('a session remembers over a restart that the server has spoken for a room', async () => {
  const before = new Restarting();
  await before.start();
  await before.logIn();
  await before.talk(enter('garden') + enter('crypt'), welcome('garden') + welcome('crypt'));
  expect(await before.talk(leave('garden'), lost('garden'))).toEqual(['garden unavailable 110 333']);
  const { notes, ...client } = await before.stop();
  // The leave would be sent again, and its answer would end the visit anew.
  const server = await resumed({ ...client, notes: notes.filter(({ key }) => key === HANDOFF_KEY) });
  expect(await server.talk('', goodbye('garden') + goodbye('crypt'))).toEqual(['crypt unavailable 110']);
});
