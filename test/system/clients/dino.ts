/** Dino on a desktop of its own: the account that it is given, and the history that it keeps. It has no setting for the
 *  address of a server, and trusts whom the system trusts: so it finds files of its own where the system has those.
 *  @module */
import { readFileSync } from 'node:fs';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { setTimeout } from 'node:timers/promises';
import { loopback } from '../peers/loopback.ts';
import { inDatabase, network, openDesktop, writeNetwork } from './desktop.ts';
import type { Desktop } from './desktop.ts';
import type { Entrance } from './gajim.ts';
import type { Place } from './server.ts';

/** Where Dino looks for a domain that has no SRV record (RFC 6120 §3.2.2). */
export const placeForDino: Place = { domain: 'dino.test', host: loopback.spare, port: 5222 };

const databaseOf = ({ home }: Desktop): string => join(home, '.local/share/dino/dino.db');

/** Starts Dino. */
export async function openDino({ password, certificate }: Omit<Entrance, 'port'>): Promise<Desktop> {
  const { domain } = placeForDino;
  // It also asks for SRV records, and for a STUN server of its makers.
  const furnish = async (home: string): Promise<void> => {
    await writeNetwork(home, placeForDino, certificate);
    // It fetches files when it has nothing else to do; on a slow machine it always has a wheel to turn meanwhile.
    await mkdir(join(home, '.config/gtk-4.0'), { recursive: true });
    await writeFile(join(home, '.config/gtk-4.0/settings.ini'), '[Settings]\ngtk-enable-animations=0\n');
  };
  const desktop = await openDesktop(() => ['dino-im', '--print-xmpp=all'], furnish, network);
  // It makes its database when it starts for the first time.
  while (inDatabase(databaseOf(desktop), "SELECT name FROM sqlite_master WHERE name = 'account'").length === 0)
    await setTimeout(20);
  await desktop.away(async () => {
    const database = new DatabaseSync(databaseOf(desktop));
    database
      .prepare(
        'INSERT INTO account (bare_jid, resourcepart, password, alias, '
          + "enabled, mam_earliest_synced) VALUES (?, 'orchard', ?, '', 1, 0)",
      )
      .run(`romeo@${domain}`, password);
    database.close();
  });
  return desktop;
}

/** What Dino has in its history, in the order in which it shows it: `<` or `>` before each message that was received or
 *  sent. */
export function dinoHistory(desktop: Desktop): readonly string[] {
  return inDatabase(
    databaseOf(desktop),
    `
    SELECT iif(direction, '> ', '< ') || body FROM content_item JOIN message ON content_type = 1 AND foreign_id = message.id
    ORDER BY content_item.time, content_item.id`,
  );
}

/** Whether Dino has told the server that it has a message (XEP-0198 §4). */
export function dinoHasAcknowledged({ said }: Desktop, body: string): boolean {
  const log = said();
  const at = log.lastIndexOf(body);
  return at >= 0 && /XMPP OUT.*\n.*\{urn:xmpp:sm:3\}:a /.test(log.slice(at));
}

/** Writes a message to somebody while Dino is away, encrypted with OMEMO: it sends that when it comes back, as it does
 *  with what its user writes without a connection. */
export async function dinoWrites(desktop: Desktop, to: string, body: string): Promise<void> {
  await desktop.away(async () => {
    const database = new DatabaseSync(databaseOf(desktop));
    const now = Math.floor(Date.now() / 1_000);
    const insert = (table: string, row: Readonly<Record<string, string | number>>): number =>
      Number(
        database
          .prepare(
            `INSERT INTO ${table} (${Object.keys(row).join()}) VALUES (${Object.keys(row)
              .map(() => '?')
              .join()})`,
          )
          .run(...Object.values(row)).lastInsertRowid,
      );
    const counterpart = Number(
      database.prepare('SELECT id FROM jid WHERE bare_jid = ?').get(to)?.['id'] ?? insert('jid', { bare_jid: to }),
    );
    const conversation = insert('conversation', {
      account_id: 1,
      jid_id: counterpart,
      active: 1,
      last_active: now,
      type: 0,
      encryption: 2,
      notification: 0,
      send_typing: 0,
      send_marker: 0,
    });
    // It is still to be sent (Marked.UNSENT).
    const message = insert('message', {
      account_id: 1,
      counterpart_id: counterpart,
      direction: 1,
      type: 1,
      time: now,
      local_time: now,
      body,
      encryption: 2,
      marked: 4,
      stanza_id: body,
    });
    insert('content_item', {
      conversation_id: conversation,
      time: now,
      local_time: now,
      content_type: 1,
      foreign_id: message,
    });
    database.close();
  });
}

/** The hashes of the pictures that Dino shows of somebody. */
export const dinoPicturesOf = (desktop: Desktop, jid: string): readonly string[] =>
  inDatabase(
    databaseOf(desktop),
    `SELECT hash FROM contact_avatar JOIN jid ON jid_id = jid.id WHERE bare_jid = '${jid}'`,
  );

/** The rooms in which Dino is. */
export const dinoRooms = (desktop: Desktop): readonly string[] =>
  inDatabase(
    databaseOf(desktop),
    'SELECT bare_jid FROM conversation JOIN jid ON jid_id = jid.id WHERE type = 1 AND active',
  );

/** What is in the files that Dino has received. */
export const dinoFiles = (desktop: Desktop): readonly string[] =>
  inDatabase(
    databaseOf(desktop),
    'SELECT path FROM file_transfer WHERE state = 0 AND path IS NOT NULL ORDER BY id',
  ).map((name) => readFileSync(join(desktop.home, '.local/share/dino/files', name), 'utf8'));

/** Whether Dino has taken in the keys of another device. Its log tells: whoever reads its database of keys locks Dino
 *  out of it. */
export function dinoKnowsAnotherDevice(desktop: Desktop): boolean {
  const log = desktop.said();
  const own = /:publish .*(bundles:\d+'>)/.exec(log)?.[1];
  return [...log.matchAll(/:items .*(bundles:\d+'>)/g)].some(
    ([, keys = '']) => keys !== own && dinoHasAcknowledged(desktop, keys),
  );
}
