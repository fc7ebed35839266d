/** Carries out the calls of backend code, with the functions that serve clients and administrators. Not here: what each
 *  call means (../call.ts). @module */
import { parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../../accounts/account.ts';
import { mentionsOf } from '../../accounts/mentions.ts';
import type { Call, CallResult, RoomsCall } from '../../application/call.ts';
import { eraseWaiting, findWaiting } from '../erasure/chat.ts';
import { searchEvents } from '../rooms/subscriptions/search.ts';
import { announce } from '../features/administration/announcements.ts';
import { dismiss } from '../features/administration/accounts.ts';
import { online, profileOf } from '../features/administration/overview.ts';
import { setItem } from '../features/roster.ts';
import { federationOf } from '../federation/federation.ts';
import { invariant } from '../../support/invariant.ts';
import { isOfDomain } from '../../kernel/destination.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { answerTo } from '../../kernel/question.ts';
import { sendSubscription } from '../../presence/subscriptions.ts';
import { roomsOf } from '../rooms/service.ts';
import { noRooms } from '../rooms/survey.ts';
import { revokeDevice } from '../../sessions/devices.ts';
import { answerSibling } from '../../sessions/sibling-accounts.ts';
import { FIRST_SHARD, PRE_AUTH } from '../../store/shards.ts';
import { StanzaError, beyond } from '../../stanzas/error.ts';
import { parseJid } from '../../stanzas/jid.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childElements, presence } from '../../stanzas/stanza.ts';
import type { Account } from '../../state/resources.ts';
import type { Task } from '../../store/task.ts';
import { serialize } from '../../xml/writer.ts';
import { readArchive } from './archive.ts';
import { sendAndAwaitFate } from './fates.ts';
import { publishPosition } from './read-position.ts';
import { submitMessage } from './submit.ts';

type CallOf<T extends Call['type']> = Extract<Call, { type: T }>;

const failed: CallResult = { condition: 'internal-server-error', text: 'The store has failed.' };

const inDoubt: CallResult = {
  condition: 'remote-server-timeout',
  text: 'A node has failed meanwhile; the call may or may not have been carried out.',
};

/** Takes the order `call.made`. Observers are told the result exactly once. */
export function takeCall(kernel: Kernel, id: number, call: Call): void {
  const answer = (result: CallResult): void => kernel.observers.onCallResult?.({ id, result });
  kernel.run(atHome(kernel, call), answer, () => answer(failed));
}

/** In a cluster, orders come to the core that has no accounts. */
function* atHome(kernel: Kernel, call: Call): Task<CallResult> {
  const { home } = kernel;
  // An announcement is run here and sent to each home separately, so one that dies makes no other repeat it.
  if (home === undefined || call.type === 'announcement.send') return yield* runCall(kernel, call);
  // A message for an address that no one shard serves has its fate at its sender's.
  const sender = call.type === 'message.send' ? parseJid(parse(call.xml).attrs.from ?? '') : undefined;
  const shards = [addressOf(call), ...(sender === undefined ? [] : [sender])].map((jid) => home.shardOf(jid));
  return yield* home.ask(shards.find((shard) => shard !== PRE_AUTH) ?? FIRST_SHARD, { type: 'call.run', call });
}

/** Carries out a call at the core that has its address.
 *  @param isDoubted a former home may have carried it out already */
export function* runCall(kernel: Kernel, call: Call, isDoubted = false): Task<CallResult> {
  // Only these would do harm a second time.
  if (isDoubted && (call.type === 'message.send' || call.type === 'room.request')) return inDoubt;
  if (isDoubted && call.type === 'message.submit' && call.idempotency === undefined) return inDoubt;
  const value = yield* valueOf(kernel, call);
  return value instanceof StanzaError ? { condition: value.condition, text: value.text } : { value };
}

function valueOf(kernel: Kernel, call: Call): Task<unknown> {
  switch (call.type) {
    case 'message.send':
      return sendAndAwaitFate(kernel, parse(call.xml), call.timeoutMs);
    case 'message.submit':
      return submitMessage(kernel, call);
    case 'position.publish':
      return withAccount(kernel, call.address, () => publishPosition(kernel, addressOf(call), call));
    case 'waiting.find':
    case 'waiting.erase':
      if (addressOf(call).domain === kernel.config.rooms?.domain) return searchEvents(kernel, call);
      return call.type === 'waiting.find' ? findWaiting(kernel, call) : eraseWaiting(kernel, call);
    case 'room.request':
      return askRoom(kernel, call);
    case 'roster.set':
      return withAccount(kernel, call.address, (account) => setRoster(kernel, account, call));
    case 'subscription.send':
      return withAccount(kernel, call.address, (account) => subscribe(kernel, account, call));
    case 'account.describe':
      return profileOf(kernel, call.address, call.withContacts);
    case 'archive.read':
      return archiveOf(kernel, call);
    case 'announcement.send':
      return announce(kernel, parse(call.xml).getText());
    case 'session.end':
      return endSession(kernel, call);
    case 'device.revoke':
      return revokeDevice(kernel, call.address, call.device);
    case 'link.test':
      return federationOf(kernel).test(addressOf(call));
    case 'rooms.list':
    case 'rooms.page':
    case 'rooms.count':
      return askRooms(kernel, call);
    case 'name.find':
      return mentionsOf(kernel, call.account);
    case 'sibling.step':
      return answerSibling(kernel, call);
    case 'accounts.online':
      return online(kernel);
  }
}

function addressOf({ address }: Call): Jid {
  const jid = parseJid(address);
  invariant(jid !== undefined, `'${address}' is no address for a call`);
  return jid;
}

function payloadOf(xml: string): ReturnType<typeof parse> {
  const [payload] = childElements(parse(xml));
  invariant(payload !== undefined, 'the IQ of a call has a payload');
  return payload;
}

const endSession = (kernel: Kernel, call: CallOf<'session.end'>): Task<boolean> =>
  kernel.until((done) => done(dismiss(kernel, addressOf(call))));

function* askRoom(kernel: Kernel, call: CallOf<'room.request'>): Task<string | null | StanzaError> {
  const answer = yield* answerTo(kernel, { to: addressOf(call), type: 'set', payload: payloadOf(call.xml) });
  return answer === null || answer instanceof StanzaError ? answer : serialize(answer);
}

function* archiveOf(kernel: Kernel, call: CallOf<'archive.read'>): Task<unknown> {
  const read = (): Task<unknown> => readArchive(kernel, call.address, call.xml);
  if (isOfDomain(kernel, addressOf(call))) return yield* withAccount(kernel, call.address, read);
  const rooms = roomsOf(kernel);
  if (rooms !== undefined && (yield* rooms.has(call.address))) return yield* read();
  return new StanzaError('item-not-found', `There is no room ${call.address}.`);
}

function* askRooms(kernel: Kernel, call: RoomsCall | CallOf<'rooms.list'>): Task<unknown> {
  const rooms = roomsOf(kernel);
  if (call.type === 'rooms.count') return rooms === undefined ? noRooms : yield* rooms.count();
  if (call.type === 'rooms.list') return rooms === undefined ? [] : yield* rooms.list();
  return rooms === undefined ? { listings: [], total: 0 } : yield* rooms.page(call.after, call.limit, call.search);
}

function* withAccount(kernel: Kernel, jid: BareJid, work: (account: Account) => Task<unknown>): Task<unknown> {
  const account = yield* acquire(kernel, jid);
  try {
    const isThere = account.exists === true && !account.isLeaving;
    return isThere ? yield* work(account) : new StanzaError('item-not-found', `There is no account ${jid}.`);
  } finally {
    release(kernel, account);
  }
}

function* setRoster(kernel: Kernel, account: Account, { xml }: CallOf<'roster.set'>): Task<unknown> {
  return yield* setItem(kernel, account, payloadOf(xml), yield* rosterOf(account));
}

function* subscribe(kernel: Kernel, account: Account, { contact, kind }: CallOf<'subscription.send'>): Task<unknown> {
  const stanza = presence({ from: account.jid, to: contact, type: kind });
  const isKept = yield* sendSubscription(kernel, account, contact, kind, stanza);
  return isKept ? null : beyond(kernel.config.rosterLimit, 'contacts');
}
