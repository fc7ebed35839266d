/** The way of every request through the console: its origin is checked, its route is found, and its caller is
 *  identified. Not here: the port (listener.ts), the routes (routes.ts). @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { safeHeaders } from '../inspector/http/gate.ts';
import { DirectoryFailure } from '../runtime/ldap/failure.ts';
import { TrustedProxies } from '../runtime/listeners/proxies.ts';
import { Callers } from './callers.ts';
import type { ConsoleHost, Exposure } from './host.ts';
import { maxBodyBytes, readJson, Refusal, refusalReply, send, type Reply } from './http.ts';
import type { ConsoleLink } from './link.ts';
import { checkOrigin } from './origin.ts';
import { routesOf, type Route, type Visit } from './routes.ts';

/** There is no Strict-Transport-Security: it would apply to every other port of the host too. */
const headers = new Map(Object.entries({ ...safeHeaders, 'X-Frame-Options': 'DENY' }));

export class ConsoleApp {
  readonly callers: Callers;
  readonly #host: ConsoleHost;
  readonly #exposure: Exposure;
  readonly #proxies: TrustedProxies;
  readonly #routes: ReadonlyMap<string, readonly Route[]>;

  /** @param address where browsers open the console
   *  @param link a public console has none */
  constructor(host: ConsoleHost, exposure: Exposure, address: string, link: ConsoleLink | undefined) {
    this.#host = host;
    this.#exposure = exposure;
    this.#proxies = new TrustedProxies(exposure.trustedProxies);
    this.callers = new Callers(host, new URL(address));
    this.#routes = Map.groupBy(routesOf(host, this.callers, link), ({ path }) => path);
  }

  async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const reply = await this.#replyTo(request).catch((error: unknown) => refusalReply(this.#refusal(error), request));
    send(response.setHeaders(headers), reply);
  }

  async #replyTo(request: IncomingMessage): Promise<Reply> {
    checkOrigin(request, this.#exposure, this.#proxies);
    const [, path = '', query] = /^([^?]*)(.*)$/.exec(request.url ?? '') ?? [];
    const route = this.#routeOf(request.method === 'HEAD' ? 'GET' : request.method, path);
    const address = this.#proxies.clientOf(request);
    const visitWithin = async (maxBytes: number): Promise<Visit> => {
      const body = route.method === 'POST' ? await readJson(request, maxBytes) : undefined;
      return { request, address, body, query: new URLSearchParams(query) };
    };
    if (route.isPublic) return route.answer(await visitWithin(maxBodyBytes.public));
    const caller = await this.callers.identify(request, address);
    const visit = await visitWithin(maxBodyBytes.administrator);
    // A client that holds its body back must not act after its session has ended.
    return route.answer(visit, route.method === 'GET' ? caller : await this.callers.identify(request, address));
  }

  #routeOf(method: string | undefined, path: string): Route {
    const routes = this.#routes.get(path);
    if (routes === undefined) throw new Refusal('item-not-found', 'There is nothing at this address.');
    const route = routes.find((each) => each.method === method);
    if (route !== undefined) return route;
    const allowed = routes.map((each) => each.method).join(', ');
    throw new Refusal('not-allowed', `This address takes ${allowed}.`, { status: 405, headers: { Allow: allowed } });
  }

  #refusal(error: unknown): Refusal {
    if (error instanceof Refusal) return error;
    this.#host.log.error({ err: error }, 'the console could not answer a request');
    if (error instanceof DirectoryFailure)
      return new Refusal(
        'service-unavailable',
        "The LDAP directory can't be used, so no password can be checked. Run waystate check for the cause.",
      );
    return new Refusal('internal-server-error', 'The server could not answer. Its log has the reason.');
  }
}
