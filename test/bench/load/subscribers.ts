/** Fan-out to a room's subscribers (MUC/Sub): one speaks, all are told, and nobody is in the room. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import { fanOut } from './fan-out.ts';
import { localparts, OCCUPANTS } from './job.ts';
import type { Job, Measure } from './job.ts';
import { Measurement } from './measurement.ts';
import { atRest } from './process.ts';
import { assertArchived, enter, persistent, roomsOf, unlock } from './room.ts';
import { numbered } from './sequence.ts';
import { closeAll, inParallel, login, online, quiet } from './sessions.ts';

async function subscribe(client: Client, room: string, index: number): Promise<void> {
  const node = "<event node='urn:xmpp:mucsub:nodes:messages'/>";
  client.onStanza = () => {};
  const answer = await client.iq(
    'set',
    `<subscribe xmlns='urn:xmpp:mucsub:0' nick='n${index}'>${node}</subscribe>`,
    room,
  );
  if (!/\stype=['"]result['"]/.test(answer)) throw new Error(`no subscription: ${answer}`);
}

/** Measures deliveries of events to connected subscribers.
 *  @param prefix of their accounts: `user` sends presence, and `mute` none, so the store keeps its events too */
export async function subscribers(job: Job, prefix: 'user' | 'mute'): Promise<Measure> {
  const users = localparts(prefix, 0, job.size ?? OCCUPANTS);
  const clients = await (prefix === 'user' ? online(job, users) : inParallel(20, users, (user) => login(job, user)));
  const [owner] = clients;
  if (owner === undefined) throw new Error('a room needs an owner');
  const room = `subscribed${process.pid}@${roomsOf(job.domain)}`;
  enter(owner, room, 0);
  await quiet(clients);
  await unlock(job, owner, room, `${persistent}<field var='allow_subscription'><value>1</value></field>`);
  owner.send(`<presence to='${room}/n0' type='unavailable'/>`);
  for (const [index, client] of clients.entries()) await subscribe(client, room, index);
  await atRest(job.pid);
  await quiet(clients);
  const measurement = new Measurement(job.pid, job.seconds * 20_000);
  const message = (n: number): string =>
    `<message to='${room}' type='groupchat' id='g${n}'><body>${numbered(n)} ${'x'.repeat(60)}</body></message>`;
  fanOut(job, owner, clients, measurement, message);
  const measure = await measurement.done;
  await sleep(200);
  measurement.assertComplete();
  if (job.archive === true) await assertArchived(owner, room);
  await closeAll(clients);
  return measure;
}
