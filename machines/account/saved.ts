/** An account's records as JSON, and back. A release may add fields that can be missing; any other change takes a new
 *  `version`, and goes on reading the last. @module */
import { stepDelivery } from '../messages/delivery.ts';
import { stepInbox } from '../messages/inbox.ts';
import type { CursorState } from '../messages/offline/cursor.ts';
import type { MessageTraits } from '../messages/entry.ts';
import type { HeldMessage, Read, Removal, StoredCopy } from '../messages/host.ts';
import type { InboxCounts } from '../messages/account-inbox.ts';
import { formerStateOf } from '../messages/sessions/joining.ts';
import { stepLogin } from '../messages/login.ts';
import { stepReceiver } from '../messages/receiver.ts';
import { loadResource, plain, resolve, saveResource } from '../resource/saved.ts';
import type { AnyPlainState } from '../resource/saved.ts';
import { checked } from '../resource/step.ts';
import type { AccountSession, AccountState } from './api.ts';
import { AccountRecord, MessageEntry, SessionRecord } from './records.ts';
import type { AsideRequest, MessageCopy, Request } from './records.ts';
import { defaultWindow } from './settings.ts';

const VERSION = 1;

/** A copy, by the position of its message. */
interface SavedCopy {
  readonly position: number;
  readonly mark?: number;
  readonly isDelayed?: true;
}

interface SavedSession extends AccountSession {
  readonly delivery: AnyPlainState;
  readonly receiver?: SessionRecord['receiver']['value'];
  /** Present while its login is under way. */
  readonly login?: NonNullable<SessionRecord['early']> & { readonly value: SessionRecord['login']['value'] };
  readonly cursor: CursorState;
  readonly written: number;
  readonly received: number;
  readonly read?: number;
  readonly queue: readonly ({ readonly number: number } & (
    SavedCopy | { readonly stored: StoredCopy } | { readonly removal: Removal } | { readonly origin: number }
  ))[];
  /** The copies that wait for their turn. A saved state may have `precedesStored` in place of `heldAhead`. */
  readonly held: readonly (SavedCopy & { readonly precedesStored?: boolean | undefined })[];
}

interface SavedMessage {
  readonly message: unknown;
  readonly position: number;
  readonly resource?: string;
  readonly senders: readonly string[];
  readonly traits: MessageTraits;
  readonly state: AnyPlainState;
  readonly receivers: readonly string[];
  readonly isDelayed?: true;
  readonly isRedirected?: true;
  readonly fallbacks?: readonly string[];
  /** How it waits for a turn, if it does. */
  readonly waits?: 'queued' | 'repeated';
}

type SavedRequest = { readonly request: number } & (
  | { readonly type: 'store'; readonly position: number }
  | AsideRequest
  | { readonly type: 'load'; readonly session: string; readonly read: Read }
  | { readonly type: 'remove'; readonly session: string; readonly removal: Removal }
);

export interface Saved extends AccountState {
  readonly sessions: readonly SavedSession[];
  readonly messages: readonly SavedMessage[];
  readonly requests: readonly SavedRequest[];
  readonly counts: {
    readonly inbox: InboxCounts;
    readonly lastRequest: number;
    readonly at: number;
    readonly isOfferDue?: true;
    /** Where it is absent, the receivers of the messages give it. */
    readonly lastGiven?: AccountRecord['inbox']['lastGiven'];
  };
}

const saveCopy = ({ entry: { position }, mark, isDelayed }: MessageCopy): SavedCopy => ({
  position,
  ...(mark !== undefined && { mark }),
  ...(isDelayed && { isDelayed }),
});

export function save(account: AccountRecord): AccountState {
  const { inbox, timers, settings, lastRequest, at } = account;
  const requests = [...account.requests].map(([request, each]) => saveRequest(request, each));
  const [entries, waiting] = [inbox.entries(), inbox.waiting.all()];
  const waits = new Map(waiting.flatMap((held) => ('entry' in held ? [[held.entry, held.type] as const] : [])));
  // A message that one client has received is still written to the others that were chosen for it.
  const held = waiting.flatMap((each) => (each.type === 'stanza' ? (each.parcel as MessageCopy).entry : []));
  return {
    version: VERSION,
    settings,
    sessions: [...account.sessions.values()].map(saveSession),
    timers: [...timers].map(([timer, delayMs]) => ({ timer, delayMs })),
    requests,
    messages: [...new Set([...entries, ...held])].map((entry) => saveMessage(entry, waits.get(entry))),
    counts: {
      inbox: inbox.counts,
      lastRequest,
      at,
      ...(inbox.isOfferDue && { isOfferDue: true }),
      ...((inbox.lastGiven.length > 0 || entries.some(({ receivers }) => receivers.length > 0)) && {
        lastGiven: inbox.lastGiven,
      }),
    },
  } satisfies Saved as AccountState;
}

function saveRequest(request: number, each: Request): SavedRequest {
  if (each.type === 'store') return { request, type: each.type, position: each.entry.position };
  return each.type === 'aside' ? { request, ...each } : { request, ...each, session: each.session.id };
}

function saveSession(session: SessionRecord): SavedSession {
  const { id, resourcepart, delivery, cursor, written, received, queue, account, login, early } = session;
  // The receipt of a settled message matters only to a login that may requeue it.
  const isLoginUnderWay = [...account.resources.values()].some((each) => each.early !== undefined);
  return {
    session: id,
    resource: resourcepart,
    state: saveResource(session, account.table),
    delivery: plain(delivery),
    receiver: session.receiver.value,
    ...(early && { login: { value: login.value, ...early, messages: [...early.messages] } }),
    cursor: cursor.state,
    written,
    received,
    ...(session.read > received && { read: session.read }),
    queue: queue.flatMap((each): SavedSession['queue'] => {
      if (!('copy' in each)) return 'origin' in each && !isLoginUnderWay ? [] : [each];
      const { number, copy } = each;
      if (!copy.entry.isSettled) return [{ number, ...saveCopy(copy) }];
      return isLoginUnderWay ? [{ number, origin: copy.entry.position }] : [];
    }),
    held: account.inbox.waiting.stanzasFor(session).map(({ parcel }) => saveCopy(parcel as MessageCopy)),
  };
}

