/** Exactly who reads a message, and who has copies. That needs one outcome, so races are skipped.
 *  Not here: whether it is read at all, in races too (../../specification/reach.ts). @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { dueTo } from '../../../src/judges/reach.ts';
import type { Message, Session } from '../client/session.ts';
import { contents } from '../client/stanzas.ts';
import type { Judge } from '../judge.ts';
import type { Obligations } from '../obligations.ts';
import type { Theorem } from '../theorem.ts';
import type { World } from '../world.ts';
import { asRouted, describe, readersOf, unsteadinessOf } from './messages.ts';

const UNSTEADY = 'it races with a change or a failure; there is a block; it is a chat state for an inactive client';

/** Judges each steady message at the rest that follows it. */
function eachSteady(world: World, ledger: Obligations, judge: (message: Message) => void): Judge {
  const sent: Message[] = [];
  return {
    sent: (message) => void (world.accounts.includes(bareOf(message.to)) && sent.push(message)),
    rested() {
      for (const message of sent.splice(0)) {
        const skip = unsteadinessOf(world, message) ?? (mayWait(world, message) ? 'inactive' : undefined);
        if (skip === undefined) judge(message);
        else ledger.skip(skip);
      }
    },
  };
}

/** A chat state waits for a client that nobody looks at (XEP-0352 §5). */
const mayWait = ({ connected }: World, { content, to }: Message): boolean =>
  content.endsWith('chat state') && connected.some(({ account, isActive }) => account === bareOf(to) && !isActive);

/** Available resources before connected ones, and of those the highest priority. */
function chosenFor(message: Message, connected: readonly Session[]): Session[] {
  const due = dueTo(asRouted(message), connected);
  const eligible = connected.filter(({ jid }) => due.includes(jid));
  const rankOf = ({ priority }: Session): number =>
    priority === undefined ? -200 : message.type === 'headline' ? 0 : priority;
  return eligible.filter((session) => eligible.every((other) => rankOf(other) <= rankOf(session)));
}

const namesOf = (sessions: readonly Session[]): string =>
  sessions
    .map(({ jid }) => jid)
    .sort()
    .join(', ') || 'nobody';

export const choice: Theorem = {
  number: 'T1',
  name: 'presence chooses which resources get a message',
  statement:
    'A message to a bare JID is read by the available resources with the highest priority, or by all connected ones '
    + 'where none is available, and by no others.',
  unless: UNSTEADY,
  excuses: [],
  spec: ['RFC 6121 §8.5.2.1.1', 'DESIGN D3'],
  judge: (world, ledger) =>
    eachSteady(world, ledger, (message) => {
      const [chosen, readers] = [namesOf(chosenFor(message, world.connected)), namesOf(readersOf(world, message))];
      ledger.check(chosen !== readers && `${describe(message)} is for ${chosen}, and is read by ${readers}`);
    }),
};

function judgeCopies(world: World, ledger: Obligations, message: Message): void {
  const { from, to, type, content, id } = message;
  const readings = world.readings.get(id) ?? [];
  const isSelf = from.account === bareOf(to);
  // What is neither chat nor text is copied if it belongs to a conversation (§6.1).
  const isCopied = contents[content].isCopied && (type === 'chat' || (type === 'normal' && content !== 'event'));
  // For a subject alone, §6.1 leaves the choice to the server.
  if (type === 'normal' && content === 'subject') return ledger.skip('unspecified');
  if (type !== 'chat' && (type === 'error' || readersOf(world, message).length === 0)) return;
  if (ledger.skipIf({ unspecified: isSelf || world.bounces.has(id), race: !world.conditions.isSteady(from.account) }))
    return;
  for (const session of world.connected) {
    const isConcerned = session !== from && (session.account === from.account || session.account === bareOf(to));
    const block = world.blocks.hasActiveList(session.account, world.conditions.restedAt);
    const unspecified = !contents[content].isStored && readersOf(world, message).length === 0;
    if (!isConcerned || ledger.skipIf({ block, unspecified })) continue;
    const own = readings.filter((reading) => reading.session === session);
    const isDue = session.hasCarbons && isCopied && !own.some(({ how }) => how === 'live');
    const copies = own.filter(({ how }) => how === 'sent' || how === 'received').length;
    ledger.check(copies !== Number(isDue) && `${session.name} has ${copies} copies of ${describe(message)}`);
  }
}

export const copies: Theorem = {
  number: 'T13',
  name: 'each device that wants copies has one',
  statement:
    'A client with carbons that neither sends nor gets a chat or normal message of its user reads one copy. '
    + 'Nobody reads one of a headline, or of a notification of a node.',
  unless: UNSTEADY,
  excuses: [],
  spec: ['XEP-0280 §6'],
  judge: (world, ledger) => eachSteady(world, ledger, (message) => judgeCopies(world, ledger, message)),
};
