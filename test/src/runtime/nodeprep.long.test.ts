/** With the key `nodeprep`, the spellings that other servers take for one name stay one name. Spec: RFC 6122 §A.
 *  @module */
import * as fc from 'fast-check';
import { parse } from 'ltx';
import { describe, expect, onTestFinished, test } from 'vitest';
import { addAccount } from '../../../src/cli/commands/account.ts';
import { invite } from '../../../src/cli/commands/invite.ts';
import { loadConfig } from '../../../src/config/config.ts';
import { prepareLocalpart } from '../../../src/core/stanzas/jid.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { EmbeddedServerOptions } from '../../../src/index.ts';
import { claimedAccount } from '../../../src/runtime/logins/claimed-account.ts';
import { foldLocalpart } from '../../../src/runtime/nodeprep/fold.ts';
import { nodeprepMapping } from '../../../src/runtime/nodeprep/mapping.ts';
import { serve, site } from '../cli/site.ts';
import { drain, embedded, joining, temporaryFolder, until } from '../embedded/embedded.ts';
import { imported, serverData } from '../import-export/fixtures.ts';
import { Connection } from '../../support/world/connection.ts';
import { decode, encode, scramClient } from './sasl/client.ts';

test.each([
  ['Weiß', 'weiss'],
  ['WEI\u1e9e', 'weiss'],
  ['Νίκος', 'νίκοσ'],
  ['\ufb01ona', 'fiona'],
  ['henry\u2163', 'henryiv'],
  ['\u2121', 'tel'],
  ['ju\u00adliet', 'juliet'],
  ['می\u200cرود', 'میرود'],
  ['Ilgın', 'ilgın'],
  ['müller', 'müller'],
  ['\u2100', undefined],
  ['a\uff20b', undefined],
])('%s is %s', (typed, stored) => {
  expect(foldLocalpart(typed)).toBe(stored);
});

test('a folded name is valid and stays as it is, and names that are equal by RFC 7622 stay equal', async () => {
  const letter = fc.constantFrom(...'aSsßẞſΣσςİıiǅᾳΐꭰᎠﬁⅣＡ\u0307\u0301\u0345\u200d\u00ad');
  const law = fc.property(fc.string({ unit: letter, maxLength: 5 }), (typed) => {
    const [folded, prepared] = [foldLocalpart(typed), prepareLocalpart(typed)];
    if (folded !== undefined) expect([foldLocalpart(folded), prepareLocalpart(folded)]).toEqual([folded, folded]);
    if (prepared !== undefined) expect(foldLocalpart(prepared)).toBe(folded);
  });
  await fc.assert(law, { seed: 6122, numRuns: 2_000 });
});

describe('addresses in stanzas', () => {
  const { stanza } = nodeprepMapping({
    domain: 'a.test',
    domains: ['a.test', 'rooms.a.test'],
    existing: ['voß@a.test'],
  });
  const iq = (xmlns: string, content: string, to = ''): string =>
    `<iq${to && ` to="${to}"`}><q xmlns="${xmlns}">${content}</q></iq>`;
  const form = (name: string, value: string): string =>
    `<x xmlns="jabber:x:data"><field var="${name}"><value>${value}</value></field></x>`;

  // The sign § stands for an ß that is to be mapped.
  test.each([
    '<message to="wei§@A.test/ß" from="wei§@a.test"><body>weiß@a.test</body></message>',
    '<message to="weiß@far.test" from="weiß@far.test"/>',
    '<message to="Voß@a.test"/>',
    '<message to="a.test/weiß@a.test"/>',
    `<message to="stra§e@rooms.a.test"><x xmlns="${NS.mucUser}"><invite to="wei§@a.test"/></x></message>`,
    iq(NS.roster, '<item jid="wei§@a.test" name="weiß@a.test"/>'),
    iq(NS.privacy, '<list><item type="jid" value="wei§@a.test"/><item type="group" value="weiß@a.test"/></list>'),
    iq(NS.mucAdmin, '<item jid="wei§@a.test" affiliation="outcast"/>'),
    iq(NS.archive, form('with', 'wei§@a.test')),
    iq(NS.commands, form('accountjid', 'wei§@a.test') + form('password', 'weiß@a.test') + form('username', 'wei§')),
    iq(NS.pubsub, '<subscribe jid="wei§@a.test"/><publish><item><a jid="weiß@a.test"/></item></publish>'),
    iq(NS.private, '<a jid="weiß@a.test"/>'),
    iq(NS.register, '<username>wei§</username><password>weiß</password>'),
    iq(NS.register, '<username>weiß</username>', 'gateway.a.test'),
  ])('%s', (xml) => {
    const element = parse(xml.replaceAll('§', 'ß'));
    stanza(element);
    expect(String(element)).toBe(xml.replaceAll('§', 'ss'));
  });
});

/** The tests' client takes a name as bytes. */
const bytes = (name: string): string => Buffer.from(name).toString('latin1');

/** A server with these imported accounts, each with its name and "!" as the password. */
async function moved(names: readonly string[], keys: EmbeddedServerOptions = {}) {
  const users = names.map((name) => `<user name="${name}" password="${name}!"/>`);
  const { store, advice } = await imported({ a: serverData(users.join('')) });
  const server = await embedded({ store, nodeprep: advice['nodeprep'] === true, auth: { iterations: 4_096 }, ...keys });
  const logIn = async (typed: string, stored: string): Promise<Connection> => {
    const client = await server.connect();
    expect(await client.logIn(bytes(typed), bytes(`${stored}!`), 'here')).toBe(`${stored}@localhost/here`);
    return client;
  };
  return { ...server, logIn, advice };
}

