/** docs/guides/domains.md, followed with `@xmpp/client` and with Prosody as the other server. The names end in `.test`,
 *  which Prosody looks up without a network, and the ports are the test's. @module */
import { join } from 'node:path';
import { connect } from 'node:tls';
import { parse } from 'jsonc-parser';
import { expect, onTestFinished, test } from 'vitest';
import { inheritedKeys, sharedKeys } from '../../../src/config/config-domains.ts';
import { configKeys } from '../../../src/config/config-schema.ts';
import { waystate } from '../../src/cli/command-line.ts';
import { spawnServer } from '../../src/cli/server-process.ts';
import { nameServer } from '../../src/server/check/name-server.ts';
import { freePort } from '../../support/free-port.ts';
import { Connection } from '../../support/world/connection.ts';
import { referenceProgram } from '../clients/claims.ts';
import { startClient } from '../clients/client.ts';
import { trustIn } from '../clients/server.ts';
import { codeBlocks, pages } from '../docs/pages.ts';
import { createAuthority } from '../peers/authority.ts';
import { installedPeers } from '../peers/installed.ts';
import { loopback } from '../peers/loopback.ts';
import { serverPort } from '../peers/peer.ts';
import { messageOf, settle } from '../peers/person.ts';
import { startProsody } from '../peers/prosody.ts';
import { chat, enter, Hosted, next, request } from './hosted.ts';
import { outputOf } from './operator.ts';

const guide = 'docs/guides/domains.md';
const [main, club, guests] = ['example.test', 'club.test', 'guest.example.test'] as const;
const [configuration = '', ...commands] = codeBlocks
  .filter(({ page }) => page === guide)
  .map(({ code }) => code.replaceAll('example.org', main).replaceAll('club.example', club));
const [check = '', use = '', backUp = '', restore = ''] = commands;
const { prosody: lacks } = installedPeers();

test('docs: the guide to domains lists each key under its kind', () => {
  const text = pages.find(({ path }) => path === guide)?.text ?? '';
  const listed = (kind: string) => new RegExp(`^\\| ${kind}:.*`, 'm').exec(text)?.[0].match(/(?<=`)\w+(?=`)/g);
  const others = [...sharedKeys, ...inheritedKeys, 'domain', 'domains', 'data', '$schema'];
  const top = new Set([...configKeys.keys()].map((key) => key.split('.')[0] ?? ''));
  const own = [...top].filter((key) => !others.includes(key));
  expect(['Shared', 'Inherited', 'Own'].map(listed)).toEqual([sharedKeys, inheritedKeys, own]);
});

