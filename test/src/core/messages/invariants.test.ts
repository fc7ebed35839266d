/** Each of the five invariants of an inbox is asserted (machines/messages/account-inbox.ts). @module */
import { parse } from 'ltx';
import { beforeEach, expect, test } from 'vitest';
import { addCopy, sendCopies } from '../../../../machines/messages/routing/copies.ts';
import { wait } from '../../../../machines/messages/routing/decide.ts';
import { advanceEntry } from '../../../../machines/messages/routing/entries.ts';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Kernel } from '../../../../src/core/kernel/kernel.ts';
import { createCopy } from '../../../../src/core/messages/receipts.ts';
import { parseJid } from '../../../../src/core/stanzas/jid.ts';
import { parcelOf } from '../../../../src/core/state/parcel.ts';
import type { Entry, Resource } from '../../../../src/core/state/resources.ts';
import { InProcess } from '../../../support/world/in-process.ts';

const juliet = 'juliet@localhost' as BareJid;
const message = parse('<message from="romeo@localhost/orchard" type="chat"><body>x</body></message>');

let host: Kernel;
let phone: Resource;
beforeEach(async () => {
  const service = (given: unknown) => {
    host = given as Kernel;
    return { domain: 'probe.localhost', receive() {} };
  };
  const world = new InProcess({ features: [{ name: 'probe', service }] });
  await world.account('juliet');
  await world.connect('juliet', 'phone');
  phone = host.accounts.get(juliet)!.resources.get('phone')!;
});

const enter = (position?: number) => host.inboxes.admit(message, parseJid(juliet)!, { position })!;
function copy(entry: Entry) {
  const created = createCopy(host, entry, phone, parcelOf(message));
  addCopy(host, created, false);
  return created;
}

const inStep = (name: string, check: () => void) =>
  test(name, () => host.steps.run(phone.account, { type: 'test' }, check));

test('no message changes outside a step of its account', () => {
  expect(() => copy(enter())).toThrow('step of its own');
  expect(() => host.steps.run({}, { type: 'test' }, () => copy(enter()))).toThrow('step of its own');
});

inStep('1: no message enters between two others', () => {
  expect(() => enter(0.5)).toThrow('position');
});

inStep('2: a message leaves once', () => {
  const entry = enter();
  advanceEntry(host, entry, { type: 'message.refused' });
  expect(() => copy(entry)).toThrow('leaves its inbox once');
});

inStep('3: a session has one copy', () => {
  const entry = enter();
  copy(entry);
  expect(() => copy(entry)).toThrow('one copy');
});

inStep('4: no message is sent or stored while an earlier one of its sender waits', () => {
  wait(host, Object.assign(enter(), { pending: { message } }));
  expect(() => copy(enter())).toThrow('sent in order');
  expect(() => advanceEntry(host, enter(), { type: 'store.asked' })).toThrow('stored in order');
});

inStep('5: no copy overtakes a stored message', () => {
  phone.account.inbox.noteStored();
  expect(() => sendCopies(host, [copy(enter())])).toThrow('stored messages first');
});
