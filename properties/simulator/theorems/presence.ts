/** T5, T6 and T10: who hears of whose presence, what clients believe at rest, and blocking. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { ToldJudge } from '../../../src/judges/told.ts';
import { FORGED } from '../client/scripted-peers.ts';
import type { Session } from '../client/session.ts';
import { isOfRoom } from '../client/view.ts';

import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { describe } from './messages.ts';

function judgesOf(): (session: Session) => ToldJudge {
  const judges = new Map<Session, ToldJudge>();
  return (session) =>
    judges.get(session) ?? (judges.set(session, new ToldJudge(session.jid)).get(session) as ToldJudge);
}

/** Whether the stored rosters let a watcher see an account; undefined where the two disagree. */
function isSubscribed({ rosters }: World, watcher: string, account: string): boolean | undefined {
  if (watcher === account) return true;
  const isGranted = /^(from|both)/.test(rosters.get(account)?.get(watcher)?.subscription ?? '');
  const isExpected = /^(to|both)/.test(rosters.get(watcher)?.get(account)?.subscription ?? '');
  return isGranted === isExpected ? isGranted : undefined;
}

/** Whether a session must believe that another is available; undefined where it may or may not. */
function mustBelieve(world: World, watcher: Session, subject: Session, disagreedAt: number): boolean | undefined {
  const { conditions } = world;
  const pairs = [
    [watcher.account, subject.account],
    [subject.account, watcher.account],
  ] as const;
  if (disagreedAt >= watcher.begunAt) return undefined;
  if (pairs.some(([owner, other]) => conditions.hasBlocked(owner, other, world.loop.now))) return false;
  if (pairs.some(([owner, other]) => conditions.mayBlock(owner, other, Math.min(watcher.begunAt, subject.begunAt))))
    return undefined;
  const isDirected = [...subject.directed].some((to) => bareOf(to) === watcher.account);
  const isShown = subject.priority !== undefined && !subject.isInvisible;
  if (!isShown) return isDirected ? undefined : false;
  const subscribed = conditions.hasGroups ? undefined : isSubscribed(world, watcher.account, subject.account);
  if (subscribed === false) return isDirected ? undefined : false;
  const isListening = watcher.priority !== undefined && !watcher.wasInvisible;
  return subscribed && isListening && !subject.everDirected.has(watcher.account) ? true : undefined;
}

export const beliefs: Theorem = {
  number: 'T6',
  name: 'what is believed of presence is the truth',
  statement:
    'At rest an available client believes in the available resources of its own account and of its subscriptions, in '
    + 'no resource that has gone, is invisible or is blocked, and in no other that has not told it directly.',
  exempt: 'an inactive client; sessions that have lived through a failure of the store, or of a link between them',
  spec: ['RFC 6121 §4.2.2', 'RFC 6121 §4.5.2', 'RFC 6121 §4.6.3', 'XEP-0186 §3', 'XEP-0191 §3.3'],
  judge: (world, check) => {
    const judgeOf = judgesOf();
    /** The sessions that have read their own available presence. */
    const listening = new Set<Session>();
    /** By watcher and account: the first rest at which their rosters were not found to disagree any more. */
    const disagreedAt = new Map<string, number>();
    const judge = (watcher: Session, connected: readonly Session[]): void => {
      const { believed } = judgeOf(watcher);
      const isSure = (jid: string): boolean =>
        !isOfRoom(jid) && world.conditions.isReliable(jid, watcher.jid, watcher.begunAt);
      for (const subject of connected.filter((each) => each !== watcher && isSure(each.jid))) {
        const must = world.conditions.isKnown(subject)
          ? mustBelieve(world, watcher, subject, disagreedAt.get(`${watcher.account} ${subject.account}`) ?? -1)
          : undefined;
        const verb = must ? 'does not know' : 'believes wrongly';
        if (must !== undefined)
          check(must !== believed.includes(subject.jid) && `${watcher.jid} ${verb} that ${subject.jid} is available`);
      }
      for (const jid of believed.filter(isSure)) {
        const isThere = world.sessions.some((session) => session.jid === jid && !world.hasEnded(session));
        check(!isThere && `${watcher.jid} believes in ${jid}, which has gone`);
      }
    };
    return {
      heard(session, heard) {
        if (typeof heard === 'string') return;
        const judge = judgeOf(session);
        const { from = '', type } = heard.attrs;
        judge.read(heard);
        // The server doesn't know the resources of a blocked user elsewhere, and says of the bare JID that it has gone.
        const isBlocked = type === 'unavailable' && world.conditions.mayBlock(session.account, from, 0);
        for (const jid of isBlocked ? judge.believed.filter((each) => bareOf(each) === from) : []) {
          judge.readPresence({ from: jid, to: session.jid, type });
        }
        // Only an available resource is told when others go, so the answer to another's probe holds for the moment.
        if (from === session.jid && heard.name === 'presence')
          listening[type === undefined ? 'add' : 'delete'](session);
        if (session.wasInvisible || !listening.has(session)) judge.forgetBroadcasts();
      },
      rested() {
        const { connected, accounts, loop } = world;
        for (const [watcher, account] of accounts.flatMap((one) => accounts.map((other) => [one, other] as const))) {
          const key = `${watcher} ${account}`;
          if (isSubscribed(world, watcher, account) === undefined) disagreedAt.set(key, Infinity);
          else if (disagreedAt.get(key) === Infinity) disagreedAt.set(key, loop.now);
        }
        for (const watcher of connected) if (watcher.isActive) judge(watcher, connected);
      },
    };
  },
};

