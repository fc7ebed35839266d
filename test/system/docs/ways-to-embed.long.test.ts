/** Whoever copies a way to embed from its page gets each message once, also in a burst. @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, expect, onTestFinished, test } from 'vitest';
import { temporaryFolder } from '../../src/embedded/embedded.ts';
import { root } from './pages.ts';
import { ways, type Chat } from './ways-to-embed.ts';

type Way = keyof typeof ways;

const textOf = (path: string): string => readFileSync(join(root, path), 'utf8');

/** Node has a `createServer` too, which nobody awaits. */
const calls = (code: string, way: string): boolean =>
  new RegExp(`${way === 'createServer' ? 'await ' : '\\b'}${way}[<(]`).test(code.replaceAll(/\/\/.*/g, ''));

/** The first block of a page that calls a constructor, or a whole example. */
function printed(way: Way, path: string): string {
  if (path.endsWith('.ts')) return textOf(path);
  const blocks = [...textOf(path).matchAll(/^```[jt]s.*\n([^]*?)^```$/gm)].map(([, code = '']) => code);
  return blocks.find((code) => calls(code, way)) ?? expect.fail(`${path} doesn't call ${way}`);
}

const rounds = Array.from({ length: 10 }, (_, round) => [`order-${round}`, `live-${round}`] as const);
const burst = Array.from({ length: 1_500 }, (_, index) => `m${index}`);

/** An order waits for each login. A live message ends the wait for it, so no time has to pass. */
async function tenLogins(chat: Chat): Promise<string[]> {
  const read: string[] = [];
  for (const [order, live] of rounds) {
    await chat.send([order]);
    const readUpTo = await chat.logIn();
    await chat.send([live]);
    read.push(...(await readUpTo(live)));
  }
  return read;
}

async function oneBurst(chat: Chat): Promise<string[]> {
  const readUpTo = await chat.logIn();
  const [, read] = await Promise.all([chat.send(burst), readUpTo('m1499')]);
  return read;
}

// The examples keep their data in the current directory.
beforeEach(() => {
  process.chdir(temporaryFolder());
  onTestFinished(() => process.chdir(root));
});

test.each<[Way, string]>([
  ['createStanzaHost', 'README.md'],
  ['createStanzaHost', 'machines/README.md'],
  ['createAccounts', 'docs/reference/accounts.md'],
  ['initialAccount', 'docs/reference/embedding.md'],
  ['createHub', 'docs/guides/hub.md'],
  ['createServer', 'docs/guides/embed-server.md'],
  ['createServer', 'docs/guides/store.md'],
  ['startServer', 'docs/reference/embedding.md'],
  ['createCore', 'docs/examples/own-loop.ts'],
  ['startTestServer', 'docs/guides/test-server.md'],
])('%s of %s: ten logins without presence and a burst of 1,500 bring each message once', async (way, path) => {
  const chat = await ways[way](printed(way, path));
  expect(await tenLogins(chat)).toEqual(rounds.flat());
  expect(await oneBurst(chat)).toEqual(burst);
});
