/** What clients hear, for the tests of archives. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Client } from '../../world/world.ts';

/** All that a client hears until nothing more comes. */
export async function all(client: Client): Promise<Element[]> {
  const heard: Element[] = [];
  for (;;) {
    const next = await client.next().catch(() => undefined);
    if (next === undefined || next === 'closed') return heard;
    heard.push(next);
  }
}

/** The first identifier that a message has; empty without one. */
export const idIn = (message: Element | undefined): string => message?.getChild('stanza-id', NS.stanzaIds)?.attrs.id ?? '';