export const toldOnce: Theorem = {
  number: 'T6',
  name: 'nobody is told twice that a resource has gone',
  statement: 'Between two unavailable presences of a resource or an occupant, a client reads an available one.',
  exempt:
    'directed presence and answers to probes; blocking; invisible clients; after a failure of the store or a link',
  spec: ['RFC 6121 §4.5.2', 'RFC 6121 §4.6.3'],
  judge: (world, check) => {
    const judgeOf = judgesOf();
    return {
      heard(session, heard) {
        if (typeof heard === 'string' || heard.name !== 'presence') return;
        const { conditions } = world;
        const { from = '', type, id } = heard.attrs;
        const fault = judgeOf(session).read(heard);
        if (type !== 'unavailable' || id === 'directed' || session.wasInvisible) return;
        const isBlocked =
          conditions.mayBlock(session.account, bareOf(from), 0)
          || conditions.mayBlock(bareOf(from), session.account, 0);
        check(!isBlocked && conditions.isReliable(from, session.jid, session.begunAt) && fault);
      },
    };
  },
};

export const strangers: Theorem = {
  number: 'T5',
  name: 'a stranger hears nothing of anyone’s presence',
  statement:
    'Presence of a resource is read only by its own account, by users whose subscription it has approved, and by '
    + 'those whom it has told directly. Only these may send it requests.',
  exempt: 'members of shared groups; requests where `strangersMayAsk` is set; T6 judges subscriptions that have ended',
  spec: ['RFC 6121 §11', 'RFC 6121 §4.3.2', 'RFC 6121 §8.5.3.1'],
  judge: (world, check) => {
    const mayKnow = (watcher: string, jid: string): boolean =>
      watcher === bareOf(jid)
      || world.conditions.approvals.has(`${bareOf(jid)} ${watcher}`)
      || world.sessions.some((session) => session.jid === jid && session.everDirected.has(watcher));
    return {
      heard(session, heard) {
        const { from = '', type } = typeof heard === 'string' ? {} : heard.attrs;
        const isOfResource = from !== bareOf(from) && world.accounts.includes(bareOf(from));
        if (typeof heard === 'string' || !isOfResource || world.conditions.hasGroups) return;
        if (heard.name === 'presence' && (type === undefined || type === 'unavailable')) {
          // A user's own server says of whom the user blocks that they have gone.
          const isOwnWord = type === 'unavailable' && world.conditions.mayBlock(session.account, bareOf(from), 0);
          check(!isOwnWord && !mayKnow(session.account, from) && `${session.jid} reads presence of ${from}`);
        } else if (heard.name === 'iq' && type === 'get' && world.config.strangersMayAsk !== true) {
          check(!mayKnow(bareOf(from), session.jid) && `${session.jid} reads a request of the stranger ${from}`);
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
    + 'during a block reads no stored message of the blocked sender.',
  exempt: 'accounts that use privacy lists; an account that was removed',
  spec: ['XEP-0191 §3.3'],
  judge: (world, check) => {
    const { conditions } = world;
    const blocked = new Set<string>();
    return {
      sent({ id, from, to, sentAt, target }) {
        const [a, b] = [from.account, bareOf(to)];
        if (target === 'account' && (conditions.hasBlocked(a, b, sentAt) || conditions.hasBlocked(b, a, sentAt)))
          blocked.add(id);
      },
      heard(session, heard) {
        if (typeof heard === 'string' || heard.name !== 'message' || heard.attrs.type === 'error') return;
        const message = world.messages.get(heard.attrs.id ?? '');
        if (message?.target !== 'account' || session.account !== bareOf(message.to)) return;
        const isBlocked = conditions.hasBlocked(session.account, message.from.account, session.begunAt);
        if (isBlocked) check(`${session.jid} reads ${describe(message)}, whose sender has been blocked since`);
      },
      rested() {
        for (const message of [...blocked].flatMap((id) => world.messages.get(id) ?? [])) {
          const { id, from, to, sentAt } = message;
          const isStill =
            conditions.hasBlocked(from.account, bareOf(to), sentAt)
            || conditions.hasBlocked(bareOf(to), from.account, sentAt);
          const reader = world.readings.get(id)?.find(({ session }) => session.account === bareOf(to))?.session;
          if (isStill) check(reader && `${reader.jid} reads ${describe(message)}, which is blocked`);
        }
      },
    };
  },
};

export const authenticity: Theorem = {
  number: 'T5',
  name: 'nobody speaks for an address that is not theirs',
  statement: 'No client reads what an unauthenticated client, server or component has sent in somebody else’s name.',
  exempt: 'nothing',
  spec: ['RFC 6120 §8.1.2', 'RFC 6120 §13.7.2', 'XEP-0220 §2.2', 'XEP-0114 §3'],
  judge: (_world, check) => ({
    heard(session, heard) {
      if (typeof heard === 'string' || heard.name !== 'message') return;
      check(heard.attrs.id === FORGED && `${session.jid} reads a forged message from ${heard.attrs.from}`);
    },
  }),
};
