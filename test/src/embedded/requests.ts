/** Finds out whether a server delivers requests between users who share no presence. @module */
import { DatabaseSync } from 'node:sqlite';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { migrate, migrations } from '../../../src/stores/sqlite/schema.ts';
import { databaseFile } from '../../../src/stores/sqlite/sqlite-database.ts';
import type { Connection } from '../../support/world/connection.ts';
import { embedded, temporaryFolder, until } from './embedded.ts';

/** Whether a request reaches `juliet@localhost/here`. */
export async function reaches(sender: Connection, juliet: Connection, payload = '<a xmlns="urn:example:a"/>') {
  sender.send(`<iq id="asked" type="set" to="juliet@localhost/here">${payload}</iq>`);
  const answer = until(sender, 'id="asked"');
  const read = juliet.element();
  if ((await Promise.race([answer, read])).attrs['type'] === 'set') {
    juliet.send(`<iq id="asked" type="result" to="${(await read).attrs['from']}"/>`);
  } else {
    // The answer to a ping ends her pending read.
    juliet.send('<iq id="ping" type="get" to="localhost"><ping xmlns="urn:xmpp:ping"/></iq>');
    await read;
  }
  return (await answer).attrs['type'] === 'result';
}

/** Starts a server, tries one request, and stops the server. */
export async function deliversRequests(options: EmbeddedServerOptions): Promise<boolean> {
  const { server, online } = await embedded({ limits: { closeTimeoutMs: 20 }, ...options });
  const isDelivered = await reaches(await online('romeo'), await online('juliet'));
  await server.stop();
  return isDelivered;
}

/** A data directory with an empty store in the schema of release 0.3.0. */
export function earlierDirectory(): string {
  const data = temporaryFolder();
  const database = new DatabaseSync(databaseFile(data));
  migrate(database, migrations.slice(0, 9));
  database.close();
  return data;
}
