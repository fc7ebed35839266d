/** Tokens and keys in the forms that identity providers have. @module */
import { once } from 'node:events';
import { createPrivateKey } from 'node:crypto';
import { expect, onTestFinished, test } from 'vitest';
import { WebSocket } from 'ws';
import { fileSource } from '../../../../../src/config/config-source.ts';
import { combine } from '../../../../../src/config/config.ts';
import { keysOfSet } from '../../../../../src/runtime/jwt/keys.ts';
import { ports } from '../../../embedded/embedded.ts';
import { createAuthority } from '../../../../system/peers/authority.ts';
import { RawClient } from '../../../runtime/bosh/client.ts';
import { KeptLog } from '../../../runtime/running.ts';
import { Connection } from '../../../../support/world/connection.ts';
import { bySecret, jwt, keyPair, longestJwt, provider } from './application.ts';
import { served } from './served.ts';

const noAud = { aud: undefined };

test('a token without aud logs in only by jwt.audienceClaim, and one for another audience never does', async () => {
  const tokens = [{}, { ...noAud, client_id: 'chat' }, { ...noAud, client_id: 'shop' }, noAud];
  const forOthers = ['shop', [], null].map((aud) => ({ aud, client_id: 'chat' }));
  const [missing, wrong] = [/is missing. Set jwt.audienceClaim/, /is wrong. It must have jwt.audience/];
  for (const [audienceClaim, outcomes] of [
    [undefined, [/success/, missing, missing, missing]],
    ['client_id', [/success/, /success/, wrong, missing]],
    [false, [/success/, /success/, /success/, /success/]],
  ] as const) {
    const { attempt } = await served({ jwt: { ...bySecret, audienceClaim } });
    for (const [index, claims] of tokens.entries()) expect(await attempt(jwt(claims))).toMatch(outcomes[index]!);
    for (const claims of forOthers) expect(await attempt(jwt(claims))).toMatch(wrong);
  }
});

test('a provider may publish certificates by key id; their issuers sign no tokens', async () => {
  const [authority, other] = [await createAuthority(), keyPair('two')];
  const { key, cert } = await authority.issue(['provider.test']);
  const { answer, settings } = await provider();
  answer.body = JSON.stringify({ one: cert + other.pem, broken: cert.slice(0, 90) });
  const { attempt } = await served({ jwt: settings });
  expect(await attempt(jwt({}, { alg: 'ES256', kid: 'one', key: createPrivateKey(key) }))).toBe('success');
  expect(keysOfSet(Buffer.from(answer.body)).map(({ id }) => id)).toEqual(['one']);
  expect(keysOfSet(Buffer.from(JSON.stringify({ one: key })))).toEqual([]);
  for (const body of ['{}', '{"error":"try later"}']) expect(() => keysOfSet(Buffer.from(body))).toThrow('no JWK Set');
});

const logins = {
  SASL: (data: string) => `<auth xmlns="urn:ietf:params:xml:ns:xmpp-sasl" mechanism="PLAIN">${data}</auth>`,
  SASL2: (data: string) =>
    `<authenticate xmlns="urn:xmpp:sasl:2" mechanism="PLAIN"><initial-response>${data}</initial-response>`
    + '</authenticate>',
};

/** Each sends a login, and gives the answer. */
const transports: Record<string, (addresses: Record<string, string | undefined>, login: string) => Promise<string>> = {
  async TCP({ c2sTls }, login) {
    const client = await Connection.open(c2sTls, 'tls');
    onTestFinished(() => client.drop());
    await client.openStream();
    return String(await client.ask(login));
  },
  async WebSocket({ http }, login) {
    const socket = new WebSocket(`ws://${http}/xmpp-websocket`, 'xmpp');
    onTestFinished(() => socket.terminate());
    await once(socket, 'open');
    socket.send('<open xmlns="urn:ietf:params:xml:ns:xmpp-framing" to="localhost" version="1.0"/>');
    return new Promise((resolve) =>
      socket
        .on('close', (code) => resolve(`closed with ${code}`))
        .on('message', (data: Buffer) => {
          if (String(data).includes('features')) socket.send(login);
          else if (!String(data).startsWith('<open')) resolve(String(data));
        }),
    );
  },
  async BOSH({ http }, login) {
    const client = new RawClient(`http://${http}/http-bind`);
    await client.create();
    return String(await client.send(login));
  },
};

test('jwt.maxTokenBytes holds on every way of logging in, and the log names it for a longer token', async () => {
  const log = new KeptLog();
  const { server } = await served({
    jwt: { ...bySecret, maxTokenBytes: 20_000 },
    ports: { ...ports, c2sTls: 0, http: 0 },
    bosh: { enabled: true },
    webSocket: { behindProxy: true },
    limits: { maxStanzaBytes: 10_000, closeTimeoutMs: 100, lingerMs: 1_000 },
    log,
  });
  for (const send of Object.values(transports))
    for (const loginOf of Object.values(logins))
      for (const [bytes, answer] of [
        [20_000, '<success'],
        [20_004, 'not-authorized'],
        [30_000, 'policy-violation|closed with 1009'],
        [100_000, 'policy-violation|closed with 1009'],
      ] as const) {
        log.lines.length = 0;
        const login = loginOf(btoa(`\0juliet\0${longestJwt('juliet', bytes)}`));
        expect(await send(server.addresses, login)).toMatch(new RegExp(answer));
        expect(JSON.stringify(log.lines).includes('jwt.maxTokenBytes')).toBe(bytes > 20_000);
      }
});

test('the log has the reason of a refusal beside the line for fail2ban', async () => {
  const log = new KeptLog();
  const { attempt } = await served({ log });
  await attempt(jwt({}, { alg: 'HS256', key: 'another' }));
  const lines = log.lines.filter(({ sentence }) => sentence.startsWith('login')).map((line) => JSON.stringify(line));
  expect(lines).toEqual([expect.stringMatching(/no key of jwt.secret/), expect.stringContaining('login failed')]);
  expect(lines[1]).not.toContain('reason');
});

test('a limit on elements that leaves no room for the longest token gets a warning', () => {
  const warnings: string[] = [];
  const read = (limits: object) =>
    combine(
      [fileSource(JSON.stringify({ jwt: { ...bySecret, maxTokenBytes: 16_384 }, limits }), 'config.json')],
      (text) => warnings.push(text),
    ).limits.maxStanzaBytesUnauthenticated;
  expect([read({}), warnings.length]).toEqual([27_307, 0]);
  expect(read({ maxStanzaBytesUnauthenticated: 16_384 })).toBe(16_384);
  expect(warnings).toEqual([expect.stringContaining('set it to 27307')]);
});
