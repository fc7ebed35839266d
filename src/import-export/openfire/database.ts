/** Reads an Openfire database: the embedded one, or a dump of PostgreSQL or MySQL. All rows are read into temporary
 *  tables first (../sql), and columns are found by name, since versions differ. Not here: the files of its export
 *  plugin (../formats/openfire.ts). @module */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Collector } from '../collect/collector.ts';
import { dumpDialectOf, readDump } from '../sql/dump.ts';
import { lobTables, otherLobTables } from '../sql/hsqldb-lobs.ts';
import { isHsqldbScript, readHsqldb } from '../sql/hsqldb.ts';
import type { Dialect } from '../sql/lexer.ts';
import { Tables } from '../sql/tables.ts';
import { byteChunksOf, exists, InputError } from '../syntax/input.ts';
import { readArchives } from './archives.ts';
import { readGroups } from './groups.ts';
import { readNodes } from './nodes.ts';
import { Properties } from './properties.ts';
import { readRooms } from './rooms.ts';
import { readSettings } from './settings.ts';
import { Source } from './source.ts';
import { readUserData } from './user-data.ts';
import { readUsers } from './users.ts';

/** The file with which a database is read: a dump, or the script of the embedded one. */
export interface Database {
  readonly file: string;
  readonly dialect: Dialect;
}

/** The tables that are read, each with the columns that all versions have and no row makes sense without. */
const schema: Readonly<Record<string, string>> = {
  ofuser: 'username',
  ofuserscram: 'username storedkey serverkey salt iterations',
  ofuserflag: 'username name',
  ofpresence: 'username',
  ofproperty: 'name propvalue',
  ofroster: 'rosterid username jid sub ask recv',
  ofrostergroups: 'rosterid groupname',
  ofvcard: 'username vcard',
  ofprivate: 'username privatedata',
  ofprivacylist: 'username name isdefault list',
  ofoffline: 'username stanza',
  ofgroup: 'groupname',
  ofgroupprop: 'groupname name propvalue',
  ofgroupuser: 'groupname username',
  ofremoteserverconf: 'xmppdomain permission',
  ofmucservice: 'serviceid subdomain',
  ofmucserviceprop: 'name propvalue',
  ofmucroom: 'serviceid roomid name membersonly roompassword',
  ofmucaffiliation: 'roomid jid affiliation',
  ofmucmember: 'roomid jid',
  ofmucconversationlog: 'roomid sender logtime subject body',
  ofmessagearchive: 'fromjid tojid sentdate body',
  ofpubsubnode: 'serviceid nodeid leaf accessmodel',
  ofpubsubnodegroups: 'serviceid nodeid rostergroup',
  ofpubsubaffiliation: 'serviceid nodeid jid affiliation',
  ofpubsubsubscription: 'serviceid nodeid jid state',
  ofpubsubitem: 'serviceid nodeid id payload',
};

/** Those that only some versions have, or a plugin. */
const optional = ['ofuserscram', 'ofprivate', 'ofmessagearchive'];

/** Tables with nothing that a user would miss: counters, defaults, statistics, and the index of the archive. */
const internal = new Set([
  ...['ofid', 'ofversion', 'ofpubsubdefaultconf', 'ofpubsubnodejids'],
  ...['ofrrds', 'ofconversation', 'ofconparticipant', 'ofmucroomstatus', ...otherLobTables],
]);

const restoreAdvice = 'this is an archive of pg_dump; convert it with `pg_restore --file=FILE.sql`';

/** The magic bytes of the forms of a dump that are no text, their offset, and what to do with each. */
const packed = [
  ['PGDMP', 0, restoreAdvice],
  ['toc.dat\0', 0, restoreAdvice],
  ['ustar\0', 257, 'this is an archive; unpack it with `tar -xf`'],
  ['ustar  \0', 257, 'this is an archive; unpack it with `tar -xf`'],
  ['PK\x03\x04', 0, 'this is an archive; unpack it with `unzip`'],
  ['\x1f\x8b', 0, 'this file is compressed; unpack it with `gunzip`'],
  ['BZh', 0, 'this file is compressed; unpack it with `bunzip2`'],
  ['\xfd7zXZ', 0, 'this file is compressed; unpack it with `unxz`'],
  ['\x28\xb5\x2f\xfd', 0, 'this file is compressed; unpack it with `unzstd`'],
  ['\x04\x22\x4d\x18', 0, 'this file is compressed; unpack it with `unlz4`'],
] as const;