const chat = (to: string): string => `<message to="${to}@localhost" type="chat"><body>for ${to}</body></message>`;

describe('after an import with its advice', () => {
  test('a user logs in, is written to, joins her room and is blocked in the spelling that people type', async () => {
    const { logIn, logged } = await moved(['weiss', 'νίκοσ']);
    const [weiss, nikos] = [await logIn('Weiß', 'weiss'), await logIn('Νίκος', 'νίκοσ')];
    nikos.send(chat('weiß'));
    await until(weiss, 'for weiß');
    nikos.send(joining('strasse', 'Nikos'));
    await until(nikos, 'code="201"');
    nikos.send(`<iq id="open" type="set" to="strasse@rooms.localhost"><query xmlns="${NS.mucOwner}">
      <x xmlns="jabber:x:data" type="submit"/></query></iq>`);
    await until(nikos, 'id="open"');
    weiss.send(joining('straße', 'Weiß'));
    await until(weiss, 'strasse@rooms.localhost/Nikos');
    await until(nikos, 'strasse@rooms.localhost/Weiß');
    nikos.send(`<iq id="block" type="set"><block xmlns="${NS.blocking}"><item jid="weiß@localhost"/></block></iq>`);
    await until(nikos, 'id="block"');
    weiss.send(chat('νίκος'));
    await until(weiss, 'service-unavailable');
    expect([await drain(nikos), logged('error')]).toEqual([expect.not.stringContaining('for νίκος'), []]);
  });

  test('SCRAM takes that spelling as the name, as the authorization identity and in the stream header', async () => {
    const client = await (await moved(['weiss'])).connect();
    const openStream = async (): Promise<string> => {
      const { send } = client;
      client.send = (header) => send.call(client, String(header).replace('<stream:stream', '$& from="weiß@localhost"'));
      return String(await client.openStream().finally(() => (client.send = send)));
    };
    await openStream();
    const scram = scramClient({ hash: 'sha256', username: 'weiß', authzid: 'weiß@localhost', password: 'weiss!' });
    const challenge = await client.ask(
      `<auth xmlns="${NS.sasl}" mechanism="SCRAM-SHA-256">${encode(scram.first)}</auth>`,
    );
    const final = encode(scram.final(decode(challenge.getText())));
    expect(
      scram.accepts(decode((await client.ask(`<response xmlns="${NS.sasl}">${final}</response>`)).getText())),
    ).toBe(true);
    expect(await openStream()).toContain('<bind');
  });

  test('nobody registers the other spelling, and it does not escape a ban or the count of failures', async () => {
    const { connect, server } = await moved(['weiss'], { openRegistration: true });
    const stranger = await connect();
    await stranger.openStream();
    const wanted = `<query xmlns="${NS.register}"><username>weiß</username><password>mine</password></query>`;
    expect(String(await stranger.ask(`<iq id="r" type="set">${wanted}</iq>`))).toContain('<conflict');
    await server.accounts.disable('weiss');
    await expect((await connect()).logIn(bytes('weiß'), 'weiss!')).rejects.toThrow('account-disabled');
    const mapAddress = nodeprepMapping({ domain: 'a', domains: ['a'], existing: [] }).address;
    expect(claimedAccount('PLAIN', encode('\0weiß\0wrong'), { domain: 'a', mapAddress })).toBe('weiss@a');
  });

  test('two accounts that exist keep their own addresses and passwords', async () => {
    const { logIn, connect } = await moved(['weiss', 'weiß']);
    const [one, other] = [await logIn('weiss', 'weiss'), await logIn('Weiß', 'weiß')];
    await expect((await connect()).logIn(bytes('weiß'), 'weiss!')).rejects.toThrow('not-authorized');
    one.send(chat('weiß'));
    await until(other, 'for weiß');
    expect(await drain(one)).not.toContain('for weiß');
  });
});

test('without the key the two spellings are two names, and an import without such names does not advise it', async () => {
  const { connect } = await moved(['weiss'], { nodeprep: undefined });
  await expect((await connect()).logIn(bytes('weiß'), 'weiss!')).rejects.toThrow('not-authorized');
  expect((await imported({ a: serverData('<user name="juliet"/>') })).advice).not.toHaveProperty('nodeprep');
});

test('with workers, both spellings lead to one home', async () => {
  const { c2s } = await serve(site({ workers: 2, nodeprep: true }).config).addresses;
  const connect = async (): Promise<Connection> => {
    const client = await Connection.open(c2s, 'plain');
    onTestFinished(() => client.drop());
    return client;
  };
  for (const name of ['weiß', 'romeo']) await (await connect()).register(name, 'secret');
  const [weiss, romeo] = [await connect(), await connect()];
  expect(await weiss.logIn(bytes('Weiß'), 'secret', 'here')).toBe('weiss@localhost/here');
  await romeo.logIn('romeo', 'secret');
  romeo.send(chat('weiß'));
  expect((await until(weiss, 'for weiß')).attrs.to).toBe('weiss@localhost');
});

test('the commands create no account that nobody could reach', async () => {
  const config = loadConfig({ options: { nodeprep: true, data: temporaryFolder(), invitations: { enabled: true } } });
  const added = await addAccount({ config, sources: undefined as never }, 'weiß@localhost', { generate: true });
  const invited = await invite(config, 'weiß', { qr: false, colours: false, hasDomain: true });
  for (const { complaint } of [added, invited]) expect(complaint).toContain('weiß@localhost means weiss@localhost');
});
