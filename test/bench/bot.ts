/** What the login of a bot costs beside messages that are kept for a client with presence, and beside none. The bot
 *  sends no presence, gets one new order, acknowledges it, and leaves. Linux only.
 *  `npm run bench -- --only bot [--before DIR] [--kept N] [--logins N] [--databases LIST]` @module */
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { NS } from '../../src/core/xml/namespaces.ts';
import { answersTo, closingTag } from '../system/hostile/dialogue.ts';
import type { StreamClient } from '../system/hostile/raw-client.ts';
import { Cluster } from '../src/stores/postgres/cluster.ts';
import { THIS_CHECKOUT, withServer } from './default-server.ts';
import type { DefaultServer } from './default-server.ts';
import { childrenOf, microsOf } from './load/process.ts';
import { show, table } from './report.ts';

const { values } = parseArgs({
  options: {
    before: { type: 'string' },
    kept: { type: 'string', default: '1000' },
    logins: { type: 'string', default: '30' },
    databases: { type: 'string', default: 'sqlite,postgres' },
  },
});
const WARM_UP_LOGINS = 3;

const orderXml = (name: string, id: string): string =>
  `<message to='${name}@localhost' type='chat' id='${id}'><body>${'x'.repeat(1_000)}</body></message>`;

const medianOf = (figures: number[]): number => figures.toSorted((a, b) => a - b)[figures.length >> 1] ?? NaN;

/** Reads and acknowledges messages up to one of them, and logs out.
 *  @returns how many have come */
async function readUpTo(client: StreamClient, id: string, presence = ''): Promise<number> {
  await client.send(`<enable xmlns='${NS.streamManagement}'/>${presence}`).hears('<enabled');
  let [stanzas, messages] = [0, 0];
  for (let text = ''; !text.includes(` id="${id}"`); client.discardRead()) {
    text = await client.hears('</message>');
    stanzas += text.match(/<(message|presence|iq)\b/g)?.length ?? 0;
    messages += 1;
    client.send(`<a xmlns='${NS.streamManagement}' h='${stanzas}'/>`);
  }
  await client.send(closingTag).ended;
  return messages;
}

/** Two accounts take turns on one server.
 *  @param resource the bot's name, unless the server is to choose one
 *  @returns the cells of a row */
async function measure({ pid, register, logIn }: DefaultServer, resource: string | undefined, database?: number) {
  for (const name of ['shop', 'empty', 'full']) await register(name);
  const shop = await logIn('shop');
  const old = Array.from({ length: Number(values.kept) }, (_, number) => orderXml('full', `old${number}`));
  await answersTo(shop, old.join(''));
  await readUpTo(await logIn('full', resource), `old${old.length - 1}`);

  const takeOrder = async (name: string, id: string) => {
    await answersTo(shop, orderXml(name, id));
    const processes = database === undefined ? [pid] : [pid, database, ...childrenOf(database)];
    const before = microsOf(processes);
    const messages = await readUpTo(await logIn(name, resource), id);
    // The store notes the receipt after the stream has closed.
    await sleep(200);
    return { ms: (microsOf(processes) - before) / 1_000, messages };
  };
  const turns = [];
  for (let turn = -WARM_UP_LOGINS; turn < Number(values.logins); turn += 1) {
    const id = `new${turn}`;
    const [empty, full] = [await takeOrder('empty', id), await takeOrder('full', id)];
    if (turn >= 0) turns.push({ empty, full });
    // A client with presence takes the order that is now kept, so that this account has none again.
    await readUpTo(await logIn('empty', 'desk'), id, '<presence/>');
  }
  const kept = await readUpTo(await logIn('full', 'desk'), `new${turns.length - 1}`, '<presence/>');
  if (kept < old.length) throw new Error(`Only ${kept} messages were kept.`);
  const [none, many] = [medianOf(turns.map(({ empty }) => empty.ms)), medianOf(turns.map(({ full }) => full.ms))];
  return [show(none), show(many), (many / none).toFixed(2), String(medianOf(turns.map(({ full }) => full.messages)))];
}

async function run(checkout: string, database: string, resource: string | undefined): Promise<string[]> {
  if (!['sqlite', 'postgres'].includes(database)) throw new Error(`Choose sqlite or postgres, not ${database}.`);
  const cluster = database === 'postgres' ? new Cluster([]) : undefined;
  await cluster?.create();
  // The wait costs no processor time, and its three seconds would only lengthen the run.
  const env = { WAYSTATE__OFFLINE__WAIT_MS: '300', ...(cluster && { WAYSTATE__STORE__URL: cluster.url() }) };
  try {
    return await withServer(checkout, (server) => measure(server, resource, cluster?.pid), env);
  } finally {
    await cluster?.dispose();
  }
}

const checkouts = { ...(values.before !== undefined && { before: values.before }), now: THIS_CHECKOUT };
const rows = [];
for (const database of values.databases.split(','))
  for (const resource of ['fixed', undefined])
    for (const [name, checkout] of Object.entries(checkouts))
      rows.push([`${database}, ${resource ?? "server's"} name, ${name}`, ...(await run(checkout, database, resource))]);
console.log(table(['a login', 'beside none, ms', `beside ${values.kept}, ms`, 'ratio', 'messages read'], rows));
