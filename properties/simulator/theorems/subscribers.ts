/** T1 for the subscribers of a room (`Settings.hasMarket`). Not here: its occupants (views.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { publishedMessageIn } from '../../random/world/copies.ts';
import type { Session } from '../client/session.ts';
import { citing, LOSSES, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { DISTURBING, LOSSY, RESTARTS, siteOf } from '../failures.ts';
import type { Failure } from '../failures.ts';
import type { Context } from '../specification/context.ts';
import { endsUncounted } from '../specification/sessions.ts';
import type { Theorem } from '../theorem.ts';
import { MARKET } from '../world.ts';
import type { World } from '../world.ts';

/** The loss of a connection of the user while she had one without acknowledgements, which may have taken the event. */
function silentLossOf({ failures, logins, sessions }: World, user: string, sentAt: number): Failure | undefined {
  const counted = sessions.flatMap(({ counts, streams }) => (counts?.isEnabled === true ? streams : []));
  return logins
    .filter(({ account, stream }) => account === user && !counted.includes(stream))
    .filter(({ stream: { releasedAt = Infinity } }) => releasedAt >= sentAt)
    .map(({ begunAt, stream }) => failures.find(['connection'], [user], Math.max(begunAt, sentAt), stream.releasedAt))
    .find((failure) => failure !== undefined);
}

/** @param hasEnded the room has ended since, and its archive with it */
function excuseOf(world: World, user: string, sentAt: number, hasEnded: boolean): Excuse | undefined {
  const { failures, config } = world;
  const isRemote = siteOf(user) !== siteOf(MARKET);
  const restart = failures.find(RESTARTS, [user], sentAt);
  // The next server finds a message only if the store has taken it, and its note.
  const refusal = failures.during(['store'], [user, MARKET], sentAt);
  const unarchived = config.archive?.rooms && !hasEnded ? undefined : restart;
  const loss = isRemote ? failures.find(LOSSY, [user, MARKET], sentAt) : unarchived;
  const dead = silentLossOf(world, user, sentAt);
  return (
    lostIn(refusal ?? loss) ?? citing('dead-socket', dead) ?? citing('expired', failures.find(['clock'], [user], 0))
  );
}

/** Whether the owner has silenced a user before a time. That ends with her account, and with the room. */
function isSilenced({ conditions }: World, user: string, at: number): boolean {
  const { sentAt = Infinity, doneAt = Infinity } = conditions.marketSilenced.get(user) ?? {};
  const hasEnded = conditions.roomEnds.some((end) => end.room === MARKET && end.at >= sentAt);
  return doneAt <= at && !hasEnded && conditions.happened(['removal'], user, sentAt) === undefined;
}

/** Whether a login has given back a message that it was sent (DESIGN D22). Its session has ended between `<enabled/>`
 *  and its first count, or between `<session/>` and the message's second write.
 *  @param awaitsRewrite the client has read the message before the answer to `<session/>`, and not since */
function hasFailedLogin({ sessions }: Context, session: Session, awaitsRewrite: boolean): boolean {
  const named = sessions.all.filter(({ name }) => name === session.name);
  return named.some((each) => endsUncounted(each) || (awaitsRewrite && each.latest.route !== 'connected'));
}

