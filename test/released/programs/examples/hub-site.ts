/** What the two hub examples have in common: the page, and who a request is from. @module */
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage } from 'node:http';

const page = readFileSync(new URL('hub.html', import.meta.url));
const client = readFileSync(new URL(import.meta.resolve('waystate/client')));

/** Serves the page and the client. A bundler would put the client into your own script. */
export const site = createServer(({ url }, response) => {
  if (url === '/client.js') response.setHeader('Content-Type', 'text/javascript').end(client);
  else response.setHeader('Content-Type', 'text/html; charset=utf-8').end(page);
});

/** Listens on the port that the command line names, and prints the address of a page. */
export function listen(query: string): void {
  site.listen(Number(process.argv[2] ?? 8080), '127.0.0.1', () => {
    console.log(`http://127.0.0.1:${(site.address() as { port: number }).port}/?${query}`);
  });
}

/** Your program authenticates the user here. This one believes everybody. */
export function userOf({ url = '' }: IncomingMessage): string {
  return new URLSearchParams(url.split('?')[1]).get('user')?.slice(0, 64) || 'somebody';
}
