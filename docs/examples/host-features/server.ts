/** The server of ../xmpp-server.ts with rosters, blocking, an archive and push, all in one SQLite file. Run
 *  `node host-features/server.ts 5280 chat.sqlite`, and log in as juliet, romeo or nurse with "secret". @module */
import { DatabaseSync } from 'node:sqlite';
import { serve, sqliteStore } from '../xmpp-server.ts';
import { featuresOf } from './features.ts';

const [port = '5280', file = ':memory:'] = process.argv.slice(2);
const database = new DatabaseSync(file);
await serve(Number(port), undefined, sqliteStore(database), (host) => featuresOf(host, 'localhost', database).options);
