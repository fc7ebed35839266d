/** Reads, through the protocol, what release 0.3.0 stores beyond 0.2.0: saved sessions, a saved room, and an imported
 *  archive. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { archiveOf, inventory as inventoryOfSchema6 } from '../data-schema-6/inventory.ts';
import type { Server } from '../data-schema-6/inventory.ts';
import { textOf } from '../inventory.ts';
import { Visitor } from '../visitor.ts';
import type { Resumable } from '../visitor.ts';

/** Passwords by localpart. Rosaline has registered, and Laurence is of import.xml. */
export const passwords = { rosaline: 'forsworn to love', laurence: 'wisely and slow' } as const;

/** A room that is not persistent: it is there only if it was saved. */
export const cell = 'cell@rooms.localhost';

/** The content of sessions.json. */
export interface Sessions extends Readonly<Record<keyof typeof passwords, Resumable>> {
  /** When the server had stopped, in milliseconds since the epoch. */
  readonly stoppedAt: number;
}

/** @param folder `sqlite` or `postgres` */
export const sessionsIn = (folder: string): Sessions =>
  JSON.parse(readFileSync(join(folder, 'sessions.json'), 'utf8')) as Sessions;

/** Resumes both sessions, lets Rosaline speak in the room, and reads everything else. */
export async function inventory(server: Server, folder: string): Promise<object> {
  const sessions = sessionsIn(folder);
  const [rosaline, ofRosaline] = await Visitor.resume(server.address, passwords.rosaline, sessions.rosaline);
  const [laurence, ofLaurence] = await Visitor.resume(server.address, passwords.laurence, sessions.laurence);
  rosaline.send(`<message to="${cell}" id="after" type="groupchat"><body>Still here.</body></message>`);
  const resumed = {
    rosaline: { handled: ofRosaline, heard: await heardBefore('after', rosaline) },
    laurence: { handled: ofLaurence, heard: await heardBefore('after', laurence) },
  };
  const archive = await archiveOf(laurence);
  for (const visitor of [rosaline, laurence]) await visitor.leave();
  return { resumed, archive, ...(await inventoryOfSchema6(server)) };
}

/** The stanzas that come before a message. Requests for acknowledgements and delay stamps are left out, since they
 *  depend on how fast the server has started. */
async function heardBefore(id: string, visitor: Visitor): Promise<readonly string[]> {
  await visitor.until((stanza) => stanza.attrs.id === id && stanza.attrs.type === 'groupchat');
  for (const stanza of visitor.heard) stanza.remove('delay', 'urn:xmpp:delay');
  return visitor.heard.filter(({ name }) => ['message', 'presence', 'iq'].includes(name)).map(textOf);
}
