/** The notes from which a server recovers. Not here: what they mean (src/core/kernel/notes.ts). @module */
import { all } from './procedure.ts';
import type { ProceduresOf } from './procedure.ts';

const ofShard = "shard = (r->'shard')::integer";

/** @internal */
export const noteProcedures: ProceduresOf<'note'> = {
  'note.write': {
    sql: `
      BEGIN
        INSERT INTO note (shard, owner, key, text) VALUES ((r->'shard')::integer, r->>'owner', r->>'key', r->>'text')
        ON CONFLICT (shard, owner, key) DO UPDATE SET text = excluded.text;
        RETURN NULL;
      END`,
  },
  'note.remove': {
    sql: `BEGIN DELETE FROM note WHERE ${ofShard} AND owner = r->>'owner' AND key = r->>'key'; RETURN NULL; END`,
  },
  'note.list': {
    sql: all(`SELECT jsonb_build_object('owner', owner, 'key', key, 'text', text) FROM note WHERE ${ofShard}`),
  },
  'note.shards': { sql: all('SELECT DISTINCT shard FROM note') },
};
