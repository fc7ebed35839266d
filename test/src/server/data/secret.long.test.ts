/** Secrets: made once, kept for their owner alone, and seen nowhere. @module */
import promises, { mkdtemp, readdir, readFile, rm, stat, symlink, writeFile, chmod } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { loadConfig } from '../../../../src/config/config.ts';
import { isExposed, keptSecret, makeSecret, readSecret } from '../../../../src/config/secret.ts';
import { startServer } from '../../../../src/server/start.ts';
import { selfSignedCertificate } from '../../../../src/runtime/tls/certificate.ts';
import { KeptLog } from '../../runtime/running.ts';

let directory: string;
beforeEach(async () => void (directory = await mkdtemp(join(tmpdir(), 'waystate-secret-'))));
afterEach(() => rm(directory, { recursive: true }));

describe('secret: the server\'s own', () => {
  test('it is the same from start to start, and for its owner alone', async () => {
    const data = join(directory, 'data');
    const secret = await keptSecret(data);
    expect(secret).toMatch(/^[\w-]{64}$/);
    expect(await keptSecret(data)).toBe(secret);
    expect((await stat(join(data, 'secret'))).mode & 0o777).toBe(0o600);
    expect(await readdir(data)).toEqual(['secret']);
  });

  test('two that start together have the same', async () => {
    const secrets = await Promise.all(Array.from({ length: 8 }, () => keptSecret(directory)));
    expect(new Set(secrets).size).toBe(1);
  });

  test('what others could read is theirs no more', async () => {
    await writeFile(join(directory, 'secret'), 'x'.repeat(40));
    await chmod(join(directory, 'secret'), 0o644);
    expect(await keptSecret(directory)).toBe('x'.repeat(40));
    expect((await stat(join(directory, 'secret'))).mode & 0o777).toBe(0o600);
  });

  test('a file that was cut short is refused, not replaced', async () => {
    await writeFile(join(directory, 'secret'), 'short');
    await expect(keptSecret(directory)).rejects.toThrow(/^The secret in .*secret is shorter than 32 characters\./);
    expect(await readFile(join(directory, 'secret'), 'utf8')).toBe('short');
  });

  test('a link that leads nowhere is not followed', async () => {
    const elsewhere = join(directory, 'elsewhere');
    await symlink(elsewhere, join(directory, 'secret'));
    await expect(keptSecret(directory)).rejects.toThrow();
    expect(await readdir(directory)).toEqual(['secret']);
  });

  test('it is made and kept where there are no links and no permissions, such as on FAT, and that is told', async () => {
    const { link, chmod: setMode } = promises;
    promises.link = promises.chmod = () => Promise.reject(Object.assign(new Error('not here'), { code: 'EPERM' }));
    syncBuiltinESMExports();
    try {
      const secret = await keptSecret(directory);
      await setMode(join(directory, 'secret'), 0o755);
      expect(await keptSecret(directory)).toBe(secret);
      expect(await readdir(directory)).toEqual(['secret']);
      expect(await isExposed(directory)).toBe(true);
      const tls = await selfSignedCertificate({ directory, domain: 'localhost' });
      expect(await selfSignedCertificate({ directory, domain: 'localhost' })).toEqual(tls);
    } finally {
      Object.assign(promises, { link, chmod: setMode });
      syncBuiltinESMExports();
    }
    await keptSecret(directory);
    expect(await isExposed(directory)).toBe(false);
  });

  test('no two are alike', () => {
    expect(makeSecret()).not.toBe(makeSecret());
  });
});

describe('secret: in a file of the operator\'s', () => {
  const file = (): string => join(directory, 'component');
  test.each([
    ['a line break', 'sésame\n'], ['one of Windows', 'sésame\r\n'], ['several', 'sésame\n\r\n'], ['a byte-order mark', '\ufeffsésame\n'], ['UTF-16, as PowerShell writes it', Buffer.from('\ufeffsésame\r\n', 'utf16le')],
  ])('with %s it is the same', async (_title, saved) => {
    await writeFile(file(), saved);
    expect(await readSecret(file())).toBe('sésame');
  });

  test('letters that are lost are refused', async () => {
    await writeFile(file(), Buffer.from('sésame', 'latin1'));
    await expect(readSecret(file())).rejects.toThrow(`The secret in ${file()} is not in UTF-8.`);
  });
});

describe('secret: nowhere to be seen', () => {
  test.each([['in the configuration', (_file: string) => ({ secret: 'between-you-and-me' })], ['in a file', (file: string) => ({ secretFile: file })]])('neither the server\'s nor one that it shares, with a component or a server for calls, and that is %s is in a record or the log', async (_title, secretOf) => {
    const file = join(directory, 'component');
    await writeFile(file, 'between-you-and-me\n');
    const [data, record] = [join(directory, 'data'), join(directory, 'record')];
    const options = {
      host: '127.0.0.1', ports: { c2s: 0, c2sTls: false, http: false, https: false, component: 0 }, data,
      components: [{ domain: 'gate.localhost', ...secretOf(file) }], calls: { host: 'turn.localhost', ...secretOf(file) }, record: { directory: record }, limits: { closeTimeoutMs: 20 },
    };
    const log = new KeptLog();
    const server = await startServer(loadConfig({ options, flags: new Map() }), { log });
    await server.stop();
    const own = (await readFile(join(data, 'secret'), 'utf8')).trim();
    const [name = ''] = await readdir(record);
    const recorded = await readFile(join(record, name), 'utf8');
    expect(recorded).toContain('gate.localhost');
    for (const text of [recorded, JSON.stringify(log.lines)]) for (const secret of [own, 'between-you-and-me']) expect(text).not.toContain(secret);
  });

  test('who is to have a secret, and has none in its file, is refused', async () => {
    await writeFile(join(directory, 'component'), '\n');
    const options = { memory: true, ports: { c2s: 0, component: 0 }, components: [{ domain: 'gate.localhost', secretFile: join(directory, 'component') }] };
    await expect(startServer(loadConfig({ options, flags: new Map() }), { log: new KeptLog() })).rejects.toThrow(/^The secret of the component gate\.localhost is missing/);
    const forCalls = { memory: true, ports: { c2s: 0 }, calls: { host: 'turn.localhost', secretFile: join(directory, 'component') } };
    await expect(startServer(loadConfig({ options: forCalls, flags: new Map() }), { log: new KeptLog() })).rejects.toThrow(/^The secret of the server for calls is missing/);
  });
});
