/** Sends a message in an account's name, once for each idempotency key. The key is claimed before the message is sent,
 *  and completed after it. If a crash comes between the two, the archive tells whether the message was accepted. All
 *  attempts with one key come to one core, and take turns there. @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { idsOf } from '../../archive/marked.ts';
import type { Submission, Submitted } from '../../application/call.ts';
import { archivesAccounts, pageLengthOf } from '../../config/config.ts';
import { invariant } from '../../support/invariant.ts';
import { canReach, isOfDomain } from '../../kernel/destination.ts';
import { expiryTime } from '../../kernel/expiry-time.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Fate } from '../../kernel/observer.ts';
import { answerTo } from '../../kernel/question.ts';
import { perCore } from '../../kernel/per-core.ts';
import { accept } from '../../messages/accept.ts';
import { routeAgain, SKEW } from '../../messages/repeated.ts';
import { readPrivacy } from '../../privacy/document.ts';
import { denialBy, subscriptionOf, unknownContact } from '../../state/privacy-list.ts';
import { inTurn, type Turns } from '../pubsub/turns.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { parseJid, type Jid } from '../../stanzas/jid.ts';
import type { ArchiveQuery } from '../../store/archive-operations.ts';
import { ask, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { serialize } from '../../xml/writer.ts';
import { sendAndAwaitFate } from './fates.ts';
import { removalsOf, type RemovalTimes } from '../../accounts/predecessors.ts';

/** For how many milliseconds a key holds, from its first use. */
const keyLifetimeMs = 86_400_000;
const fateTimeoutMs = 2_000;

interface Attempt {
  readonly message: Element;
  readonly from: BareJid;
  readonly to: Jid;
  readonly nick: string | undefined;
  readonly isNickPrivate: boolean;
  /** The time of the first attempt, in milliseconds since the epoch. */
  readonly since: number;
  /** An earlier attempt may have sent the message. */
  readonly isDoubted: boolean;
  /** How many removed accounts have had the sender's name. Only a room asks. */
  readonly predecessors?: number;
}

/** `archived` is the number in the recipient's archive, or 0. */
type Outcome = { readonly archived: number; readonly isDuplicate: boolean } | StanzaError;

const turnsOf = perCore((): Turns => ({}));

const noAccount = (jid: string): StanzaError => new StanzaError('item-not-found', `There is no account ${jid}.`);

const notStored = (): StanzaError =>
  new StanzaError('service-unavailable', 'The store does not have the message. It may or may not have arrived.');

/** Carries out the call `message.submit`. */
export function* submitMessage(kernel: Kernel, call: Submission): Task<Submitted | StanzaError> {
  const { from, nick, isNickPrivate = false, idempotency } = call;
  const message = parse(call.xml);
  const to = parseJid(message.attrs.to ?? '');
  invariant(to !== undefined, 'a submitted message has a recipient');
  const attempt = { message, from, to, nick, isNickPrivate, since: kernel.at, isDoubted: false };
  const outcome = yield* idempotency ? sendInTurn(kernel, attempt, idempotency) : sendWithoutKey(kernel, attempt);
  if (outcome instanceof StanzaError) return outcome;
  const { archived, isDuplicate } = outcome;
  const id = message.attrs.id ?? '';
  return { id, ...(archived > 0 && { archiveId: idsOf(kernel, to.bare).idOf(archived) }), isDuplicate };
}

type Idempotency = NonNullable<Submission['idempotency']>;

function sendInTurn(kernel: Kernel, attempt: Attempt, idempotency: Idempotency): Task<Outcome> {
  const turns = turnsOf(kernel);
  const work = (): Task<Outcome> => sendWithKey(kernel, attempt, idempotency);
  return inTurn(kernel, turns, `${attempt.from} ${idempotency.key}`, () => true, work);
}

function* sendWithoutKey(kernel: Kernel, attempt: Attempt): Task<Outcome> {
  const reading = ask({ op: 'account.read', account: attempt.from });
  const [{ exists }, predecessors] = yield* withPredecessors(kernel, attempt, reading);
  return exists ? yield* send(kernel, { ...attempt, predecessors }) : noAccount(attempt.from);
}

