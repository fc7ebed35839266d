/** The certificate that a server shows, from its start to its end: it is looked at now and then, and made or read anew before it ends; and
 *  the authorities that the operator trusts. Not here: files and what is wrong with them (src/runtime/tls/certificate.ts), SIGHUP, which has
 *  both read at once (serve.ts). @module */
import { X509Certificate } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isTimely, loadCertificate, selfSignedCertificate } from '../../runtime/tls/certificate.ts';
import type { KeyAndCertificate, LoadedCertificate } from '../../runtime/tls/certificate.ts';
import type { Log } from '../../runtime/log.ts';
import { certificatesOf } from '../../runtime/tls/pem.ts';
import type { Config } from '../../config/config.ts';

/** Between two looks. The clock of a small machine is set a moment after the server has started, and may jump by years. */
const lookMs = 60_000;

/** The certificate of a configuration: that of its files, or one of the server's own making. */
export class Certificates {
  #config: Config;
  readonly #log: Log;
  readonly #own: (() => Promise<KeyAndCertificate>) | undefined;
  #inUse: KeyAndCertificate | undefined;
  /** What was said last, which needn't be said at each look. */
  #said: string | undefined;

  /** @param own gives the server's own, where another process makes it */
  constructor(config: Config, log: Log, own?: () => Promise<KeyAndCertificate>) {
    this.#own = own;
    this.#config = config;
    this.#log = log;
  }

  /** When the one in use has become valid, in milliseconds since the epoch. */
  get begins(): number | undefined {
    return this.#inUse && new X509Certificate(this.#inUse.cert).validFromDate.getTime();
  }

  /** When the one in use expires, in milliseconds since the epoch. */
  get expires(): number | undefined {
    return this.#inUse && new X509Certificate(this.#inUse.cert).validToDate.getTime();
  }

  /** Takes the paths of a configuration that was read again, for the next reading. */
  reconfigure(config: Config): void {
    if (this.#config.tls.certFile !== undefined && config.tls.certFile === undefined) this.#inUse = undefined;
    this.#config = config;
  }

  /** Reads the files, or gives the server's own; the result is taken to be in use from now on.
   *  @throws (rejects) when there is none that can be used */
  async read(): Promise<KeyAndCertificate> {
    this.#said = undefined;
    return this.#read();
  }

  /** Looks every minute.
   *  @returns what ends it */
  keep(renew: (pair: KeyAndCertificate) => void): () => void {
    const timer = setInterval(() => void this.look(renew), lookMs).unref();
    return () => clearInterval(timer);
  }

  /** Finds out whether the one in use is about to end, or not valid yet, and whether there is a better one.
   *  @param renew takes it for connections to come */
  async look(renew: (pair: KeyAndCertificate) => void): Promise<void> {
    const before = this.#inUse;
    if (before !== undefined && isTimely(before)) return;
    try {
      const pair = await this.#read();
      if (pair.cert === before?.cert) return;
      renew(pair);
      this.#log.info({}, 'the certificate was about to expire, or not valid yet, and has been replaced');
    } catch (error) {
      this.#say({ err: error }, `the certificate is about to expire, and there is no replacement: ${(error as Error).message}`);
    }
  }

  async #read(): Promise<KeyAndCertificate> {
    const { warning, ...pair } = await this.#find();
    if (warning !== undefined) this.#say({}, warning);
    return (this.#inUse = { ...pair, minVersion: this.#config.tls.minVersion });
  }

  async #find(): Promise<LoadedCertificate> {
    const { data, domain, memory, tls: { keyFile, certFile } } = this.#config;
    if (keyFile !== undefined && certFile !== undefined) return loadCertificate({ keyFile, certFile, domains: domainsOf(this.#config) });
    if (this.#own !== undefined) return this.#own();
    if (!memory) return selfSignedCertificate({ domain, directory: join(data, 'tls') });
    if (this.#inUse !== undefined && isTimely(this.#inUse)) return this.#inUse;
    return (await import('../../runtime/tls/self-signed.ts')).signCertificate(domain);
  }

  #say(facts: Record<string, unknown>, sentence: string): void {
    if (sentence === this.#said) return;
    this.#said = sentence;
    this.#log.warn(facts, sentence);
  }
}

/** Clients look for the domain; for the others only other servers do. */
export function domainsOf({ domain, rooms, components, s2s }: Config): readonly string[] {
  if (!s2s.enabled) return [domain];
  return [domain, ...(rooms.domain === false ? [] : [rooms.domain]), ...components.map((component) => component.domain)];
}

/** The authorities that the operator trusts, in PEM.
 *  @throws (rejects) when their file can't be read, or has none */
export async function authoritiesOf({ s2s: { ca } }: Config): Promise<{ readonly authorities?: string }> {
  if (ca === undefined) return {};
  const bytes = await readFile(ca);
  try {
    return { authorities: certificatesOf(bytes).join('') };
  } catch (error) {
    throw new Error(`${ca} (s2s.ca) ${(error as Error).message}.`, { cause: error });
  }
}
