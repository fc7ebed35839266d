/** What a client hears, in short. @module */
import type { Client } from './world.ts';

/** The ids of the messages that a client hears until nothing more comes. */
export async function heard(client: Client): Promise<string[]> {
  const ids: string[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined || next === 'closed') return ids;
    if (next.name === 'message') ids.push(next.attrs.id ?? '');
  }
}
