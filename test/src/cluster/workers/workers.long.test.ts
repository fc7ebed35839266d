/** One server with two workers and SQLite, from its start to its stop: real processes, which take connections in turn.
 *  @module */
import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { readFileSync, statSync, writeFileSync } from 'node:fs';
import { setImmediate } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { connectTcp } from '../../../system/hostile/raw-client.ts';
import { ReturningClient } from '../../../system/network/returning-client.ts';
import { Connection } from '../../../support/world/connection.ts';
import { main } from '../../cli/server-process.ts';
import { nameAt, patience, Served, until } from './serving.ts';

const fileBytes = 600_000;
let server: Served;
beforeAll(async () => {
  server = new Served({ files: { maxBytes: fileBytes, accountBytes: 2 * fileBytes } });
  await server.addresses;
}, 120_000);
afterAll(() => server.remove());

/** Two new accounts, by the shards of their homes. */
async function pair(name: string): Promise<readonly [string, string]> {
  const names = [nameAt(0, name), nameAt(1, name)] as const;
  await server.register(...names);
  return names;
}

/** The first comes to see the presence of the second. */
async function subscribe(
  [watcher, watched]: readonly [string, string],
  watching: Connection,
  seen: Connection,
): Promise<void> {
  watching.send(`<presence to='${watched}@localhost' type='subscribe'/>`);
  await until(seen, 'type="subscribe"');
  seen.send(`<presence to='${watcher}@localhost' type='subscribed'/>`);
  await until(watching, `from="${watched}@localhost/here"`);
}

