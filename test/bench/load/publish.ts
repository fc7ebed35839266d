/** What users publish for their contacts: to tell many of an item, and to tell who logs in what all his contacts have
 *  published (XEP-0163 §4.3). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import { fanOut } from './fan-out.ts';
import { NODES, PRESENCE, publication } from './interest.ts';
import { CONTACTS, localparts, loginCount, NEIGHBOURS } from './job.ts';
import type { Job, Measure } from './job.ts';
import { Latencies, Measurement, measureOf } from './measurement.ts';
import { approve, befriend, mutual } from './presence.ts';
import { atRest, startWatch } from './process.ts';
import { numbered } from './sequence.ts';
import { closeAll, inParallel, login, online, quiet } from './sessions.ts';

const CONCURRENT = 50;
const TUNE = NODES.at(-1) ?? '';
const text = 'word '.repeat(40);

/** Has a server learn from a client without contacts what all of this kind want. Prosody tells the contacts of the
 *  first of them twice of everything. */
async function introduce(job: Job): Promise<Client> {
  const client = await login(job, 'user0');
  client.send(PRESENCE);
  await quiet([client], 1_000);
  return client;
}

/** Measures how contacts are told of each item. */
export async function publish(job: Job): Promise<Measure> {
  const clients = await online(job, localparts('ros', 0, (job.size ?? CONTACTS) + 1));
  const [user, ...contacts] = clients;
  if (user === undefined) throw new Error('somebody must publish');
  await quiet(clients);
  await befriend(user, contacts);
  await user.iq('set', publication(TUNE, text));
  clients.push(await introduce(job));
  for (const contact of contacts) contact.send(PRESENCE);
  await quiet(clients, 1_000);
  const measurement = new Measurement(job.pid, job.seconds * 40_000);
  fanOut(job, user, contacts, measurement, (n) => `<iq type='set' id='p${n}'>${publication(TUNE, numbered(n))}</iq>`);
  const measure = await measurement.done;
  await sleep(200);
  measurement.assertComplete();
  await closeAll(clients);
  return measure;
}

/** Makes everybody the contact of those who come next in a circle, and has each publish something at each node. */
export async function settle(job: Job): Promise<void> {
  const clients = await online(job, localparts('nod', 0, loginCount(job.seconds)));
  await quiet(clients);
  const places = new Map(clients.map((client, place) => [client.bareJid, place]));
  const isAhead = (client: Client, jid: string): boolean =>
    ((places.get(jid) ?? 0) - (places.get(client.bareJid) ?? 0) + clients.length) % clients.length <= NEIGHBOURS / 2;
  for (const client of clients) client.onStanza = (xml) => approve(client, xml, (from) => !isAhead(client, from));
  await inParallel(CONCURRENT / 5, clients, async (client) => {
    const friends = Array.from(
      { length: NEIGHBOURS / 2 },
      (_, index) => clients[((places.get(client.bareJid) ?? 0) + index + 1) % clients.length]?.bareJid ?? '',
    );
    client.send(friends.map((jid) => `<presence to='${jid}' type='subscribe'/>`).join(''));
    for (let known = await mutual(client); !friends.every((jid) => known.has(jid)); known = await mutual(client))
      await sleep(100);
  });
  await inParallel(CONCURRENT, clients, (client) =>
    Promise.all(NODES.map((node) => client.iq('set', publication(node, text)))),
  );
  await closeAll(clients);
}

/** Measures log-ins, up to the last item that there is to hear of. */
export async function returns(job: Job): Promise<Measure> {
  const first = await introduce(job);
  await atRest(job.pid);
  const latencies = new Latencies();
  const read = startWatch(job.pid);
  const clients = await inParallel(CONCURRENT, localparts('nod', 0, loginCount(job.seconds)), async (user) => {
    const start = performance.now();
    const client = await login(job, user);
    await allItems(client);
    latencies.add(performance.now() - start);
    return client;
  });
  const measure = measureOf(read(), clients.length, latencies);
  await closeAll([...clients, first]);
  return { ...measure, value: measure.value / 1000 };
}

/** Comes online, and waits for what its contacts have published, and what its user has. */
function allItems(client: Client): Promise<void> {
  const end = '</event>';
  return new Promise((resolve, reject) => {
    let left = (NEIGHBOURS + 1) * NODES.length;
    let rest = '';
    const timer = setTimeout(() => reject(new Error(`${left} items are missing`)), 60_000);
    client.onBytes = (bytes) => {
      const heard = rest + bytes.toString('latin1');
      left -= heard.split(end).length - 1;
      rest = heard.slice(Math.max(heard.lastIndexOf(end) + end.length, heard.length - end.length + 1));
      if (left > 0) return;
      clearTimeout(timer);
      resolve();
    };
    client.send(PRESENCE);
  });
}
