/** The storm after a crash: all devices return at once, and each fetches its roster, sends its presence, enters its
 *  room and reads what is new in the archives. Meanwhile two quiet users chat. The server must be fresh. @module */
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../properties/random/world/random.ts';
import { Client } from './client.ts';
import { localparts, PEOPLE } from './job.ts';
import type { Job, Outcome, Restarted } from './job.ts';
import { measureOf } from './measurement.ts';
import { mutual } from './presence.ts';
import { atRest, clearDescendantCache, startWatch } from './process.ts';
import { quietUsers } from './quiet-users.ts';
import { PARTNERS, ROOM_SIZE } from './realistic.ts';
import { roomsOf, unlock } from './room.ts';
import { inParallel } from './sessions.ts';
import { TokenLogin } from './token-login.ts';

const CONCURRENT = 50;
/** A device whose attempt has failed tries again after up to this time. */
const RETRY_MS = 2_000;
const MOST_ATTEMPTS = 20;
/** Servers ask for acknowledgements, and note them, within this time. */
const SETTLE_MS = 3_000;
const MAM = 'urn:xmpp:mam:2';

interface Device {
  readonly index: number;
  readonly isDesktop: boolean;
  readonly credentials: TokenLogin;
  client: Client;
}

export async function storm(first: Job): Promise<Outcome> {
  const quiet = quietUsers();
  const devices = await gather(first);
  const since = await converse(first, devices);
  for (const { client } of devices) client.onLost = () => {};
  process.send?.('crash');
  const job = { ...first, ...((await once(process, 'message'))[0] as Restarted) };
  const began = performance.now();
  const read = startWatch(job.pid);
  await quiet.begin(job);
  const tokens = devices.filter(({ credentials }) => credentials.hasToken).length;
  const random = new Random(1);
  const seconds: number[] = [];
  const retries = await Promise.all(
    devices.map(async (device) => {
      const failed = await comeBack(job, device, since, random);
      seconds.push((performance.now() - began) / 1000);
      return failed;
    }),
  );
  const chat = await quiet.end();
  // A server can listen before it has connected to its database, so the new processes are looked up at the end.
  clearDescendantCache();
  const work = measureOf(read(), devices.length);
  const percent = (count: number): { value: number } => ({ value: (100 * count) / devices.length });
  return {
    storm: { value: seconds[Math.ceil(0.99 * seconds.length) - 1] ?? NaN },
    'storm, work': { ...work, value: work.value / 1000 },
    'storm, retries': percent(retries.reduce((sum, count) => sum + count, 0)),
    'storm, chat': chat,
    'storm, tokens': percent(tokens),
    'storm, resumed': percent(devices.filter(({ client }) => client.isTlsResumed).length),
  };
}

const roomOf = (job: Job, index: number): string => `storm${Math.floor(index / ROOM_SIZE)}@${roomsOf(job.domain)}`;

/** Logs everybody in, and makes contacts and rooms where an earlier run hasn't. */
async function gather(job: Job): Promise<Device[]> {
  const names = localparts('storm', 0, job.size ?? PEOPLE);
  const of = (isDesktop: boolean): Device[] =>
    names.map((name, index) => {
      const credentials = new TokenLogin(name, isDesktop ? 'desktop' : 'phone');
      return { index, isDesktop, credentials, client: new Client(job) };
    });
  const [desktops, phones] = [of(true), of(false)];
  await inParallel(CONCURRENT, desktops, ({ credentials, client }) => credentials.login(client));
  await befriendNeighbours(
    job,
    desktops.map(({ client }) => client),
  );
  await inParallel(CONCURRENT, phones, ({ credentials, client }) => credentials.login(client));
  const rooms = Map.groupBy(desktops, ({ index }) => roomOf(job, index));
  await inParallel(10, [...rooms], async ([room, occupants]) => {
    for (const device of occupants) if (await enter(job, device)) await unlock(job, device.client, room);
  });
  const devices = desktops.flatMap((desktop, index) => [desktop, phones[index] as Device]);
  await inParallel(CONCURRENT, devices, ({ client }) => handled(client, '<presence/>'));
  return devices;
}

/** Sends stanzas, and waits for the answer to a request behind them. */
function handled(client: Client, xml: string): Promise<string> {
  client.send(xml);
  return client.iq('get', "<ping xmlns='urn:xmpp:ping'/>");
}

