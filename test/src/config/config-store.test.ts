/** The key `store` in its two forms, and where a password may stand. Nothing is connected to. @module */
import { expect, test } from 'vitest';
import { loadConfig, parseConfig } from '../../../src/config/config.ts';

const url = 'postgres://waystate:hush@localhost/waystate';
const inFile = (settings: object) => parseConfig(JSON.stringify(settings), '/etc/waystate/config.json');

test('a URL alone is short for store.url, and the file of the password is found beside the configuration', () => {
  expect(inFile({ store: url })).toEqual(inFile({ store: { url } }));
  expect(inFile({ store: { synchronous: 'normal', passwordFile: 'word' } }).store).toEqual({
    synchronous: 'normal',
    passwordFile: '/etc/waystate/word',
    patienceMs: 30_000,
  });
});

test.each([
  ['store is wrong; it must be a URL', () => inFile({ store: `${url}?ssl=1` })],
  ['store.url is wrong; it must be a URL', () => inFile({ store: { url: `x${url}` } })],
  ['Did you mean store.passwordFile?', () => inFile({ store: { passwordfile: 'hush' } })],
  ['memory contradicts store.', () => inFile({ store: url, memory: true })],
  ['contradicts store.passwordFile', () => inFile({ store: { url, passwordFile: 'word' } })],
  [
    '--store has a password',
    () => loadConfig({ options: { store: { url } }, flags: new Map([['store.url', '--store']]) }),
  ],
])('"%s" is said without the password', (words, read) => {
  expect(read).toThrow(words);
  expect(read).not.toThrow('hush');
});
