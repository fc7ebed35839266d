/** Ordinary users write much at once; meanwhile somebody else pings the server (XEP-0199), and a third one
 *  chats. @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import { FLOODERS, localparts } from './job.ts';
import type { Job, Outcome } from './job.ts';
import { chatUntil, slowestPing } from './ping.ts';
import { closeAll, online, quiet } from './sessions.ts';

/** What each writes at once, for each of the job's seconds. */
const MESSAGES_PER_SECOND = 2_000;
const LIMIT_MS = 180_000;
const end = Buffer.from('</message>');

/** Settled when so many messages have come. */
function arrival(client: Client, count: number): Promise<void> {
  return new Promise((resolve) => {
    let left = count;
    let rest = Buffer.alloc(0);
    client.onBytes = (bytes) => {
      const text = Buffer.concat([rest, bytes]);
      let from = 0;
      for (let at = text.indexOf(end); at >= 0; at = text.indexOf(end, from)) {
        from = at + end.length;
        left -= 1;
      }
      rest = Buffer.from(text.subarray(Math.max(from, text.length - end.length + 1)));
      if (left === 0) resolve();
    };
  });
}

/** The slowest answer to a ping, and the slowest message of a quiet user, while it lasts. */
export async function flood(job: Job): Promise<Outcome> {
  const clients = await online(job, localparts('user', 0, 2 * FLOODERS + 3));
  await quiet(clients);
  const [asking, writing, reading] = clients.splice(2 * FLOODERS) as [Client, Client, Client];
  const messages = Math.round(MESSAGES_PER_SECOND * job.seconds);
  const began = performance.now();
  const arrived: Promise<void>[] = [];
  for (let i = 0; i < clients.length; i += 2) {
    const [from, to] = clients.slice(i, i + 2);
    if (from === undefined || to === undefined) continue;
    arrived.push(arrival(to, messages));
    from.send(`<message to='${to.jid}' type='chat'><body>${'x '.repeat(40)}</body></message>`.repeat(messages));
  }
  const late = sleep(LIMIT_MS, undefined, { ref: false }).then(() =>
    Promise.reject(new Error(`not all has arrived after ${LIMIT_MS / 1000} s`)),
  );
  const over = Promise.race([Promise.all(arrived), late]);
  const [slowest, chat] = await Promise.all([slowestPing(asking, over), chatUntil(writing, reading, over)]);
  const perSecond = (FLOODERS * messages * 1000) / (performance.now() - began);
  for (const client of clients) client.onBytes = undefined;
  await closeAll([...clients, asking, writing, reading]);
  return { flood: { value: slowest }, 'flood, chat': { ...chat, perSecond } };
}