/** Each has mutual subscriptions with so many before and so many after it (RFC 6121 §3.1). The two sides take turns,
 *  since ejabberd loses one of two changes that reach a roster item at the same time. */
async function befriendNeighbours(job: Job, clients: readonly Client[]): Promise<void> {
  const rosters = await inParallel(CONCURRENT, clients, mutual);
  if (rosters.every(({ size }) => size === 2 * PARTNERS)) return;
  const turns = [
    [1, ['subscribe']],
    [-1, ['subscribed', 'subscribe']],
    [1, ['subscribed']],
  ] as const;
  for (const [direction, types] of turns) {
    await inParallel(CONCURRENT, [...clients.entries()], ([index, client]) => {
      const neighbour = (i: number): Client | undefined => clients.at((index + direction * (i + 1)) % clients.length);
      const contacts = Array.from({ length: PARTNERS }, (_, i) => neighbour(i)?.bareJid);
      const stanzas = types.flatMap((type) => contacts.map((to) => `<presence to='${to}' type='${type}'/>`));
      return handled(client, stanzas.join(''));
    });
    await atRest(job.pid);
  }
}

/** @returns whether the room is new */
async function enter(job: Job, { client, index }: Device): Promise<boolean> {
  const room = roomOf(job, index);
  const entered = client.wait((xml) => /code=['"]110/.test(xml), `entry into ${room}`);
  const request = "<x xmlns='http://jabber.org/protocol/muc'><history maxstanzas='0'/></x>";
  client.send(`<presence to='${room}/n${index}'>${request}</presence>`);
  return /code=['"]201/.test(await entered);
}

/** Everybody writes to a contact and in the room, so that there is something to catch up on.
 *  @returns the time before that, as the archives want it */
async function converse(job: Job, devices: readonly Device[]): Promise<string> {
  await atRest(job.pid);
  const since = new Date().toISOString();
  const desktops = devices.filter(({ isDesktop }) => isDesktop);
  const body = '<body>Shall we meet at the usual place a little after seven, then?</body>';
  await inParallel(CONCURRENT, desktops, ({ client, index }) => {
    const to = desktops[(index + 1) % desktops.length]?.client.bareJid;
    const room = roomOf(job, index);
    return handled(
      client,
      `<message to='${to}' type='chat'>${body}</message><message to='${room}' type='groupchat'>${body}</message>`,
    );
  });
  await sleep(SETTLE_MS);
  await atRest(job.pid);
  return since;
}

/** @returns how many attempts have failed */
async function comeBack(job: Job, device: Device, since: string, random: Random): Promise<number> {
  for (let failed = 0; ; failed++) {
    const client = (device.client = new Client(job, device.client.ticket));
    client.onLost = () => {};
    try {
      await device.credentials.login(client);
      await catchUp(job, device, since);
      client.onLost = undefined;
      return failed;
    } catch (error) {
      if (failed === MOST_ATTEMPTS || error instanceof Incomplete) throw error;
      client.cut();
      await sleep(random.below(RETRY_MS));
    }
  }
}

/** An answer lacks what the server had before the crash. */
class Incomplete extends Error {}

async function catchUp(job: Job, device: Device, since: string): Promise<void> {
  const { client, index, isDesktop } = device;
  const contacts = (await mutual(client)).size;
  if (contacts !== 2 * PARTNERS) throw new Incomplete(`${client.jid} has ${contacts} contacts`);
  client.send('<presence/>');
  await readArchive(client, since, 2);
  if (!isDesktop) return;
  await enter(job, device);
  await readArchive(client, since, ROOM_SIZE, roomOf(job, index));
}

/** Fetches all since a time (XEP-0313 §4.1.2). */
async function readArchive(client: Client, since: string, expected: number, room?: string): Promise<void> {
  let results = 0;
  client.onStanza = (xml) => void (results += Number(xml.includes('<result ')));
  const form =
    `<x xmlns='jabber:x:data' type='submit'><field var='FORM_TYPE' type='hidden'><value>${MAM}</value></field>`
    + `<field var='start'><value>${since}</value></field></x>`;
  const answer = await client.iq('set', `<query xmlns='${MAM}'>${form}</query>`, room);
  if (!answer.includes('<fin')) throw new Error(`the archive refuses: ${answer}`);
  if (results !== expected) throw new Incomplete(`${client.jid} has read ${results} of ${expected} archived messages`);
}
