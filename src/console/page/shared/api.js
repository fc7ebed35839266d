/** Calls the server's operations over HTTP. Their types come from their definitions, so the type check finds a view
 *  that is out of date. @module */

/** @import { operations } from '../../../server/operations/all.ts' */
/** @import { Schema } from '../../../server/calls/schema.ts' */

/** @typedef {typeof operations} Table */
/** @typedef {{ [S in keyof Table]: `${S}.${keyof Table[S] & string}` }[keyof Table]} Name */
/** @template {Name} N
 *  @typedef {N extends `${infer S extends keyof Table}.${infer V}` ? Table[S][V & keyof Table[S]] : never} Named */
/** @template {Name} N
 *  @typedef {Named<N> extends { run(context: never, input: infer I): unknown } ? I : never} Input */
/** @template {Name} N
 *  @typedef {Named<N> extends { run(context: never, input: never): Promise<infer O> } ? O : never} Output */
/** @typedef {{ readonly domain: string, readonly by: string }} Session */

const apiRoot = '/api/v1';

/** A request has failed. The message is a sentence for the administrator. */
export class ApiError extends Error {
  /** @param {number} status that of HTTP; 0 without an answer
   *  @param {string} message
   *  @param {string} [condition] that of a refusal */
  constructor(status, message, condition) {
    super(message);
    this.status = status;
    this.condition = condition;
  }
}

/** Sends JSON, and reads JSON. Without a session, it also dispatches the event `unauthorized` on the window.
 *  @param {'GET' | 'POST' | 'DELETE'} method
 *  @param {string} path
 *  @param {unknown} [body]
 *  @returns {Promise<unknown>}
 *  @throws (rejects) ApiError */
export async function request(method, path, body) {
  const sent = body !== undefined && { headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) };
  const response = await fetch(path, { method, ...sent }).catch(() => {
    throw new ApiError(0, 'The server does not answer.');
  });
  const answer = await response.json().catch(() => undefined);
  if (response.ok && (answer !== undefined || response.status === 204)) return answer;
  if (response.status === 401) dispatchEvent(new Event('unauthorized'));
  const message = answer?.message ?? `The answer is incomplete (HTTP ${response.status}).`;
  throw new ApiError(response.status, message, answer?.condition);
}

/** What the server wants confirmed before it makes a change (src/core/stanzas/consent.ts); undefined for other errors.
 *  @param {unknown} error */
export const consequenceIn = (error) =>
  error instanceof ApiError && error.condition === 'unexpected-request' ? error.message.split('\n', 1)[0] : undefined;

/** @template {Name} N
 *  @param {N} name
 *  @param {Input<N>} input */
export const call = (name, input) => /** @type {Promise<Output<N>>} */ (request('POST', apiRoot + pathOf(name), input));

/** @param {Name} name */
const pathOf = (name) => `/${name.replace('.', '/')}`;

/** @typedef {{ requestBody: { content: { 'application/json': { schema: Schema<unknown> } } } }} Described */
/** @type {{ paths: Record<string, { post: Described }> } | undefined} */
let openApi;

/** The schema of an operation's input, from the OpenAPI description.
 *  @param {Name} name */
export async function inputSchemaOf(name) {
  openApi ??= /** @type {NonNullable<typeof openApi>} */ (await request('GET', `${apiRoot}/openapi.json`));
  const described = openApi.paths[pathOf(name)]?.post;
  if (described === undefined) throw new ApiError(404, `The server has no operation ${name}. Reload the page.`);
  return described.requestBody.content['application/json'].schema;
}