/** The database at a path: a dump, the folder `embedded-db`, the folder around it, or its script or log.
 *  @returns undefined if the path is none of these
 *  @throws InputError for a dump in a form that is no text */
export function databaseAt(path: string): Database | undefined {
  if (statSync(path).isDirectory()) {
    const folder = readdirSync(path).includes('embedded-db') ? join(path, 'embedded-db') : path;
    const hasScript = readdirSync(folder).includes('openfire.script');
    if (!hasScript && exists(join(path, 'toc.dat'))) throw new InputError(path, undefined, restoreAdvice);
    return hasScript ? { file: join(folder, 'openfire.script'), dialect: 'hsqldb' } : undefined;
  }
  const script = path.replace(/\.(?:log|lobs|properties)$/, '.script');
  const file = exists(script) ? script : path;
  const [start = ''] = byteChunksOf(file);
  const [, , advice] = packed.find(([magic, offset]) => start.startsWith(magic, offset)) ?? [];
  if (advice !== undefined) throw new InputError(file, undefined, advice);
  const dialect = isHsqldbScript(start) ? 'hsqldb' : /^\s*[<{%]/.test(start) ? undefined : dumpDialectOf(start);
  return dialect && { file, dialect };
}

/** Reads a database.
 *  @throws InputError for the first mistake */
export function readOpenfireDatabase(collector: Collector, { file, dialect }: Database): void {
  const { tally, options } = collector;
  const tables = new Tables([...Object.keys(schema), ...Object.keys(lobTables)]);
  try {
    const warnings =
      dialect === 'hsqldb'
        ? readHsqldb(file, tables, options.onRead, (reason, place) => tally.skip('other record', reason, place))
        : readDump(file, dialect, tables, options.onRead);
    for (const warning of warnings) tally.warn(warning);
    checkSchema(collector, file, tables);
    const properties = new Properties(file, dirname(file), tables);
    const domain = properties.get('xmpp.domain');
    if (domain === undefined) tally.warn(`The database names no domain, so its accounts get ${options.domain}.`);
    else if (!collector.isDomain(domain)) return collector.noteDomain(domain.slice(0, 256));
    readTables(new Source(collector, tables, properties));
  } finally {
    tables.close();
  }
}

function checkSchema({ tally }: Collector, file: string, tables: Tables): void {
  if (!tables.all.has('ofuser'))
    throw new InputError(file, undefined, "this is not Openfire's database: it has no table ofUser");
  for (const [table, needed] of Object.entries(schema)) {
    const columns = tables.all.get(table)?.columns;
    const missing = needed.split(' ').find((name) => columns?.every((column) => column.name !== name));
    if (missing !== undefined) throw new InputError(file, undefined, `the table ${table} has no column ${missing}`);
    if (columns === undefined && !optional.includes(table))
      tally.warn('The database lacks these tables, so nothing of theirs is imported:', table);
  }
  for (const [table, rows] of tables.others) {
    if (internal.has(table)) continue;
    for (let row = 0; row < rows; row += 1) tally.skip('other record', 'in a table that is not imported', table);
  }
}

function readTables(source: Source): void {
  const { collector, tables } = source;
  readUsers(source);
  readUserData(source);
  readNodes(source);
  const groups = readGroups(source);
  const all = tables.count('ofmucconversationlog') + tables.count('ofmessagearchive');
  let done = 0;
  readArchives(source, readRooms(source, groups), () => {
    if ((done += 1) % 1_000 === 0) collector.options.onProgress(`Checking messages: ${done} of ${all}`);
  });
  readSettings(source, groups);
}
