/** Logins as Perl's Net::XMPP and gloox make them, on a server with TLS. @module */
import { once } from 'node:events';
import { connect } from 'node:tls';
import type { ConnectionOptions } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { embedded, ports } from '../../embedded/embedded.ts';
import { decode, encode, scramClient } from '../../runtime/sasl/client.ts';
import { Connection } from '../../../support/world/connection.ts';

async function start() {
  const site = await embedded({ ports: { ...ports, c2sTls: 0 }, auth: { iterations: 4_096 } });
  await site.server.accounts.create('juliet', 'secret');
  const port = Number(site.server.addresses.c2sTls?.split(':')[1]);
  const open = async (options: ConnectionOptions = {}) => {
    const socket = connect({ host: '127.0.0.1', port, rejectUnauthorized: false, ...options });
    onTestFinished(() => void socket.destroy());
    await once(socket, 'secureConnect');
    return { socket, client: new Connection(socket) };
  };
  return { open, logins: () => site.logged('info').filter((line) => line.startsWith('login')) };
}

describe('the `from` of a stream header (RFC 6120 §6.4.6)', () => {
  const secret = encode('\0juliet\0secret');
  const auth = `<auth xmlns='${NS.sasl}' mechanism='PLAIN'>${secret}</auth>`;
  const response = `<initial-response>${secret}</initial-response>`;
  const authenticate = `<authenticate xmlns='${NS.sasl2}' mechanism='PLAIN'>${response}</authenticate>`;

  test.each(['localhost', 'build_7.(none)', '', 'JULIET@localhost/x'])('"%s" lets her in', async (from) => {
    const { open, logins } = await start();
    const { client } = await open();
    await client.openStream(from);
    expect((await client.ask(auth)).name).toBe('success');
    expect((await client.openStream(from)).getChild('bind')).toBeDefined();
    expect(logins()).toEqual(['login succeeded']);
  });

  test.each([
    ['romeo@localhost', 'invalid-from', auth],
    ['juliet@@localhost', 'invalid-from', auth],
    ['juliet@example.org', 'invalid-authzid', authenticate],
  ])('%s is refused with %s, and the log says so', async (from, condition, request) => {
    const { open, logins } = await start();
    const { client } = await open();
    await client.openStream(from);
    expect((await client.ask(request)).getChild(condition)).toBeDefined();
    expect(logins()).toEqual(['login refused: the stream header names another account']);
  });
});

describe('tls-unique under TLS 1.2 (RFC 7677 §4)', () => {
  const maxVersion = 'TLSv1.2';

  async function outcomeOf(client: Connection, bindingData: Uint8Array = Buffer.of()): Promise<string> {
    const account = { username: 'juliet', password: 'secret' };
    const scram = scramClient({ ...account, hash: 'sha1', flag: 'p=tls-unique', bindingData });
    expect(String(await client.openStream())).not.toContain('tls-unique');
    const first = encode(scram.first);
    const challenge = await client.ask(`<auth xmlns='${NS.sasl}' mechanism='SCRAM-SHA-1-PLUS'>${first}</auth>`);
    if (challenge.name === 'failure') return 'not accepted';
    const final = encode(scram.final(decode(challenge.getText())));
    return (await client.ask(`<response xmlns='${NS.sasl}'>${final}</response>`)).name;
  }

  test('binds a login to its own connection', async () => {
    const { open } = await start();
    const [own, other] = [await open({ maxVersion }), await open({ maxVersion })];
    expect(await outcomeOf(own.client, own.socket.getFinished())).toBe('success');
    expect(await outcomeOf(other.client, own.socket.getFinished())).toBe('failure');
  });

  test('is not accepted in a resumed session', async () => {
    const { open } = await start();
    const session = (await open({ maxVersion })).socket.getSession();
    const { client, socket } = await open({ maxVersion, session });
    expect(socket.isSessionReused()).toBe(true);
    expect(await outcomeOf(client, socket.getPeerFinished())).toBe('not accepted');
  });
});
