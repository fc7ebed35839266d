/** The operator imports each sample with the command line, and starts the server with the printed settings. Then real
 *  clients log in with their old passwords, and find all that they had. @module */
import { once } from 'node:events';
import { join } from 'node:path';
import { client } from '@xmpp/client';
import type { Authenticate } from '@xmpp/client';
import { parse as parseJsonc } from 'jsonc-parser';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { waystate } from '../../cli/command-line.ts';
import { startServer } from '../../../system/clients/server.ts';
import { isWhole } from '../../../support/effort.ts';
import { samples } from './databases.ts';
import '../../../system/clients/programs/native-scram.ts';

const domain = 'delta.example';
const room = `lounge@conference.${domain}`;
const passwords = {
  alice: 'rabbit-hole-1',
  bob: 'two words & <more>',
  carol: 'carol-pass-3',
  dave: 'dave-pass-4',
  erin: 'erin-pass-5',
  admin: 'admin',
};

async function logIn(service: string, username: keyof typeof passwords, mechanism = 'PLAIN') {
  const password = passwords[username];
  const credentials = (authenticate: Authenticate) => authenticate({ username, password }, mechanism);
  const entity = client({ service, domain, username, password, credentials, timeout: 25_000 });
  const heard: Element[] = [];
  entity.reconnect.stop();
  entity.on('error', () => {}).on('stanza', (stanza: Element) => heard.push(stanza));
  onTestFinished(() => entity.socket?.socket?.close?.());
  await Promise.race([entity.start(), once(entity, 'online')]);
  const ask = async (type: string, payload: string, to?: string): Promise<Element> => {
    const iq = parse(`<iq type="${type}"${to ? ` to="${to}"` : ''}>${payload}</iq>`);
    return (await entity.iqCaller.request(iq)).getChildElements()[0] as Element;
  };
  return {
    heard,
    get: (payload: string, to?: string) => ask('get', payload, to),
    /** Sends a stanza, and waits for one that has this text. */
    async tell(xml: string, answer: string): Promise<void> {
      await entity.send(parse(xml));
      await expect.poll(() => heard.join(''), { interval: 5 }).toContain(answer);
    },
    async history(of?: string): Promise<(string | null | undefined)[][]> {
      heard.length = 0;
      await ask('set', `<query xmlns="${NS.archive}"/>`, of);
      return heard.flatMap((stanza) => {
        const message = stanza.getChild('result')?.getChild('forwarded')?.getChild('message');
        return message?.getChild('body') ? [[message.attrs.from, message.getChildText('body')]] : [];
      });
    },
  };
}

type User = Awaited<ReturnType<typeof logIn>>;

const rosterOf = async (user: User) =>
  (await user.get(`<query xmlns="${NS.roster}"/>`))
    .getChildElements()
    .map(({ attrs, children }) => [attrs.jid, attrs.subscription, attrs.ask, attrs.name, children.join('')])
    .sort();

const itemsOf = async (user: User, node: string): Promise<string> =>
  (await user.get(`<pubsub xmlns="${NS.pubsub}"><items node="${node}"/></pubsub>`, `alice@${domain}`)).toString();

const enter = (nick: string): string => `<presence to="${room}/${nick}"><x xmlns="${NS.muc}"/></presence>`;

const bodiesIn = ({ heard }: User, type: string): (string | null)[] =>
  heard.filter((each) => each.attrs.type === type && each.getChild('body')).map((each) => each.getChildText('body'));

/** Those that Openfire wrote, and in `npm run test:full` also those that were made of them. */
const all = ['stopped', 'killed', 'postgres.sql', ...(isWhole ? ['mariadb.sql', 'postgres-inserts.sql'] : [])];

