/** A real Prosody and a real ejabberd are filled, stopped and imported. Real clients then log in with their old
 *  passwords, and find their contacts, rooms and history. Prosody also reads what Waystate exports. @module */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'jsonc-parser';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { waystate } from '../cli/command-line.ts';
import { reasonOf, referenceProgram, slixmpp } from '../../system/clients/claims.ts';
import { startClient } from '../../system/clients/client.ts';
import { startServer } from '../../system/clients/server.ts';
import type { TestServer } from '../../system/clients/server.ts';
import { createAuthority } from '../../system/peers/authority.ts';
import { exportEjabberd, startEjabberd } from '../../system/peers/ejabberd.ts';
import { installedPeers } from '../../system/peers/installed.ts';
import { hosts, loopback } from '../../system/peers/loopback.ts';
import type { Peer } from '../../system/peers/peer.ts';
import { exportProsody, importIntoProsody, startProsody } from '../../system/peers/prosody.ts';
import { folderWith } from './fixtures.ts';
import { fill, omemo, passwords, User } from './story.ts';

const installed = installedPeers();
const noSlixmpp = existsSync('/usr/lib/python3/dist-packages/slixmpp') ? undefined : 'python3-slixmpp';
const missing = [...installed.missing, ...(noSlixmpp === undefined ? [] : [noSlixmpp])];
if (missing.length > 0)
  console.warn(`Not tested, because it is not installed: ${missing.join(', ')} (apt-get install)`);

test.runIf(process.env['WAYSTATE_REQUIRE_ALL'])('the servers and clients are installed (WAYSTATE_REQUIRE_ALL)', () => {
  expect(missing).toEqual([]);
});

const common = async () => ({ hosts, auth: 'dialback', authority: await createAuthority() }) as const;
const prosodyModules = ['mam', 'muc_mam', 'pep', 'private', 'blocklist', 'vcard4', 'vcard_legacy'];

const rows = [
  {
    name: 'Prosody',
    lacks: installed.prosody,
    start: async () => startProsody({ ...(await common()), address: loopback.prosody, modules: prosodyModules }),
    exportFrom: exportProsody,
  },
  {
    name: 'ejabberd',
    lacks: installed.ejabberd,
    start: async () =>
      startEjabberd({
        ...(await common()),
        address: loopback.ejabberd,
        modules: ['mod_offline', 'mod_vcard', 'mod_private', 'mod_privacy', 'mod_blocking', 'mod_caps'],
        settings: { mod_mam: { default: 'always' }, mod_pubsub: { plugins: ['flat', 'pep'] } },
      }),
    exportFrom: exportEjabberd,
  },
];

/** Imports an export, and starts Waystate with the settings that the import has printed. */
function moveIn(path: string, domain: string): Promise<TestServer> {
  return startServer(
    [],
    { domain, host: '127.0.0.1', port: 0, settings: { s2s: { enabled: false } } },
    async (data) => {
      const { code, stdout, stderr } = await waystate(['import', path, '--domain', domain, '--data', data]);
      expect(code, stderr).toBe(0);
      expect(stdout).not.toMatch(/Locked|PLAIN/);
      return parse(stdout.slice(stdout.indexOf('\n{'))) as object;
    },
  );
}

async function connect(
  program: readonly string[],
  server: TestServer,
  domain: string,
  username: keyof typeof passwords,
) {
  const client = startClient(program, server.trust);
  onTestFinished(() => client.end());
  const login = { service: server.services.starttls, domain, username, password: passwords[username], resource: 'new' };
  expect((await client.connect(login)).mechanism).toMatch(/^SCRAM-SHA-1/);
  return client;
}

const addressOf = ({ services }: TestServer): string => services.tls.replace('xmpps://', '');

