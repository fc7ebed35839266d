/** A store belongs to its domain: in a restore, in the other commands, and at the start. @module */
import { existsSync, renameSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { nameServer } from '../../src/server/check/name-server.ts';
import { club, guests, Hosted, main } from './hosted.ts';
import { command, outputOf } from './operator.ts';

const [juliet, ann] = [`juliet@${main}`, `ann@${club}`];
const timeout = 180_000;

/** A stopped server at which each domain has an account. */
async function stopped() {
  const server = new Hosted();
  onTestFinished(() => server.remove());
  await (await server.start()).register(juliet, ann);
  await server.process.stop();
  const run = (...args: readonly string[]) => command(server, ...args);
  return {
    run,
    at: (path: string) => join(server.folder, path),
    configure: (keys: object) => server.write('waystate.json', JSON.stringify({ data: 'data', ...keys })),
    accountsOf: (domain: string) => outputOf(run('account', 'list', '--domain', domain)),
  };
}

test('domains: the backup of another server goes to the domain of its accounts', { timeout }, async () => {
  const { run, at, configure, accountsOf } = await stopped();
  for (const domain of [club, 'old.test']) {
    configure({ domain, data: `data-${domain}` });
    await outputOf(run('account', 'add', `bob@${domain}`));
    await outputOf(run('store', 'backup', at(domain)));
  }
  configure({ domain: main, domains: { [club]: {}, [guests]: {} } });
  const restore = (backup: string, ...args: string[]) => run('store', 'restore', at(backup), ...args);
  expect((await restore(club, '--domain', main)).stderr).toContain(`has ${club}, and not ${main}. To restore that one`);
  expect((await restore('old.test')).stderr).toContain('old.test is not configured');
  await outputOf(restore(club));
  expect([await accountsOf(main), await accountsOf(club)]).toEqual([juliet, `bob@${club}`]);

  expect((await restore('old.test', '--domain', guests)).stderr).toContain(`account move old.test ${guests}`);
  await outputOf(run('account', 'move', 'old.test', guests));
  expect(await accountsOf(guests)).toBe(`bob@${guests}`);
});

test('domains: another first domain is refused until the stores have changed places', { timeout }, async () => {
  const { run, at, configure, accountsOf } = await stopped();
  const refusal = `has the accounts of ${main}, and none of ${club}`;
  const ports = { c2s: 0, c2sTls: false, http: false, https: false };
  const swapped = {
    domain: club,
    host: '127.0.0.1',
    ports,
    s2s: { enabled: false },
    domains: { [main]: {}, [guests]: {} },
  };
  await outputOf(run('store', 'backup', at('backup')));
  configure({ ...swapped, domains: {} });
  expect(await run('serve')).toMatchObject({ code: 1, stderr: expect.stringContaining(refusal) as string });
  configure({ ...swapped, workers: 2 });
  for (const args of [['serve'], ['account', 'add', ann], ['invite'], ['import', 'a.xml', '--domain', club]]) {
    const { code, stderr } = await run(...args);
    expect([code, stderr.includes(refusal), stderr.includes('account move')], stderr).toEqual([1, true, false]);
  }
  expect((await run('store', 'restore', at('backup'))).stderr).toContain(`${at(`data/domains/${club}`)} is not used`);
  expect([await accountsOf(main), await accountsOf(club)]).toEqual([juliet, ann]);

  renameSync(at('data'), at('swapped'));
  configure({ domain: main, domains: { [club]: {} }, data: 'swapped' });
  const resolver = await nameServer({});
  expect((await run('check', '--domain', main, '--resolver', resolver)).stdout).toMatch(/error .*and none of verona/);
});

test.for(['data', `data/domains/${club}`])(
  'domains: a broken store in %s costs no other its backup',
  { timeout },
  async (broken) => {
    const { run, at, configure, accountsOf } = await stopped();
    const [lost, kept, account] = broken === 'data' ? [main, club, ann] : [club, main, juliet];
    writeFileSync(at(`${broken}/waystate.db`), 'damaged'.repeat(1_000));
    const { code, stdout, stderr } = await run('store', 'backup', at('backup'));
    expect([code, stdout.trim().split('\n').length, stderr]).toEqual([
      1,
      2,
      expect.stringContaining(`${lost} is not in the`),
    ]);
    expect([broken, `data/domains/${guests}`].map((data) => existsSync(at(`${data}/last-backup.json`)))).toEqual([
      false,
      true,
    ]);
    configure({ domain: main, domains: { [club]: {}, [guests]: {} }, data: 'fresh' });
    expect((await run('store', 'restore', at('backup'))).stderr).toContain('the backup has nothing for');
    expect(await accountsOf(kept)).toBe(account);
  },
);
