/** An operation whose account is removed before its first write. @module */
import { expect, test } from 'vitest';
import { wrapStore } from '../../../../src/core/store/wrap.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { memoryStore } from '../../../../src/stores/memory/memory.ts';
import { administered, refusalOf } from './administered.ts';

const account = 'juliet@localhost' as BareJid;

test.each(['disable', 'setPassword'] as const)('accounts.%s says that the account is gone', async (name) => {
  let isArmed = false;
  const store = wrapStore(memoryStore(), (request, perform) => {
    if (isArmed && request.op === 'document.write') void perform({ op: 'account.remove', account });
    return perform(request);
  });
  const { admin, errors } = await administered({ store });
  await admin.accounts.add({ account });
  isArmed = true;
  const input = { account, ...(name === 'setPassword' && { password: 'another one' }) };
  expect(await refusalOf(admin.accounts[name](input as never))).toBe(`item-not-found: There is no account ${account}.`);
  expect(errors()).toEqual([]);
});

test.each(['membership', 'display name'])('the next account of the name inherits no %s', async (change) => {
  let isArmed = false;
  const store = wrapStore(memoryStore(), (request, perform) => {
    if (isArmed && request.op === 'item.write') void perform({ op: 'account.remove', account });
    return perform(request);
  });
  const { accounts, groups, rooms } = (await administered({ store })).admin;
  const [group, room] = ['House', 'house'];
  await accounts.add({ account });
  await groups.create({ group, room });
  isArmed = true;
  const made =
    change === 'membership' ? groups.addMember({ group, account }) : accounts.setName({ account, name: 'Juliet' });
  expect(await refusalOf(made)).toBe(`item-not-found: There is no account ${account}.`);
  isArmed = false;
  await accounts.add({ account });
  // Any change has the groups read again.
  await groups.create({ group: 'Other' });
  expect([(await groups.members({ group })).items, (await rooms.members({ room })).items]).toEqual([[], []]);
  expect(await accounts.describe({ account })).not.toHaveProperty('name');
});
