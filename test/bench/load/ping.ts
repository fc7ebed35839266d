/** How long others wait while something goes on (XEP-0199). @module */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Client } from './client.ts';
import type { Measure } from './job.ts';
import { Latencies } from './measurement.ts';

const PAUSE_MS = 5;
const CHAT_PAUSE_MS = 20;

/** Asks the server again and again.
 *  @param end when it is over
 *  @returns milliseconds of the slowest answer */
export async function slowestPing(client: Client, end: Promise<unknown>): Promise<number> {
  let isOver = false;
  const over = end.then(() => void (isOver = true));
  let slowest = 0;
  while (!isOver) {
    const asked = performance.now();
    await client.iq('get', "<ping xmlns='urn:xmpp:ping'/>");
    slowest = Math.max(slowest, performance.now() - asked);
    await sleep(PAUSE_MS);
  }
  await over;
  return slowest;
}

/** Sends one message after the other until the end.
 *  @returns how long they took to arrive */
export async function chatUntil(from: Client, to: Client, end: Promise<unknown>): Promise<Measure> {
  let isOver = false;
  const over = end.finally(() => (isOver = true));
  const latencies = new Latencies();
  let slowest = 0;
  while (!isOver) {
    const arrived = to.wait((xml) => xml.startsWith('<message'), 'message of the quiet user');
    const sent = performance.now();
    from.send(`<message to='${to.jid}' type='chat'><body>Are you there?</body></message>`);
    await arrived;
    latencies.add(performance.now() - sent);
    slowest = Math.max(slowest, performance.now() - sent);
    await sleep(CHAT_PAUSE_MS);
  }
  await over;
  return { value: slowest, p50Ms: latencies.quantile(0.5), p99Ms: latencies.quantile(0.99) };
}
