/** Stores what release 0.3.0 has beyond 0.2.0. Later releases store it again, in their own form. @module */
import { basename, join } from 'node:path';
import type { Server } from '../data-schema-6/inventory.ts';
import { say, writeJson, type Making } from '../filling.ts';
import { Visitor } from '../visitor.ts';
import { cell, passwords } from './inventory.ts';
import type { Sessions } from './inventory.ts';

const muc = 'http://jabber.org/protocol/muc';

async function enter(address: string, name: keyof typeof passwords): Promise<Visitor> {
  const visitor = await Visitor.logIn(address, name, passwords[name]);
  await visitor.appear();
  visitor.send(`<presence to="${cell}/${name}"><x xmlns="${muc}"/></presence>`);
  await visitor.until((stanza) => stanza.is('message') && stanza.getChild('subject') !== undefined);
  return visitor;
}

/** Leaves two occupants of a room. Laurence is connected until the stop. Rosaline has lost her connection: she has
 *  handled one message, a second was on its way, and a third came afterwards. */
async function leaveSessions({ address }: Server): Promise<Omit<Sessions, 'stoppedAt'>> {
  await Visitor.register(address, 'rosaline', passwords.rosaline);
  const laurence = await enter(address, 'laurence');
  await laurence.must('set', `<query xmlns="${muc}#owner"><x xmlns="jabber:x:data" type="submit"/></query>`, cell);
  const rosaline = await enter(address, 'rosaline');
  const [ofRosaline, ofLaurence] = [await rosaline.enableResumption(), await laurence.enableResumption()];
  await say(laurence, rosaline.jid, 'handled', '<body>Holy Saint Francis!</body>');
  await say(laurence, rosaline.jid, 'on its way', '<body>What a change is here &amp; 🌿</body>');
  await rosaline.until((stanza) => stanza.attrs.id === 'on its way');
  rosaline.drop();
  await say(laurence, cell, 'afterwards', '<body>So soon forsaken?</body>', 'groupchat');
  return {
    rosaline: { jid: rosaline.jid, id: ofRosaline, handled: 1 },
    // Three answers to the pings of `say`, and his own message in the room.
    laurence: { jid: laurence.jid, id: ofLaurence, handled: 4 },
  };
}

/** Imports an account, saves two sessions and a room at a stop, and makes a backup. No server may run afterwards. */
export async function importAndSave({ folder, run, withServer }: Making): Promise<void> {
  run('import', join(import.meta.dirname, 'import.xml'), '--domain', 'localhost');
  const sessions = await withServer(leaveSessions);
  writeJson(join(folder, 'sessions.json'), { stoppedAt: Date.now(), ...sessions } satisfies Sessions);
  if (basename(folder) === 'sqlite') run('store', 'backup', join(folder, 'backup'), '--quiet');
}
