/** What the URL of a database means. Nothing is connected to. @module */
import { expect, test } from 'vitest';
import { databaseName, readUrl } from '../../../src/stores/postgres/url.ts';

test.each([
  ['postgres://db.example/w', 'verify-full'],
  ['postgres://127.0.0.1.example/w', 'verify-full'],
  ['postgres://localhost/w?host=db.example', 'verify-full'],
  ['postgres://db.example/w?sslmode=disable', 'disable'],
  ['postgresql://localhost/w', 'disable'],
  ['postgres://[::1]/w', 'disable'],
  ['postgres:///w?host=/run/postgresql', 'disable'],
])('url: %s has sslmode %s', (url, sslmode) => {
  expect(readUrl(url)?.sslmode).toBe(sslmode);
});

test.each([
  'mysql://h/w',
  'postgres://h',
  'postgres://h/w?sslmod=require',
  'postgres://h/w?sslmode=prefer',
  'postgres://h/w?port=x',
  'postgres://u:12/ab@h/w',
  'postgres://u:%@h/w',
])('url: %s is none', (url) => {
  expect(readUrl(url)).toBeUndefined();
});

test('url: the name of a database has no password', () => {
  expect(databaseName('postgres://u:secret@[::1]/w')).toBe('PostgreSQL database w at [::1]:5432');
});
