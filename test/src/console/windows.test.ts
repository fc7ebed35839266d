/** The files of the pages where a recursive `readdir` gives names with backslashes, as on Windows. @module */
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { expect, onTestFinished, test } from 'vitest';
import { pageFiles } from '../../../src/inspector/http/files.ts';
import { withConsole } from './client.ts';

function imitateWindows(): void {
  const { readdirSync, readFileSync } = fs;
  const replaced = <T>(path: T, from: string, to: string) =>
    typeof path === 'string' ? path.replaceAll(from, to) : path;
  const install = (functions: object): void => {
    Object.assign(fs, functions);
    syncBuiltinESMExports();
  };
  onTestFinished(() => install({ readdirSync, readFileSync }));
  install({
    readdirSync: (...args: Parameters<typeof readdirSync>) =>
      readdirSync(...args).map((name) => replaced(name, '/', '\\')),
    readFileSync: (...[path, options]: Parameters<typeof readFileSync>) =>
      readFileSync(replaced(path, '\\', '/'), options),
  });
}

test('a file in a folder of a page has slashes in its URL', async () => {
  imitateWindows();
  const { stranger } = await withConsole({}, []);
  for (const path of ['/views/overview.js', '/inspector/shared/citation.js'])
    expect((await stranger.send('GET', path)).status).toBe(200);
  expect(pageFiles({ live: 'none' }).has('/machines/route.svg')).toBe(true);
});
