/** What a machine has written down for itself, and when that counts. Spec: hosts(5), RFC 6120 §3.2.2. @module */
import { mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { HostsFile } from '../../../../src/runtime/dns/hosts-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-hosts-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, 'hosts');

const text = `# 192.0.2.1 commented.lan
127.0.0.1\tlocalhost
  192.0.2.7   mantua.lan rooms.mantua.lan   mantua # 192.0.2.9 not.lan
2001:db8::7 MANTUA.lan
0.0.0.0 ads.example
:: ads.example
nonsense broken.lan
192.0.2.8 last.lan`;

describe('hosts', () => {
  test.each([
    ['mantua.lan', ['192.0.2.7', '2001:db8::7']], ['rooms.mantua.lan', ['192.0.2.7']], ['mantua', ['192.0.2.7']], ['last.lan', ['192.0.2.8']], ['localhost', ['127.0.0.1']],
    ['lan', []], ['antua.lan', []], ['commented.lan', []], ['not.lan', []], ['192.0.2.7', []], ['broken.lan', []], ['', []],
    ['ads.example', []],
  ])('hosts: %j has %j', async (name, addresses) => {
    for (const saved of [text, text.replaceAll('\n', '\r\n'), Buffer.from(`\ufeff${text}`, 'utf16le')]) {
      writeFileSync(file, saved);
      expect(await new HostsFile(file).addressesOf(name)).toEqual(addresses);
    }
  });

  test('hosts: it counts as it is at the moment', async () => {
    const hosts = new HostsFile(file);
    rmSync(file, { force: true });
    expect(await hosts.addressesOf('mantua.lan')).toEqual([]);
    for (const address of ['192.0.2.1', '192.0.2.2']) {
      writeFileSync(`${file}.new`, `${address} mantua.lan\n`);
      renameSync(`${file}.new`, file);
      expect(await hosts.addressesOf('mantua.lan')).toEqual([address]);
    }
  });
});
