/** The table of the console's routes: the page, the session, and one for each operation. Not here: the checks that
 *  come before a route (app.ts). @module */
import type { IncomingMessage } from 'node:http';
import { nameOf, type Callers } from './callers.ts';
import { consoleFiles } from './files.ts';
import type { Caller, ConsoleHost, DescribedOperation } from './host.ts';
import { jsonReply, Refusal, type Reply } from './http.ts';
import type { ConsoleLink } from './link.ts';
import { apiRoot, openApiOf, pathOf } from './openapi.ts';
import { PasswordLogin } from './password-login.ts';

/** A request, and what is known of it. */
export interface Visit {
  readonly request: IncomingMessage;
  readonly query: URLSearchParams;
  /** The client's IP address. */
  readonly address: string;
  /** The JSON of a POST. */
  readonly body: unknown;
}

/** A route is for administrators, unless it says that it is public. */
export type Route = { readonly method: 'GET' | 'POST' | 'DELETE'; readonly path: string } & (
  | { readonly isPublic: true; answer(visit: Visit): Reply | Promise<Reply> }
  | { readonly isPublic?: never; answer(visit: Visit, caller: Caller): Reply | Promise<Reply> }
);

/** @param link a public console has none */
export function routesOf(host: ConsoleHost, callers: Callers, link: ConsoleLink | undefined): readonly Route[] {
  return [...pageRoutes(host, callers, link), ...sessionRoutes(host, callers), ...apiRoutes(host)];
}

/** The files are the same on every server, and the login form needs them. */
function pageRoutes({ log }: ConsoleHost, callers: Callers, link: ConsoleLink | undefined): readonly Route[] {
  const exchange = ({ request, address }: Visit, token: string): Reply => {
    if (link?.redeem(token) !== true)
      throw new Refusal(
        'not-authorized',
        'This link is not valid, or has been used. Run waystate console for another.',
      );
    log.info({ address }, 'the console was opened with its link');
    // The redirect takes the token out of the address bar.
    return { status: 303, headers: { Location: '/', 'Set-Cookie': callers.openSession(request, undefined) } };
  };
  return [...consoleFiles()].map(([path, content]) => ({
    method: 'GET',
    path,
    isPublic: true,
    answer(visit: Visit) {
      const token = path === '/' ? visit.query.get('token') : null;
      return token === null ? { status: 200, content } : exchange(visit, token);
    },
  }));
}

function sessionRoutes(host: ConsoleHost, callers: Callers): readonly Route[] {
  const { domain } = host;
  const passwords = new PasswordLogin(host);
  const logIn = async ({ request, address, body }: Visit): Promise<Reply> => {
    const { account, password } = (body ?? {}) as Readonly<Record<string, unknown>>;
    if (typeof account !== 'string' || typeof password !== 'string' || account.trim() === '' || password === '')
      throw new Refusal('bad-request', 'Give an account and a password.');
    const isWanted = (): boolean => !request.socket.destroyed;
    // The keyboards of phones add a space behind a completed word.
    const grant = await host.awaitStore(
      passwords.logIn({ account: account.trim(), password, address, isWanted }),
      true,
    );
    return jsonReply({ domain, by: nameOf(grant) }, { 'Set-Cookie': callers.openSession(request, grant) });
  };
  const logOut = ({ request }: Visit): Reply => jsonReply({}, { 'Set-Cookie': callers.closeSession(request) });
  return [
    { method: 'POST', path: '/session', isPublic: true, answer: logIn },
    { method: 'GET', path: '/session', answer: (_: Visit, { by }: Caller) => jsonReply({ domain, by }) },
    { method: 'DELETE', path: '/session', answer: logOut },
  ];
}

function apiRoutes(host: ConsoleHost): readonly Route[] {
  const operationRoute = ([name, { input }]: readonly [string, DescribedOperation]): Route => ({
    method: 'POST',
    path: `${apiRoot}${pathOf(name)}`,
    async answer({ request, body, address }: Visit, caller: Caller) {
      const given = 'idempotencyKey' in (input.properties ?? {}) ? withKeyOf(request, body) : body;
      const result = await host.perform({ ...caller, address }, name, given);
      if ('output' in result) return jsonReply(result.output);
      // The caller is logged in, and the page takes 401 for the end of its session.
      throw new Refusal(result.condition, result.message, result.condition === 'not-authorized' ? { status: 403 } : {});
    },
  });
  return [
    { method: 'GET', path: `${apiRoot}/openapi.json`, answer: () => jsonReply(openApiOf(host.operations)) },
    ...[...host.operations].map(operationRoute),
  ];
}

/** HTTP libraries send an idempotency key as a header, some in quotes. It stands for the member of the input. */
function withKeyOf({ headersDistinct }: IncomingMessage, body: unknown): unknown {
  const idempotencyKey = headersDistinct['idempotency-key']?.join().replace(/^"(.*)"$/, '$1');
  if (idempotencyKey === undefined || typeof body !== 'object' || body === null) return body;
  if ('idempotencyKey' in body && body.idempotencyKey !== idempotencyKey)
    throw new Refusal('bad-request', 'The header Idempotency-Key and "idempotencyKey" differ.');
  return { ...body, idempotencyKey };
}
