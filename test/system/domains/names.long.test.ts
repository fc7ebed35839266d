/** Who can take a name at a real server of several domains, and what the operator is told (D32). @module */
import { describe, expect, it } from 'vitest';
import { nameAt } from '../../src/cluster/workers/serving.ts';
import { withPostgres } from '../../src/stores/postgres/suite.ts';
import { club, enter, main, type Hosted, type Settings } from './hosted.ts';
import { command, hostedForTest, outputOf } from './operator.ts';
import { answerTo, bob, grantToBob, juliet, room } from './rights.ts';

const timeout = 180_000;
const muc = 'http://jabber.org/protocol/muc';

/** `result`, or the condition of the error. */
async function registration(server: Hosted, account: string): Promise<string> {
  const [name = '', domain = ''] = account.split('@');
  const answer = await (await server.connect(domain)).register(name, 'secret');
  return answer.getChild('error')?.getChildElements()[0]?.name ?? 'result';
}

async function keepsNames(settings: Settings): Promise<void> {
  const server = await hostedForTest(settings);
  await server.register(juliet);
  const owner = await server.logIn(juliet);
  const set = async (payload: string, to: string) => expect(await answerTo(owner, 'set', payload, to)).toBe('result');
  // The room is temporary, so with two workers only the second one knows it.
  const porch = `${nameAt(1, 'porch', `rooms.${main}`)}@rooms.${main}`;
  await enter(owner, `${porch}/juliet`);
  await set(`<query xmlns="${muc}#admin"><item jid="ana@${club}" affiliation="member"/></query>`, porch);
  await set(`<query xmlns="jabber:iq:roster"><item jid="diana@${club}"/></query>`, juliet);
  const exception = `<item type="jid" value="lena@${main}" action="allow" order="1"/>`;
  await set(`<query xmlns="jabber:iq:privacy"><list name="open">${exception}</list></query>`, juliet);
  for (const account of [`ana@${club}`, `diana@${club}`, `lena@${main}`])
    expect(await registration(server, account), account).toBe('conflict');
  for (const account of [`ana@${main}`, `ena@${main}`, `lena@${club}`])
    expect(await registration(server, account), account).toBe('result');

  const invited = await command(server, 'invite', `ana@${club}`, '--no-qr');
  expect(invited.stderr).toContain(`ana@${club} inherits the affiliation member in ${porch}.`);
  await server.register(bob);
  await grantToBob(server);
  await set(`<query xmlns="${muc}#admin"><item jid="paris@${club}" affiliation="admin"/></query>`, room);
  await outputOf(command(server, 'account', 'remove', bob, '--yes'));
  expect(await registration(server, bob)).toBe('conflict');
  expect((await command(server, 'account', 'add', bob)).stderr).toContain('granted to a removed account of this name');

  await server.process.stop();
  const added = await command(server, 'account', 'add', `paris@${club}`);
  expect(added).toMatchObject({ code: 0, stderr: expect.stringContaining(`the affiliation admin in ${room}`) });
  expect((await command(server, 'account', 'add', `nobody@${club}`)).stderr).not.toContain('inherits');
}

describe('a name that something names', { timeout }, () => {
  it.for([1, 2])("is only the operator's to give, with workers: %i", (workers) => keepsNames({ workers }));

  it('is refused if the configuration of any domain has it', async () => {
    const server = await hostedForTest({
      admins: [`prince@${main}`],
      archiveOnly: [`shop@${main}`],
      pushText: [`pager@${main}`],
      groups: { Staff: [`nurse@${main}`], Everybody: ['@all'] },
      contacts: { abuse: [`xmpp:j%C3%BCrgen@${club}?message`, `mailto:post@${main}`] },
    });
    for (const account of [...['prince', 'shop', 'pager', 'nurse'].map((name) => `${name}@${main}`), `jürgen@${club}`])
      expect(await registration(server, account), account).toBe('conflict');
    expect(await registration(server, `post@${main}`)).toBe('result');
    const added = await outputOf(command(server, 'admin', 'accounts', 'add', 'nurse', '--json'));
    expect(JSON.parse(added).warning).toContain('inherits the group "Staff"');
  });

  it('is refused after a change of the domain', async () => {
    const server = await hostedForTest();
    await server.register(`tybalt@${main}`);
    await outputOf(command(server, 'account', 'remove', `tybalt@${main}`, '--yes'));
    await server.register(juliet);
    await server.process.stop();
    server.configure({ domain: 'mantua.test' });
    await outputOf(command(server, 'account', 'move', main, 'mantua.test'));
    await server.start({ domain: 'mantua.test' });
    expect(await registration(server, 'tybalt@mantua.test')).toBe('conflict');
    expect(await registration(server, 'romeo@mantua.test')).toBe('result');
  });
});

withPostgres('a name that something names, with a database for each domain', (cluster) => {
  it("is only the operator's to give", { timeout }, async () => {
    const store = async (name: string) => ({ store: await cluster.database(`names_${name}`) });
    const domains = { [club]: await store('club'), 'guest.verona.test': await store('guests') };
    await keepsNames({ ...(await store('main')), domains });
  });
});
