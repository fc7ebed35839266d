/** What becomes of each message for an account in one run, and what besides presence may have decided that. Not here:
 *  the comparison of two runs (independence.ts). @module */
import { bareOf } from '../../src/judges/presence.ts';
import type { Context } from './specification/context.ts';
import { outageOf } from './specification/custody.ts';
import type { Tracked } from './specification/custody.ts';
import { hasFallback, mayBeUnread, mayFindNobody, mayFindSomebody } from './specification/reach.ts';
import type { Session } from './specification/sessions.ts';
import type { Message } from './client/session.ts';
import { DISTURBING } from './failures.ts';
import type { Watcher } from './play.ts';
import { firstOf } from './skips.ts';
import type { Skip } from './skips.ts';
import { isSteady, partiesOf, readersOf, readingsOf } from './theorems/messages.ts';
import type { World } from './world.ts';

/** Whether an account has read a message. */
export interface MessageOutcome {
  readonly message: Message;
  /** `at once`: by the first rest. Only a message for steady sessions has such an outcome. */
  readonly when: 'at once' | 'in the end';
  readonly isRead: boolean;
  /** What must be the same in another run for the outcome to be the same. */
  readonly premise: string;
  /** Why no other run need have the same outcome. */
  readonly skip?: Skip | undefined;
}

/** By the `id` of the message, which names the act that sent it, and by `when`. */
export type Outcomes = Map<string, MessageOutcome>;

/** Whether a message waits for its account, whichever sessions that has. */
const waits = ({ message: { isDurable, type, to }, account }: Tracked): boolean =>
  isDurable && (type === 'chat' || to === account);

/** Whether earlier messages have filled the store, and the account has had no session since that could empty it. */
function findsNoRoom({ config }: World, { sessions, custodies }: Context, { account, itself }: Tracked): boolean {
  const { limit } = config.offline;
  const step = itself.arrived?.step ?? -Infinity;
  const arrivals = [...custodies.all.values()]
    .flatMap((other) => (other.account === account && other.itself.isStored ? (other.itself.arrived?.step ?? []) : []))
    .filter((other) => other < step);
  const since = limit === 0 ? itself.arrived?.step : arrivals.sort((a, b) => a - b).at(-limit);
  if (since === undefined || itself.isResent) return false;
  // A session that begins while the archive takes the message may still get it.
  const until = itself.diverted?.step ?? Infinity;
  const states = sessions.of(account).flatMap((session) => session.statesIn(since, until));
  return states.every(({ route }) => route === 'ended');
}

/** What has hit a message so far, and can keep it from its account. Presence decides to which socket a message goes and
 *  for how long it is stored, so another run may be spared. A client that merely doesn't read keeps it from nobody. */
function obstacleOf(world: World, context: Context, tracked: Tracked): Skip | undefined {
  const [{ failures, reports }, { premises }] = [world, context];
  const { message, account, itself, isAccepted } = tracked;
  const { id, from, sentAt } = message;
  // A block or a refusal of the store spares most messages, so it counts only for one that a server has given up.
  const isGivenUp = (reports.byId.get(id) ?? []).some((report) =>
    'fate' in report
      ? report.fate === 'bounced' || report.fate === 'dropped'
      : report.event.code === 'blocked-in-store',
  );
  // A server that crashes may have read a message without acknowledging it, so the link still returns it.
  const isReturnedByLink = (reports.byId.get(id) ?? []).some(
    (report) => 'fate' in report && report.fate === 'bounced' && report.reason?.code === 'link-failed',
  );
  return firstOf({
    'not-accepted': isAccepted !== true && itself.readings.length === 0,
    block: isGivenUp && (premises.mayBlock(account, from, sentAt) || premises.mayBlock(from, account, sentAt)),
    removal: premises.wasRemoved(account, sentAt),
    limit: itself.stored === 'full' && !findsNoRoom(world, context, tracked),
    'not-reading': itself.loss?.name === 'dead-socket',
    failure:
      itself.loss
      ?? (isGivenUp ? itself.failureOf('store') : undefined)
      ?? (isReturnedByLink ? itself.failureOf('crash') : undefined)
      ?? (itself.isHandedOver ? undefined : outageOf(premises, message))
      ?? (itself.failureOf('crash') && failures.find(['clock'], [account], sentAt)),
  });
}

