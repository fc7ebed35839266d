/** What clients have put together from all that they have read: rosters, the occupants of rooms, and what is said
 *  there. @module */
import type { SubscriptionState } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from '../../../src/core/store/store.ts';
import type { Message, Session } from '../client/session.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe, readersOf } from './messages.ts';

/** What an item shows of each state: `subscription`, and `ask` (RFC 6121 §2.1.2). */
const shown: Readonly<Record<SubscriptionState, readonly [subscription: string, ask: string]>> = {
  none: ['none', ''],
  nonePendingOut: ['none', 'subscribe'],
  nonePendingIn: ['none', ''],
  nonePendingOutIn: ['none', 'subscribe'],
  to: ['to', ''],
  toPendingIn: ['to', ''],
  from: ['from', ''],
  fromPendingOut: ['from', 'subscribe'],
  both: ['both', ''],
};

const textOf = ({ jid, name = '', subscription, approved, groups }: RosterRecord): string =>
  [jid, name, ...shown[subscription], approved ? 'true' : '', ...groups.toSorted()].join(' | ');

export const rosters: Theorem = {
  number: 'T7',
  name: 'every client has the roster that is stored',
  statement:
    'At rest the roster of each interested client, fetched or cached, with all pushes since, is the stored one.',
  exempt: 'shared groups, which are not stored',
  spec: ['RFC 6121 §2.1.6', 'RFC 6121 §2.6.3'],
  judge: (world, check) => ({
    rested() {
      for (const { jid, account, view } of world.conditions.hasGroups ? [] : world.connected) {
        if (!view.isInterested) continue;
        const records = [...(world.rosters.get(account)?.values() ?? [])].filter(({ listed }) => listed);
        const [stored, seen] = [records.map(textOf).sort().join('; '), [...view.roster.values()].sort().join('; ')];
        check(stored !== seen && `the roster of ${jid} is [${seen}], and [${stored}] is stored`);
      }
    },
  }),
};

const occupantsOf = ({ connected }: World, room: string): Session[] =>
  connected.filter(({ view }) => view.rooms.get(room)?.nick !== undefined);

/** Whether no stanza of a room can have been lost, and every client has read all of them. */
function isSettled(world: World): boolean {
  const { conditions } = world;
  return Math.max(conditions.linksFailedUntil, conditions.diskFailedUntil) < 0 && world.conditions.areLinksSound;
}

export const occupants: Theorem = {
  number: 'T6',
  name: 'the occupants of a room are those who believe to be in it',
  statement: 'At rest each occupant of a room sees there exactly those who believe to be there.',
  exempt: 'an inactive client; after a failure, until everybody has entered anew and has said something',
  spec: ['XEP-0045 §7.2.2', 'XEP-0045 §7.14'],
  judge: (world, check) => ({
    rested(phase) {
      if (
        world.unresponsive.length > 0
        || !(isSettled(world) || (phase === 'last login' && world.conditions.areLinksSound))
      )
        return;
      for (const room of new Set(world.connected.flatMap(({ view }) => [...view.rooms.keys()]))) {
        const there = occupantsOf(world, room);
        const nicks = [...new Set(there.map(({ view }) => view.rooms.get(room)?.nick))].sort().join(', ');
        for (const { jid, view } of there.filter(({ isActive }) => isActive)) {
          const seen = [...(view.rooms.get(room)?.occupants ?? [])].sort().join(', ');
          check(seen !== nicks && `${jid} sees [${seen}] in ${room}, and [${nicks}] believe to be there`);
        }
      }
    },
  }),
};

export const roomMessages: Theorem = {
  number: 'T4',
  name: 'what is said in a room comes to all, in one order',
  statement: 'Each occupant reads what is said while it is in a room, and all read two messages in the same order.',
  exempt: 'after a failure of the store or of a link',
  spec: ['XEP-0045 §7.4', 'RFC 6120 §10.1'],
  judge: (world, check) => {
    const said: Message[] = [];
    const lastRead = new Map<Session, Map<string, string>>();
    const successions = new Set<string>();
    return {
      sent: (message) => void (message.target === 'room' && said.push(message)),
      heard(session, heard) {
        const message = typeof heard === 'string' ? undefined : world.messages.get(heard.attrs.id ?? '');
        if (typeof heard === 'string' || message?.target !== 'room' || heard.attrs.type === 'error') return;
        const last = lastRead.get(session) ?? new Map<string, string>();
        const before = last.get(message.to);
        lastRead.set(session, last.set(message.to, message.id));
        if (before === undefined || before === message.id || !isSettled(world)) return;
        successions.add(`${before} ${message.id}`);
        check(
          successions.has(`${message.id} ${before}`)
            && `occupants read ${before} and ${message.id} in different orders`,
        );
      },
      rested() {
        for (const message of said.splice(0)) {
          const readers = readersOf(world, message);
          if (readers.length === 0 || message.sentAt < world.conditions.restedAt || !isSettled(world)) continue;
          for (const session of occupantsOf(world, message.to).filter(({ account }) =>
            world.conditions.isSteady(account),
          )) {
            check(!readers.includes(session) && `${session.jid} does not read ${describe(message)}`);
          }
        }
      },
    };
  },
};
