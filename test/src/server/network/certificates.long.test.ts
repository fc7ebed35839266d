/** The certificate in use, over months and under clocks that jump: nobody restarts a server for it. @module */
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Certificates } from '../../../../src/server/network/certificates.ts';
import type { JsonObject } from '../../../../src/config/config-source.ts';
import { loadConfig } from '../../../../src/config/config.ts';
import type { KeyAndCertificate } from '../../../../src/runtime/tls/certificate.ts';
import { signCertificate } from '../../../../src/runtime/tls/self-signed.ts';
import { KeptLog } from '../../runtime/running.ts';

const dayMs = 24 * 3_600_000;
let directory: string;
let log: KeptLog;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'waystate-certificates-'));
  log = new KeptLog();
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

interface Kept {
  readonly first: KeyAndCertificate;
  readonly renewed: readonly KeyAndCertificate[];
  /** Sets the clock, and has the server look. */
  at(clock: number): Promise<void>;
}

/** A server's certificate, from its start on. */
async function kept(settings: JsonObject): Promise<Kept> {
  const certificates = new Certificates(loadConfig({ options: { domain: 'example.org', ...settings }, flags: new Map() }), log);
  const first = await certificates.read();
  const renewed: KeyAndCertificate[] = [];
  const at = (clock: number): Promise<void> => {
    vi.setSystemTime(clock);
    return certificates.look((pair) => void renewed.push(pair));
  };
  return { first, renewed, at };
}

const isValid = ({ cert }: KeyAndCertificate, clock: number): boolean => {
  const { validFromDate, validToDate } = new X509Certificate(cert);
  return validFromDate.getTime() <= clock && clock < validToDate.getTime();
};
const warnings = (): readonly string[] => log.lines.filter(({ level }) => level === 'warn').map(({ sentence }) => sentence);

test.each([['on disk', () => ({ data: directory })], ['in memory', () => ({ memory: true })]])('certificates: the server\'s own, %s, is renewed when the clock is set, and a month before its end', async (_title, settings) => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(1970, 0, 1, 0, 0, 20) });
  const { renewed, at } = await kept(settings());
  const now = Date.UTC(2026, 5, 1);
  for (const [clock, count] of [[now, 1], [now + 700 * dayMs, 1], [now + 800 * dayMs, 2], [now + 801 * dayMs, 2]] as const) {
    await at(clock);
    expect([renewed.length, isValid(renewed.at(-1)!, clock)]).toEqual([count, true]);
  }
});

test('certificates: it is looked at every minute, until the server ends', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  const certificates = new Certificates(loadConfig({ options: { memory: true }, flags: new Map() }), log);
  const look = vi.spyOn(certificates, 'look').mockResolvedValue();
  const end = certificates.keep(() => {});
  vi.advanceTimersByTime(180_000);
  end();
  vi.advanceTimersByTime(180_000);
  expect(look).toHaveBeenCalledTimes(3);
});

test('certificates: files that were replaced are read before the old certificate ends, also without SIGHUP; until then it is said once', async () => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.UTC(2026, 5, 1) });
  const tls = { keyFile: join(directory, 'key.pem'), certFile: join(directory, 'cert.pem') };
  const save = async (): Promise<void> => {
    const { key, cert } = await signCertificate('example.org');
    writeFileSync(tls.keyFile, key);
    writeFileSync(tls.certFile, cert);
  };
  await save();
  const { renewed, first, at } = await kept({ tls });
  const last = new X509Certificate(first.cert).validToDate.getTime();
  await at(last - 20 * dayMs);
  expect([renewed, warnings()]).toEqual([[], []]);
  await at(last + dayMs);
  await at(last + dayMs);
  expect([renewed, warnings()]).toEqual([[], [expect.stringMatching(/cert\.pem expired on/)]]);
  await save();
  await at(last + 2 * dayMs);
  expect(renewed).toHaveLength(1);
  rmSync(tls.keyFile);
  await at(last + 900 * dayMs);
  await at(last + 900 * dayMs);
  expect(warnings().slice(1)).toEqual([expect.stringMatching(/there is no replacement: The private key .* cannot be read \(ENOENT\)/)]);
  expect(renewed).toHaveLength(1);
});

test.each<[string, JsonObject, string | undefined]>([
  ['the rooms\' domain and a component\'s, which other servers look for', { rooms: { domain: 'chat.example.net' }, ports: { component: 0 }, components: [{ domain: 'gate.example.net', secret: 'x' }] }, 'does not name chat.example.net, gate.example.net,'],
  ['nothing but the domain, where there are no other servers', { rooms: { domain: 'chat.example.net' }, s2s: { enabled: false } }, undefined],
  ['the domain', { domain: 'example.com', rooms: { domain: false } }, 'does not name example.com,'],
])('certificates: a certificate of the operator\'s has to name %s', async (_title, settings, warning) => {
  const { key, cert } = await signCertificate('example.org');
  const tls = { keyFile: join(directory, 'key.pem'), certFile: join(directory, 'cert.pem') };
  writeFileSync(tls.keyFile, key);
  writeFileSync(tls.certFile, cert);
  await kept({ tls, ...settings });
  expect(warnings()).toEqual(warning === undefined ? [] : [expect.stringContaining(warning)]);
});