function saveMessage(entry: MessageEntry, waits: HeldMessage['type'] | undefined): SavedMessage {
  const { message, position, resourcepart: resource, senders, traits, state, receivers, isDelayed } = entry;
  return {
    message,
    position,
    ...(resource !== undefined && { resource }),
    senders,
    traits,
    state: plain(state),
    receivers,
    ...(isDelayed && { isDelayed }),
    ...(entry.isRedirected && { isRedirected: true }),
    ...(entry.fallbacks.length > 0 && { fallbacks: entry.fallbacks }),
    ...((waits === 'queued' || waits === 'repeated') && { waits }),
  };
}

/** Makes a copy whose receipt reaches its message. */
export type CopyMaker = (entry: MessageEntry, session: SessionRecord, isDelayed: boolean, mark?: number) => MessageCopy;

/** @throws TypeError for what doesn't have the parts of a state, and for a state of a later format */
export function load(state: AccountState, createCopy: CopyMaker): AccountRecord {
  const { version, settings, sessions, messages, requests, timers, counts } = (state ?? {}) as Saved;
  if (version > VERSION) throw new TypeError(`This state has format ${version}, which needs a later Waystate.`);
  if (version !== VERSION || !settings || !counts || ![sessions, messages, requests, timers].every(Array.isArray))
    throw new TypeError('This is not the state of an account. Pass initialAccount(), or the `state` of a step.');
  // A saved state may lack `window`. It gets the default, or a session would be sent a whole burst at once.
  const account = new AccountRecord(
    Object.hasOwn(settings, 'window') ? settings : { ...settings, window: defaultWindow(settings.queueLimit) },
  );
  const { inbox } = account;
  [inbox.counts, account.lastRequest, account.at] = [counts.inbox, counts.lastRequest, counts.at];
  for (const { timer, delayMs } of timers) account.timers.set(timer, delayMs);
  const entries = new Map(messages.map((saved) => [saved.position, loadMessage(account, saved)]));
  inbox.isOfferDue = counts.isOfferDue === true;
  if (counts.lastGiven !== undefined) inbox.lastGiven = counts.lastGiven;
  for (const saved of sessions) loadSession(account, saved, entries, createCopy);
  inbox.orphans = inbox.entries().flatMap((entry) => (entry.isPostponed ? [[entry, true] as const] : []));
  for (const { request, ...saved } of requests) {
    const refers = 'session' in saved ? { session: account.sessions.get(saved.session) } : {};
    const entry = 'position' in saved ? { entry: entries.get(saved.position) } : {};
    account.requests.set(request, { ...saved, ...refers, ...entry } as Request);
  }
  return account;
}

function loadMessage(account: AccountRecord, saved: SavedMessage): MessageEntry {
  const { message, position, resource, senders, traits, receivers, waits } = saved;
  const entry = new MessageEntry(account, position, message, { resourcepart: resource, senders, traits, receivers });
  entry.isDelayed = saved.isDelayed === true;
  entry.isRedirected = saved.isRedirected === true;
  entry.fallbacks = saved.fallbacks ?? [];
  entry.restore(resolve(stepInbox, saved.state), []);
  if (!entry.isSettled) account.inbox.add(entry);
  const place = { position, length: entry.size, senders, entry };
  if (waits === 'queued') account.inbox.hold({ type: waits, ...place, onTurn: undefined });
  else if (waits === 'repeated') account.inbox.hold({ type: waits, ...place });
  return entry;
}

function loadSession(
  account: AccountRecord,
  saved: SavedSession,
  entries: ReadonlyMap<number, MessageEntry>,
  createCopy: CopyMaker,
): void {
  const session = loadResource(new SessionRecord(account, saved.session, saved.resource), checked(saved.state));
  const loadCopy = ({ position, mark, isDelayed }: SavedCopy): MessageCopy => {
    const entry = entries.get(position) as MessageEntry;
    const copy = createCopy(entry, session, isDelayed === true, mark);
    if (!entry.isSettled) entry.restore(entry.state, [...entry.copies, copy]);
    return copy;
  };
  session.delivery = resolve(stepDelivery, saved.delivery);
  const receiver = saved.receiver ?? formerStateOf(saved.cursor.since, saved.cursor.takeovers > 0);
  session.receiver = resolve(stepReceiver, { value: receiver, context: {} });
  if (saved.login !== undefined) {
    const { value, ...early } = saved.login;
    session.login = resolve(stepLogin, { value, context: {} });
    session.early = { ...early, messages: [...early.messages] };
  }
  session.cursor.state = saved.cursor;
  [session.written, session.received, session.read] = [saved.written, saved.received, saved.read ?? 0];
  session.queue = saved.queue.map((each) =>
    'position' in each ? { number: each.number, copy: loadCopy(each) } : each,
  );
  for (const held of saved.held)
    account.inbox.hold({ type: 'stanza', position: held.position, length: 1, session, parcel: loadCopy(held) });
  for (const { position, precedesStored } of saved.held) {
    if (precedesStored !== true) break;
    session.cursor.heldAhead = position;
  }
  account.sessions.set(session.id, session);
  if (session.isReachable) account.resources.set(session.resourcepart, session);
}
