/** Whom Node trusts, however it was started. Spec: RFC 6120 §13.7.2. @module */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { Issuer } from '../issuing.ts';

const directory = mkdtempSync(join(tmpdir(), 'waystate-authorities-'));
afterAll(() => rmSync(directory, { recursive: true }));

test.runIf(process.platform === 'linux').each([[['--use-openssl-ca'], 'SSL_CERT_FILE'], [['--use-system-ca'], 'SSL_CERT_FILE'], [[], 'NODE_EXTRA_CA_CERTS'], [['--use-openssl-ca'], 'NODE_EXTRA_CA_CERTS']])('authorities: with %j those of %s count, alone and beside the operator\'s', async (options, variable) => {
  const file = join(directory, 'authorities.pem');
  const { pem } = await Issuer.root('Of The House');
  writeFileSync(file, pem);
  const module = new URL('../../../../src/runtime/tls/authorities.ts', import.meta.url).href;
  const script = `import { Authorities } from ${JSON.stringify(module)};
    const further = ${JSON.stringify((await Issuer.root('Another')).pem)};
    console.log([new Authorities(), new Authorities(further)].map((one) => one.named('CN=Of The House').length).join());`;
  const env = { PATH: process.env['PATH'], [variable]: file };
  expect(execFileSync(process.execPath, [...options, '--input-type=module', '-e', script], { env, encoding: 'utf8' })).toBe('1,1\n');
});
