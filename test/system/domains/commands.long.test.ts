/** The commands, beside a running server with several domains. @module */
import { chownSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { waystate } from '../../src/cli/command-line.ts';
import { nameServer } from '../../src/server/check/name-server.ts';
import { club, guests, Hosted, main } from './hosted.ts';
import { command, outputOf } from './operator.ts';

const books = 'bücher.test';
const all = [main, books, club, guests];

describe('commands, with four domains', { timeout: 120_000 }, () => {
  const server = new Hosted();
  const run = (...args: readonly string[]) => command(server, ...args);
  const withData = (...args: readonly string[]) =>
    waystate([...args, '--data', join(server.folder, 'data')], { env: { WAYSTATE_PASSWORD: 'secret' } });

  beforeAll(async () => {
    await server.start({ domains: { [books]: { auth: { iterations: 4096 } } } });
    await server.register(`juliet@${main}`, `ann@${club}`);
  }, 90_000);
  afterAll(() => server.remove());

  it("adds an account at the domain of its address, also with only the server's directory", async () => {
    expect(await run('account', 'add', 'Bob@Bücher.Test.')).toMatchObject({ code: 0, stderr: '' });
    expect(await withData('account', 'add', `eve@${books}`)).toMatchObject({ code: 0, stderr: '' });
    for (const name of ['bob', 'eve']) await server.logIn(`${name}@${books}`);
    expect(await outputOf(run('account', 'list', '--domain', 'XN--BCHER-KVA.test.'))).toBe(
      `bob@${books}\neve@${books}`,
    );
    expect(await outputOf(run('account', 'list'))).toBe(`juliet@${main}`);
  });

  it.for([
    [['account', 'list', '--domain', 'padua.test'], `It serves ${all.join(', ')}.`],
    [['account', 'add', 'tybalt@padua.test'], `It serves ${all.join(', ')}.`],
    [['account', 'add', `bob@${club}`, '--domain', main], `belongs to ${club}`],
    [['account', 'move', main, club], 'only within one store'],
    [['import', 'export.xml'], `Name one of ${all.join(', ')}.`],
  ] as const)('refuses %s', async ([args, sentence]) => {
    const { code, stderr } = await run(...args);
    expect([code, stderr]).toEqual([2, expect.stringContaining(sentence)]);
  });

  it("takes the first domain's database for no other", async () => {
    const { code, stderr } = await withData('account', 'add', `bob@${club}`, '--store', 'postgres://127.0.0.1:29001/a');
    expect([code, stderr]).toEqual([2, expect.stringContaining('--config is needed')]);
  });

  it('performs an operation at the domain of its address, or at the chosen one', async () => {
    await outputOf(run('admin', 'rooms', 'create', `hall@rooms.${club}`));
    expect(await outputOf(run('admin', 'rooms', 'list', '--domain', 'Club.Test'))).toContain(`hall@rooms.${club}`);
    expect(await outputOf(withData('admin', 'accounts', 'describe', `ann@${club}`))).toContain(`ann@${club}`);
    expect(await outputOf(run('invite', `zoe@${club}`, '--no-qr'))).toContain(`xmpp:zoe@${club}?register`);
  });

  it('shows and checks all domains, or the chosen one', async () => {
    const shown = await outputOf(withData('status'));
    expect(shown.match(/^\S+(?= is served)/gm)?.sort()).toEqual(all.toSorted());
    const status = JSON.parse(await outputOf(run('status', '--json'))) as object;
    expect(status).toMatchObject({ domain: main, domains: all.slice(1).map((domain) => ({ domain })) });
    expect((await outputOf(run('status', '--domain', club))).match(/^\S+(?= is served)/gm)).toEqual([club]);
    const { stdout } = await run('check', '--resolver', await nameServer({}));
    expect(stdout.match(/(?<=waystate\.json, for ).*/g)).toEqual(all);
    expect(stdout).toContain(`has 1 account of ${club}`);
  });

  it('exports one domain of the stopped server, and no account of another', async () => {
    const folder = join(server.folder, 'export');
    await server.process.stop();
    expect((await run('store', 'export', folder)).code).toBe(2);
    await outputOf(run('store', 'export', folder, '--domain', club));
    const files = readdirSync(folder, { recursive: true }).join(' ');
    expect([files.includes('ann'), files.includes('juliet')]).toEqual([true, false]);
    const imported = await outputOf(run('import', folder, '--domain', club, '--dry-run'));
    expect(imported).toContain(`for ${club}, into ${join(server.folder, 'data/domains', club)}`);
  });

  it.runIf(process.getuid?.() === 0)("gives a new domain's folder to the owner of the data directory", async () => {
    const data = join(server.folder, 'of-another');
    mkdirSync(data);
    chownSync(data, 4321, 4321);
    await outputOf(run('account', 'add', `ann@${club}`, '--data', data));
    const made = ['domains', `domains/${club}`, `domains/${club}/waystate.db`];
    expect(made.map((path) => statSync(join(data, path)).uid)).toEqual([4321, 4321, 4321]);
  });

  it('checks the guarantees with the keys of the chosen domain', async () => {
    const output = await outputOf(run('guarantees', '--domain', club, '--runs', '1', '--seed', '1'));
    expect(output).toContain('Both guarantees hold.');
  });
});
