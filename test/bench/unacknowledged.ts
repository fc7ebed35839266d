/** What a client costs that reads 50,000 messages of 1 kB and acknowledges none (XEP-0198 §4): the growth of the
 *  server's memory, the longest wait of another user, and the fate of the messages. Linux only.
 *  `npm run bench -- --only unacknowledged [--checkout DIR] [--messages N] [--resume] [--desktop]` @module */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { NS } from '../../src/core/xml/namespaces.ts';
import { spawnServer } from '../cli/server-process.ts';
import { answersTo, bound, opened } from '../hostile/dialogue.ts';
import { connectSecurely } from '../hostile/raw-client.ts';
import type { StreamClient } from '../hostile/raw-client.ts';

const { values } = parseArgs({
  options: {
    checkout: { type: 'string', default: join(import.meta.dirname, '../..') },
    messages: { type: 'string', default: '50000' },
    resume: { type: 'boolean', default: false },
    desktop: { type: 'boolean', default: false },
  },
});
const total = Number(values.messages);
const data = mkdtempSync(join(tmpdir(), 'waystate-bench-'));
const ports = ['c2s', 'c2s-tls', 'http', 'https'].flatMap((kind) => [`--${kind}-port`, '0']);
const program = join(values.checkout, 'src/cli/main.ts');
const server = spawnServer(['--data', data, '--open-registration', ...ports], { program });
const port = Number((await server.addresses)['c2sTls']?.split(':').at(-1));

const megabytes = (field: string): number =>
  Number(new RegExp(`${field}:\\s*(\\d+)`).exec(readFileSync(`/proc/${server.pid}/status`, 'utf8'))?.[1]) / 1024;
/** The time for which the event loop has had a core: unlike the time of day, it doesn't depend on other processes. */
const busyMs = (): number => parseFloat(readFileSync(`/proc/${server.pid}/task/${server.pid}/schedstat`, 'utf8')) / 1e6;

async function registered(name: string): Promise<StreamClient> {
  const stranger = await opened(await connectSecurely(port));
  const query = `<query xmlns='jabber:iq:register'><username>${name}</username><password>secret</password></query>`;
  await stranger.send(`<iq type='set' id='new'>${query}</iq>`).hears('id="new"');
  stranger.destroy();
  return bound(await connectSecurely(port), name, 'phone');
}

/** Collects the numbers of the messages that a client reads from now on, and keeps nothing else. */
function tally({ socket }: StreamClient, ids: Set<string>): void {
  let tail = '';
  socket.removeAllListeners('data').on('data', (bytes: Buffer) => {
    const text = tail + bytes.toString();
    for (const [, id = ''] of text.matchAll(/ id="m(\d+)"/g)) ids.add(id);
    tail = text.slice(-16);
  });
}

const [phone, sender, witness] = [await registered('juliet'), await registered('romeo'), await registered('nurse')];
const [delivered, bounced] = [new Set<string>(), new Set<string>()];
const logInDesktop = async (): Promise<StreamClient> => {
  const desktop = await bound(await connectSecurely(port), 'juliet', 'desktop');
  tally(desktop, delivered);
  return desktop.send('<presence/>');
};
await phone.send(`<enable xmlns='${NS.streamManagement}' resume='${values.resume}'/><presence/>`).hears('<presence');
const early = values.desktop ? await logInDesktop() : undefined;
tally(phone, new Set());
tally(sender, bounced);

const before = megabytes('VmRSS');
const worst = { waitMs: 0, busyMs: 0 };
const stop = new AbortController();
const watching = (async (): Promise<void> => {
  while (!stop.signal.aborted) {
    const [began, busy] = [performance.now(), busyMs()];
    await answersTo(witness, '');
    worst.waitMs = Math.max(worst.waitMs, performance.now() - began);
    worst.busyMs = Math.max(worst.busyMs, busyMs() - busy);
    await sleep(5);
  }
})();

const body = `<body>${'x'.repeat(1_000)}</body>`;
for (let id = 0; id < total; id += 1) {
  const message = `<message to='juliet@localhost/phone' type='chat' id='m${id}'>${body}</message>`;
  if (!sender.socket.write(message)) await once(sender.socket, 'drain');
}
const settled = (): number => new Set([...delivered, ...bounced]).size;
async function untilQuiet(): Promise<void> {
  for (let last = -Infinity; busyMs() - last > 500; await sleep(5_000)) last = busyMs();
}
await untilQuiet();
stop.abort();
await watching;
const grown = megabytes('VmHWM') - before;
phone.destroy();
const desktop = early ?? (await logInDesktop());
await untilQuiet();

console.log(`memory grew by ${grown.toFixed(0)} MB`);
console.log(`another user waited ${worst.waitMs.toFixed(0)} ms at most, for ${worst.busyMs.toFixed(0)} ms of work`);
console.log(`${delivered.size} delivered to another client, ${bounced.size} bounced, ${total - settled()} neither`);
for (const client of [sender, witness, desktop]) client.destroy();
await server.stop();
rmSync(data, { recursive: true });
