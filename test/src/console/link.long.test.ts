/** Who gets the links of a server for a real domain. @module */
import { existsSync } from 'node:fs';
import { expect, onTestFinished, test, vi } from 'vitest';
import { waystate } from '../cli/command-line.ts';
import { spawnServer } from '../cli/server-process.ts';
import { serve, site } from '../cli/site.ts';
import { Client } from './client.ts';

const pages = { console: { port: 0 }, inspector: { port: 0 } };
const real = { domain: 'example.test', openRegistration: false, ...pages };
const linkIn = (text: string, page: string): string => new RegExp(`${page} +(\\S+)`).exec(text)?.[1] ?? '';
const opens = async (link: string): Promise<boolean> =>
  'set-cookie' in (await new Client(link).send('GET', `/${new URL(link).search}`)).headers;

test.each([1, 2])(
  'with %i workers, no token is in a log, and the command makes a link that works once',
  async (workers) => {
    const { config } = site({ ...real, workers, logLevel: 'debug', domains: { 'club.test': pages } });
    const server = serve(config);
    await server.addresses;
    await vi.waitFor(() => expect(server.output()).toContain('Ctrl-C'), 30_000);
    expect(server.output()).toMatch(/Console .*for a link: .* console --config \S+ --domain club\.test\)/);
    const run = async (): Promise<string> => (await waystate(['console', '--config', config])).stdout;
    const [former, latest] = [await run(), await run()];
    const link = linkIn(latest, 'Console');
    expect(await opens(linkIn(former, 'Console'))).toBe(false);
    const operator = await new Client(link).openLink(link);
    expect((await operator.call('accounts.list')).status).toBe(200);
    expect([await opens(link), await opens(linkIn(latest, 'Inspector'))]).toEqual([false, true]);
    expect(server.output() + server.logged()).not.toContain('token=');
  },
  180_000,
);

test.skipIf(!existsSync('/usr/bin/script') || process.platform !== 'linux')(
  'a terminal is shown the link, which works once',
  async () => {
    const wrapper = ['sh', '-c', 'exec script --quiet --command "exec $*" /dev/null', 'sh'];
    const server = spawnServer(['--config', site(real).config], { wrapper });
    onTestFinished(async () => void (await server.stop()));
    await vi.waitFor(() => expect(server.output()).toContain('Ctrl-C'), 60_000);
    const link = linkIn(server.output(), 'Console');
    expect([await opens(link), await opens(link)]).toEqual([true, false]);
  },
  120_000,
);

test('the command says when there is no server, or no console', async () => {
  const { config } = site();
  const complaint = async (): Promise<string> => (await waystate(['console', '--config', config])).stderr;
  expect(await complaint()).toContain('No server');
  await serve(config).addresses;
  expect(await complaint()).toContain('Set the key console.port');
}, 120_000);
