/** Reads a client to its end. @module */
import type { Element } from 'ltx';
import type { Client } from './world.ts';

/** All that a client hears until nothing more comes. */
export async function all(client: Client): Promise<Element[]> {
  const heard: Element[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined || next === 'closed') return heard;
    heard.push(next);
  }
}