export const subscribers: Theorem = {
  number: 'T1',
  name: 'a subscriber gets what is said in a room',
  statement:
    'What a room has sent to anybody, if only as its history, reaches each of its subscribers, also across a stop or a '
    + 'crash. No session reads it twice, and no event reaches a user whose subscription had ended. Nobody reads a '
    + 'subscriber who was muted or kicked.',
  unless:
    'the subscription or the room ends before anybody has read the message; her account is removed; limits are '
    + 'lowered or flooded',
  excuses: [...LOSSES, 'dead-socket', 'expired', 'repeated'],
  spec: ['XEP-0045 §7.4', 'XEP-0160 §2'],
  judge: (world, ledger, specified) => {
    if (world.settings.hasMarket !== true) return {};
    const { conditions, failures } = world;
    const readers = new Map<string, Session[]>();
    const firstReadAt = new Map<string, number>();
    const early = new Set<string>();
    /** By post, the sessions that were sent it, and whether they counted what they read by then. */
    const copies = new Map<string, { readonly session: Session; readonly isCounted: boolean }[]>();
    const changesOf = (account: string) => conditions.marketChanges.filter(({ user }) => user === account);

    const judgeReach = (user: string, id: string, sentAt: number): void => {
      const subscription = changesOf(user).findLast(({ is, doneAt }) => is && doneAt <= sentAt);
      if (subscription === undefined) return;
      if (changesOf(user).some(({ is, doneAt }) => !is && doneAt <= sentAt)) return;
      if (readers.get(id)?.some(({ account }) => account === user) === true) return ledger.check(false);
      const end = conditions.roomEnds.find(({ room, at }) => room === MARKET && at >= subscription.sentAt);
      const isSkipped = ledger.skipIf({
        race: changesOf(user).some((change) => !change.is && change.sentAt <= (firstReadAt.get(id) ?? Infinity)),
        // Her subscription and her events end with her account. Those of others end with the room, but an event that
        // it has sent before still waits (DESIGN D25).
        removal:
          conditions.happened(['removal'], user, subscription.sentAt)
          ?? (end !== undefined && end.removal.at <= (firstReadAt.get(id) ?? Infinity)),
        limit: conditions.mayReachLimit('anything', user),
      });
      if (!isSkipped)
        ledger.check(`${user} is subscribed, and does not read ${id}`, () =>
          excuseOf(world, user, sentAt, end !== undefined),
        );
    };

    return {
      heard(session, heard) {
        if (typeof heard === 'string' || heard.attrs.type === 'error') return;
        const published = publishedMessageIn(heard);
        const { id = '' } = (published ?? heard).attrs;
        const post = conditions.marketPosts.get(id);
        if (post === undefined) return;
        const { account, name } = session;
        if (!firstReadAt.has(id)) firstReadAt.set(id, world.loop.now);
        const earlier = readers.get(id) ?? [];
        // The room's history shows that it has accepted a message, and replaces no event.
        if (heard.getChildren('delay', NS.delay).some(({ attrs }) => attrs.from === MARKET) && published === undefined)
          return void readers.set(id, earlier);
        readers.set(id, [...earlier, session]);
        const last = changesOf(account).at(-1);
        const hasEnded = last === undefined || (!last.is && last.doneAt <= post.sentAt);
        ledger.check(published !== undefined && hasEnded && `${name} reads ${id} without a subscription`);
        ledger.check(isSilenced(world, post.from, post.sentAt) && `${name} reads ${id}, whose author was silenced`);
        // A client may fetch a stored message as often as it likes (XEP-0013 §2.6).
        if (heard.getChild('offline', NS.retrieval) !== undefined) return;
        const sent = copies.get(id) ?? [];
        copies.set(id, [...sent, { session, isCounted: session.counts?.isEnabled === true }]);
        // What is written before a client asks for a session is written again (DESIGN D22).
        if (early.delete(`${name} ${id}`)) return ledger.allow('requeued');
        if (session.isEstablishing) early.add(`${name} ${id}`);
        const isRepeated = sent.some((copy) => copy.session === session);
        const uncounted = sent.filter((copy) => !copy.isCounted && copy.session.account === account);
        const isRequeued = (other: Session): boolean =>
          hasFailedLogin(specified, other, early.has(`${other.name} ${id}`));
        if (isRepeated && uncounted.some((copy) => isRequeued(copy.session))) return ledger.allow('requeued');
        ledger.check(isRepeated && `${name} reads ${id} twice`, () =>
          citing('repeated', failures.find([...DISTURBING, 'connection'], [account, post.from, MARKET], post.sentAt)),
        );
      },
      rested(phase) {
        for (const [id, { sentAt }] of phase === 'last login' ? conditions.marketPosts : [])
          for (const user of readers.has(id) ? world.accounts : []) judgeReach(user, id, sentAt);
      },
    };
  },
};
