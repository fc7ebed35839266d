/** An account that the old server keeps out is disabled after the import, and no other is. @module */
import { expect, test } from 'vitest';
import { isDisabledMark, readDisabled } from '../../../src/core/accounts/disabled.ts';
import { imported, juliet, serverData } from './fixtures.ts';

const dump = (password: string, record = '') => ({
  'dump.txt': `{tables,[{passwd,[{attributes,[us,password]}]},{private_storage,[{attributes,[usns,xml]}]}]}.
${record}
{passwd,{<<"juliet">>,<<"localhost">>},<<"${password}">>}.
`,
});
const banRecord = (xmlns: string, children: string) =>
  `{private_storage,{<<"juliet">>,<<"localhost">>,<<"${xmlns}">>},
   {xmlel,<<"banned">>,[{<<"xmlns">>,<<"${xmlns}">>}],[${children}]}}.`;
const reason = '{xmlel,<<"reason">>,[],[{xmlcdata,<<"spam">>}]}';

const xep0227 = (attributes: string, content = '') => ({
  'a.xml': serverData(`<user name="juliet" ${attributes}>${content}</user>`),
});
const withDocument = (xmlns: string, children: string) =>
  xep0227('password="x"', `<query xmlns="jabber:iq:private"><banned xmlns="${xmlns}">${children}</banned></query>`);

const banPassword = 'BANNED_ACCOUNT--20240425T21:45:07--2176635--spam';
const extended = 'password="x" xmlns:ns1="http://prosody.im/protocol/extended-xep0227"';
const prosody = (more: string) => ({
  'localhost/accounts/juliet.dat': `return { ["password"] = "x"; ${more} };`,
  'localhost/roster/juliet.dat': 'return {};',
});

test.each<readonly [string, Parameters<typeof imported>[0], boolean]>([
  ...['jabber:ejabberd:banned', 'ejabberd:banned'].flatMap((xmlns) => [
    [`a dump with a ban in ${xmlns}`, dump('x', banRecord(xmlns, reason)), true] as const,
    [`a dump with a lifted ban in ${xmlns}`, dump('x', banRecord(xmlns, '')), false] as const,
    [`XEP-0227 with a ban in ${xmlns}`, withDocument(xmlns, '<reason/><password>old</password>'), true] as const,
    [`XEP-0227 with a lifted ban in ${xmlns}`, withDocument(xmlns, '\n'), false] as const,
  ]),
  ['a dump with a ban in the password', dump(banPassword), true],
  ['XEP-0227 with a ban in the password', xep0227(`password="${banPassword}"`), true],
  ["Prosody's data with a disabled account", prosody('["disabled"] = true;'), true],
  ["Prosody's data with an account that is enabled again", prosody('["disabled"] = false;'), false],
  ["Prosody's XEP-0227 with a disabled account", xep0227(`${extended} ns1:disabled="true"`), true],
  ["Prosody's XEP-0227 with an account that is enabled again", xep0227(`${extended} ns1:disabled="false"`), false],
  ['an attribute of another namespace', xep0227('password="x" xmlns:a="urn:example:a" a:disabled="true"'), false],
])('%s', async (_, files, isDisabled) => {
  const { store, disabled, counts } = await imported(files);
  expect(isDisabledMark(await store.perform(readDisabled(juliet)))).toBe(isDisabled);
  expect(disabled).toEqual(isDisabled ? [juliet] : []);
  expect(counts).toEqual({ account: 1 });
});

test("a ban's password opens nothing once the account is enabled", async () => {
  const { locked } = await imported(dump(banPassword));
  expect([...locked]).toEqual([['a ban has replaced the password', [juliet]]]);
});

test('a document of the same name in another namespace is no ban', async () => {
  const { disabled, counts } = await imported(withDocument('urn:example:game', '<reason/>'));
  expect([disabled, counts]).toEqual([[], { account: 1, 'private document': 1 }]);
});
