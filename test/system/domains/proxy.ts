/** The public addresses of three domains behind a web server: what users and `waystate check` get of them. @module */
import { once } from 'node:events';
import { request as plainRequest, type IncomingMessage } from 'node:http';
import { request as secureRequest } from 'node:https';
import { expect } from 'vitest';
import { request, type Hosted } from './hosted.ts';
import { command, outputOf } from './operator.ts';

interface Asked {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** The authority that has issued the certificate. */
  readonly ca?: string | undefined;
}

/** Asks loopback for a URL, whatever its host is. */
export async function ask(url: string, { body, headers, ...options }: Asked = {}): Promise<readonly [number, string]> {
  const { protocol, host, hostname: servername, port, pathname: path } = new URL(url);
  const target = { host: '127.0.0.1', port, path, servername, headers: { ...headers, host }, agent: false };
  const sent = (protocol === 'https:' ? secureRequest : plainRequest)({ ...target, ...options }).end(body);
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  return [response.statusCode ?? 0, (await response.toArray()).join('')];
}

/** Uses an invitation, a link for a new password and an upload slot of a domain.
 *  @returns the address of the file */
export async function useAddresses(server: Hosted, domain: string, ca?: string): Promise<string> {
  const linkOf = async (...args: string[]): Promise<string> => {
    const { stdout, stderr } = await command(server, ...args, '--domain', domain);
    return /https?:[^\s"]+/.exec(stdout + stderr)?.[0] ?? stderr;
  };
  const body = 'username=zoe&password=nightingale&repeated=nightingale';
  expect(await ask(await linkOf('invite', '--no-qr'), { method: 'POST', body, ca })).toEqual([
    200,
    expect.stringContaining('Your account is ready'),
  ]);
  expect(await outputOf(command(server, 'account', 'list', '--domain', domain))).toBe(`zoe@${domain}`);
  expect((await ask(await linkOf('admin', 'accounts', 'password-link', `zoe@${domain}`), { ca }))[0]).toBe(200);
  return upload(server, domain, ca);
}

/** Uploads a file as a new user of a domain, and reads it back.
 *  @returns its address */
export async function upload(server: Hosted, domain: string, ca?: string): Promise<string> {
  await server.register(`ann@${domain}`);
  const wish = '<request xmlns="urn:xmpp:http:upload:0" filename="a.txt" size="5"/>';
  const slot = await request(await server.logIn(`ann@${domain}`), 'get', wish, `upload.${domain}`);
  const put = slot.at(-1)?.getChild('slot')?.getChild('put');
  const [url, headers] = [String(put?.attrs['url']), { authorization: put?.getChildText('header') ?? '' }];
  expect((await ask(url, { method: 'PUT', headers, body: 'hello', ca }))[0]).toBe(201);
  expect(await ask(url, { ca })).toEqual([200, 'hello']);
  return url;
}
