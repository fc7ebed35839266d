/** T15: what stops, crashes and starts leave of the acknowledged messages. @module */
import { citing } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import { excuseOfLoss, isSettled, isWaived } from './losses.ts';
import { describe, isArchived, partiesOf, readingsOf } from './messages.ts';
import { resendingOf } from './repetitions.ts';

export const survival: Theorem = {
  number: 'T15',
  name: 'an acknowledged message survives a restart',
  statement:
    'After any stops, crashes and starts, a client of the recipient has read each accepted message of a kind that is '
    + 'archived, without asking the archive, or a client of its sender has read an error, also if the sender had left. '
    + 'Every copy has the same stanza id.',
  unless: 'the archive is off; whoever should read it blocks the other, or is removed',
  excuses: ['dead-socket', 'store-refused', 'link-down', 'error-not-kept', 'repeated', 'expired'],
  spec: ['XEP-0198 §4', 'XEP-0359 §3', 'RFC 6120 §10.4.3'],
  judge: (world, ledger) => ({
    rested(phase) {
      const { failures, messages, reportedBounces } = world;
      for (const message of phase === 'last login' ? messages.values() : []) {
        const { id, to, sentAt } = message;
        const parties = partiesOf(message);
        if (!isArchived(world, message) || isWaived(world, message)) continue;
        if (!reportedBounces.has(id) && !failures.find(RESTARTS, parties, sentAt)) continue;
        ledger.check(!isSettled(world, message) && `${describe(message)} is neither read nor returned`, () =>
          excuseOfLoss(world, message),
        );
        const readings = readingsOf(world, message);
        const ids = new Set(readings.map(({ archiveId }) => archiveId));
        if (readings.length < 2) continue;
        ledger.check(
          ids.size > 1 && `${describe(message)} is read under ${ids.size} stanza ids`,
          () =>
            citing('repeated', resendingOf(world, parties, sentAt, readings[0]?.at ?? sentAt))
            ?? citing('store-refused', failures.during(['store'], parties, sentAt))
            // A stored message outlasts its entry in the archive, and has no id then.
            ?? citing(
              'expired',
              ids.size === 2 && ids.has(undefined) ? failures.find(['clock'], [to], sentAt) : undefined,
            ),
        );
      }
    },
  }),
};
