/** T5, T6 and T10: who hears of whose presence, what clients believe at rest, and blocking. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { ToldJudge } from '../../../src/judges/told.ts';
import { maySee, sees } from '../../random/presence/sight.ts';
import type { Session } from '../client/session.ts';
import { statusOf } from '../client/stanzas.ts';
import { isOfRoom } from '../client/view.ts';
import { citing, lostIn } from '../excuses.ts';
import type { Excuse } from '../excuses.ts';
import { LOSSY, siteOf } from '../failures.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';

function judgesOf(): (session: Session) => ToldJudge {
  const judges = new Map<Session, ToldJudge>();
  return (session) =>
    judges.get(session) ?? (judges.set(session, new ToldJudge(session.jid)).get(session) as ToldJudge);
}

/** Whether a watcher's own stored roster shows a subscription to an account. */
const expects = ({ rosters }: World, watcher: string, account: string): boolean =>
  /^(to|both)/.test(rosters.get(watcher)?.get(account)?.subscription ?? '');

/** Whether the stored rosters let a watcher see an account; undefined where the two disagree. */
function isSubscribed(world: World, watcher: string, account: string): boolean | undefined {
  if (watcher === account) return true;
  const isGranted = /^(from|both)/.test(world.rosters.get(account)?.get(watcher)?.subscription ?? '');
  return isGranted === expects(world, watcher, account) ? isGranted : undefined;
}

/** Whether a session must believe that another is available; undefined where it may or may not. */
function mustBelieve(world: World, watcher: Session, subject: Session, disagreedAt: number): boolean | undefined {
  const { blocks, conditions } = world;
  const pairs = [
    [watcher.account, subject.account],
    [subject.account, watcher.account],
  ] as const;
  // After a failure, a server probes only those to whom its own roster shows a subscription.
  if (disagreedAt >= watcher.begunAt && world.failures.find(LOSSY, pairs[0], watcher.begunAt)) return undefined;
  const isInDoubt = conditions.hasGroups || disagreedAt >= watcher.begunAt;
  const isBlocked = pairs.some(([owner, other]) => blocks.hasBlocked(owner, other, world.loop.now));
  if (!isBlocked && blocks.mayPart(watcher.account, subject.account, world.loop.now)) return undefined;
  return sees({
    isBlocked,
    isShown: subject.priority !== undefined && !subject.isInvisible,
    isSubscribed: isInDoubt ? undefined : isSubscribed(world, watcher.account, subject.account),
    // Which sessions directed presence has reached is not known, nor what an invisible one has kept.
    isListening: watcher.wasInvisible ? undefined : watcher.priority !== undefined,
    isDirected: [...subject.directed].some((to) => bareOf(to) === watcher.account) ? undefined : false,
    isWithdrawn: subject.everDirected.has(watcher.account) ? undefined : false,
  });
}

/** Whether the watcher's own block may have ended what a resource has told it, without a word of its server.
 *  That remembers a stranger elsewhere, but speaks for a contact there only to an available subscriber.
 *  @param subscribedAt when the watcher was last seen to have a subscription to the resource's account */
function isBlockedSilently(world: World, watcher: Session, jid: string, since: number, subscribedAt: number): boolean {
  const { blocks, conditions } = world;
  const { account, priority, wasInvisible, presenceAt = Infinity } = watcher;
  if (siteOf(jid) === siteOf(account) || !blocks.mayBlock(account, bareOf(jid), since)) return false;
  if (subscribedAt < since) return false;
  const isListening = priority !== undefined && !wasInvisible && presenceAt < conditions.restedAt;
  return !isListening || !expects(world, account, bareOf(jid));
}

/** The failure that has kept a watcher from the truth about a resource.
 *  @param since when the truth was last known to it, or was last sent to it */
function excuseOfBelief(world: World, watcher: Session, jid: string, since: number): Excuse | undefined {
  const { failures } = world;
  const parties = [watcher.jid, jid];
  const subject = world.sessions.findLast((session) => session.jid === jid);
  const refusal =
    failures.find(['store'], parties, since) ?? world.refusalOf(watcher) ?? (subject && world.refusalOf(subject));
  return citing('link-down', failures.find(['limits'], parties, since)) ?? citing('store-refused', refusal);
}