/** Counts the sender's predecessors beside another request, so that this costs no round trip to the store. */
function* withPredecessors<R>(kernel: Kernel, { from, nick }: Attempt, task: Task<R>): Task<readonly [R, number]> {
  if (nick === undefined) return [yield* task, 0];
  const [result, removals] = yield* kernel.all<unknown>([task, removalsOf(kernel.config, from)]);
  return [result as R, (removals as RemovalTimes).length];
}

/** The message gets the `id` of the first attempt. A refused one leaves its claim open, so a retry tries again. */
function* sendWithKey(kernel: Kernel, attempt: Attempt, { key, digest }: Idempotency): Task<Outcome> {
  const { message, from: account } = attempt;
  const [id, at] = [message.attrs.id ?? '', Math.floor(kernel.at)];
  const since = Math.floor(expiryTime(kernel)) - keyLifetimeMs;
  const claiming = ask({ op: 'idempotency.claim', account, key, digest, id, at, since });
  const [claim, predecessors] = yield* withPredecessors(kernel, attempt, claiming);
  if (claim === 'no-account') return noAccount(account);
  if (claim === 'conflict') return new StanzaError('conflict', 'This idempotency key was used for another message.');
  message.attrs.id = claim.id;
  if (claim.archived !== null) return { archived: claim.archived, isDuplicate: true };
  const outcome = yield* send(kernel, { ...attempt, predecessors, since: claim.at, isDoubted: !claim.isNew });
  if (outcome instanceof StanzaError) return outcome;
  yield* ask({ op: 'idempotency.complete', account, key, archived: outcome.archived });
  return outcome;
}

const send = (kernel: Kernel, attempt: Attempt): Task<Outcome> =>
  attempt.nick === undefined ? sendToUser(kernel, attempt) : sendToRoom(kernel, attempt);

function* sendToRoom(kernel: Kernel, attempt: Attempt): Task<Outcome> {
  const { message, from, to, nick, predecessors = 0 } = attempt;
  if (attempt.isDoubted) {
    // An attempt that has timed out may still wait at the room, which answers in order.
    const pong = yield* answerTo(kernel, { to, type: 'get', payload: new Element('ping', { xmlns: NS.ping }) });
    if (pong instanceof StanzaError) return refusalOfRoom(to, pong);
    const archived = yield* numberIn(kernel, { owner: to.bare }, attempt);
    if (archived > 0) return { archived, isDuplicate: true };
  }
  const payload = new Element('post', { xmlns: NS.roomsBackend, nick, author: from });
  if (attempt.isNickPrivate) payload.attrs['private-nick'] = 'true';
  if (predecessors > 0) payload.attrs['predecessors'] = String(predecessors);
  payload.cnode(message);
  const answer = yield* answerTo(kernel, { to, type: 'set', payload });
  if (answer instanceof StanzaError) return refusalOfRoom(to, answer);
  // The number is missing after a failure of the store, which may still have committed.
  const archived = Number(answer?.attrs['number'] ?? (yield* numberIn(kernel, { owner: to.bare }, attempt)));
  // The occupants have the message, but absent members get it only from the archive.
  return archived === 0 && answer?.name === 'archiving' ? notStored() : { archived, isDuplicate: false };
}

const refusalOfRoom = ({ bare }: Jid, error: StanzaError): StanzaError =>
  ['item-not-found', 'gone'].includes(error.condition)
    ? new StanzaError('item-not-found', `There is no room ${bare}.`)
    : error;