describe('a server with two workers', { timeout: 120_000 }, () => {
  test('has one banner, and sockets that no other user can reach', async () => {
    await expect.poll(() => server.output().match(/Inspector/g), patience).toHaveLength(1);
    expect(server.directories.map((directory) => statSync(directory).mode & 0o777)).toEqual([0o700]);
  });

  test('shows everybody the same certificate, and the same salt for an account that does not exist', async () => {
    const shown = new Set<string>();
    for (let n = 0; n < 4; n += 1) {
      const client = await Connection.open((await server.addresses)['c2sTls'], 'tls');
      await client.openStream();
      const challenge = await client.ask(
        `<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='SCRAM-SHA-1'>`
          + `${btoa('n,,n=nobody,r=fyko+d2lbbFgONRv9qkxdawL')}</auth>`,
      );
      shown.add(
        `${(client.socket as TLSSocket).getPeerCertificate().fingerprint} ${atob(challenge.getText()).split(',')[1]}`,
      );
      client.drop();
    }
    expect([...shown]).toEqual([expect.stringContaining(' s=')]);
  });

  test('carries presence, chat and a room from one to the other', async () => {
    const names = await pair('friend');
    const [juliet, romeo] = [await server.online(names[0]), await server.online(names[1])];
    await subscribe(names, juliet, romeo);
    // The message is longer than a frame, and than what a socket gives at a time.
    const letter = 'rose 🌹\n'.repeat(15_000);
    juliet.send(`<message to='${names[1]}@localhost' type='chat'><body>${letter}</body></message>`);
    expect((await until(romeo, '<body')).at(-1)?.getChildText('body')).toBe(letter);
    const room = `${nameAt(1, 'hall', 'rooms.localhost')}@rooms.localhost`;
    const enter = (nick: string): string =>
      `<presence to='${room}/${nick}'><x xmlns='http://jabber.org/protocol/muc'/></presence>`;
    juliet.send(
      `${enter('j')}<iq id='open' to='${room}' type='set'><query xmlns='http://jabber.org/protocol/muc#owner'>`
        + `<x xmlns='jabber:x:data' type='submit'/></query></iq>`,
    );
    await until(juliet, 'id="open"');
    romeo.send(`${enter('r')}<message to='${room}' type='groupchat'><body>But soft</body></message>`);
    for (const client of [juliet, romeo])
      expect((await until(client, 'But soft')).at(-1)?.attrs).toMatchObject({ from: `${room}/r`, type: 'groupchat' });
    for (const client of [juliet, romeo]) client.drop();
  });

  test('holds files that come at once to one quota, and gives them through either', async () => {
    await server.register('nurse');
    const nurse = await server.online('nurse');
    const slots = [];
    for (let n = 0; n < 6; n += 1) {
      nurse.send(
        `<iq id='u' type='get' to='upload.localhost'>`
          + `<request xmlns='urn:xmpp:http:upload:0' filename='f' size='${fileBytes}'/></iq>`,
      );
      const put = (await until(nurse, 'id="u"')).at(-1)?.getChild('slot')?.getChild('put');
      slots.push({
        url: String(put?.attrs['url']).replace('localhost', '127.0.0.1'),
        headers: { Authorization: put?.getChildText('header') ?? '' },
      });
    }
    const body = randomBytes(fileBytes);
    const answers = await Promise.all(slots.map(({ url, headers }) => fetch(url, { method: 'PUT', body, headers })));
    expect(answers.map(({ status }) => status).sort()).toEqual([201, 201, 507, 507, 507, 507]);
    const url = answers.find(({ ok }) => ok)?.url ?? '';
    expect(await Promise.all(slots.map(async () => body.equals(await (await fetch(url)).bytes())))).not.toContain(
      false,
    );
    nurse.drop();
  });

  test('goes on after SIGHUP to all its processes', async () => {
    process.kill(-server.pid, 'SIGHUP');
    await expect.poll(() => server.log.map(({ msg }) => msg), patience).toContain('certificates read again');
    expect(server.complaints).toEqual([]);
  });

  test('applies a changed list of administrators in every worker, and in one that replaces another', async () => {
    const names = await pair('chief');
    const settings = JSON.parse(readFileSync(server.config, 'utf8'));
    // The certificates come last in a reload; a worker that is killed before then fails that step.
    const reloads = (): number => server.log.filter(({ msg }) => msg === 'certificates read again').length;
    const appoint = async (admins: readonly string[]): Promise<void> => {
      const before = reloads();
      writeFileSync(server.config, JSON.stringify({ ...settings, admins: admins.map((name) => `${name}@localhost`) }));
      process.kill(server.pid, 'SIGHUP');
      await expect.poll(reloads, patience).toBe(before + 1);
    };
    const answerTo = async (name: string): Promise<string | undefined> => {
      const node = 'http://jabber.org/protocol/admin#get-registered-users-num';
      const client = await server.online(name);
      const command = `<command xmlns="http://jabber.org/protocol/commands" node="${node}"/>`;
      client.send(`<iq id="count" type="set" to="localhost">${command}</iq>`);
      const answer = (await until(client, 'id="count"')).at(-1);
      client.drop();
      return answer?.attrs['type'];
    };
    await appoint(names);
    await server.replace(1, 'SIGKILL');
    expect(await Promise.all(names.map(answerTo))).toEqual(['result', 'result']);
    await appoint([]);
    expect(server.log.filter(({ msg }) => String(msg).endsWith('applied: admins'))).toHaveLength(2);
    expect(await Promise.all(names.map(answerTo))).toEqual(['error', 'error']);
  });

  test('loses no message when a worker is killed amid a chat (XEP-0198 §5)', async () => {
    const names = await pair('lover');
    const port = Number((await server.addresses)['c2s']?.split(':')[1]);
    const clients = names.map((name) => new ReturningClient(name, () => connectTcp(port)));
    await Promise.all(clients.map((client) => client.isHere()));
    const said = Array.from({ length: 200 }, (_, n) => String(n));
    let replaced;
    for (const body of said) {
      for (const [n, client] of clients.entries())
        client.send(`<message id='m${body}' to='${names[1 - n]}@localhost' type='chat'><body>${body}</body></message>`);
      await (body === '80' ? Promise.all(clients.map((client) => client.hears(40))) : setImmediate());
      if (body === '100') replaced = server.replace(0, 'SIGKILL');
    }
    await replaced;
    await expect.poll(() => clients.map(({ heard }) => [...new Set(heard)]), patience).toEqual([said, said]);
    await Promise.all(clients.map((client) => client.leave()));
  });

  test('gives a client that logs in what a sleeping session holds, in order and once (decision 0036)', async () => {
    const [juliet, romeo] = await pair('sleeper');
    const [phone, sender] = [await server.online(juliet, 'phone'), await server.online(romeo)];
    const say = (text: string): Connection =>
      sender.send(`<message to='${juliet}@localhost' type='chat'><body>${text}</body></message>`);
    const bodiesUntil = async (client: Connection, text: string): Promise<readonly string[]> =>
      (await until(client, text)).flatMap((stanza) => stanza.getChildText('body') ?? []);
    phone.send("<enable xmlns='urn:xmpp:sm:3' resume='true'/>");
    await until(phone, '<enabled');
    say('Shall I sell it?');
    await until(phone, 'Shall I sell it?');
    phone.drop();

    const desk = await server.connect();
    await desk.logIn(juliet, 'secret', 'desk');
    desk.send('<presence/>');
    expect(await bodiesUntil(desk, 'Shall I sell it?')).toEqual(['Shall I sell it?']);
    say('I keep it');
    expect(await bodiesUntil(desk, 'I keep it')).toEqual(['I keep it']);

    // A new login ends the sleeping session, which has acknowledged neither message.
    const newPhone = await server.connect();
    await newPhone.logIn(juliet, 'secret', 'phone');
    newPhone.send('<presence/>');
    await until(newPhone, '<presence');
    say('Good night');
    for (const client of [desk, newPhone]) expect(await bodiesUntil(client, 'Good night')).toEqual(['Good night']);
    for (const client of [desk, newPhone, sender]) client.drop();
  });

  test('is reached by the commands, and shows the new address of the inspector, when the first worker has been replaced', async () => {
    expect(
      (await promisify(execFile)(process.execPath, [main, 'account', 'list', '--config', server.config])).stdout,
    ).toContain('nurse@localhost');
    expect(server.output().match(/Inspector/g)).toHaveLength(2);
  });

  test('tells a contact once that the sessions of a killed worker are gone', async () => {
    const names = await pair('cousin');
    // One of these clients at least has its connection in the worker that stays.
    const devices = [
      await server.online(names[0], 'a'),
      await server.online(names[0], 'b'),
      await server.online(names[0], 'c'),
    ] as const;
    await subscribe(names, devices[0], await server.online(names[1]));
    await server.replace(1, 'SIGKILL');
    const back = await server.online(names[1], 'back');
    back.send('<presence><status>again</status></presence>');
    const heard = await until(devices.find(({ socket }) => !socket.destroyed) ?? devices[0], 'again');
    expect(
      heard.filter(({ attrs }) => attrs['type'] === 'unavailable' && attrs['from'] === `${names[1]}@localhost/here`),
    ).toHaveLength(1);
    for (const client of [...devices, back]) client.drop();
  });

  test('says goodbye to everybody after SIGTERM to all its processes, and leaves nothing behind', async () => {
    const clients = [];
    for (const name of await pair('guest'))
      clients.push(await server.online(name, 'a'), await server.online(name, 'b'));
    process.kill(-server.pid, 'SIGTERM');
    for (const client of clients) await until(client, 'system-shutdown');
    expect([await server.ended, server.directories, server.complaints]).toEqual([
      0,
      [],
      Array(3).fill('a worker has died'),
    ]);
  });
});