describe.each(rows.map((row) => [`${row.name}${reasonOf(row.lacks)}`, row] as const))('from %s', (_title, row) => {
  describe.skipIf(row.lacks)('after the move', () => {
    let peer: Peer;
    let server: TestServer;
    let old: Awaited<ReturnType<typeof fill>>;
    let exports: { readonly whole: string; readonly xep0227: string };

    beforeAll(async () => {
      peer = await row.start();
      old = await fill(peer);
      await peer.halt();
      exports = await row.exportFrom(peer);
      server = await moveIn(exports.whole, peer.domain);
    });
    afterAll(async () => {
      await peer?.stop();
      expect(await server?.stop()).toEqual({ code: 0, complaints: [] });
    });

    test('@xmpp/client logs in, and finds its contacts, its history and its room with the old ids', async () => {
      const { domain } = peer;
      const room = `verona@${peer.rooms}`;
      const juliet = await connect(referenceProgram, server, domain, 'juliet');
      expect((await juliet.roster()).toSorted((a, b) => a.jid.localeCompare(b.jid))).toEqual([
        { jid: `nurse@${domain}`, subscription: 'none', ask: 'subscribe' },
        { jid: `romeo@${domain}`, name: 'Roméo €', subscription: 'both' },
      ]);
      expect(old.own.map(({ body }) => body)).toEqual(['Wherefore & "why"?\nSay.', 'Grüße für 5 € 🌹']);
      expect(await juliet.history()).toEqual(old.own);
      await juliet.enter(room, 'Jules');
      expect(old.room.map(({ body }) => body)).toEqual(['Good night', 'Parting']);
      for (const message of old.room) await juliet.see({ kind: 'message', ...message });
      expect(await juliet.history(room)).toEqual(old.room);
    });

    test('a user who was away gets the request and the message that waited, with its id in the archive', async () => {
      const nurse = await connect(referenceProgram, server, peer.domain, 'nurse');
      await nurse.roster();
      await nurse.presence();
      await nurse.see({ kind: 'presence', type: 'subscribe', from: `juliet@${peer.domain}` });
      const { id, delay } = await nurse.see({ kind: 'message', body: 'Anon!' });
      expect([delay, await nurse.history()]).toMatchObject([expect.any(String), [{ id, body: 'Anon!' }]]);
    });

    test.skipIf(noSlixmpp)('slixmpp logs in with a password that needs SASLprep, and is still a member', async () => {
      const romeo = await connect(slixmpp, server, peer.domain, 'romeo');
      expect(await romeo.roster()).toMatchObject([{ jid: `juliet@${peer.domain}`, subscription: 'both' }]);
      expect((await romeo.history()).map(({ body }) => body)).toEqual([...old.own.map(({ body }) => body), 'Anon!']);
      await romeo.enter(`verona@${peer.rooms}`, 'Romeo');
      expect(await romeo.history(`verona@${peer.rooms}`)).toEqual(old.room);
    });

    test('PLAIN works, a client continues from its last id, and its profile, blocks and keys are there', async () => {
      const juliet = await User.logIn(addressOf(server), 'tls', peer.domain, 'juliet');
      onTestFinished(() => juliet.leave());
      expect(await juliet.history(undefined, old.own[0]?.id)).toEqual(old.own.slice(1));
      await expectDocuments(juliet);
      expect(String(await juliet.ask('get', `<blocklist xmlns="${NS.blocking}"/>`))).toContain('tybalt@');
    });

    test("the server's own XEP-0227 export brings passwords and contacts too", async () => {
      const other = await moveIn(exports.xep0227, peer.domain);
      onTestFinished(async () => void (await other.stop()));
      const juliet = await connect(referenceProgram, other, peer.domain, 'juliet');
      expect(await juliet.roster()).toHaveLength(2);
    });

    test.runIf(row.name === 'Prosody')('Prosody reads what Waystate exports', async () => {
      const folder = folderWith({});
      await waystate(['import', exports.whole, '--domain', peer.domain, '--data', join(folder, 'data')]);
      await waystate(['store', 'export', join(folder, 'out'), '--data', join(folder, 'data')]);
      const modules = ['mam', 'pep', 'private', 'vcard'];
      const back = await startProsody({ ...(await common()), address: loopback.spare, modules });
      onTestFinished(() => back.stop());
      await back.halt();
      await importIntoProsody(back, join(folder, 'out'));
      await back.restart();
      const juliet = await User.logIn(`${back.c2s.host}:${back.c2s.port}`, 'plain', back.domain, 'juliet');
      onTestFinished(() => juliet.leave());
      expect(String(await juliet.send(''))).toContain('Roméo €');
      expect(await juliet.history()).toEqual(old.own);
      await expectDocuments(juliet);
    });
  });
});

async function expectDocuments(juliet: User): Promise<void> {
  const read = async (payload: string): Promise<string> => String((await juliet.ask('get', payload)).at(-1));
  expect(await read(`<vCard xmlns="${NS.vcardTemp}"/>`)).toContain('<FN>Julië</FN>');
  expect(await read(`<query xmlns="${NS.private}"><notes xmlns="urn:example:notes"/></query>`)).toContain('vial');
  expect(await read(`<pubsub xmlns="${NS.pubsub}"><items node="${omemo}"/></pubsub>`)).toContain('<device id="7"/>');
}
