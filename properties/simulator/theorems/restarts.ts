/** T15: what stops, crashes and starts leave of the acknowledged messages. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Message } from '../client/session.ts';
import { siteOf } from '../conditions.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { unaccounted } from './conservation.ts';
import { describe, readingsOf, survivesRestarts } from './messages.ts';

/** Whether the error for a message may find no way to its sender's account, or no room there. */
function mayMissError({ conditions, config, reportedBounces }: World, { id, from, to, sentAt }: Message): boolean {
  const isFull = config.offline.limit < 1_000 || conditions.isFlooded;
  const isOfOtherServer = reportedBounces.get(id) !== siteOf(from.jid);
  const isGone = conditions.happened(['removal'], from.jid, 0) !== undefined;
  const isBlocked = conditions.mayBlock(from.account, bareOf(to), sentAt);
  return isFull || isGone || isBlocked || (isOfOtherServer && !conditions.isReliable(from.jid, to, sentAt));
}

export const survival: Theorem = {
  number: 'T15',
  name: 'an acknowledged message survives a restart',
  statement:
    'After any stops, crashes and starts, a client of the recipient has read each accepted message of a kind that is '
    + 'archived, without asking the archive, or a client of its sender has read an error, also if the sender had left. '
    + 'Every copy has the same stanza id.',
  exempt:
    'with the archive off; after a failure of the store; what a dead socket without stream management had accepted; a '
    + 'blocked sender; a removed account; an error that finds the offline store full, or no link to its sender. '
    + 'Another server gives a message that it gets twice two ids',
  spec: ['XEP-0198 §4', 'XEP-0359 §3', 'RFC 6120 §10.4.3'],
  judge: (world, check) => ({
    rested(phase) {
      if (phase !== 'last login') return;
      const { conditions, messages, reportedBounces } = world;
      const accepted = [...messages.values()].filter((each) => each.isAccepted && survivesRestarts(world, each));
      const open = unaccounted(world, accepted);
      for (const message of accepted) {
        const { id, from, to, sentAt } = message;
        const isBounced = reportedBounces.has(id);
        if (!isBounced && ![from.jid, to].some((jid) => conditions.happened(['crash', 'stop'], jid, sentAt))) continue;
        const isLost = open.has(id) && !(isBounced && mayMissError(world, message));
        check(isLost && `${describe(message)} is neither read nor returned`);
        const ids = new Set(readingsOf(world, message).map(({ archiveId }) => archiveId));
        const isOneEntry = conditions.isReliable(from.jid, to, sentAt) && !conditions.happened(['clock'], to, 0);
        check(isOneEntry && ids.size > 1 && `${describe(message)} is read under ${ids.size} stanza ids`);
      }
    },
  }),
};
