/** The first start after an import neither deletes history nor hides rooms. @module */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { writeDisabled } from '../../../src/core/accounts/disabled.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { waystate } from '../cli/command-line.ts';
import { drain, embedded, temporaryFolder, until } from '../embedded/embedded.ts';
import { nameServer } from '../server/check/name-server.ts';
import { chat, exported, folderWith, imported, juliet, prosody, room, serverData } from './fixtures.ts';

const auth = { iterations: 4_096 };
const user = (parts: string): string => serverData(`<user name="juliet" password="secret">${parts}</user>`);
const result = (days: number): string =>
  `<result xmlns="${NS.archive}" id="${days}"><forwarded xmlns="${NS.forward}">`
  + `<delay xmlns="${NS.delay}" stamp="${new Date(Date.now() - days * 86_400_000).toISOString()}"/>`
  + `${chat(`${days} days old`)}</forwarded></result>`;

test.each([
  ['the default keeps all', {}, ['400', '60', '2']],
  ['a chosen time holds', { archive: { days: 90 } }, ['60', '2']],
  ['a chosen time holds if it is the default', { archive: { days: 30 } }, ['2']],
])('of imported history, %s', async (_, keys, ages) => {
  const folder = folderWith({
    a: user(`<archive xmlns="urn:xmpp:pie:0#mam">${[400, 60, 2].map(result).join('')}</archive>`),
  });
  const data = join(folder, 'data');
  const { stdout } = await waystate(['import', join(folder, 'a'), '--data', data]);
  expect(stdout).toContain('keeps all messages until you choose a time');
  const client = await (await embedded({ data, auth, ...keys })).online('juliet');
  await drain(client);
  client.send(`<iq id="archive" type="set"><query xmlns="${NS.archive}"/></iq>`);
  expect((await drain(client)).match(/\d+(?= days old)/g)).toEqual(ages);
});

test('a server starts only with the domain of the imported rooms, which its operator may change later', async () => {
  const { store } = await imported(prosody);
  const domain = room.slice(room.indexOf('@') + 1);
  await expect(embedded({ store, auth })).rejects.toThrow(`"rooms": { "domain": "${domain}" }`);
  const { server, online } = await embedded({ store, auth, rooms: { domain } });
  const client = await online('paris');
  client.send(`<iq id="about" type="get" to="${room}"><query xmlns="${NS.discoInfo}"/></iq>`);
  expect((await until(client, 'about')).attrs.type).toBe('result');
  await server.stop();
  await embedded({ store, auth });
});

test('check reports the domain of the imported rooms, as often as it runs', async () => {
  const [data, domain] = [temporaryFolder(), room.slice(room.indexOf('@') + 1)];
  expect(await waystate(['import', folderWith(prosody), '--data', data])).toMatchObject({ code: 0 });
  const check = async (rooms: string): Promise<string> => {
    const env = { WAYSTATE__ROOMS__DOMAIN: rooms };
    return (await waystate(['check', '--data', data, '--resolver', await nameServer({})], { env })).stdout;
  };
  expect(await check(domain)).not.toContain('imported rooms');
  expect(await check('other.localhost')).toMatch(new RegExp(`error .*The imported rooms are at ${domain}`));
});

test('rooms of another domain are skipped if they would hide those that the server has', async () => {
  const { store } = await imported(prosody);
  const moved = Object.entries(prosody).map(([path, text]) => [path.replace(/^chat/, 'muc'), text]);
  const { skipped, advice } = await imported(Object.fromEntries(moved), store, false, {
    rooms: { domain: 'chat.localhost' },
  });
  expect(skipped).toContain('1 room: the server has one domain for rooms; choose it with --muc');
  expect(advice).not.toHaveProperty(['rooms.domain']);
});

test('an export has no field or picture in the vCard that a node hides', async () => {
  const items = (node: string, payload: string): string =>
    `<items node="${node}"><item id="i">${payload}</item></items>`;
  const profile = '<vcard xmlns="urn:ietf:params:xml:ns:vcard-4.0"><tel><text>555</text></tel></vcard>';
  const { store } = await imported({
    a: user(
      '<vCard xmlns="vcard-temp"><FN>Juliet</FN><TEL><NUMBER>555</NUMBER></TEL>'
        + '<PHOTO><BINVAL>YQ==</BINVAL></PHOTO></vCard>'
        + `<pubsub xmlns="${NS.pubsub}">${items('urn:xmpp:vcard4', profile)}`
        + `${items(NS.avatarMetadata, `<metadata xmlns="${NS.avatarMetadata}"/>`)}</pubsub>`,
    ),
  });
  const xml = await exported(store, juliet);
  expect(xml).toContain('<vCard xmlns="vcard-temp"><FN>Juliet</FN></vCard>');
  expect(xml).toContain(profile);
});

test('the password of a disabled account opens it on no other server, and here once it is enabled', async () => {
  const { store } = await imported({ a: user('') });
  await store.perform(writeDisabled(juliet, true));
  const xml = await exported(store, juliet);
  const logIn = async (text: string) => {
    const { store: next, disabled } = await imported({ a: text });
    await next.perform(writeDisabled(juliet, false));
    const client = await (await embedded({ store: next, auth })).connect();
    return {
      disabled,
      isIn: await client.logIn('juliet', 'secret', 'here').then(
        () => true,
        () => false,
      ),
    };
  };
  expect(await logIn(xml)).toEqual({ disabled: [juliet], isIn: true });
  expect(await logIn(xml.replace(/<disabled .*<\/disabled>/, ''))).toEqual({ disabled: [], isIn: false });
});