/** The same for a message that doesn't wait: it is lost with its sessions, unless another has stayed. */
function raceOf(context: Context, tracked: Tracked): Skip | undefined {
  const { sessions } = context;
  const { message, account, itself } = tracked;
  const statesOf = (session: Session) => session.statesIn((itself.arrived ?? sessions.rest).step, Infinity);
  const own = sessions.of(account).filter((session) => statesOf(session).some(({ route }) => route !== 'ended'));
  if (!mayFindSomebody(context, tracked) && !own.some((session) => !sessions.isResponsive(session))) return undefined;
  const mayBeLost = !hasFallback(context, tracked) || mayBeUnread(context, tracked);
  return firstOf({
    'session-ended': mayBeLost && own.some(({ latest }) => latest.route === 'ended'),
    'not-reading': mayBeLost && own.some((session) => !sessions.isResponsive(session)),
    inactive: message.isChatState && own.flatMap(statesOf).some(({ isActive }) => !isActive),
    race: mayFindNobody(context, tracked),
  });
}

/** Notes the outcomes of one run. That of a message is final once it is read, or can't be read any more. */
export function noteOutcomes(world: World, context: Context, outcomes: Outcomes): Watcher {
  const fresh: Message[] = [];
  const open = new Set<Message>();
  const note = (outcome: MessageOutcome): void => void outcomes.set(`${outcome.message.id} ${outcome.when}`, outcome);

  function noteAtOnce(message: Message): void {
    const [{ account, isAccepted }, { restedAt }] = [context.custodies.get(message.id), world.conditions];
    if (!isAccepted || !isSteady(world, context, account) || message.content.endsWith('chat state')) return;
    if (world.failures.find(DISTURBING, partiesOf(message), restedAt)) return;
    if (world.blocks.mayPart(account, message.from.account, restedAt)) return;
    // Presence is traffic, and traffic decides when a dead line is noticed: so who is connected can differ, too.
    // A device that has had to log in again has repeated its first presence, which may opt out.
    const clients = context.sessions.routesOf(account).map(({ jid, priority = 0 }) => `${jid} ${priority < 0}`);
    const premise = [message.to, ...clients.sort()].join();
    note({ message, when: 'at once', isRead: readersOf(world, message).length > 0, premise });
  }

  function noteFinal(isEnd: boolean): void {
    for (const message of open) {
      const tracked = context.custodies.get(message.id);
      const isRead = readingsOf(world, message).length > 0;
      const isDecided =
        tracked.itself.arrived !== undefined && world.failures.isHealed([message.from.jid, message.to], world.loop.now);
      if (!isEnd && !isRead && (waits(tracked) || !isDecided)) continue;
      open.delete(message);
      const skip = obstacleOf(world, context, tracked) ?? (waits(tracked) ? undefined : raceOf(context, tracked));
      const hasPlace = waits(tracked) ? !findsNoRoom(world, context, tracked) : mayFindSomebody(context, tracked);
      const premise = hasPlace ? 'it has a place to go' : 'it has none';
      note({ message, when: 'in the end', isRead, premise, skip });
    }
  }

  return {
    sent(message) {
      if (!world.accounts.includes(bareOf(message.to))) return;
      fresh.push(message);
      open.add(message);
    },
    rested(phase) {
      for (const message of fresh.splice(0)) noteAtOnce(message);
      noteFinal(phase === 'last login');
    },
    beforeLastPresence: () => noteFinal(true),
  };
}
