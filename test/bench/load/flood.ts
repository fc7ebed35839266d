/** Ordinary users write much at once; somebody else asks the server for an answer meanwhile (XEP-0199). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import { FLOODERS, localparts } from './job.ts';
import type { Job, Outcome } from './job.ts';
import { slowestPing } from './ping.ts';
import { closeAll, online, quiet } from './sessions.ts';

/** What each writes at once. */
const MESSAGES = 10_000;
const LIMIT_MS = 60_000;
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

/** The slowest answer to a ping while it lasts. */
export async function flood(job: Job): Promise<Outcome> {
  const clients = await online(job, localparts('user', 0, 2 * FLOODERS + 1));
  await quiet(clients);
  const asking = clients.pop();
  if (asking === undefined) throw new Error('nobody is there to ask');
  const arrived: Promise<void>[] = [];
  for (let i = 0; i < clients.length; i += 2) {
    const [from, to] = clients.slice(i, i + 2);
    if (from === undefined || to === undefined) continue;
    arrived.push(arrival(to, MESSAGES));
    from.send(`<message to='${to.jid}' type='chat'><body>${'x '.repeat(40)}</body></message>`.repeat(MESSAGES));
  }
  const late = sleep(LIMIT_MS, undefined, { ref: false }).then(() =>
    Promise.reject(new Error(`not all has arrived after ${LIMIT_MS / 1000} s`)),
  );
  const slowest = await slowestPing(asking, Promise.race([Promise.all(arrived), late]));
  for (const client of clients) client.onBytes = undefined;
  await closeAll([...clients, asking]);
  return { flood: { value: slowest } };
}