test.runIf(lacks === undefined || process.env['WAYSTATE_REQUIRE_ALL'])(
  'docs: a running server gets a club and guests, and the club moves out',
  { timeout: 240_000 },
  async () => {
    const site = new Hosted();
    onTestFinished(() => site.remove());
    const at = (name: string): string => join(site.folder, name);
    const authority = await createAuthority();
    for (const [file, names] of Object.entries({ example: [main, guests], club: [club] })) {
      const services = names.slice(0, 1).flatMap((name) => ['rooms', 'pubsub', 'upload'].map((n) => `${n}.${name}`));
      const { key, cert } = await authority.issue([...names, ...services], 90);
      site.write(`${file}.key`, key);
      site.write(`${file}.pem`, cert);
    }
    const machine = {
      host: loopback.waystate,
      ports: { c2s: await freePort(), c2sTls: false, http: false, https: false, s2s: serverPort, s2sTls: false },
      s2s: {
        ca: site.write('ca.pem', authority.cert),
        targets: { 'prosody.test': `${loopback.prosody}:${serverPort}` },
      },
    };
    const written = configuration.replace('5291', '0');
    const { domains, ...first } = parse(written) as { readonly domains: Readonly<Record<string, object>> };
    const configure = (file: string, keys: object): string => site.write(file, JSON.stringify({ ...machine, ...keys }));
    const run = (line: string, ...more: readonly string[]): Promise<string> => {
      const words = line.trim().split(' ').slice(1);
      const args = words.map((word) => (/\.json$|-backup$/.test(word) ? at(word) : word));
      return outputOf(waystate([...args, ...more], { env: { WAYSTATE_PASSWORD: 'secret' } }));
    };
    const serve = async (file: string) => {
      const server = spawnServer(['--config', at(file)]);
      onTestFinished(async () => void (await server.stop('SIGKILL')));
      await server.addresses;
      return server;
    };
    const address = `${loopback.waystate}:${machine.ports.c2s}`;
    const logIn = async (username: string, domain: string) => {
      const client = startClient(referenceProgram, trustIn(at('ca.pem')), 60_000);
      onTestFinished(() => client.end());
      await client.connect({ service: `xmpp://${address}`, domain, username, password: 'secret' });
      return client;
    };

    const before = await serve(configure('waystate.json', first));
    await run(`waystate account add juliet@${main} --config waystate.json`);
    configure('waystate.json', { ...first, domains });
    const names = [main, club].flatMap((name) => [name, `rooms.${name}`]);
    const zone = [...names, guests].flatMap((name) => [
      [name, loopback.waystate] as const,
      [`_xmpp-client._tcp.${name}`, [machine.ports.c2s, main]] as const,
    ]);
    expect(await run(check, '--resolver', await nameServer(Object.fromEntries(zone)))).toContain(`for ${guests}`);
    await before.stop();
    const server = await serve('waystate.json');
    const outputs = [];
    for (const line of use.trim().split('\n')) outputs.push(await run(line));
    expect(outputs.slice(1)).toEqual([`ann@${club}`, expect.stringContaining(`${guests} is served`)]);

    const [juliet, ann] = [await logIn('juliet', main), await logIn('ann', club)];
    await ann.message(`juliet@${main}`, 'From the club');
    await juliet.see({ kind: 'message', body: 'From the club' });

    const hosts = Object.fromEntries(names.map((name) => [name, loopback.waystate]));
    const prosody = await startProsody({ address: loopback.prosody, hosts, auth: 'external', authority });
    onTestFinished(() => prosody.stop());
    const romeo = await settle(prosody, 'romeo');
    onTestFinished(() => romeo.leave());
    for (const [client, account] of [
      [juliet, `juliet@${main}`],
      [ann, `ann@${club}`],
    ] as const) {
      await client.message(romeo.bareJid, `I am ${account}`);
      await romeo.see(messageOf(`I am ${account}`));
      romeo.send(chat(account, 'answer', `Hello, ${account}`));
      await client.see({ kind: 'message', body: `Hello, ${account}` });
    }

    const room = `lobby@rooms.${main}`;
    await juliet.enter(room, 'juliet');
    await juliet.keep(room);
    const guest = await comeAsGuest(address);
    const items = await request(guest, 'get', '<query xmlns="http://jabber.org/protocol/disco#items"/>', guests);
    expect(String(items.at(-1))).toContain(`rooms.${main}`);
    await enter(guest, `${room}/guest`);
    await juliet.say(room, 'Welcome');
    await next(guest, 'Welcome');
    guest.send(chat(`ann@${club}`, 'from-a-guest') + chat(romeo.bareJid, 'outwards'));
    await ann.see({ kind: 'message', body: 'from-a-guest' });
    expect((await next(guest, 'outwards')).attrs['type']).toBe('error');

    for (const client of [juliet, ann]) await client.disconnect();
    expect(await server.stop()).toBe(0);
    await run(backUp);
    configure('club.json', { ...domains[club], domain: club, data: 'new-machine' });
    await run(restore);
    await serve('club.json');
    const history = await (await logIn('ann', club)).history();
    expect(history.map(({ body }) => body)).toContain('From the club');
  },
);

async function comeAsGuest(address: string): Promise<Connection> {
  const plain = await Connection.open(address, 'plain', guests);
  await plain.openStream();
  await plain.ask('<starttls xmlns="urn:ietf:params:xml:ns:xmpp-tls"/>');
  plain.socket.removeAllListeners('data');
  const guest = new Connection(connect({ socket: plain.socket, rejectUnauthorized: false }), guests);
  onTestFinished(() => guest.drop());
  await guest.openStream();
  await guest.ask('<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="ANONYMOUS">=</auth>');
  await guest.openStream();
  await request(guest, 'set', '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/>');
  return guest;
}
