/** Lets the server of a release take over the data of 0.1.0, gives it more through the protocol, and keeps what it
 *  has stored and what it gives of that. Not here: what only one release has (its fill.ts). @module */
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { Cluster } from '../src/stores/postgres/cluster.ts';
import { pubsub, serveStored } from './data-schema-6/inventory.ts';
import type { Server } from './data-schema-6/inventory.ts';
import { at, people } from './people.ts';
import type { Name } from './people.ts';
import { Visitor } from './visitor.ts';

const verona = 'verona@rooms.localhost';

/** Sends a message, and waits until the server has taken it. */
export async function say(visitor: Visitor, to: string, id: string, content: string, type = 'chat'): Promise<void> {
  visitor.send(`<message to="${to}" id="${id}" type="${type}">${content}</message>`);
  await visitor.must('get', '<ping xmlns="urn:xmpp:ping"/>');
}

async function publish(visitor: Visitor, node: string, id: string, payload: string, options = {}): Promise<void> {
  const fields = Object.entries({ FORM_TYPE: `${pubsub}#publish-options`, ...options }).map(
    ([name, value]) => `<field var="${name}"><value>${value}</value></field>`,
  );
  const form = `<publish-options><x xmlns="jabber:x:data" type="submit">${fields.join('')}</x></publish-options>`;
  const item = `<publish node="${node}"><item id="${id}">${payload}</item></publish>`;
  await visitor.must('set', `<pubsub xmlns="${pubsub}">${item}${form}</pubsub>`);
}

/** @returns the URL of the file (XEP-0363) */
async function upload(visitor: Visitor, name: string, text: string): Promise<string> {
  const file = `filename="${name}" size="${Buffer.byteLength(text)}" content-type="text/plain"`;
  const slot = await visitor.must('get', `<request xmlns="urn:xmpp:http:upload:0" ${file}/>`, 'upload.localhost');
  const put = slot?.getChild('put');
  const headers = new Headers({ 'Content-Type': 'text/plain' });
  for (const header of put?.getChildren('header') ?? []) headers.set(header.attrs.name ?? '', header.getText());
  const { status } = await fetch(put?.attrs.url ?? '', { method: 'PUT', headers, body: text });
  if (status !== 201) throw new Error(`the upload has ended with ${status}`);
  return slot?.getChild('get')?.attrs.url ?? '';
}

/** Adds archives, nodes, a file and waiting messages to the data of 0.1.0.
 *  @param preferences Romeo's for his archive (XEP-0441), where the release takes any */
export async function fill({ address }: Server, preferences?: string): Promise<void> {
  const logIn = (name: Name) => Visitor.logIn(address, name, people[name], { resource: `${name} 🌹` });
  const [juliet, romeo, benvolio] = [await logIn('juliet'), await logIn('romeo'), await logIn('benvolio')];
  for (const visitor of [juliet, romeo]) await visitor.appear();

  // Archives (XEP-0313) of a chat with a file, and of a room.
  await say(juliet, at('romeo'), 'a1', '<body>Wilt thou be gone? It is not yet near day &amp; 🌙</body>');
  await say(romeo, juliet.jid, 'a2', '<body xml:lang="ru">То жаворонок был</body><thread>t2</thread>');
  const url = await upload(juliet, 'письмо 1.txt', 'Come to the vault by night. 🗝\n');
  await say(juliet, at('romeo'), 'a3', `<body>A letter</body><x xmlns="jabber:x:oob"><url>${url}</url></x>`);
  juliet.send(`<presence to="${verona}/Juliet"><x xmlns="http://jabber.org/protocol/muc"/></presence>`);
  await juliet.until((stanza) => stanza.is('message') && stanza.getChild('subject') !== undefined);
  for (const line of [1, 2, 3]) {
    await say(juliet, verona, `g${line}`, `<body>第 ${line} 行</body>`, 'groupchat');
  }
  if (preferences !== undefined) await romeo.must('set', preferences);

  // One message waits and is archived; one is set aside, because only a resource without presence has had it.
  await say(juliet, at('tybalt'), 'w1', '<body>Cousin, put up thy sword.</body>');
  await say(juliet, at('benvolio'), 's1', '<body>Where is he?</body>');
  await benvolio.until((stanza) => stanza.is('message') && stanza.attrs.id === 's1');

  // Nodes (XEP-0163): the defaults, a bookmark (XEP-0402), and a private node with several items and a member.
  const nick = 'http://jabber.org/protocol/nick';
  await publish(romeo, nick, 'current', `<nick xmlns="${nick}">Ромео</nick>`);
  const isPrivate = { 'pubsub#access_model': 'whitelist', 'pubsub#max_items': 'max' };
  const bookmark = '<conference xmlns="urn:xmpp:bookmarks:1" name="Crypt" autojoin="true"><nick>R</nick></conference>';
  await publish(romeo, 'urn:xmpp:bookmarks:1', 'crypt@rooms.localhost', bookmark, isPrivate);
  for (const day of ['lunedì', 'martedì']) {
    await publish(juliet, 'urn:example:diary', day, `<entry xmlns="urn:example:diary">${day} &lt;3</entry>`, isPrivate);
  }
  const nurse = `<affiliation jid="${at('nurse')}" affiliation="member"/>`;
  const member = `<affiliations node="urn:example:diary">${nurse}</affiliations>`;
  await juliet.must('set', `<pubsub xmlns="${pubsub}#owner">${member}</pubsub>`);
  for (const visitor of [juliet, romeo, benvolio]) await visitor.leave();
}

