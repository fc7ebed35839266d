/** T13 for every message: what the last clients find in their archives. Not here: carbons. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bareOf } from '../../../src/judges/presence.ts';
import type { Context } from '../specification/context.ts';
import { resendingOf } from '../specification/custody.ts';
import { abandonmentOf } from '../specification/order.ts';
import type { Message } from '../client/session.ts';
import { EPOCH } from '../environment/server.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { siteOf } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, isArchived, isRemote, partiesOf, readingsOf } from './messages.ts';

const DAY_MS = 86_400_000;

function judgeEntries(world: World, ledger: Obligations, specified: Context, message: Message): void {
  const { conditions, failures } = world;
  const { id, from, to, sentAt, acceptedAt = sentAt } = message;
  const entriesOf = (account: string): Reading[] => {
    // The server may have chosen the resourcepart of the last session.
    const last = world.sessions.findLast((session) => session.account === account);
    return (world.readings.get(id) ?? []).filter(({ how, session }) => how === 'archive' && session === last);
  };
  const read = readingsOf(world, message).filter(({ how }) => how !== 'archive');
  const entries = entriesOf(bareOf(to));
  const until = (): number => failures.settledAfter(partiesOf(message), acceptedAt);
  const refused = (): Excuse | undefined =>
    citing('store-refused', failures.find(['store'], partiesOf(message), sentAt, until()));
  const tracked = specified.custodies.get(id);
  // A sibling recognizes what is sent again.
  const mayRepeat = isRemote(message) && world.settings.areSiblings !== true;
  const resending = mayRepeat ? resendingOf(specified.premises, tracked) : undefined;
  const repeated = (): Excuse | undefined => citing('repeated', resending ?? abandonmentOf(specified, tracked));
  const isBounced = world.bounces.has(id) && from.account !== bareOf(to) && read.length === 0;
  if (!isArchived(world, message) || isBounced) {
    const fault = entries.length > 0 && `${describe(message)} is in the archive of its recipient`;
    return ledger.check(fault, () => (isBounced ? (refused() ?? repeated()) : undefined));
  }
  for (const [account, whose] of [[bareOf(to), 'recipient'] as const, [from.account, 'sender'] as const]) {
    if (read.length === 0 || ledger.skipIf({ removal: conditions.happened(['removal'], account, sentAt) })) continue;
    const { length } = entriesOf(account);
    ledger.check(length !== 1 && `${describe(message)} is ${length} times in the archive of its ${whose}`, () =>
      length > 1 ? repeated() : (refused() ?? citing('expired', failures.find(['clock'], [account], sentAt))),
    );
  }
  const [entry] = entries;
  if (entry === undefined || read.length === 0) return;
  const other = read.find(({ archiveId }) => archiveId !== entry.archiveId);
  ledger.check(
    other && `${other.session.name} reads ${describe(message)} under another identifier than the archive's`,
    () => refused() ?? repeated(),
  );
}

export const archives: Theorem = {
  number: 'T13',
  name: 'every device has every message',
  statement:
    'A lasting message that a client has read is in the archives of its recipient and its sender, once, and under the '
    + 'identifier that it came with. One that is bounced, or is not to be archived, is not in that of the recipient.',
  unless: 'the archive is off; its owner is removed',
  excuses: ['store-refused', 'repeated', 'expired'],
  spec: ['XEP-0313 §3.5', 'XEP-0313 §6.1', 'XEP-0359 §3', 'DESIGN D15'],
  judge: (world, ledger, specified) => ({
    rested(phase) {
      if (phase !== 'archives' || world.config.archive?.accounts !== true) return;
      for (const message of world.messages.values())
        if (message.target === 'account') judgeEntries(world, ledger, specified, message);
    },
  }),
};

export const privateCopies: Theorem = {
  number: 'T13',
  name: 'a private message in a room is archived once',
  statement: 'Two clients that share a nickname read a private message under the same identifier of their archive.',
  unless: 'it races with a login, or a failure hits it',
  excuses: [],
  spec: ['XEP-0045 §7.5', 'XEP-0313 §6.1', 'XEP-0359 §3'],
  judge: (world, ledger, { custodies }) => ({
    rested(phase) {
      for (const message of phase === 'archives' ? world.messages.values() : []) {
        const { id, target, sentAt } = message;
        if (target !== 'occupant') continue;
        const [one, other] = (world.readings.get(id) ?? []).filter(({ how, session, message: read }) => {
          const isSettled = world.failures.rests.some((rest) => rest > session.begunAt && rest <= sentAt);
          return how === 'live' && isSettled && read.attrs.to === session.jid && !read.getChild('delay', NS.delay);
        });
        if (one === undefined || other?.session.account !== one.session.account) continue;
        const { failures, isResent } = custodies.get(id).itself;
        if (ledger.skipIf({ failure: isResent || failures.some(({ from }) => from <= other.at) })) continue;
        ledger.check(one.archiveId !== other.archiveId && `${describe(message)} is archived for each of two clients`);
      }
    },
  }),
};

export const retention: Theorem = {
  number: 'T13',
  name: 'an archive forgets what is too old',
  statement: 'A client that logs in finds no message in its archive that is a day older than `archive.days`.',
  excuses: ['store-refused'],
  spec: ['XEP-0313 §3.2'],
  judge: (world, ledger) => ({
    heard({ account, name, begunAt }, heard) {
      const days = world.config.archive?.days;
      if (typeof heard === 'string' || typeof days !== 'number') return;
      const forwarded = heard.getChild('result', NS.archive)?.getChild('forwarded', NS.forward);
      const stamp = forwarded?.getChild('delay', NS.delay)?.attrs.stamp;
      if (stamp === undefined) return;
      const { failures, loop } = world;
      const ageMs = EPOCH + loop.now + (world.siteOf(account)?.clockSkewMs ?? 0) - Date.parse(stamp);
      if (ageMs <= (days + 1) * DAY_MS) return ledger.check(false);
      // The server must have had an occasion to look since its clock last jumped, with the message in its store.
      const jumpedAt = failures.all.findLast(({ kind, at }) => kind === 'clock' && at === siteOf(account))?.from;
      if (jumpedAt === undefined || begunAt <= jumpedAt || !failures.rests.some((rest) => rest > begunAt))
        return ledger.skip('race');
      const acceptedAt = world.messages.get(forwarded?.getChild('message')?.attrs.id ?? '')?.acceptedAt;
      if (acceptedAt === undefined || failures.settledAfter(world.accounts, acceptedAt) > jumpedAt)
        return ledger.skip('race');
      ledger.check(`${name} finds a message of ${Math.floor(ageMs / DAY_MS)} days in its archive`, () =>
        citing('store-refused', failures.find(['store'], [account], jumpedAt)),
      );
    },
  }),
};
