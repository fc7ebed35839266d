/** Finds out which format a path has, by content and not by name, and reads it. @module */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Collector } from '../collect/collector.ts';
import { databaseAt, readOpenfireDatabase } from '../openfire/database.ts';
import { boshSetting } from '../openfire/settings.ts';
import { byteChunksOf, InputError } from '../syntax/input.ts';
import { readEjabberdDump } from './ejabberd.ts';
import { readOpenfire } from './openfire.ts';
import { prosodyHostsIn } from './prosody-folders.ts';
import { readProsodyHost } from './prosody.ts';
import { Xep0227Reader } from './xep0227.ts';

/** The formats, named as a sentence of the report needs them. */
export const formats = {
  xep0227: 'XEP-0227',
  openfire: "Openfire's own export",
  openfireDatabase: "Openfire's database",
  prosody: "Prosody's data directory",
  ejabberd: "ejabberd's dump",
} as const;

export type Format = keyof typeof formats;

/** The roots of XML files in the order of reading. A host is read alone only if no file includes it. Openfire's own
 *  format comes last, because its rosters are better than those of the same server's XEP-0227. */
const roots = ['server-data', 'host', 'Openfire'];

const expected =
  "XEP-0227, Openfire's database or own export, Prosody's data directory or a file from `ejabberdctl dump`";

/** Reads a file, a folder of XML files or with one dump, Openfire's embedded database, or Prosody's data directory.
 *  @returns the formats that it had
 *  @throws InputError for the first mistake, and Node's error for a file that can't be read */
export function readExport(collector: Collector, path: string): Format[] {
  const found = readPath(collector, path);
  // The plugin's export doesn't say whether BOSH was on, as it is by default.
  if (found.includes('openfire')) collector.settings.push(boshSetting);
  return found;
}

function readPath(collector: Collector, path: string): Format[] {
  const database = databaseAt(path);
  if (database !== undefined) {
    readOpenfireDatabase(collector, database);
    return ['openfireDatabase'];
  }
  if (!statSync(path).isDirectory()) {
    const kind = kindOf(path);
    if (kind === 'dump') readEjabberdDump(collector, path);
    else if (kind === undefined || !roots.includes(kind)) throw new InputError(path, 1, `this is not ${expected}`);
    return kind === 'dump' ? ['ejabberd'] : readXmlFiles(collector, dirname(path), [[path, kind]]);
  }
  const hosts = prosodyHostsIn(collector, path);
  const files = readdirSync(path).filter((name) => /^(?!\._).*\.xml$/i.test(name));
  // Prosody's migrator writes its files into the data directory, which has more than they do.
  if (hosts.length > 0) {
    for (const host of hosts) readProsodyHost(collector, host);
    return ['prosody'];
  }
  const kinds = files.sort().map((name) => [join(path, name), kindOf(join(path, name))] as const);
  const [unknown] = kinds.find(([, kind]) => kind !== 'user' && !roots.includes(kind ?? '')) ?? [];
  // Openfire's `security.xml` belongs beside its dump.
  const dumps = unknown !== undefined || files.length === 0 ? dumpsIn(path) : [];
  if (dumps.length === 1 && !kinds.some(([, kind]) => roots.includes(kind ?? '')))
    return readPath(collector, join(path, dumps.join()));
  if (dumps.length > 0)
    throw new InputError(path, undefined, `this folder has several exports; name one, such as ${dumps.join(' or ')}`);
  if (files.length === 0) throw new InputError(path, undefined, `this folder has no XML file; expected is ${expected}`);
  for (const name of readdirSync(path).filter((each) => /\.(txt|dump|sql)$/i.test(each)))
    collector.tally.warn(
      'Of a folder only the XML files are read. If one of these is a dump, import it instead:',
      name,
    );
  if (unknown !== undefined) throw new InputError(unknown, 1, "this is not XEP-0227 or Openfire's own export");
  return readXmlFiles(collector, path, kinds);
}

/** The dumps of Openfire or ejabberd in a folder, also those that must be unpacked first. */
function dumpsIn(folder: string): string[] {
  const isDump = (file: string): boolean => {
    try {
      return statSync(file).isFile() && (databaseAt(file) !== undefined || kindOf(file) === 'dump');
    } catch (error) {
      return error instanceof InputError;
    }
  };
  return readdirSync(folder)
    .filter((name) => !/^\._|\.xml$/i.test(name) && isDump(join(folder, name)))
    .sort();
}

function readXmlFiles(
  collector: Collector,
  folder: string,
  files: readonly (readonly [file: string, root: string | undefined])[],
): Format[] {
  const reader = new Xep0227Reader(collector, folder);
  const found = new Set<Format>();
  for (const root of roots) {
    for (const [file] of files.filter(([, kind]) => kind === root)) {
      found.add(root === 'Openfire' ? 'openfire' : 'xep0227');
      if (root === 'Openfire') readOpenfire(collector, file);
      else reader.read(file);
    }
  }
  return [...found];
}

/** `dump`, or the name of an XML file's root without its prefix. */
function kindOf(file: string): string | undefined {
  const [start = ''] = byteChunksOf(file);
  if (/^(?:\s|%.*\n)*\{\s*tables\s*,/.test(start)) return 'dump';
  const markup = start.replace(/<!--[^]*?(?:-->|$)/g, '').trimStart();
  return markup.startsWith('<') ? /<(?:[\w.-]+:)?([\w-]+)[\s/>]/.exec(markup)?.[1] : undefined;
}
