/** Who has made a request: a browser with the cookie of a session, or a program with a bearer token. Spec: RFC 6265,
 *  RFC 6750 §2.1. Not here: how a session is earned (routes.ts). @module */
import type { IncomingMessage } from 'node:http';
import { isInForce, type Grant } from '../core/accounts/grant.ts';
import { runTask } from '../core/store/run-task.ts';
import { ApiTokens } from './api-tokens.ts';
import type { Caller, ConsoleHost } from './host.ts';
import { Refusal } from './http.ts';
import { Sessions } from './sessions.ts';

export class Callers {
  readonly #host: ConsoleHost;
  readonly #tokens: ApiTokens;
  readonly #sessions = new Sessions();
  readonly #cookie: { readonly name: string; readonly attributes: string };

  /** @param origin the console's own */
  constructor(host: ConsoleHost, { protocol, port }: URL) {
    this.#host = host;
    this.#tokens = new ApiTokens(host.store, host.domain);
    // Cookies ignore ports, so two consoles on one host need two names. With the prefix, a browser takes the cookie
    // neither from a sibling domain nor over plain HTTP.
    const name = `waystate-console${port === '' ? '' : `-${port}`}`;
    const attributes = 'HttpOnly; SameSite=Strict; Path=/';
    this.#cookie =
      protocol === 'https:' ? { name: `__Host-${name}`, attributes: `Secure; ${attributes}` } : { name, attributes };
  }

  /** @param address the client's IP address
   *  @throws (rejects) Refusal for anybody but an administrator */
  identify(request: IncomingMessage, address: string): Promise<Caller> {
    // Another scheme may be meant for a proxy in front.
    const [, token] = /^Bearer +(.*)$/i.exec(request.headers.authorization ?? '') ?? [];
    return token === undefined ? this.#byCookie(request) : this.#byToken(token, address);
  }

  /** Opens a session in place of the one that the request has.
   *  @param grant undefined for the printed link
   *  @returns the value of `Set-Cookie` */
  openSession(request: IncomingMessage, grant: Grant | undefined): string {
    this.closeSession(request);
    return `${this.#cookie.name}=${this.#sessions.open(grant)}; ${this.#cookie.attributes}`;
  }

  /** @returns the value of `Set-Cookie` */
  closeSession(request: IncomingMessage): string {
    for (const secret of this.#secretsIn(request)) this.#sessions.close(secret);
    return `${this.#cookie.name}=; Max-Age=0; ${this.#cookie.attributes}`;
  }

  /** Ends the sessions of these accounts, so that they don't work again if an account returns to `admins`. */
  closeSessionsOf(accounts: readonly string[]): void {
    this.#sessions.closeWhere(({ grant }) => grant !== undefined && accounts.includes(grant.account));
  }

  async #byCookie(request: IncomingMessage): Promise<Caller> {
    for (const secret of this.#secretsIn(request)) {
      const session = this.#sessions.use(secret);
      if (session !== undefined && (await this.#isInForce(session.grant)))
        return { by: nameOf(session.grant), account: session.grant?.account, grant: session.grant };
      this.#sessions.close(secret);
    }
    throw new Refusal('not-authorized', 'Log in first.');
  }

  async #byToken(token: string, address: string): Promise<Caller> {
    const found = await this.#host.awaitStore(this.#tokens.find(token), true);
    if (found !== undefined && (await this.#isInForce(found.grant)))
      return { by: `token ${found.name}`, tokenId: found.id, grant: found.grant, scopes: found.scopes };
    // A token can't be guessed, so the failure is logged like any other, but delays nothing.
    this.#host.log.info({ address, mechanism: 'Bearer', condition: 'not-authorized' }, 'login failed');
    throw new Refusal('not-authorized', 'The token is unknown, or no longer valid.');
  }

  async #isInForce(grant: Grant | undefined): Promise<boolean> {
    const host = this.#host;
    return grant === undefined || host.awaitStore(runTask(host.store, isInForce(grant, host.admins())), false);
  }

  /** All values of the name: a page on another port can add one of its own, which must not hide ours. */
  #secretsIn({ headers: { cookie = '' } }: IncomingMessage): readonly string[] {
    const pairs = cookie.split(';').map((pair) => pair.trim().split('='));
    return pairs.filter(([name]) => name === this.#cookie.name).map(([, value = '']) => value);
  }
}

/** What the log calls the owner of a session. */
export const nameOf = (grant: Grant | undefined): string => grant?.account ?? 'console link';
