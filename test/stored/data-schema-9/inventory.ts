/** Reads, through the protocol, what release 0.3.0 stores beyond 0.2.0: saved sessions, a saved room, and an imported
 *  archive. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Element } from 'ltx';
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

/** Resumes both sessions or logs in anew, and reads everything else. */
export async function inventory(server: Server, folder: string): Promise<object> {
  const sessions = sessionsIn(folder);
  const resumption = await Visitor.resume(server.address, passwords.rosaline, sessions.rosaline).catch(unlessRefused);
  const found = await (resumption ? resumedBy(server, sessions, resumption) : afterLogin(server));
  return { ...found, ...(await inventoryOfSchema6(server)) };
}

function unlessRefused(error: Error): undefined {
  if (!error.message.includes('item-not-found')) throw error;
}

/** Rosaline speaks in the room, which ends what each of them reads. */
async function resumedBy(server: Server, sessions: Sessions, [rosaline, ofRosaline]: [Visitor, number]) {
  const [laurence, ofLaurence] = await Visitor.resume(server.address, passwords.laurence, sessions.laurence);
  rosaline.send(`<message to="${cell}" id="after" type="groupchat"><body>Still here.</body></message>`);
  const resumed = {
    rosaline: { handled: ofRosaline, heard: await heardBefore('after', rosaline) },
    laurence: { handled: ofLaurence, heard: await heardBefore('after', laurence) },
  };
  const archive = await archiveOf(laurence);
  for (const visitor of [rosaline, laurence]) await visitor.leave();
  return { resumed, archive };
}

/** The messages that each of them gets in a new session. */
async function afterLogin({ address }: Server) {
  const messagesOf = async (visitor: Visitor): Promise<readonly string[]> => {
    await visitor.appear();
    return textsOf(visitor.heard.filter((stanza) => stanza.is('message')));
  };
  const rosaline = await Visitor.logIn(address, 'rosaline', passwords.rosaline);
  const laurence = await Visitor.logIn(address, 'laurence', passwords.laurence);
  const loggedIn = { rosaline: await messagesOf(rosaline), laurence: await messagesOf(laurence) };
  const archive = await archiveOf(laurence);
  for (const visitor of [rosaline, laurence]) await visitor.leave();
  return { loggedIn, archive };
}

/** The stanzas that come before a message, without requests for acknowledgements. */
async function heardBefore(id: string, visitor: Visitor): Promise<readonly string[]> {
  await visitor.until((stanza) => stanza.attrs.id === id && stanza.attrs.type === 'groupchat');
  return textsOf(visitor.heard.filter(({ name }) => ['message', 'presence', 'iq'].includes(name)));
}

/** Delay stamps are left out, since they depend on how fast the server has started. */
const textsOf = (stanzas: readonly Element[]): readonly string[] =>
  stanzas.map((stanza) => {
    stanza.remove('delay', 'urn:xmpp:delay');
    return textOf(stanza);
  });
