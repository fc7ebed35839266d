/** T16 for the application (`Settings.webhooks`), judged by what its endpoint has taken when all is over. Not here:
 *  devices (push.ts, absent-members.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import type { Context } from '../specification/context.ts';
import { isLostInSocket } from '../specification/custody.ts';
import type { Message, Session } from '../client/session.ts';
import type { WebhookEvent } from '../environment/application.ts';
import { citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { RESTARTS, siteOf } from '../failures.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import { GROUP } from '../world.ts';
import type { World } from '../world.ts';
import { mayHaveMuted } from './group-interest.ts';
import { describe } from './messages.ts';
import { isText } from './push-causes.ts';

/** A message that no client of a user had read at a rest at which she had no session. */
interface Missed {
  readonly user: string;
  readonly message: Message;
  /** The sender, or the group. */
  readonly conversation: string;
  /** She had caught up in the conversation at some time from this one on, so no earlier event stands. */
  readonly since: number;
  /** Her sessions until then, which had all ended. */
  readonly former: readonly Session[];
}

const eventsFor = (world: World, user: string): readonly WebhookEvent[] =>
  world.applications.get(siteOf(user))?.events ?? [];

/** When an event of a user's server has happened, in the time of the history. */
const timeIn = (world: World, user: string, { timestamp }: WebhookEvent): number =>
  world.siteOf(user)?.historyTimeOf(Date.parse(timestamp)) ?? NaN;

/** Whether a user is sure to have no session. Ask at a rest. */
const isAway = (world: World, user: string): boolean =>
  !world.conditions.isInDoubt(user) && world.sessions.every((each) => each.account !== user || world.hasEnded(each));

const readingsBy = (world: World, user: string, { id }: Message) =>
  world.readings.get(id)?.filter(({ session }) => session.account === user) ?? [];

function isTold(world: World, { user, message, conversation, since }: Missed): boolean {
  return eventsFor(world, user).some((event) => {
    if (world.settings.webhooks?.asksForMissed === true) {
      const isOwn = event.type === 'message.missed' && event.data.user === user;
      return isOwn && event.data.conversation === conversation && timeIn(world, user, event) >= Math.floor(since);
    }
    if (event.type === 'message.sent') return event.data.id === message.id && event.data.absent.includes(user);
    const isOwn = event.type === 'session.ended' && event.data.absent?.includes(user) === true;
    return isOwn && event.data.missed?.includes(conversation) === true;
  });
}

const isSetAside = ({ custodies }: Context, { id }: Message): boolean => custodies.get(id).itself.wasSetAside;

/** The server sets a message aside for the next device if only a client without presence has got it. That device then
 *  reads it also when the first socket took it and died, which the server can't tell from a receipt. */
function presumedReceipt(context: Context, message: Message): Excuse | undefined {
  const { itself } = context.custodies.get(message.id);
  const isTaken = itself.copies.some((copy) => copy.flushed !== undefined && isLostInSocket(copy));
  return citing('dead-socket', isTaken && isSetAside(context, message) ? itself.failureOf('connection') : undefined);
}

function judgeTold(world: World, ledger: Obligations, context: Context, missed: Missed): void {
  const { conditions, failures, config } = world;
  const { user, message, conversation, since, former } = missed;
  // What a socket has taken is received, as far as the server can know, also if a slow client reads it after its end.
  const readings = readingsBy(world, user, message);
  const readers = readings.filter(({ how }) => how === 'live').map(({ session }) => session);
  // A later session also reads what such a client has received without presence.
  const isReadLate = readers.some((each) => former.includes(each)) && isSetAside(context, message);
  const isKept = !isReadLate && readers.some((each) => !former.includes(each));
  if (conversation === GROUP ? !world.readings.has(message.id) : !isKept) return;
  if (isTold(world, missed)) return ledger.check(false);
  const isSkipped = ledger.skipIf({
    removal: conditions.happened(['removal'], user, 0),
    limit: conditions.mayReachLimit('anything', user),
    'session-ended':
      conversation === GROUP && (conditions.leavers.has(user) || mayHaveMuted(world, user, message.sentAt)),
    race: conversation === GROUP && conditions.administered.has(GROUP),
    block: conversation === GROUP && world.blocks.mayPart(user, message.from.account, message.sentAt),
  });
  if (isSkipped) return;
  ledger.check(`the application is not told that ${user} has missed ${describe(message)}`, () => {
    const isArchived = conversation === GROUP ? config.archive?.rooms : config.archive?.accounts;
    // Only `message.missed` is promised across a crash, and only for what an archive has.
    const isDurable = isArchived === true && world.settings.webhooks?.asksForMissed === true;
    const restart = isDurable ? undefined : failures.find(RESTARTS, [user], message.sentAt);
    const refusal = failures.find(['store'], [user, conversation], since);
    const expiry = citing('expired', failures.find(['clock'], [user], 0));
    return lostIn(refusal ?? restart) ?? expiry ?? presumedReceipt(context, message);
  });
}