export const beliefs: Theorem = {
  number: 'T6',
  name: 'what is believed of presence is the truth',
  statement:
    'At rest an available client believes in the available resources of its own account and of its subscriptions, and '
    + 'has the last status of each. It believes in no resource that has gone, is invisible or is blocked, and in no '
    + 'other that has not told it directly.',
  unless:
    'the client is inactive; the two rosters disagree; a privacy list is active between the two; the client blocks a '
    + 'contact of another server after it has become unavailable or has lost its subscription',
  excuses: ['store-refused', 'link-down'],
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.5.2', 'RFC 6121 §4.6.3', 'XEP-0186 §3', 'XEP-0191 §3.3'],
  judge: (world, ledger) => {
    const judgeOf = judgesOf();
    /** The sessions that have read their own available presence. */
    const listening = new Set<Session>();
    /** By watcher and account: the first rest at which their rosters were not found to disagree any more. */
    const disagreedAt = new Map<string, number>();
    /** By watcher and resource: what its last available presence said. */
    const statuses = new Map<string, string>();
    /** By watcher and resource: the rest before its last available presence. */
    const shownAfter = new Map<string, number>();
    /** The same keys, where a block may have kept the end of that presence from the watcher. */
    const unended = new Set<string>();
    /** By the accounts of watcher and resource: when the first was last seen to have a subscription to the second. */
    const subscribedAt = new Map<string, number>();
    const noteSubscription = (watcher: string, account: string): void => {
      if (expects(world, watcher, account)) subscribedAt.set(`${watcher} ${account}`, world.loop.now);
    };
    const noteBlocks = (watcher: Session): void => {
      for (const from of judgeOf(watcher).believed) {
        const since = shownAfter.get(`${watcher.name} ${from}`);
        const at = subscribedAt.get(`${watcher.account} ${bareOf(from)}`) ?? -Infinity;
        if (since !== undefined && isBlockedSilently(world, watcher, from, since, at))
          unended.add(`${watcher.name} ${from}`);
      }
    };
    const judge = (watcher: Session, connected: readonly Session[]): void => {
      const { believed } = judgeOf(watcher);
      const expect = (jid: string, fault: string | false, toldAt = -Infinity): void =>
        ledger.expect({
          key: `${watcher.name} ${jid}`,
          parties: [watcher.jid, jid],
          fault: fault && `${watcher.name} ${fault}`,
          excuse: (metAt) => excuseOfBelief(world, watcher, jid, Math.max(metAt, toldAt, watcher.begunAt)),
        });
      for (const subject of connected.filter((each) => each !== watcher)) {
        const { jid, account, name, status, presenceAt } = subject;
        const must = mustBelieve(world, watcher, subject, disagreedAt.get(`${watcher.account} ${account}`) ?? -1);
        const isOld = statuses.get(`${watcher.name} ${jid}`) !== status;
        if (ledger.skipIf({ unspecified: must === undefined, block: unended.has(`${watcher.name} ${jid}`) && !must }))
          continue;
        if (must === false) expect(jid, believed.includes(jid) && `believes wrongly that ${name} is available`);
        else if (must && !believed.includes(jid)) expect(jid, `does not know that ${name} is available`, presenceAt);
        else if (must) expect(jid, isOld && `has an old status of ${name}`, presenceAt);
      }
      for (const jid of believed.filter((each) => !isOfRoom(each))) {
        const isThere = world.sessions.some((session) => session.jid === jid && !world.hasEnded(session));
        const key = `${watcher.name} ${jid}`;
        // After a crash the watcher's server probes only those to whom its own roster shows a subscription.
        const isUnprobed = (): boolean =>
          siteOf(jid) !== siteOf(watcher.jid)
          && isSubscribed(world, watcher.account, bareOf(jid)) === undefined
          && world.failures.find(['crash'], [jid], shownAfter.get(key) ?? Infinity) !== undefined;
        if (!isThere && !ledger.skipIf({ block: unended.has(key), unspecified: isUnprobed() }))
          expect(jid, `believes in ${jid}, which has gone`);
      }
    };
    return {
      heard(session, heard) {
        if (typeof heard === 'string') return;
        const judge = judgeOf(session);
        const { from = '', type } = heard.attrs;
        judge.read(heard);
        if (heard.name === 'presence') noteSubscription(session.account, bareOf(from));
        if (heard.name === 'presence' && (type === undefined || type === 'unavailable'))
          unended.delete(`${session.name} ${from}`);
        if (heard.name === 'presence' && type === undefined)
          shownAfter.set(`${session.name} ${from}`, world.readUntil.get(session) ?? session.begunAt);
        // The server doesn't know the resources of a blocked user elsewhere, and says of the bare JID that it has gone.
        const isBlocked = type === 'unavailable' && world.blocks.mayBlock(session.account, from, session.begunAt);
        if (heard.name === 'presence' && type === undefined) statuses.set(`${session.name} ${from}`, statusOf(heard));
        for (const jid of isBlocked ? judge.believed.filter((each) => bareOf(each) === from) : []) {
          judge.readPresence({ from: jid, to: session.jid, type });
        }
        // Only an available resource is told when others go, so the answer to another's probe holds for the moment.
        if (from === session.jid && heard.name === 'presence')
          listening[type === undefined ? 'add' : 'delete'](session);
        const mayHaveProbed = session.everDirected.size > 0;
        if (session.wasInvisible || (mayHaveProbed && !listening.has(session))) judge.forgetBroadcasts();
      },
      rested() {
        const { connected, accounts, loop } = world;
        for (const [watcher, account] of accounts.flatMap((one) => accounts.map((other) => [one, other] as const))) {
          const key = `${watcher} ${account}`;
          noteSubscription(watcher, account);
          if (isSubscribed(world, watcher, account) === undefined) disagreedAt.set(key, Infinity);
          else if (disagreedAt.get(key) === Infinity) disagreedAt.set(key, loop.now);
        }
        world.sessions.forEach(noteBlocks);
        for (const watcher of connected) if (!ledger.skipIf({ inactive: !watcher.isActive })) judge(watcher, connected);
      },
    };
  },
};

