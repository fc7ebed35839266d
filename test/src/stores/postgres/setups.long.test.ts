/** PostgreSQL as people set it up: with publications, poolers, several hosts and TLS. Not here: a whole server that
 *  waits for it (test/src/server/data/readiness.long.test.ts). @module */
import { execFile } from 'node:child_process';
import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { Connection } from '../../../../src/stores/postgres/connection.ts';
import { accountDomainsAt } from '../../../../src/stores/postgres/diagnostics.ts';
import { migrations } from '../../../../src/stores/postgres/schema.ts';
import { createAuthority } from '../../../system/peers/authority.ts';
import { contentOf, create, fill, juliet, nothing } from '../fixtures.ts';
import { Cluster, password } from './cluster.ts';
import { Line } from './line.ts';
import { pgBouncer, runsPgBouncer } from './pgbouncer.ts';
import { withPostgres } from './suite.ts';

/** The accounts of a database or the failure, from another process: a process reads its authorities only once. */
async function accountsWith(env: Record<string, string>, url: string): Promise<string> {
  const { href } = new URL('../../../../src/stores/postgres/diagnostics.ts', import.meta.url);
  const script = `
    const { accountDomainsAt } = await import('${href}');
    process.stdout.write(await accountDomainsAt({ url: process.argv[1] }).then(String, String));`;
  return (await promisify(execFile)(process.execPath, ['-e', script, url], { env: { ...process.env, ...env } })).stdout;
}

