/** What a file of 1 GB takes of a server: time, processor time and memory, up and down, with and without TLS.
 *  `npm run bench -- --only files` runs a server with its data in the folder for temporary files, as a process of its
 *  own, and prints a line for each way. @module */
import { fork } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { request as requestPlainly } from 'node:http';
import { request as requestSecurely } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startServer } from '../../src/server/start.ts';
import type { Addresses } from '../../src/server/running-server.ts';
import { Connection } from '../support/world/connection.ts';
import { quiet, settingsOf } from '../support/world/sockets.ts';

const size = 1_000_000_000;

/** Seconds of processor time, and bytes of memory: at the moment, and at most since the last time. */
interface Cost {
  readonly seconds: number;
  readonly now: number;
  readonly most: number;
}

async function serve(): Promise<void> {
  const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
  const server = await startServer(
    settingsOf(['c2sTls', 'http', 'https'], { data, openRegistration: true, inspector: { enabled: false } }),
    { log: quiet },
  );
  let most = 0;
  setInterval(() => (most = Math.max(most, process.memoryUsage.rss())), 20).unref();
  process.on('message', () => {
    const { user, system } = process.cpuUsage();
    process.send?.({ seconds: (user + system) / 1e6, now: process.memoryUsage.rss(), most } satisfies Cost);
    most = 0;
  });
  process.once('disconnect', () => void server.stop().then(() => rmSync(data, { recursive: true })));
  process.send?.(server.addresses);
}

async function measure(): Promise<void> {
  const child = fork(import.meta.filename, ['serve']);
  const told = <T>(): Promise<T> => new Promise((resolve) => child.once('message', (message) => resolve(message as T)));
  const cost = (): Promise<Cost> => {
    child.send('cost');
    return told<Cost>();
  };
  const addresses = await told<Addresses>();
  const stranger = await Connection.open(addresses.c2sTls, 'tls');
  await stranger.register('romeo', 'secret');
  stranger.drop();
  const romeo = await Connection.open(addresses.c2sTls, 'tls');
  await romeo.logIn('romeo', 'secret');
  for (const [kind, request] of [
    ['http', requestPlainly],
    ['https', requestSecurely],
  ] as const) {
    const slot = await romeo.ask(
      '<iq id="u" type="get" to="upload.localhost">'
        + `<request xmlns="urn:xmpp:http:upload:0" filename="a" size="${size}"/></iq>`,
    );
    const put = slot.getChild('slot')?.getChild('put');
    const [host, port] = addresses[kind]?.split(':') ?? [];
    const options = {
      host,
      port,
      path: new URL(put?.attrs.url ?? '').pathname,
      rejectUnauthorized: false,
      headers: { Authorization: put?.getChildText('header') ?? '', 'Content-Length': size },
    };
    for (const method of ['PUT', 'GET'] as const) {
      const before = await cost();
      const began = performance.now();
      await new Promise<void>((resolve, reject) => {
        const asked = request(
          { ...options, method, headers: method === 'PUT' ? options.headers : {} },
          (response) => void response.resume().once('end', resolve),
        ).once('error', reject);
        if (method === 'PUT') send(asked);
        else asked.end();
      });
      const seconds = (performance.now() - began) / 1_000;
      const after = await cost();
      const growth = Math.max(0, after.most - before.now) / 1e6;
      console.log(
        `${kind.padEnd(6)}${method}  ${seconds.toFixed(1)} s, ${(size / seconds / 1e6).toFixed(0)} MB/s; `
          + `processor ${(after.seconds - before.seconds).toFixed(1)} s; memory +${growth.toFixed(0)} MB`,
      );
    }
  }
  romeo.drop();
  child.disconnect();
}

/** Sends the file, a piece whenever there is room for one. */
function send(request: ReturnType<typeof requestPlainly>): void {
  const piece = Buffer.alloc(1_000_000, 'a rose is ');
  let left = size;
  const more = (): void => {
    while (left > 0) {
      left -= piece.length;
      if (!request.write(piece)) return void request.once('drain', more);
    }
    request.end();
  };
  more();
}

await (process.argv[2] === 'serve' ? serve() : measure());