/** Two events for one conversation need a client of the user between them. */
function judgeOnce(world: World, ledger: Obligations, user: string, away: readonly (readonly number[])[]): void {
  const timeOf = (event: WebhookEvent): number => timeIn(world, user, event);
  const last = new Map<string, WebhookEvent>();
  const events = new Map(eventsFor(world, user).map((event) => [event.id, event]));
  for (const event of [...events.values()].sort((one, other) => timeOf(one) - timeOf(other))) {
    if (event.type !== 'message.missed' || event.data.user !== user) continue;
    const key = `${event.data.type} ${event.data.conversation}`;
    const before = last.get(key);
    last.set(key, event);
    const from = before === undefined ? -1 : timeOf(before);
    const isSkipped = world.conditions.happened(['removal'], user, 0) ?? world.failures.find(['clock'], [user], 0);
    if (isSkipped || !away.some(([since = 0, until = 0]) => since <= from && timeOf(event) <= until)) continue;
    ledger.check(`the application is told twice that ${user} has missed something of ${key}`, () =>
      citing('repeated', world.failures.find([...RESTARTS, 'store'], [user], from - 1)),
    );
  }
}

export const application: Theorem = {
  number: 'T16',
  name: 'the application is told of what nobody receives',
  statement:
    'A text that no client of its recipient receives, also in her group, leads to a `message.missed`, unless one for '
    + 'something that she has not caught up with stands for it; also across a stop or a crash, and with an endpoint '
    + 'that is slow, busy or down. While she stays away, each conversation has one. An endpoint that has not asked '
    + 'gets none, and finds her in the `absent` of `message.sent` or `session.ended`.',
  unless:
    'the account is removed; she has left or muted the group, or it is administered; limits are lowered or flooded',
  excuses: ['dead-socket', 'store-refused', 'in-memory', 'expired', 'repeated'],
  spec: ['XEP-0198 §4', 'XEP-0160 §2'],
  judge: (world, ledger, context) => {
    const { settings, accounts, loop, failures } = world;
    if (settings.webhooks === undefined) return {};
    const open = new Set<Omit<Missed, 'since' | 'former'>>();
    const missed: Missed[] = [];
    /** By user and conversation, as {@link Missed.since}. */
    const caughtUp = new Map<string, number>();
    /** By user, from which rest to which she has had no session and no login. */
    const away = new Map(accounts.map((user) => [user, [] as [since: number, until: number][]]));
    const isStillAway = (user: string): boolean => away.get(user)?.at(-1)?.[1] === Infinity;

    /** Follows one message at a rest. */
    const review = (each: Omit<Missed, 'since' | 'former'>): void => {
      const { user, message, conversation } = each;
      const key = `${user} ${conversation}`;
      const readers = readingsBy(world, user, message).filter(({ how }) => how === 'live');
      const isAlone = [...open].every((other) => other === each || `${other.user} ${other.conversation}` !== key);
      const isAcknowledged = readers.some(({ session }) => world.connected.includes(session));
      if (conversation !== GROUP && isAcknowledged && isAlone && world.conditions.isResponsive(user, message.sentAt))
        caughtUp.set(key, message.sentAt);
      if (readingsBy(world, user, message).length > 0) return void open.delete(each);
      if (message.acceptedAt === undefined || !isStillAway(user)) return;
      if (failures.settledAfter([user, conversation], message.acceptedAt) + 5_000 > loop.now) return;
      open.delete(each);
      const former = world.sessions.filter(({ account }) => account === user);
      missed.push({ ...each, since: caughtUp.get(key) ?? 0, former });
    };

    return {
      sent(message) {
        const { to, target, from } = message;
        if (!isText(message)) return;
        if (target === 'account' && accounts.includes(bareOf(to)))
          open.add({ user: bareOf(to), message, conversation: from.account });
        for (const user of to === GROUP && target === 'room' && settings.hasGroup === true ? accounts : [])
          if (siteOf(user) === siteOf(GROUP) && isStillAway(user)) open.add({ user, message, conversation: GROUP });
      },
      loggingIn({ account }) {
        const last = away.get(account)?.at(-1);
        if (last?.[1] === Infinity) last[1] = loop.now;
        for (const each of open) if (each.user === account && each.conversation === GROUP) open.delete(each);
      },
      rested(phase) {
        for (const user of accounts) {
          const isLoggingIn = world.devices.some((device) => device.account === user && device.isLoggingIn);
          if (!isStillAway(user) && !isLoggingIn && isAway(world, user)) away.get(user)?.push([loop.now, Infinity]);
        }
        for (const { account, view, enteredAt } of world.connected)
          if (view.rooms.get(GROUP)?.nick !== undefined) caughtUp.set(`${account} ${GROUP}`, enteredAt.get(GROUP) ?? 0);
        open.forEach(review);
        if (phase !== 'empty') return;
        for (const each of missed) judgeTold(world, ledger, context, each);
        for (const [user, times] of away) judgeOnce(world, ledger, user, times);
        const isUnasked = (user: string): boolean =>
          eventsFor(world, user).some(({ type }) => type === 'message.missed');
        if (settings.webhooks?.asksForMissed !== true && accounts.some(isUnasked))
          ledger.check('the application gets `message.missed`, and has not asked');
      },
    };
  },
};
