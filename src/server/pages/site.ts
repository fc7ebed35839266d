/** Answers the requests for the public pages: reads forms, and throttles guesses of links. A token is the only
 *  authority here, and there are no cookies, so a request from another site gains nothing. No path is logged.
 *  @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';
import { landingPath } from '../../core/modules/features/invitations/link.ts';
import { networkOf } from '../../runtime/address.ts';
import type { PageRequest } from '../../runtime/listeners/http-door.ts';
import { loginThrottle, type CountAttempt } from '../../runtime/logins/throttle.ts';
import type { OperatedServer } from '../operations/operation.ts';
import { throttleOptionsOf } from '../network/start-runtime.ts';
import { appList } from './apps.ts';
import { address, html, type Page } from './html.ts';
import { invitationPage } from './invitation-page.ts';
import { sendPage } from './response.ts';
import type { LinkPage, Visit } from './link-page.ts';
import { passwordPage } from './password-page.ts';

/** The limits on a form. The longest name and twice the longest password have 9 kB, if every byte is escaped. */
const mostFormBytes = 16_384;
const formMs = 20_000;

const notice = (status: number, title: string, text: string): Page => ({ status, title, body: html`<p>${text}</p>` });

const throttled = notice(429, 'Too many attempts', 'Please wait a minute, and then load this page again.');
const failed = notice(503, 'Something went wrong', 'It is not your fault. Please try your link again in a minute.');
const tooLarge = notice(413, 'The form is too long', 'Please go back, and use a shorter name or password.');

export class Site {
  readonly #server: OperatedServer;
  readonly #count: CountAttempt;

  constructor(server: OperatedServer, count: CountAttempt | undefined) {
    this.#server = server;
    this.#count = count ?? loginThrottle(throttleOptionsOf(server.config()), () => performance.now());
  }

  /** @throws (rejects) when the client doesn't finish its request */
  async answer(request: IncomingMessage, response: ServerResponse, given: PageRequest): Promise<void> {
    const { path, client, proceed } = given;
    const methods = path === '/' ? ['GET', 'HEAD'] : ['GET', 'HEAD', 'POST'];
    if (!methods.includes(request.method ?? ''))
      return void response.writeHead(405, { Allow: methods.join(', ') }).end();
    const server = this.#server;
    const send = (page: Page): void => sendPage(response, server.config().domain, page);
    const visit = { server, path, client, userAgent: request.headers['user-agent'] ?? '' };
    if (path === '/') return send(homePage(visit));
    const form = request.method === 'POST' ? await readForm(request, proceed) : undefined;
    if (form === 'too large') return send(tooLarge);
    try {
      send(
        await (path.startsWith(landingPath)
          ? this.#open(invitationPage, visit, form)
          : this.#open(passwordPage, visit, form)),
      );
    } catch (error) {
      server.log.error({ err: error, address: client }, 'a public page has failed');
      send(failed);
    }
  }

  /** Wrong links delay later ones as wrong passwords do, but have a count of their own: a link preview that opens an
   *  old link again and again must not delay anybody's login. */
  async #open<Link>(page: LinkPage<Link>, visit: Visit, form: URLSearchParams | undefined): Promise<Page> {
    const keys = [`link ${networkOf(visit.client)}`];
    if ((await this.#count(keys, false)) === 'refused') return throttled;
    const link = await page.find(visit);
    const delayMs = await this.#count(keys, link === undefined);
    if (delayMs === 'refused') return throttled;
    if (delayMs > 0) await sleep(delayMs, undefined, { ref: false });
    if (link === undefined) return page.invalid(visit, form);
    return form === undefined ? page.show(visit, link) : page.submit(visit, link, form);
  }
}

/** Reads a body to its end, also one that is too large: a browser that is cut off shows no answer. */
async function readForm(request: IncomingMessage, proceed?: () => void): Promise<URLSearchParams | 'too large'> {
  proceed?.();
  const deadline = setTimeout(() => request.destroy(), formMs);
  const parts: Buffer[] = [];
  let length = 0;
  try {
    for await (const part of request as AsyncIterable<Buffer>)
      if ((length += part.length) <= mostFormBytes) parts.push(part);
  } finally {
    clearTimeout(deadline);
  }
  return length > mostFormBytes ? 'too large' : new URLSearchParams(Buffer.concat(parts).toString());
}

function homePage({ server, userAgent }: Visit): Page {
  const { domain, registration } = server.config();
  const newcomers = registration
    ? html`To get an account, register at ${address(domain)} in the app.`
    : 'To get an account, ask the person who runs this server.';
  return {
    status: 200,
    title: 'This is a chat server',
    body: html`<p>You use it with a chat app for XMPP (Jabber). Log in there with your address, such as
${address(`maria@${domain}`)}, and your password.</p>
<p>${newcomers}</p>
<section><h2>Chat apps</h2>${appList(userAgent)}</section>`,
  };
}
