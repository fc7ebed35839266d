/** T13 for every message: what the last clients find in their archives. Not here: carbons (reach.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Message } from '../client/session.ts';
import { citing } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { Reading, World } from '../world.ts';
import { describe, isArchived, partiesOf, readingsOf } from './messages.ts';
import { resendingOf } from './repetitions.ts';

function judgeEntries(world: World, ledger: Obligations, message: Message): void {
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
  const repeated = (): Excuse | undefined =>
    citing('repeated', resendingOf(world, partiesOf(message), sentAt, read[0]?.at ?? world.loop.now));
  const isBounced = world.bounces.has(id) && from.account !== bareOf(to) && read.length === 0;
  if (!isArchived(world, message) || isBounced) {
    const fault = entries.length > 0 && `${describe(message)} is in the archive of its recipient`;
    return ledger.check(fault, () => (isBounced ? (refused() ?? repeated()) : undefined));
  }
  for (const [account, whose] of [[bareOf(to), 'recipient'] as const, [from.account, 'sender'] as const]) {
    if (read.length === 0 || conditions.happened(['removal'], account, sentAt)) continue;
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
  judge: (world, ledger) => ({
    rested(phase) {
      if (phase !== 'archives' || world.config.archive?.accounts !== true) return;
      for (const message of world.messages.values())
        if (message.target === 'account') judgeEntries(world, ledger, message);
    },
  }),
};
