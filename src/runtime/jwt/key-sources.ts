/** Where the keys for JWTs come from: the configuration, a file, or a provider's JWK Set. @module */
import { createReadStream } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from '../../support/node-http.ts';
import { isDamaged, savedText } from '../saved-text.ts';
import type { KeySource } from './key-cache.ts';
import { keysOfFile, keysOfSet, secretKeyOf, type VerificationKey } from './keys.ts';

/** Exactly one of the first four is given. */
export interface KeySourceOptions {
  readonly secret?: string;
  readonly secretFile?: string;
  readonly keyFile?: string;
  readonly jwksUrl?: string;
  readonly refreshSeconds: number;
  readonly timeoutMs: number;
}

type Parse = (bytes: Buffer) => readonly VerificationKey[];

const headers = { accept: 'application/jwk-set+json, application/json' };
const maxBytes = 1_048_576;
const providerCooldownMs = 2_000;

/** @param stopped ends requests to the provider, and prevents further ones */
export function keySourceOf(options: KeySourceOptions, stopped?: AbortSignal): KeySource {
  const { secret = '', secretFile, keyFile, jwksUrl, refreshSeconds, timeoutMs } = options;
  if (keyFile !== undefined) return fileSource('jwt.keyFile', keyFile, keysOfFile);
  if (secretFile !== undefined) return fileSource('jwt.secretFile', secretFile, keysOfSecret);
  if (jwksUrl === undefined) return localSource('jwt.secret', () => Promise.resolve(Buffer.from(secret)), keysOfSecret);
  return {
    // The query may have an API key.
    name: `${jwksUrl.replace(/\?.*/, '')} (jwt.jwksUrl)`,
    setting: 'jwt.jwksUrl',
    maxAgeMs: refreshSeconds * 1000,
    cooldownMs: providerCooldownMs,
    load: async () => keysOfSet(await download(jwksUrl, timeoutMs, stopped)),
  };
}

const fileSource = (setting: string, file: string, parse: Parse): KeySource => ({
  ...localSource(setting, () => readFile(file), parse),
  name: `${file} (${setting})`,
});

/** A source that is read for every login, so that a new key needs no reload. It is parsed only when it has changed. */
function localSource(setting: string, read: () => Promise<Buffer>, parse: Parse): KeySource {
  let last: { readonly bytes: Buffer; readonly keys: readonly VerificationKey[] } | undefined;
  return {
    name: setting,
    setting,
    maxAgeMs: 0,
    cooldownMs: 0,
    async load() {
      const bytes = await read();
      if (last?.bytes.equals(bytes) !== true) last = { bytes, keys: parse(bytes) };
      return last.keys;
    },
  };
}

function keysOfSecret(bytes: Buffer): readonly VerificationKey[] {
  const text = savedText(bytes);
  if (isDamaged(text)) throw new Error('is no text in UTF-8; put a binary secret into jwt.keyFile, as a JWK');
  return [secretKeyOf(text.replace(/[\r\n]+$/, ''))];
}

const readFile = (file: string): Promise<Buffer> =>
  collect(createReadStream(file)).catch((cause: Error) => {
    throw new Error(`can't be read (${reasonOf(cause)})`, { cause });
  });

async function download(url: string, timeoutMs: number, stopped: AbortSignal | undefined): Promise<Buffer> {
  const timeout = AbortSignal.timeout(timeoutMs);
  try {
    const signal = stopped === undefined ? timeout : AbortSignal.any([timeout, stopped]);
    return await (new URL(url).protocol === 'http:' ? downloadDirectly : downloadOverTls)(url, signal);
  } catch (cause) {
    const reason = timeout.aborted ? `no answer in ${timeoutMs} ms` : reasonOf(cause as Error);
    throw new Error(`can't be fetched (${reason})`, { cause });
  }
}

async function downloadOverTls(url: string, signal: AbortSignal): Promise<Buffer> {
  // A redirect could lead away from TLS.
  const { status, body } = await fetch(url, { signal, headers, redirect: 'manual' });
  if (status === 200 && body !== null) return collect(body);
  await body?.cancel();
  throw new Error(`HTTP status ${status}`);
}

/** `fetch` would take the environment's proxy, which could then answer with keys of its own. */
async function downloadDirectly(url: string, signal: AbortSignal): Promise<Buffer> {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    request(url, { signal, headers, agent: false }, resolve).on('error', reject).end();
  });
  if (response.statusCode === 200) return collect(response);
  response.destroy();
  throw new Error(`HTTP status ${response.statusCode}`);
}

async function collect(stream: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const chunks: Uint8Array[] = [];
  let length = 0;
  for await (const chunk of stream) {
    length += chunk.length;
    if (length > maxBytes) throw new Error('more than 1 MiB');
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function reasonOf({ cause, code, message }: NodeJS.ErrnoException): string {
  if (cause instanceof Error) return reasonOf(cause);
  // `fetch` has the status of a proxy's refusal nowhere but in its message.
  const status = /^Proxy [\w ]+ \((\d+)\)/.exec(message)?.[1];
  return status === undefined ? (code ?? message) : `HTTP status ${status} from the proxy`;
}