withPostgres('postgres, as it is set up', (cluster, open) => {
  const here = `${cluster.host}:${cluster.port}`;
  const urlOf = (hosts: string, query = '', word = password) =>
    `postgres://waystate:${encodeURIComponent(word)}@${hosts}/waystate?${query}`;
  const works = async (url: string) => (await open({ url })).close();

  test.each([0, 2])('a database of schema %i in a publication of all tables takes every write', async (version) => {
    const name = `published${version}`;
    const url = await cluster.database(name);
    const earlier = `
      SET ROLE waystate; CREATE SCHEMA waystate; ${migrations.slice(0, version).join(';')};
      UPDATE waystate_version SET migrations = ${version}`;
    if (version > 0) await cluster.sql(earlier, name);
    await cluster.sql('CREATE PUBLICATION everything FOR ALL TABLES', name);
    await works(url);
    const store = await open({ url });
    await fill((request) => store.perform(request));
    const vCard = { account: juliet, space: 'vcard-temp', key: '' };
    for (const xml of ['<a/>', '<b/>']) await store.perform({ op: 'document.write', ...vCard, xml });
    expect(await store.perform({ op: 'document.read', ...vCard })).toBe('<b/>');
    await store.perform({ op: 'account.remove', account: juliet });
    expect(await contentOf((request) => store.perform(request))).toEqual(nothing);
  });

  test('a + in a user or path is a plus sign, also where the name exists with a space', async () => {
    await cluster.sql('CREATE USER "new+one"; CREATE USER "new one"');
    symlinkSync('.', join(cluster.directory, 'a+b'));
    const logIn = async (user: string) => {
      const url = `postgres:///waystate?host=${cluster.directory}/a+b&port=${cluster.port}&user=${user}`;
      const connection = await Connection.openPlain({ url }, 'test');
      return (await connection.row<{ user: string }>('SELECT user').finally(() => connection.close())).user;
    };
    expect([await logIn('new+one'), await logIn('new%20one')]).toEqual(['new+one', 'new one']);
  });

  test('every table has a replica identity', async () => {
    const without = `
      SELECT relname FROM pg_class WHERE relnamespace = 'waystate'::regnamespace AND relkind = 'r'
        AND relreplident = 'd' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = pg_class.oid AND indisprimary)`;
    expect(await cluster.sql(without)).toEqual([]);
  });

  test.runIf(runsPgBouncer).each(['transaction', 'session'])('a pool of one in %s mode is enough', async (mode) => {
    const warnings: string[] = [];
    const url = await pgBouncer(cluster, `pool_mode = ${mode}`, 'default_pool_size = 1');
    const store = await open({ url, log: { info: () => {}, warn: (_, sentence) => warnings.push(sentence) } });
    expect([await create((request) => store.perform(request)).finally(() => store.close()), warnings]).toEqual([
      true,
      [],
    ]);
  });

  test.runIf(runsPgBouncer)('a user with a + logs in through PgBouncer', async () => {
    await cluster.sql('CREATE USER "pooled+one" IN ROLE waystate');
    const users = cluster.file('pooled', `"pooled+one" "${password}"\n`);
    expect(
      await accountDomainsAt({ url: `${await pgBouncer(cluster, `auth_file = ${users}`)}?user=pooled+one` }),
    ).toEqual([]);
  });

  test('of several hosts, those that are away or read-only are skipped, also after a failover', async () => {
    const other = new Cluster();
    onTestFinished(() => other.dispose());
    await other.create();
    const readOnly = (one: Cluster, value: string) =>
      one.sql(`ALTER DATABASE waystate SET default_transaction_read_only = ${value}`, 'postgres');
    await readOnly(other, 'on');
    const [away, there] = [`${cluster.host}:${cluster.port + 2}`, `${other.host}:${other.port}`];
    await expect(works(urlOf(`${away},${there}`))).rejects.toThrow(
      `can't be used (${away} can't be reached (ECONNREFUSED); ${there} is read-only).`,
    );
    await expect(works(urlOf(`${there},${here}`, '', 'wrong'))).rejects.toThrow(
      `can't be used (${there} refuses the user or the password).`,
    );
    const store = await open({ url: urlOf(`${away},${there},${here}`) });
    await create((request) => store.perform(request));

    await readOnly(other, 'off');
    await other.tool('psql', '--file', other.file('dump', await cluster.tool('pg_dump', 'waystate')), 'waystate');
    await cluster.stop();
    await store.perform({ op: 'offline.append', account: juliet, at: 1, xml: 'later', limit: 9 });
    await Promise.all([store.close(), cluster.start()]);
    expect(await other.sql('SELECT xml FROM offline')).toEqual([{ xml: 'later' }]);
  });

  test('channel_binding=require, sslrootcert=system and verify-ca', async () => {
    const unbound = 'does not authenticate with SCRAM-SHA-256-PLUS';
    await expect(works(urlOf(here, 'channel_binding=require&sslmode=disable'))).rejects.toThrow(unbound);

    const authority = await createAuthority();
    const { key, cert } = await authority.issue(['localhost']);
    const ca = cluster.file('ca', authority.cert);
    const hba = readFileSync(join(cluster.directory, 'data/pg_hba.conf'), 'utf8');
    const methods = ['password', 'trust'];
    for (const method of methods) await cluster.database(`by_${method}`);
    await cluster.stop();
    await cluster.start(
      'ssl=on',
      `ssl_key_file=${cluster.file('key', key)}`,
      `ssl_cert_file=${cluster.file('cert', cert)}`,
      `hba_file=${cluster.file('hba', methods.map((each) => `host by_${each} all all ${each}\n`).join('') + hba)}`,
    );
    await works(urlOf(here, 'channel_binding=require'));
    for (const method of methods) {
      const url = urlOf(here, 'sslmode=require').replace('/waystate?', `/by_${method}?`);
      expect(await accountDomainsAt({ url })).toEqual([]);
      await expect(works(`${url}&channel_binding=require`)).rejects.toThrow(unbound);
    }

    const named = (await Line.to(cluster)).url.replace('127.0.0.1', 'localhost');
    const trusted = { SSL_CERT_FILE: ca };
    expect(await accountsWith(trusted, `${named}?sslrootcert=system`)).toBe('');
    expect(await accountsWith(trusted, urlOf(here, 'sslrootcert=system'))).toContain(
      'has a certificate for another name',
    );
    await expect(works(`${named}?sslrootcert=system`)).rejects.toThrow('no trusted authority');
    expect(await accountsWith({ NODE_EXTRA_CA_CERTS: ca }, urlOf(here, 'sslmode=verify-ca'))).toContain(
      'has a certificate for another name',
    );
    expect(await accountsWith({ NODE_EXTRA_CA_CERTS: ca }, `${named}?sslmode=verify-ca`)).toBe('');
    expect(await accountDomainsAt({ url: urlOf(here, `sslmode=verify-ca&sslrootcert=${ca}`) })).toEqual([]);
  });
});
