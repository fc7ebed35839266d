/** Joins a world to the specification: its premises, its messages, and its statements as theorems. @module */
import { lingerOf } from '../../../src/runtime/limits.ts';
import type { Context, Ledger } from '../specification/context.ts';
import type { Message, Premises } from '../specification/log.ts';
import { Specification } from '../specification/specification.ts';
import { statements } from '../specification/statements.ts';
import { bounds } from '../bounds.ts';
import type { Submission } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import { siteOf } from '../failures.ts';
import type { Judge } from '../judge.ts';
import type { Theorem } from '../theorem.ts';
import { adminOf, type World } from '../world.ts';
import { asRouted, describe } from './messages.ts';
import { hasCause } from './sessions.ts';

const unjudged: Ledger = { check() {}, expect() {}, skip() {}, allow() {} };

/** They need no judges of their own. */
export const specified: readonly Theorem[] = Object.values(statements);

function premisesOf(world: World): Premises {
  const { accounts, blocks, conditions, config, failures } = world;
  return {
    accounts,
    admins: world.sites.map(({ domain }) => adminOf(domain)),
    failures,
    hasArchive: config.archive?.accounts === true,
    savesSessions: config.resumption?.acrossRestarts === true,
    drainTimeoutMs: config.drainTimeoutMs,
    lingerMs: lingerOf(config.limits),
    offlineWaitMs: typeof config.offline.waitMs === 'number' ? config.offline.waitMs : Infinity,
    offlineLimit: config.offline.limit,
    // A timeout is rounded up to a whole millisecond.
    timerLatenessMs: world.settings.timerLatenessMs + 1,
    hasRoomFor: (account) =>
      config.offline.limit >= 1_000 && config.offline.asideDays >= 30 && !conditions.flooded.has(account),
    longestAbsenceMs: (account) => world.longestAbsenceMs(account) + bounds.livenessSlackMs.value,
    mayBeDismissed: (account, since) =>
      conditions.mayReachLimit('anything', account) || hasCause(world, account, since),
    mayBlock: (owner, contact, since) => blocks.mayBlock(owner, contact, since),
    wasRemoved: (account, since) => conditions.happened(['removal'], account, since) !== undefined,
  };
}

function messageOf(
  sent: Submission,
  { name, target, isFromProgram }: Pick<Message, 'name' | 'target' | 'isFromProgram'>,
): Message {
  const { id, from, to, content, sentAt } = sent;
  const { type } = asRouted(sent);
  const isDurable =
    target === 'account' && contents[content].isStored && (type === 'chat' || (type === 'normal' && !isFromProgram));
  // What is neither chat nor text is copied if it belongs to a conversation (XEP-0280 §6.1).
  const isCopied = contents[content].isCopied && (type === 'chat' || (type === 'normal' && content !== 'event'));
  const kind = {
    isCopied: type === 'normal' && content === 'subject' ? undefined : isCopied,
    isDurable,
    isLasting: isDurable && contents[content].isArchived,
    isChatState: content.endsWith('chat state'),
  };
  return { id, name, from, to, origin: siteOf(from), home: siteOf(to), target, type, isFromProgram, sentAt, ...kind };
}

/** Starts the log of a world, and has the specification read it.
 *  @param judged the ledgers of the statements that are judged */
export function specify(world: World, judged: ReadonlyMap<Theorem, Ledger>): Judge & { readonly context: Context } {
  const { recorder } = world;
  const ledgers = Object.entries(statements).map(([key, statement]) => [key, judged.get(statement) ?? unjudged]);
  const specification = new Specification(premisesOf(world), Object.fromEntries(ledgers) as Context['ledgers']);
  recorder.onEntry = (entry) => specification.take(entry);
  return {
    context: specification.context,
    sent(sent) {
      const about = { name: describe(sent), target: sent.target, isFromProgram: false };
      recorder.record({ type: 'sent', message: messageOf({ ...sent, from: sent.from.account }, about) });
    },
    submitted(sent) {
      const name = `message ${sent.id} (${sent.content}) of a program to ${sent.to}`;
      recorder.record({ type: 'sent', message: messageOf(sent, { name, target: 'account', isFromProgram: true }) });
    },
    rested: (phase) => recorder.rest(phase),
  };
}