export const toldOnce: Theorem = {
  number: 'T6',
  name: 'nobody is told twice that a resource has gone',
  statement: 'Between two unavailable presences of a resource or an occupant, a client reads an available one.',
  unless:
    'it is directed presence, or answers a probe; one of the two blocks the other; the client has been invisible; '
    + 'it enters more rooms than `accounts.directedLimit`, so that its server speaks for one that it is leaving',
  excuses: ['store-refused', 'repeated'],
  spec: ['RFC 6121 §4.5.2', 'RFC 6121 §4.6.3'],
  judge: (world, ledger) => {
    const judgeOf = judgesOf();
    /** By reader and resource: the rest before its last unavailable presence. */
    const toldAfter = new Map<string, number>();
    /** The last rest at which a reader was active. What it reads was sent after that (XEP-0352). */
    const activeAt = new Map<Session, number>();
    return {
      rested() {
        for (const session of world.connected) if (session.isActive) activeAt.set(session, world.loop.now);
      },
      heard(session, heard) {
        if (typeof heard === 'string' || heard.name !== 'presence') return;
        const { from = '', type, id } = heard.attrs;
        const fault = judgeOf(session).read(heard);
        if (type !== 'unavailable') return;
        const since = toldAfter.get(`${session.name} ${from}`) ?? session.begunAt;
        toldAfter.set(`${session.name} ${from}`, activeAt.get(session) ?? session.begunAt);
        const reasons = {
          unspecified: id === 'directed',
          invisible: session.wasInvisible,
          block: world.blocks.mayPart(session.account, bareOf(from), since),
          limit: isOfRoom(from) && session.enteredAt.size > world.config.accounts.directedLimit,
        };
        if (fault !== undefined && ledger.skipIf(reasons)) return;
        ledger.check(fault?.replace(session.jid, session.name), () => {
          const failure = world.failures.find(LOSSY, [from, session.jid], since);
          return failure?.kind === 'store' ? lostIn(failure) : citing('repeated', failure);
        });
      },
    };
  },
};

