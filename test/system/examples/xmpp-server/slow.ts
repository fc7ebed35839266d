/** The example as a process whose store takes 50 ms for each call. Its argument is the database's file. @module */
import { DatabaseSync } from 'node:sqlite';
import { serve, sqliteStore } from '../../../../docs/examples/xmpp-server.ts';
import { slowed } from '../../../../properties/guarantees/stanza-host/slowed.ts';

const store = sqliteStore(new DatabaseSync(process.argv[2]!));
await serve(
  0,
  undefined,
  slowed(store, (run) => setTimeout(run, 50)),
);
