/** The key `webhooks`. Not here: what it switches on (src/server/webhooks). @module */
import { conflict } from './config-check.ts';
import type { ConfigSource } from './config-source.ts';
import { readSecret } from './secret.ts';
import type { WebhookSettings } from './settings.ts';

const malformed = 'is not whsec_ and at least 24 bytes in base64';
const secretHint = 'Make one with: echo whsec_$(openssl rand -base64 32)';

/** The checked key `webhooks`; nothing where no source sets it.
 *  @param webhooks merged with the defaults
 *  @throws ConfigError `config-conflict` */
export function webhooksOf(
  webhooks: WebhookSettings,
  sources: readonly ConfigSource[],
): { readonly webhooks?: WebhookSettings } {
  const sourceOf = (key?: string): ConfigSource | undefined =>
    sources.findLast(({ value }) => Object.keys(value['webhooks'] ?? {}).some((name) => name === (key ?? name)));
  const source = sourceOf();
  if (source === undefined) return {};
  const refuse = (problem: string, hint: string, ...key: string[]): never =>
    conflict(sourceOf(key[0]) ?? source, ['webhooks', ...key], problem, hint);
  const { url, secret, secretFile } = webhooks;
  if (sourceOf('url') === undefined) refuse('needs webhooks.url', 'Set it to the address of your endpoint.');
  if (!/^https?:$/.test(URL.parse(url)?.protocol ?? ''))
    refuse('is not an HTTP address', 'Write one such as https://example.org/webhook.', 'url');
  if ((secret ?? secretFile) === undefined) refuse('needs webhooks.secret or webhooks.secretFile', secretHint);
  if (secret !== undefined && secretFile !== undefined)
    refuse('contradicts webhooks.secretFile', 'Keep one of them.', 'secret');
  if (secret !== undefined && keysIn(secret) === undefined) refuse(malformed, secretHint, 'secret');
  return { webhooks };
}

/** The keys that sign requests.
 *  @throws (rejects) when their file can't be read, or has something else */
export async function signingKeysOf({ secret = '', secretFile }: WebhookSettings): Promise<readonly Uint8Array[]> {
  const keys = keysIn(secretFile === undefined ? secret : await readSecret(secretFile));
  if (keys !== undefined) return keys;
  throw new Error(`The secret in ${secretFile} (webhooks.secretFile) ${malformed}. ${secretHint}`);
}

/** Reads secrets with white space between them; undefined if one is malformed. */
function keysIn(text: string): readonly Uint8Array[] | undefined {
  const encoded = text
    .trim()
    .split(/\s+/)
    .map((secret) => /^whsec_([A-Za-z\d+/]{32,}={0,2})$/.exec(secret)?.[1]);
  return encoded.every((key) => key !== undefined) ? encoded.map((key) => Buffer.from(key, 'base64')) : undefined;
}
