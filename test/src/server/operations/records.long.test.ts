/** What an administrator finds again after a restart: audit records, password links and waiting messages. @module */
import { expect, onTestFinished, test, vi } from 'vitest';
import { addAccount, setDisabled } from '../../../../src/cli/commands/account.ts';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { moveDomain } from '../../../../src/stores/sqlite/move.ts';
import { submitted } from '../../core/modules/features/commanding.ts';
import { chat, drain, embedded, ports, temporaryFolder } from '../../embedded/embedded.ts';
import { contextOf } from './adapters.ts';
import { administered } from './administered.ts';
import { performOn } from './live-server.ts';

test('audit records say what has changed, and outlast a restart and a change of the domain', async () => {
  const data = temporaryFolder();
  const { server, prince } = await administered({ data });
  // Records of one millisecond keep their order too.
  const clock = vi.spyOn(Date, 'now').mockReturnValue(Date.now());
  onTestFinished(() => clock.mockRestore());
  await server.rooms.create('hall');
  const form = submitted({ 'muc#roomconfig_publicroom': '0', 'muc#roomconfig_roomsecret': 'mask' }, NS.mucRoomConfig);
  const ban = '<item jid="verona.test" affiliation="outcast"/>';
  for (const query of [`<query xmlns="${NS.mucOwner}">${form}</query>`, `<query xmlns="${NS.mucAdmin}">${ban}</query>`])
    await prince.ask(`<iq id="room" type="set" to="hall@rooms.localhost">${query}</iq>`);
  clock.mockRestore();
  await server.stop();
  await setDisabled(contextOf(data), 'prince@localhost', true);
  await addAccount(contextOf(data, 'secret'), 'paris@new.localhost', { passwordStdin: true });
  moveDomain({ directory: data }, 'localhost', 'new.localhost', false);
  const { audit } = (await embedded({ data, domain: 'new.localhost', s2s: { enabled: false } })).server.admin.server;
  const first = await audit({ limit: 4 });
  const lines = [...first.items, ...(await audit({ after: first.next })).items].map(
    ({ by, action, targets, details }) =>
      [by, action, ...targets, ...details.map(({ name, value }) => `${name}=${value}`)].join(' '),
  );
  expect(lines).toEqual([
    'command line add-user paris@new.localhost',
    'command line disable-user prince@localhost',
    'prince@localhost/here change-affiliations hall@rooms.localhost verona.test=outcast',
    'prince@localhost/here configure-room hall@rooms.localhost '
      + 'isPasswordProtected=true isPublic=false passwordChanged=true',
    'program create-room hall@rooms.localhost',
    'program add-user prince@localhost',
  ]);
});

test('open password links and waiting messages are listed once, also after a restart', async () => {
  const options = { data: temporaryFolder(), ports: { ...ports, http: 0 }, console: { port: 0 } };
  const before = await administered(options);
  for (const account of ['juliet', 'nurse', 'romeo']) {
    await before.admin.accounts.add({ account });
    await before.admin.accounts.passwordLink({ account });
  }
  await before.admin.accounts.setPassword({ account: 'nurse', password: 'another' });
  await before.admin.accounts.revokePasswordLink({ account: 'romeo' });
  before.prince.send(chat('juliet', 'one') + chat('romeo', 'two').replace('>two<', '>Banished<'));
  await drain(before.prince);
  await before.server.stop();

  const { server, admin, prince } = await administered(options);
  expect((await admin.accounts.passwordLinks()).items).toMatchObject([{ account: 'juliet@localhost', by: 'program' }]);
  prince.send(chat('juliet', 'three'));
  const explain = async (input: object) => (await performOn(server)('messages.explain', input)).items;
  const found = async (input: object) =>
    (await explain(input))
      .map(({ id, fate }) => `${id} ${fate}`)
      .sort()
      .join();
  await expect.poll(() => found({})).toBe('one stored,three stored,two stored');
  expect(
    await Promise.all([{ to: 'Romeo@localhost' }, { from: 'prince', to: 'jul' }, { from: 'nurse' }].map(found)),
  ).toEqual(['two stored', 'one stored,three stored', '']);
  expect(JSON.stringify(await explain({}))).not.toContain('Banished');
});
