/** What the view Chat needs from its server: the logins of the demo's users, and Strophe.js, the client that they use.
 *  Both stand behind the gate, like all of the page. Not here: who the users are (src/cli/demo.ts). @module */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type { Chat } from '../data/chat.ts';
import type { PageFile } from './files.ts';
import { safeHeaders } from './gate.ts';

/** The files of the page with those of a chat, and a first page that may connect to the chat's WebSocket. */
export function withChat(files: ReadonlyMap<string, PageFile>, chat: Chat): ReadonlyMap<string, PageFile> {
  const strophe = dirname(createRequire(import.meta.url).resolve('strophe.js/package.json'));
  const client = readFileSync(join(strophe, 'dist', 'strophe.esm.js'));
  const first = files.get('/') as PageFile;
  const body = Buffer.from(first.body.toString().replace('<html ', '<html data-chat '));
  const policy = safeHeaders['Content-Security-Policy']?.replace("connect-src 'self'", `$& ${chat.service}`) ?? '';
  return new Map([
    ...files,
    ['/', { ...first, body, headers: { 'Content-Security-Policy': policy } }],
    ['/chat.json', { type: 'application/json', body: Buffer.from(JSON.stringify(chat)) }],
    ['/strophe.js', { type: 'text/javascript; charset=utf-8', body: client }],
  ]);
}
