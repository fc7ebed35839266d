/** Has made the folders `sqlite` and `postgres` beside it, by `node test/released/data-schema-9/fill.ts CHECKOUT`,
 *  where CHECKOUT is one of release 0.3.0. That server stores what 0.2.0 did, imports an account, saves two sessions
 *  and a room at its stop, and makes a backup. Later releases don't make them again. @module */
import { basename, join } from 'node:path';
import type { Server } from '../data-schema-6/inventory.ts';
import { fill, makeBoth, namedCheckout, say, writeJson } from '../filling.ts';
import { Visitor } from '../visitor.ts';
import { cell, inventory, passwords } from './inventory.ts';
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

await makeBoth(namedCheckout(), {
  release: import.meta.dirname,
  async write({ folder, run, withServer }) {
    await withServer(fill);
    run('import', join(import.meta.dirname, 'import.xml'), '--domain', 'localhost');
    const sessions = await withServer(leaveSessions);
    writeJson(join(folder, 'sessions.json'), { stoppedAt: Date.now(), ...sessions } satisfies Sessions);
    if (basename(folder) === 'sqlite') run('store', 'backup', join(folder, 'backup'), '--quiet');
  },
  inventory,
});
