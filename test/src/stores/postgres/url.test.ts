/** What the URL of a database means. Nothing is connected to. @module */
import { expect, test } from 'vitest';
import { databaseName, readUrl } from '../../../../src/stores/postgres/url.ts';

test.each([
  ['postgres://db.example/w', 'verify-full'],
  ['postgres://127.0.0.1.example/w', 'verify-full'],
  ['postgres://localhost/w?host=db.example', 'verify-full'],
  ['postgres://db.example/w?sslmode=disable', 'disable'],
  ['postgresql://localhost/w', 'disable'],
  ['postgres://[::1]/w', 'disable'],
  ['postgres:///w?host=/run/postgresql', 'disable'],
  ['postgres://localhost/w?sslrootcert=system', 'verify-full'],
  ['postgres://localhost/w?channel_binding=require', 'require'],
  ['postgres://db.example/w?channel_binding=require', 'verify-full'],
  ['postgres://db.example/w?sslmode=verify-ca&sslrootcert=/ca.pem', 'verify-ca'],
  ['postgres://db.example/w?sslmode=verify-ca', 'verify-full'],
  ['postgres://db.example/w?sslmode=verify-ca&sslrootcert=', 'verify-full'],
  ['postgres://localhost,db.example/w', 'disable,verify-full'],
])('url: %s has sslmode %s', (url, sslmode) => {
  expect(
    readUrl(url)
      ?.hosts.map((host) => host.sslmode)
      .join(),
  ).toBe(sslmode);
});

test.each([
  'mysql://h/w',
  'postgres://h',
  'postgres://h/w?sslmod=require',
  'postgres://h/w?sslmode=prefer',
  'postgres://h/w?port=x',
  'postgres://u:12/ab@h/w',
  'postgres://u:%@h/w',
  'postgres://h/w?sslrootcert=system&sslmode=verify-ca',
  'postgres://h/w?channel_binding=yes',
  'postgres://h/w?connect_timeout=soon',
  'postgres://h/w?target_session_attrs=standby',
  'postgres://a,b:x/w',
  'postgres:///w?host=a,b,c&port=1,2',
])('url: %s is none', (url) => {
  expect(readUrl(url)).toBeUndefined();
});

test('url: the name of a database has no password', () => {
  expect(databaseName('postgres://u:secret@[::1]/w')).toBe('PostgreSQL database w at [::1]:5432');
});

test.each([
  ['postgres://u:p,@ss@a:1,[::1]:2,c/w', 'a:1,[::1]:2,c:5432'],
  ['postgres:///w?host=a,/run/postgresql&port=1,2', 'a:1,/run/postgresql:2'],
  ['postgres://a,b/w?port=7&target_session_attrs=read-write', 'a:7,b:7'],
  ['postgres://%2Frun%2Fpostgresql,:7/w', '/run/postgresql:5432,localhost:7'],
])('url: %s has the hosts %s', (url, hosts) => {
  expect(databaseName(url)).toBe(`PostgreSQL database w at ${hosts}`);
});

test('url: a + is kept wherever it stands, as in libpq', () => {
  const query = 'host=/run/a+b&user=c+d%20e&sslrootcert=/f+g&sslcert=/h%2Bi&sslkey=/j+k';
  expect(readUrl(`postgres://:p+q@/w+x?${query}`)).toMatchObject({
    hosts: [{ host: '/run/a+b' }],
    database: 'w+x',
    user: 'c+d e',
    password: 'p+q',
    files: { ca: '/f+g', cert: '/h+i', key: '/j+k' },
  });
});
