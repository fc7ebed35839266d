/** The states of `stepAccount`, at a cost that doesn't grow with the account. A small account is saved at each step. A
 *  large one goes on in place, and its state has getters that save it when somebody reads them. An outdated state finds
 *  its values by replaying the events since the last saved one, so no step changes it. @module */
import { VERSION, plain, saveResource } from '../resource/saved.ts';
import type { AccountEvent, AccountSession, AccountState } from './api.ts';
import { AccountDraft } from './draft.ts';
import type { AccountRecord, SessionRecord } from './records.ts';
import { VERSION as ACCOUNT_VERSION } from './saved.ts';

/** Up to so many messages, requests and rooms, saving is as cheap as the getters. */
const SMALL = 16;

/** The events since a saved state, the newest first. */
interface Log {
  readonly base: AccountState;
  readonly event: AccountEvent;
  readonly earlier: Log | undefined;
  readonly length: number;
}

interface Version {
  readonly log: Log;
  /** The account, until a step takes it. */
  draft: AccountDraft | undefined;
  saved?: AccountState;
}

const versions = new WeakMap<AccountState, Version>();

function replay(log: Log): AccountDraft {
  const [draft, events] = [new AccountDraft(log.base), [] as AccountEvent[]];
  for (let each: Log | undefined = log; each !== undefined; each = each.earlier) events.push(each.event);
  for (const event of events.reverse()) draft.step(event);
  return draft;
}

/** The account of a state, for one step to change. */
export function checkOut(state: AccountState): AccountDraft {
  const version = versions.get(state);
  if (version === undefined) return new AccountDraft(state);
  const { draft = replay(version.log) } = version;
  version.draft = undefined;
  return draft;
}

/** The state after that step.
 *  @param event undefined if it was ignored */
export function commit(before: AccountState, draft: AccountDraft, event: AccountEvent | undefined): AccountState {
  const [former, { account }] = [versions.get(before), draft];
  if (former !== undefined && event === undefined) former.draft = draft;
  if (event === undefined) return before;
  const [size, length] = [sizeOf(account), (former?.log.length ?? 0) + 1];
  // A log that has outgrown the account ends here, which spreads the cost of saving over its events.
  if (size <= SMALL || length > 2 * size) return draft.toState();
  const log = { base: former?.log.base ?? before, event: copyOf(event), earlier: former?.log, length };
  const version: Version = { log, draft };
  const state = stateOf(account, savedOf(version));
  versions.set(state, version);
  return state;
}

const savedOf = (version: Version) => (): AccountState =>
  (version.saved ??= (version.draft ?? replay(version.log)).toState());

function sizeOf({ log, sessions }: AccountRecord): number {
  let size = log.entries.size;
  for (const { visits } of sessions.values()) size += visits?.size ?? 0;
  return size;
}

/** A host may use its event, or the rows of a page, again. */
function copyOf(event: AccountEvent): AccountEvent {
  if (event.type === 'ledger.loaded') return structuredClone(event);
  if (event.type === 'store.loaded') return { ...event, messages: event.messages.map((each) => ({ ...each })) };
  return { ...event };
}

function stateOf(account: AccountRecord, saved: () => AccountState): AccountState {
  const sessions = [...account.sessions.values()].map((session, index) =>
    sessionOf(session, () => saved().sessions[index] as AccountSession),
  );
  const known = { version: ACCOUNT_VERSION, settings: account.settings, sessions };
  return withGetters(known, ['timers', 'requests', 'messages', 'counts', 'log'], saved);
}

/** What hosts read after each step takes no getter. */
function sessionOf(record: SessionRecord, saved: () => AccountSession): AccountSession {
  const { id, resourcepart, session, presence, route, visits, account } = record;
  const lifecycles = { version: VERSION, session: plain(session), presence: plain(presence), route: plain(route) };
  const state =
    (visits?.size ?? 0) <= SMALL
      ? saveResource(record, account.table)
      : withGetters(lifecycles, ['visits', 'rooms'], () => saved().state);
  const login = record.isLoggingIn ? ['login'] : [];
  const read = record.read > record.received ? ['read'] : [];
  const rest = ['delivery', ...login, 'written', 'received', ...read];
  return withGetters({ session: id, resource: resourcepart, state }, rest, saved);
}

function withGetters<Whole extends object>(known: object, names: readonly string[], whole: () => Whole): Whole {
  for (const name of names)
    Object.defineProperty(known, name, { enumerable: true, configurable: true, get: () => Reflect.get(whole(), name) });
  return known as Whole;
}
