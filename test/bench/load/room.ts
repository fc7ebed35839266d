/** Fan-out in a room: one occupant speaks, and all are told, the speaker included (XEP-0045 §7.4). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import { fanOut } from './fan-out.ts';
import { CROWD, localparts, OCCUPANTS } from './job.ts';
import type { Job, Measure, Outcome } from './job.ts';
import { Measurement } from './measurement.ts';
import { slowestPing } from './ping.ts';
import { atRest } from './process.ts';
import { numbered } from './sequence.ts';
import { closeAll, online, quiet } from './sessions.ts';

/** In which a server is done with all of them. */
const VANISH_MS = 10_000;

/** The room's service, under this name on every server. */
export const roomsOf = (domain: string): string => `rooms.${domain}`;

/** Only a persistent room has an archive. */
export const persistent = "<field var='FORM_TYPE'><value>http://jabber.org/protocol/muc#roomconfig</value></field>"
  + "<field var='muc#roomconfig_persistentroom'><value>1</value></field>";

/** Accepts the configuration of a room that a client has just made (XEP-0045 §10.1.3). */
export async function unlock(job: Job, owner: Client, jid: string, fields?: string): Promise<void> {
  const form = `<x xmlns='jabber:x:data' type='submit'>${fields ?? (job.archive === true ? persistent : '')}</x>`;
  const answer = await owner.iq('set', `<query xmlns='http://jabber.org/protocol/muc#owner'>${form}</query>`, jid);
  if (!/\stype=['"]result['"]/.test(answer)) throw new Error(`the room stays locked: ${answer}`);
}

/** Everybody enters a new room, the one who made it first.
 *  @returns its address */
async function fill(job: Job, clients: readonly Client[]): Promise<string> {
  const [owner] = clients;
  if (owner === undefined) throw new Error('a room needs an owner');
  await quiet(clients);
  const jid = `bench${process.pid}@${roomsOf(job.domain)}`;
  owner.onStanza = () => {};
  enter(owner, jid, 0);
  await quiet([owner]);
  await unlock(job, owner, jid);
  for (const [index, client] of clients.entries()) {
    client.onStanza = () => {};
    if (index > 0) enter(client, jid, index);
  }
  await quiet(clients);
  // A server that gets little of its core falls silent amid telling everybody of everybody.
  await atRest(job.pid);
  await quiet(clients);
  return jid;
}

/** Measures deliveries of messages to all occupants. */
export async function room(job: Job): Promise<Measure> {
  const clients = await online(job, localparts('user', 0, job.size ?? OCCUPANTS));
  const jid = await fill(job, clients);
  const [owner] = clients;
  if (owner === undefined) throw new Error('a room needs an owner');
  const measurement = new Measurement(job.pid, job.seconds * 80_000);
  fanOut(job, owner, clients, measurement, (n) => `<message to='${jid}' type='groupchat' id='g${n}'><body>${numbered(n)} ${'x'.repeat(60)}</body></message>`);
  const measure = await measurement.done;
  await sleep(200);
  measurement.assertComplete();
  if (job.archive === true) await assertArchived(owner, jid);
  await closeAll(clients);
  return measure;
}

/** Throws unless a room's archive has a message. */
export async function assertArchived(owner: Client, jid: string): Promise<void> {
  owner.onBytes = undefined;
  owner.onStanza = () => {};
  const answer = await owner.iq('set', "<query xmlns='urn:xmpp:mam:2'><set xmlns='http://jabber.org/protocol/rsm'><max>1</max></set></query>", jid);
  if (!answer.includes('<last')) throw new Error(`the room has archived nothing: ${answer}`);
}

/** The occupants of a large room lose the network at once; somebody else asks the server for an answer meanwhile. */
export async function vanish(job: Job): Promise<Outcome> {
  const clients = await online(job, localparts('user', 0, CROWD + 1));
  const asking = clients.pop();
  if (asking === undefined) throw new Error('nobody is there to ask');
  await fill(job, clients);
  for (const client of clients) client.cut();
  const slowest = await slowestPing(asking, sleep(VANISH_MS));
  await asking.close();
  return { vanish: { value: slowest } };
}

/** Sends the presence with which a client enters a room. */
export function enter(client: Client, jid: string, index: number): void {
  client.send(`<presence to='${jid}/n${index}'><x xmlns='http://jabber.org/protocol/muc'/></presence>`);
}