test.each(all)('%s: users find all that they had', async (sample) => {
  const server = await startServer([], { domain, host: '127.0.0.1', port: 0 }, async (data) => {
    const { code, stdout } = await waystate(['import', join(samples, sample), '--domain', domain, '--data', data]);
    expect([code, stdout]).toEqual([0, expect.stringContaining("Imported from Openfire's database")]);
    const settings = parseJsonc(stdout.slice(stdout.indexOf('\n{\n'))) as object;
    expect(settings).toMatchObject({ admins: [`admin@${domain}`] });
    expect(settings).not.toHaveProperty('bosh');
    return { ...settings, insecurePlain: true };
  });
  onTestFinished(async () => void (await server.stop()));
  const { ws } = server.services;
  // The client's SCRAM takes a second of the processor, and PLAIN is checked against the same keys.
  const alice = await logIn(ws, 'alice', sample === 'postgres.sql' ? 'SCRAM-SHA-1' : 'PLAIN');
  const [bob, carol, dave] = [await logIn(ws, 'bob'), await logIn(ws, 'carol'), await logIn(ws, 'dave')];
  await logIn(ws, 'admin');
  await expect(logIn(ws, 'erin')).rejects.toMatchObject({ condition: 'account-disabled' });

  expect(await rosterOf(alice)).toEqual([
    [`bob@${domain}`, 'both', undefined, 'Bob & Co', '<group>Friends</group><group>Work</group>'],
    ['far@elsewhere.example', 'none', undefined, 'Far', ''],
  ]);
  expect(await rosterOf(dave)).toEqual([[`alice@${domain}`, 'none', 'subscribe', undefined, '']]);
  expect(await rosterOf(carol)).toEqual(
    ['bob', 'erin'].map((name) => [`${name}@${domain}`, 'both', undefined, undefined, '<group>Support team</group>']),
  );
  await alice.tell('<presence/>', '<status>Please add me</status>');

  const vcard = await bob.get(`<vCard xmlns="${NS.vcardTemp}"/>`, `alice@${domain}`);
  expect([vcard.getChildText('FN'), vcard.getChildText('DESC')]).toEqual(['Alice Example', 'line 1\nline 2 ü 🌹']);
  expect(vcard.getChild('PHOTO')?.getChildText('BINVAL')).toMatch(/^iVBORw0KGgo.{80,}ggg==$/);
  const prefs = await alice.get(`<query xmlns="${NS.private}"><prefs xmlns="urn:example:prefs"/></query>`);
  expect(prefs.getChildText('prefs')).toBe('line 1\nline 2 ü 🌹');
  const bookmarks = await bob.get(`<query xmlns="${NS.private}"><storage xmlns="${NS.bookmarkStorage}"/></query>`);
  expect(bookmarks.getChild('storage')?.getChild('conference')?.attrs).toMatchObject({ jid: room, name: 'The Lounge' });

  expect(await itemsOf(dave, 'eu.siacs.conversations.axolotl.devicelist')).toContain('<device id="4711"/>');
  expect((await itemsOf(bob, 'urn:example:posts')).match(/"p\d"|post \d/g)?.join()).toBe(
    '"p1",post 1,"p2",post 2,"p3",post 3',
  );
  await expect(itemsOf(dave, 'urn:example:posts')).rejects.toMatchObject({ name: 'StanzaError' });
  await expect(itemsOf(bob, 'urn:example:prefs')).rejects.toMatchObject({ name: 'StanzaError' });

  const blocked = (await bob.get(`<blocklist xmlns="${NS.blocking}"/>`)).getChildElements();
  expect(blocked.map(({ attrs }) => attrs.jid)).toEqual([`dave@${domain}`, 'spam.example']);
  expect((await dave.get(`<query xmlns="${NS.privacy}"/>`)).children.join('')).toBe('<list name="quiet"/>');
  const quiet = await dave.get(`<query xmlns="${NS.privacy}"><list name="quiet"/></query>`);
  expect(quiet.toString()).toContain('<item type="subscription" value="none" action="deny" order="1"><message/>');

  await carol.tell('<presence/>', 'third while away');
  expect(bodiesIn(carol, 'chat')).toEqual(['first while away', 'second while away', 'third while away']);

  const said = ['first in the room', "second, with a ' quote"];
  await carol.tell(enter('c'), '<subject>Welcome</subject>');
  expect(bodiesIn(carol, 'groupchat')).toEqual(said);
  expect(await carol.history(room)).toEqual(said.map((body) => [`${room}/a`, body]));
  await dave.tell(enter('d'), '<forbidden');
  const info = (await carol.get(`<query xmlns="${NS.discoInfo}"/>`, room)).toString();
  for (const part of ['The Lounge', 'muc_membersonly', 'muc_hidden', 'muc_nonanonymous']) expect(info).toContain(part);
  for (const [affiliation, name] of Object.entries({
    owner: 'alice',
    admin: 'bob',
    member: 'carol',
    outcast: 'dave',
  })) {
    const list = await alice.get(`<query xmlns="${NS.mucAdmin}"><item affiliation="${affiliation}"/></query>`, room);
    expect(list.getChildElements().map(({ attrs }) => attrs.jid)).toEqual([`${name}@${domain}`]);
  }

  const chat = [`alice@${domain}/r0950`, 'it\'s "C:\\new";\t\\N\n\\.\n-- ü 🌹'];
  const archive = ['mariadb.sql', 'postgres-inserts.sql'].includes(sample) ? [chat] : [];
  expect([await alice.history(), await bob.history()]).toEqual([archive, archive]);
});
