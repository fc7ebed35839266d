/** The bodies of the console's requests and responses, and the status for each refusal. Spec: RFC 9110 §15,
 *  RFC 8259 §8.1. @module */
import type { IncomingMessage, OutgoingHttpHeaders, ServerResponse } from 'node:http';
import type { StanzaErrorCondition } from '../../machines/vocabulary.ts';

/** Anybody can send the body of a public route, so that limit is lower. */
export const maxBodyBytes = { public: 16 * 1024, administrator: 256 * 1024 } as const;

/** A response that has yet to be sent. */
export interface Reply {
  readonly status: number;
  readonly headers?: OutgoingHttpHeaders;
  readonly content?: { readonly type: string; readonly body: Buffer };
}

/** The status of each condition; any other is 500. */
const statuses: Readonly<Partial<Record<StanzaErrorCondition, number>>> = {
  'bad-request': 400,
  'jid-malformed': 400,
  'not-acceptable': 400,
  'not-authorized': 401,
  forbidden: 403,
  'not-allowed': 403,
  'policy-violation': 403,
  'registration-required': 403,
  'subscription-required': 403,
  'item-not-found': 404,
  conflict: 409,
  'unexpected-request': 409,
  gone: 410,
  'resource-constraint': 429,
  'feature-not-implemented': 501,
  'remote-server-not-found': 502,
  'recipient-unavailable': 503,
  'service-unavailable': 503,
  'remote-server-timeout': 504,
};

/** A request is refused. The message is a sentence for the person who has made it. */
export class Refusal extends Error {
  readonly condition: StanzaErrorCondition;
  readonly status: number;
  readonly headers: OutgoingHttpHeaders;

  constructor(condition: StanzaErrorCondition, message: string, more: Partial<Omit<Reply, 'content'>> = {}) {
    super(message);
    this.condition = condition;
    this.status = more.status ?? statuses[condition] ?? 500;
    // RFC 9110 §15.5.2 requires a challenge. Browsers open no dialog for this one.
    this.headers = { ...(this.status === 401 && { 'WWW-Authenticate': 'Bearer realm="Waystate"' }), ...more.headers };
  }
}

export function jsonReply(value: unknown, headers: OutgoingHttpHeaders = {}): Reply {
  return { status: 200, headers, content: { type: 'application/json', body: Buffer.from(JSON.stringify(value)) } };
}

/** A refusal as JSON, or as plain text where a browser shows it in place of a page. */
export function refusalReply({ condition, message, status, headers }: Refusal, request: IncomingMessage): Reply {
  if (request.method !== 'GET' || request.headers.accept?.startsWith('text/html') !== true)
    return { ...jsonReply({ condition, message }, headers), status };
  return { status, headers, content: { type: 'text/plain; charset=utf-8', body: Buffer.from(`${message}\n`) } };
}

/** Sends a reply. Node leaves the body out for HEAD, and discards what is unread of the request. */
export function send(response: ServerResponse, { status, headers, content }: Reply): void {
  const described = content && { 'Content-Type': content.type, 'Content-Length': content.body.length };
  response.writeHead(status, { ...headers, ...described }).end(content?.body);
}

/** Reads the JSON in a request; an empty body is an empty object. A form can't send this media type, and a script of
 *  another origin only after a preflight, which the console never grants.
 *  @throws (rejects) Refusal */
export async function readJson(request: IncomingMessage, maxBytes: number): Promise<unknown> {
  if (!/^application\/json\s*(;|$)/i.test(request.headers['content-type'] ?? ''))
    throw new Refusal('bad-request', 'The Content-Type must be application/json.', { status: 415 });
  const bytes = await readBody(request, maxBytes);
  try {
    return bytes.length === 0 ? {} : JSON.parse(new TextDecoder('utf-8', { fatal: true }).decode(bytes));
  } catch {
    // The parser's message quotes the body, which may hold a password.
    throw new Refusal('bad-request', 'The body is not JSON in UTF-8.');
  }
}

function readBody(request: IncomingMessage, maxBytes: number): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const cutOff = (): void => reject(new Refusal('bad-request', 'The body is incomplete.'));
    if (request.destroyed) return cutOff();
    const chunks: Buffer[] = [];
    let length = 0;
    const take = (chunk: Buffer): void => {
      length += chunk.length;
      if (length <= maxBytes) return void chunks.push(chunk);
      request.off('data', take);
      reject(new Refusal('policy-violation', `The body has more than ${maxBytes} bytes.`, { status: 413 }));
    };
    request.on('data', take);
    request.once('end', () => resolve(Buffer.concat(chunks)));
    request.once('close', cutOff);
  });
}
