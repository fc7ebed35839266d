/** Two clients write to each other while their lines break: everything arrives, once and in its order. Spec:
 *  XEP-0198 §4, §5. Not here: clients that others have written (test/system/clients). @module */
import { setImmediate } from 'node:timers/promises';
import { afterEach, describe, expect, it } from 'vitest';
import { connectTcp, connectWebSocket } from '../hostile/raw-client.ts';
import type { RawClient } from '../hostile/raw-client.ts';
import { besiege } from '../hostile/siege.ts';
import { Line } from './line.ts';
import { ReturningClient } from './returning-client.ts';

const [count, times] = [200, 20];
const siege = besiege();
const lines: Line[] = [];
const clients: ReturningClient[] = [];
afterEach(async () => {
  await Promise.all(clients.splice(0).map((client) => client.leave()));
  await Promise.all(lines.splice(0).map((line) => line.close()));
});

const ways = {
  TCP: async () => {
    const { port } = await lineTo('c2s');
    return () => connectTcp(port);
  },
  WebSocket: async () => {
    const { port } = await lineTo('http');
    return () => connectWebSocket(`ws://127.0.0.1:${port}/xmpp-websocket`);
  },
} satisfies Record<string, () => Promise<() => Promise<RawClient>>>;

async function lineTo(kind: 'c2s' | 'http'): Promise<Line> {
  const line = await Line.open(() => siege.port(kind));
  lines.push(line);
  return line;
}

/** A client that takes another way each time. */
async function arrive(name: string, over: readonly (keyof typeof ways)[]): Promise<ReturningClient> {
  const connects = await Promise.all(over.map((way) => ways[way]()));
  let turn = 0;
  const client = new ReturningClient(name, () => (connects[(turn += 1) % connects.length] ?? siege.tcp)());
  clients.push(client);
  await client.isHere();
  return client;
}

describe('burst', () => {
  it.each([[['TCP']], [['WebSocket']], [['TCP', 'WebSocket']]] as const)(
    'burst: what two write to each other over %s arrives once and in order, however often their lines break (XEP-0198 §5)',
    async (over) => {
      const [mallory, tybalt] = [await arrive('mallory', over), await arrive('tybalt', over)];
      for (const [seed, line] of lines.entries()) line.wear({ seed, times: times / over.length, after: [0, 4_000] });
      const said = Array.from({ length: count }, (_, n) => String(n));
      for (const n of said) {
        mallory.say('tybalt@localhost', n);
        tybalt.say('mallory@localhost', n);
        await setImmediate();
      }
      await Promise.all([mallory.hears(count), tybalt.hears(count)]);
      expect([mallory.heard, tybalt.heard]).toEqual([said, said]);
      expect(lines.map(({ left }) => left)).toEqual(lines.map(() => 0));
      // Neither had to begin anew.
      expect([mallory, tybalt].map(({ comings }) => comings.bound)).toEqual([1, 1]);
    },
  );
});