function* sendToUser(kernel: Kernel, attempt: Attempt): Task<Outcome> {
  const { message, from, to, since, isDoubted } = attempt;
  const [isOurs, received] = [isOfDomain(kernel, to), { owner: to.bare, with: from }];
  if (!canReach(kernel, to)) return new StanzaError('not-allowed', `This server doesn't speak with ${to.domain}.`);
  if (isOurs && !(yield* ask({ op: 'account.read', account: to.bare })).exists) return noAccount(to.bare);
  if (isOurs && !archivesAccounts(kernel.config)) return yield* sendUnarchived(kernel, attempt);
  const earlier = isDoubted && isOurs ? yield* numberIn(kernel, received, attempt) : 0;
  if (earlier > 0) return { archived: earlier, isDuplicate: true };
  // In a cluster the sender's archive has a message before the recipient's home gets it.
  const isUnderWay = isDoubted && (yield* numberIn(kernel, { owner: from, with: to.bare }, attempt)) > 0;
  yield* isUnderWay ? routeAgain(kernel, message, to, since) : (accept(kernel, message, to, { account: from }) ?? []);
  if (!isOurs) return { archived: 0, isDuplicate: false };
  const archived = yield* numberIn(kernel, received, attempt);
  return archived > 0 ? { archived, isDuplicate: false } : yield* refusalOfAccount(kernel, to.bare, from);
}

/** Without an archive, only the fate tells of a refusal. A message that has none in time waits for a client. */
function* sendUnarchived(kernel: Kernel, { message, from, to }: Attempt): Task<Outcome> {
  const { home } = kernel;
  const call = { type: 'message.send', address: to.bare, xml: serialize(message), timeoutMs: fateTimeoutMs } as const;
  const result = home?.isNeighbour(to)
    ? yield* home.askAt(to.bare, { type: 'call.run', call })
    : { value: yield* sendAndAwaitFate(kernel, message, fateTimeoutMs) };
  if ('condition' in result) return new StanzaError(result.condition, result.text);
  const isRefused = ['bounced', 'dropped'].includes((result.value as Fate | null)?.fate ?? '');
  return isRefused ? yield* refusalOfAccount(kernel, to.bare, from) : { archived: 0, isDuplicate: false };
}

/** Why an account has not taken a message. Its home may be another, whose bounce names no reason. */
function* refusalOfAccount({ config }: Kernel, account: BareJid, sender: BareJid): Task<StanzaError> {
  const { exists, offline, exempt = 0, guarded } = yield* ask({ op: 'account.read', account });
  if (!exists) return noAccount(account);
  if (offline - exempt >= config.offlineLimit)
    return new StanzaError('resource-constraint', `${offline} messages wait for ${account} already (offline.limit).`);
  if (guarded === true && (yield* hasBlocked(account, sender)))
    return new StanzaError('forbidden', `${account} has blocked the sender.`);
  return notStored();
}

/** Whether a privacy list of an account denies a sender's messages. Any list counts: a session may have it active. */
function* hasBlocked(account: BareJid, sender: BareJid): Task<boolean> {
  const privacy = readPrivacy(yield* ask({ op: 'privacy.read', account }));
  const peer = parseJid(sender);
  if (privacy === undefined || peer === undefined) return false;
  const { records } = yield* ask({ op: 'roster.read', account });
  const record = records.find(({ jid }) => jid === sender);
  const facts = record === undefined ? unknownContact : { subscription: subscriptionOf(record), groups: record.groups };
  return [...privacy.lists.values()].some((list) => denialBy(list, 'message', peer, facts) !== undefined);
}

/** The number under which an archive has the message; 0 if it has none. */
function* numberIn(kernel: Kernel, archive: Pick<ArchiveQuery, 'owner' | 'with'>, attempt: Attempt): Task<number> {
  if (kernel.config.archive === undefined) return 0;
  const { id = '' } = attempt.message.attrs;
  const [start, maxLength] = [Math.max(0, Math.min(attempt.since, kernel.at) - SKEW), pageLengthOf(kernel.config)];
  // A message that has just been sent is mostly the newest.
  for (let query: ArchiveQuery = { ...archive, start, isLast: true, limit: 1, maxLength }; ;) {
    const page = yield* ask({ op: 'archive.read', ...query });
    const [oldest] = page?.messages ?? [];
    if (page === null || oldest === undefined) return 0;
    for (const { xml, sender, id: number } of page.messages) {
      const attrs = xml.includes(id) ? parse(xml).attrs : {};
      if (attrs.id === id && (sender ?? attrs.from) === attempt.from) return number;
    }
    if (!page.more) return 0;
    query = { ...query, before: oldest.id, limit: kernel.sizes.searchPage };
  }
}
