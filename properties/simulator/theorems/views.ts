/** What clients have put together from all that they have read: rosters, the occupants of rooms, and what is said
 *  there. @module */
import type { SubscriptionState } from '../../../machines/vocabulary.ts';
import type { RosterRecord } from '../../../src/core/store/store.ts';
import type { Message, Session } from '../client/session.ts';
import { citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { LOSSY } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe, isSteady, readersOf } from './messages.ts';
import { VISIT_LOSSES, excuseOfVisit } from './visits.ts';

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
  unless: 'there are shared groups, which are not stored',
  excuses: [],
  spec: ['RFC 6121 §2.1.6', 'RFC 6121 §2.6.3'],
  judge: (world, ledger) => ({
    rested() {
      for (const { jid, account, view } of world.connected) {
        if (!view.isInterested || ledger.skipIf({ unspecified: world.conditions.hasGroups })) continue;
        const records = [...(world.rosters.get(account)?.values() ?? [])].filter(({ listed }) => listed);
        const [stored, seen] = [records.map(textOf).sort().join('; '), [...view.roster.values()].sort().join('; ')];
        ledger.check(stored !== seen && `the roster of ${jid} is [${seen}], and [${stored}] is stored`);
      }
    },
  }),
};

const occupantsOf = ({ connected }: World, room: string): Session[] =>
  connected.filter(({ view }) => view.rooms.get(room)?.nick !== undefined);

/** Why an occupant may be wrong about a nickname: a failure has touched its own visit, or that of somebody who has had
 *  the nickname. */
function excuseOfNick(world: World, watcher: Session, room: string, nick: string): Excuse | undefined {
  const bearers = world.sessions.filter(({ nicks }) => nicks.has(`${room}/${nick}`));
  return [watcher, ...bearers].flatMap((session) => excuseOfVisit(world, session, room) ?? [])[0];
}

export const occupants: Theorem = {
  number: 'T6',
  name: 'the occupants of a room are those who believe to be in it',
  statement:
    'At rest each occupant of a room sees there exactly those who believe to be there. Once everybody has entered anew '
    + 'and has said something, only lowered limits of links excuse a difference.',
  unless: 'the occupant is inactive; the other one does not read',
  excuses: VISIT_LOSSES,
  spec: ['XEP-0045 §7.2.2', 'XEP-0045 §7.14'],
  judge: (world, ledger) => ({
    rested(phase) {
      const { conditions, connected, sessions, loop } = world;
      for (const room of new Set(connected.flatMap(({ view }) => [...view.rooms.keys()]))) {
        const there = occupantsOf(world, room);
        const truth = new Set(there.flatMap(({ view }) => view.rooms.get(room)?.nick ?? []));
        const isInDoubt = (nick: string): boolean =>
          sessions.some(
            ({ nicks, account }) => nicks.has(`${room}/${nick}`) && !conditions.isResponsive(account, loop.now),
          );
        for (const watcher of there) {
          const seen = watcher.view.rooms.get(room)?.occupants ?? new Set<string>();
          for (const nick of new Set([...truth, ...seen])) {
            const fault = !truth.has(nick) ? `sees the ghost ${nick}` : !seen.has(nick) && `does not see ${nick}`;
            if (fault && ledger.skipIf({ inactive: !watcher.isActive, 'not-reading': isInDoubt(nick) })) continue;
            ledger.expect({
              key: `${watcher.name} ${room}/${nick}`,
              parties: [room, ...world.accounts],
              fault: fault && `${watcher.name} ${fault} in ${room}`,
              excuse() {
                const excuse = excuseOfNick(world, watcher, room, nick);
                return phase === 'last login' && conditions.areLinksSound ? undefined : excuse;
              },
            });
          }
        }
      }
    },
  }),
};

export const roomMessages: Theorem = {
  number: 'T4',
  name: 'what is said in a room comes to all, in one order',
  statement:
    'Each occupant reads what is said while it is in a room, and all first read two messages in the same order.',
  unless: 'the occupant changes meanwhile, or does not read',
  excuses: [...VISIT_LOSSES, 'in-memory', 'repeated'],
  spec: ['XEP-0045 §7.4', 'RFC 6120 §10.1'],
  judge: (world, ledger, specified) => {
    const { conditions, failures } = world;
    const said: Message[] = [];
    const lastRead = new Map<string, Message>();
    const successions = new Set<string>();
    const judgeReach = (message: Message, session: Session): void => {
      const { to, sentAt } = message;
      ledger.owe({
        parties: [session.jid, to],
        fault: () =>
          !readersOf(world, message).includes(session) && `${session.name} does not read ${describe(message)}`,
        skip: () => (occupantsOf(world, to).includes(session) ? undefined : 'session-ended'),
        excuse: () => lostIn(failures.during(LOSSY, [session.jid, to], sentAt)) ?? excuseOfVisit(world, session, to),
      });
    };
    return {
      sent: (message) => void (message.target === 'room' && said.push(message)),
      heard(session, heard) {
        const message = typeof heard === 'string' ? undefined : world.messages.get(heard.attrs.id ?? '');
        if (typeof heard === 'string' || message?.target !== 'room' || heard.attrs.type === 'error') return;
        if (readersOf(world, message).filter((each) => each === session).length > 1) return;
        const before = lastRead.get(`${session.name} ${message.to}`);
        lastRead.set(`${session.name} ${message.to}`, message);
        if (before === undefined) return;
        successions.add(`${before.id} ${message.id}`);
        ledger.check(
          successions.has(`${message.id} ${before.id}`)
            && `occupants read ${before.id} and ${message.id} in different orders`,
          () => citing('repeated', failures.during(LOSSY, [message.from.jid, message.to], message.sentAt)),
        );
      },
      rested() {
        for (const message of said.splice(0)) {
          if (readersOf(world, message).length === 0 || message.sentAt < conditions.restedAt) continue;
          for (const session of occupantsOf(world, message.to))
            if (
              readersOf(world, message).includes(session)
              || !ledger.skipIf({ race: !isSteady(world, specified, session.account) })
            )
              judgeReach(message, session);
        }
      },
    };
  },
};