/** One store of a release, while it is made. */
export interface Making {
  /** Where it is kept: `sqlite` or `postgres`. */
  readonly folder: string;
  /** The data directory, and the URL of the database if the store is not in it. */
  readonly data: string;
  readonly store: string | undefined;
  /** Runs a command of the release on the store. */
  readonly run: (...args: readonly string[]) => void;
  /** Runs the server of the release on the store, and stops it in order. */
  readonly withServer: <T>(work: (server: Server) => Promise<T>) => Promise<T>;
}

/** How the data of a release is made. */
export interface Recipe {
  /** The folder with its config.json. */
  readonly release: string;
  readonly write: (making: Making) => Promise<void>;
  readonly inventory: (server: Server, folder: string) => Promise<object>;
}

async function make(main: string, { release, write, inventory }: Recipe, database?: Cluster): Promise<void> {
  const folder = join(release, database === undefined ? 'sqlite' : 'postgres');
  if (existsSync(folder)) throw new Error(`${folder} is there, and stays as it is`);
  mkdirSync(folder);
  const [data, store] = [mkdtempSync(join(tmpdir(), 'waystate-fill-')), database?.url()];
  cpSync(join(import.meta.dirname, 'data-schema-3/data'), data, { recursive: true });
  if (store !== undefined) {
    execFileSync(process.execPath, [main, 'store', 'copy', data, store]);
    rmSync(join(data, 'waystate.db'));
  }
  const where = ['--data', data, ...(store === undefined ? [] : ['--store', store])];
  async function withServer<T>(work: (server: Server) => Promise<T>): Promise<T> {
    const server = await serveStored(release, data, { store, main });
    const result = await work(server).finally(() => server.stop());
    if (server.complaints.length > 0) throw new Error(server.complaints.join('\n'));
    return result;
  }
  const run: Making['run'] = (...args) => void execFileSync(process.execPath, [main, ...args, ...where]);
  await write({ folder, data, store, withServer, run });
  // A backup leaves an empty write-ahead log behind.
  cpSync(data, join(folder, 'data'), { recursive: true, filter: (file) => !/-(wal|shm)$/.test(file) });
  if (database !== undefined) writeFileSync(join(folder, 'dump.sql'), await database.tool('pg_dump', 'waystate'));
  writeJson(join(folder, 'inventory.json'), await withServer((server) => inventory(server, folder)));
  rmSync(data, { recursive: true });
}

/** Writes a file that people can read too. */
export const writeJson = (file: string, value: object): void =>
  writeFileSync(file, `${JSON.stringify(value, null, 2)}\n`);

/** The checkout of a release that the command line names. */
export function namedCheckout(): string {
  const [, , checkout] = process.argv;
  if (checkout === undefined) throw new Error('name a checkout of the release');
  return resolve(checkout);
}

/** Makes the data once with each store. */
export async function makeBoth(checkout: string, recipe: Recipe): Promise<void> {
  const main = join(checkout, 'src/cli/main.ts');
  await make(main, recipe);
  const database = new Cluster();
  await database.create();
  await make(main, recipe, database).finally(() => database.dispose());
}