export const strangers: Theorem = {
  number: 'T5',
  name: 'a stranger hears nothing of anyone’s presence',
  statement:
    'Presence of a resource is read only by its own account, by users whose subscription it has approved, and by '
    + 'those whom it has told directly. With `strangersMayAsk: false`, only these may send it requests.',
  unless: 'there are shared groups. T6 judges subscriptions that have ended',
  excuses: [],
  spec: ['RFC 6121 §11', 'RFC 6121 §4.3.2', 'RFC 6121 §8.5.3.1'],
  judge: (world, ledger) => {
    const mayKnow = (watcher: string, jid: string): boolean =>
      maySee({
        isSubscribed: watcher === bareOf(jid) || world.conditions.approvals.has(`${bareOf(jid)} ${watcher}`),
        isDirected: world.sessions.some((session) => session.jid === jid && session.everDirected.has(watcher)),
      });
    return {
      heard(session, heard) {
        const { from = '', type } = typeof heard === 'string' ? {} : heard.attrs;
        const isOfResource = from !== bareOf(from) && world.accounts.includes(bareOf(from));
        if (typeof heard === 'string' || !isOfResource || heard.name === 'message') return;
        if (world.conditions.hasGroups) return ledger.skip('unspecified');
        if (heard.name === 'presence' && (type === undefined || type === 'unavailable')) {
          // A user's own server says of whom the user blocks that they have gone.
          const isOwnWord = type === 'unavailable' && world.blocks.mayBlock(session.account, bareOf(from), 0);
          ledger.check(!isOwnWord && !mayKnow(session.account, from) && `${session.jid} reads presence of ${from}`);
        } else if (heard.name === 'iq' && type === 'get' && world.config.strangersMayAsk === false) {
          ledger.check(!mayKnow(bareOf(from), session.jid) && `${session.jid} reads a request of the stranger ${from}`);
        }
      },
    };
  },
};

export const blocking: Theorem = {
  number: 'T10',
  name: 'nothing passes a block',
  statement:
    'No client reads a message that was sent while one of the two accounts blocked the other. A session that begins '
    + 'during a block reads no stored message and no request of the blocked sender.',
  unless: 'a session of the owner has an active privacy list, which takes the place of the block list',
  excuses: [],
  spec: ['XEP-0191 §3.3'],
  judge: (world, ledger) => {
    const { blocks } = world;
    const blocked = new Set<string>();
    return {
      sent({ id, from, to, sentAt, target }) {
        const [a, b] = [from.account, bareOf(to)];
        if (target === 'account' && (blocks.hasBlocked(a, b, sentAt) || blocks.hasBlocked(b, a, sentAt)))
          blocked.add(id);
      },
      heard(session, heard) {
        if (typeof heard === 'string') return;
        const { from = '', type } = heard.attrs;
        if (heard.name === 'iq' && type === 'get' && blocks.hasBlocked(session.account, bareOf(from), session.begunAt))
          ledger.check(`${session.jid} reads a request of ${from}, who is blocked`);
        if (heard.name !== 'message' || type === 'error') return;
        const message = world.messages.get(heard.attrs.id ?? '');
        if (message?.target !== 'account' || session.account !== bareOf(message.to)) return;
        const isBlocked = blocks.hasBlocked(session.account, message.from.account, session.begunAt);
        if (isBlocked) ledger.check(`${session.jid} reads ${describe(message)}, whose sender has been blocked since`);
      },
      rested() {
        for (const message of [...blocked].flatMap((id) => world.messages.get(id) ?? [])) {
          const { id, from, to, sentAt } = message;
          const isStill =
            blocks.hasBlocked(from.account, bareOf(to), sentAt) || blocks.hasBlocked(bareOf(to), from.account, sentAt);
          const reader = world.readings.get(id)?.find(({ session }) => session.account === bareOf(to))?.session;
          if (isStill) ledger.check(reader && `${reader.jid} reads ${describe(message)}, which is blocked`);
          else if (blocked.delete(id)) ledger.skip('race');
        }
      },
    };
  },
};
