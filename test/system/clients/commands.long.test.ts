/** slixmpp, which Debian brings, administers a real server with its own commands (XEP-0050, XEP-0133). Where it is not
 *  installed nothing is tested here; debian.long.test.ts tells. @module */
import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { reasonOf, referenceProgram, slixmpp } from './claims.ts';
import { startClient } from './client.ts';
import type { Client } from './client.ts';
import { password, startServer } from './server.ts';
import type { TestServer } from './server.ts';

const lacks = spawnSync('/usr/bin/python3', ['-c', 'import slixmpp']).status === 0 ? undefined : 'python3-slixmpp';
const admin = 'http://jabber.org/protocol/admin#';

describe.skipIf(lacks)(`slixmpp administers the server${reasonOf(lacks)}`, () => {
  let server: TestServer;
  let prince: Client;
  let juliet: Client;

  beforeAll(async () => {
    server = await startServer(['prince', 'juliet'], {
      domain: 'localhost',
      host: '127.0.0.1',
      port: 0,
      settings: { admins: ['prince@localhost'] },
    });
    [prince, juliet] = [slixmpp, referenceProgram].map((program) => startClient(program, server.trust)) as [
      Client,
      Client,
    ];
    await prince.connect({ service: server.services.starttls, username: 'prince', password, resource: 'square' });
    await juliet.connect({ service: server.services.starttls, username: 'juliet', password, resource: 'balcony' });
  });
  afterAll(async () => {
    await Promise.all([prince.end(), juliet.end()]);
    expect((await server.stop()).complaints).toEqual([]);
  });

  test('it finds the commands (XEP-0050 §2.2)', async () => {
    expect(await prince.commands()).toEqual(expect.arrayContaining([`${admin}add-user`, `${admin}announce`]));
  });

  test('it adds an account that can log in, and removes it again (XEP-0133 §4.1, §4.2)', async () => {
    expect(
      await prince.run(`${admin}add-user`, { accountjid: 'nurse@localhost', password, 'password-verify': password }),
    ).toEqual(['Created the account nurse@localhost.']);
    const nurse = startClient(referenceProgram, server.trust);
    await nurse.connect({ service: server.services.starttls, username: 'nurse', password, resource: 'hall' });
    await nurse.end();
    expect(await prince.run(`${admin}delete-user`, { accountjids: ['nurse@localhost'] })).toEqual([
      'Removed nurse@localhost.',
    ]);
    await expect(prince.run(`${admin}delete-user`, { accountjids: ['nurse@localhost'] })).rejects.toThrow(
      'item-not-found',
    );
  });

  test('what it announces reaches who is online (XEP-0133 §4.23)', async () => {
    await prince.run(`${admin}announce`, { announcement: 'The gates close at ten.' });
    expect(await juliet.see({ kind: 'message' })).toMatchObject({ from: 'localhost', body: 'The gates close at ten.' });
  });
});
