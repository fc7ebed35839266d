/** An application that signs tokens and publishes its keys, and the logins of its users. It signs without jose, so that
 *  the server is held against a second implementation. @module */
import { createHmac, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Element } from 'ltx';
import { onTestFinished } from 'vitest';
import { shown } from '../../../runtime/sasl/hashed-token-client.ts';
import { Connection } from '../../../../support/world/connection.ts';

export const secret = 'a secret of the shop, with enough bytes';
export const rules = { issuer: 'https://shop.test', audience: 'chat' };
export const bySecret = { ...rules, algorithms: ['HS256'], secret } as const;

export interface Signer {
  readonly alg: string;
  readonly kid?: string;
  readonly key: string | KeyObject;
}

export function keyPair(kid: string) {
  const { privateKey: key, publicKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const pem = String(publicKey.export({ type: 'spki', format: 'pem' }));
  return { alg: 'ES256', kid, key, pem, jwk: { ...publicKey.export({ format: 'jwk' }), kid } };
}

export const inSeconds = (seconds: number): number => Date.now() / 1000 + seconds;

/** A token for Juliet that lasts an hour, unless the claims differ. */
export function jwt(claims: object = {}, { alg, kid, key }: Signer = { alg: 'HS256', key: secret }): string {
  const times = { iat: inSeconds(0), exp: inSeconds(3600) };
  const payload = { iss: rules.issuer, aud: rules.audience, sub: 'juliet', ...times, ...claims };
  const input = [{ alg, kid }, payload]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  const signature =
    typeof key === 'string'
      ? createHmac('sha256', key).update(input).digest()
      : sign(alg === 'EdDSA' ? null : 'sha256', Buffer.from(input), { key, dsaEncoding: 'ieee-p1363' });
  return `${input}.${signature.toString('base64url')}`;
}

/** A token of exactly so many bytes. */
export function longestJwt(sub: string, bytes = 8_192): string {
  const withRoles = (length: number) =>
    jwt({ sub, iat: undefined, exp: Math.floor(inSeconds(3600)), roles: 'x'.repeat(length) });
  for (let length = Math.floor((bytes - withRoles(0).length) * 0.75) - 3; ; length += 1) {
    const token = withRoles(length);
    if (token.length >= bytes) return token;
  }
}

/** Serves a JWK Set on loopback, with what `answer` has at the time. With status 0 it never answers. */
export async function provider(...keys: readonly object[]) {
  const answer = { status: 200, body: JSON.stringify({ keys }) };
  const http = createServer((_request, response) => {
    if (answer.status > 0) response.writeHead(answer.status).end(answer.body);
  });
  await once(http.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => http.close().closeAllConnections());
  const jwksUrl = `http://127.0.0.1:${(http.address() as AddressInfo).port}/keys`;
  return { answer, settings: { ...rules, algorithms: ['ES256'], jwksUrl, timeoutMs: 20_000 } as const };
}

export const bind = '<bind xmlns="urn:xmpp:bind:0"><enable xmlns="urn:xmpp:sm:3" resume="true"/></bind>';
export const resumeOf = ({ answer }: Login): string =>
  `<resume xmlns="urn:xmpp:sm:3" h="0" previd="${answer.getChild('bound')?.getChild('enabled')?.attrs['id']}"/>`;

export interface Login {
  readonly client: Connection;
  readonly answer: Element;
  /** `success`, or the condition of the failure. */
  readonly outcome: string | undefined;
  /** The server's login token. */
  readonly fast: { readonly token: string; readonly expiry: string };
}

/** Logs in by SASL2, and asks for a login token.
 *  @param address of a port with TLS from the start */
export async function logIn(
  address: string | undefined,
  credential: string | Login['fast'],
  { name = 'juliet', inline = '' } = {},
): Promise<Login> {
  const client = await Connection.open(address, 'tls');
  onTestFinished(() => client.drop());
  await client.openStream();
  const [mechanism, data, fast] =
    typeof credential === 'string'
      ? ['PLAIN', Buffer.from(`\0${name}\0${credential}`).toString('base64'), '']
      : ['HT-SHA-256-NONE', shown(name, credential.token), '<fast xmlns="urn:xmpp:fast:0"/>'];
  const answer = await client.ask(
    `<authenticate xmlns="urn:xmpp:sasl:2" mechanism="${mechanism}"><initial-response>${data}</initial-response>`
      + '<user-agent id="d4565fa7-4d72-4749-b3d3-740edbf87770"/>'
      + `<request-token xmlns="urn:xmpp:fast:0" mechanism="HT-SHA-256-NONE"/>${fast}${inline}</authenticate>`,
  );
  const { token = '', expiry = '' } = answer.getChild('token')?.attrs ?? {};
  const outcome = answer.name === 'failure' ? (answer.children[0] as Element).name : answer.name;
  return { client, answer, outcome, fast: { token, expiry } };
}
