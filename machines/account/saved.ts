/** An account's sessions and timers as JSON, and back. A release may add fields that can be missing; any other change
 *  takes a new `version`, and goes on reading the last. Not here: its log (saved-log.ts). @module */
import { loadResource, resolve, saveResource } from '../resource/saved.ts';
import { checked } from '../resource/step.ts';
import { stepDelivery } from '../sessions/delivery.ts';
import { stepLogin } from '../sessions/login.ts';
import type { AccountSession, AccountState } from './api.ts';
import { AccountRecord, SessionRecord } from './records.ts';
import type { SavedInbox } from './saved-log.ts';

export const VERSION = 2;

interface SavedSession extends AccountSession {
  readonly delivery: SessionRecord['delivery']['value'];
  /** Present while its login is under way. */
  readonly login?: { readonly value: SessionRecord['login']['value']; readonly roundTripMs: number };
  readonly written: number;
  readonly received: number;
  readonly read?: number;
}

export interface Saved extends Omit<AccountState, keyof SavedInbox>, SavedInbox {
  readonly sessions: readonly SavedSession[];
  readonly counts: { readonly lastRequest: number; readonly at: number };
}

export function save(account: AccountRecord, inbox: SavedInbox): AccountState {
  const { timers, settings, lastRequest, at } = account;
  return {
    version: VERSION,
    settings,
    sessions: [...account.sessions.values()].map(saveSession),
    timers: [...timers].map(([timer, delayMs]) => ({ timer, delayMs })),
    counts: { lastRequest, at },
    ...inbox,
  } satisfies Saved as AccountState;
}

function saveSession(session: SessionRecord): SavedSession {
  const { id, resourcepart, delivery, written, received, read, account, login, roundTripMs } = session;
  return {
    session: id,
    resource: resourcepart,
    state: saveResource(session, account.table),
    delivery: delivery.value,
    ...(session.isLoggingIn && { login: { value: login.value, roundTripMs } }),
    written,
    received,
    ...(read > received && { read }),
  };
}

/** @throws TypeError for what doesn't have the parts of a state, and for a state of a later format */
export function load(state: AccountState): AccountRecord {
  const { version, settings, sessions, messages, requests, timers, counts } = (state ?? {}) as Saved;
  if (version > VERSION) throw new TypeError(`This state has format ${version}, which needs a later Waystate.`);
  if (version !== VERSION || !settings || !counts || ![sessions, messages, requests, timers].every(Array.isArray))
    throw new TypeError('This is not the state of an account. Pass initialAccount(), or the `state` of a step.');
  const account = new AccountRecord(settings);
  [account.lastRequest, account.at] = [counts.lastRequest, counts.at];
  for (const { timer, delayMs } of timers) account.timers.set(timer, delayMs);
  for (const saved of sessions) loadSession(account, saved);
  return account;
}

function loadSession(account: AccountRecord, saved: SavedSession): void {
  const session = loadResource(new SessionRecord(account, saved.session, saved.resource), checked(saved.state));
  session.delivery = resolve(stepDelivery, { value: saved.delivery, context: {} });
  if (saved.login !== undefined) {
    session.login = resolve(stepLogin, { value: saved.login.value, context: {} });
    session.roundTripMs = saved.login.roundTripMs;
  }
  [session.written, session.received, session.read] = [saved.written, saved.received, saved.read ?? 0];
  account.sessions.set(session.id, session);
  if (session.isReachable) account.resources.set(session.resourcepart, session);
}
