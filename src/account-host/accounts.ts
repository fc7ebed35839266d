/** The loop that a server on `stepAccount` needs: the order of events, timers, the store, saving and the restart. Not
 *  here: one user (user.ts). @module */
import { initialAccount } from '../../machines/account/step.ts';
import { checkEvent } from '../../machines/account/validation.ts';
import { StepQueue } from '../../machines/engine/queue.ts';
import { embedderTable } from '../../machines/resource/rules.ts';
import { saveResource } from '../../machines/resource/saved.ts';
import { report, systemClock } from '../hub/platform.ts';
import type { Accounts, AccountsEvent, AccountsOptions, AccountsRecord } from './api.ts';
import { keyOf, savedIn, textOf } from './journal.ts';
import type { Acceptance } from './journal.ts';
import { isPromise } from './store-queue.ts';
import { User } from './user.ts';
import type { Shared, Tracked } from './user.ts';

const methods = ['append', 'load', 'delete', 'setAside', 'save', 'restore'] as const;

/** Runs the accounts of your XMPP server. You give it a store and a way to write, and tell it what clients and rooms
 *  do. A message that it has called safe survives a crash, after which it may come twice. One process uses a store at a
 *  time.
 *  @typeParam Message your messages, as JSON can hold them
 *  @throws TypeError if `perform` or a method of the store is missing
 *  @throws RangeError for settings that `initialAccount` refuses
 *  @example
 *  const nothing = () => [];
 *  const written: string[] = [];
 *  const accounts = createAccounts<string>({
 *    // This store is always empty and full. docs/examples/xmpp-server.ts has one in SQLite.
 *    store: {
 *      append: (_user, messages) => messages.map(() => false),
 *      load: nothing, delete: nothing, setAside: nothing, save: nothing, restore: nothing,
 *    },
 *    perform: (_user, effect) => effect.type === 'write' && written.push(effect.message),
 *  });
 *  await accounts.start();
 *  accounts.send('juliet', { type: 'resource.bound', session: 's1', resource: 'balcony' });
 *  accounts.send('juliet', { type: 'message.accepted', message: 'Are you there?', from: 'romeo@mantua.test' });
 *  written; // ['Are you there?']
 *  await accounts.close(); */
export function createAccounts<Message, Cause = undefined>(
  options: AccountsOptions<Message, Cause>,
): Accounts<Message, Cause> {
  if (typeof options?.perform !== 'function') throw new TypeError('createAccounts needs the function `perform`.');
  const missing = methods.filter((name) => typeof options.store?.[name] !== 'function');
  if (missing.length > 0) throw new TypeError(`The \`store\` of createAccounts lacks ${missing.join(', ')}.`);
  const host = new Host(options);
  return {
    start: () => host.start(),
    send: (user, event, { cause, onSafe } = {}) => host.send(user, event, cause, onSafe),
    sessionsOf: (user) =>
      [...(host.users.get(user)?.account.sessions.values() ?? [])].map((each) => {
        return { session: each.id, resource: each.resourcepart, state: saveResource(each, embedderTable) };
      }),
    close: () => host.close(),
  };
}

class Host implements Shared {
  readonly options: Shared['options'];
  readonly clock: Shared['clock'];
  readonly initial: Shared['initial'];
  readonly events = new StepQueue();
  readonly users = new Map<string, User>();
  retainReturned: Shared['retainReturned'];
  #phase: 'new' | 'starting' | 'running' | 'closed' = 'new';
  #lastNumber = 0;
  readonly #closers: (() => void)[] = [];

  constructor(options: Shared['options']) {
    const { queueLimit = 10_000, window = Math.min(100, queueLimit), storeRanges = true } = options.settings ?? {};
    this.options = options;
    this.clock = options.clock ?? systemClock;
    this.initial = initialAccount({ ...options.settings, queueLimit, window, storeRanges });
  }

  get isClosed(): boolean {
    return this.#phase === 'closed';
  }

  report(error: unknown): void {
    report(error, this.options.onError);
  }

  async start(): Promise<void> {
    if (this.#phase !== 'new') throw new Error('These accounts have been started or closed already.');
    this.#phase = 'starting';
    try {
      const records = this.options.store.restore();
      const all = [...(isPromise(records) ? await records : records)];
      if (!this.isClosed) this.#restore(all);
    } finally {
      if (this.#phase === 'starting') this.#phase = 'new';
    }
  }

  /** It is all one step, so that no new event overtakes a restored message. */
  #restore(records: readonly AccountsRecord[]): void {
    const messages = records.flatMap((record) => this.#read(record)).sort((one, other) => one.number - other.number);
    this.#phase = 'running';
    const event = { type: 'server.restarted' } as const;
    this.events.run(this, event, () => {
      for (const user of this.users.values()) user.advance(event);
      for (const { user, number, event: accepted } of messages) user.advance(tracking(accepted, number));
    });
  }

  /** Restores a session, or gives a message. A record that can't be read stays in the store, and stops no other. */
  #read(record: AccountsRecord): { user: User; number: number; event: Acceptance }[] {
    const user = this.#userOf(record.user);
    this.#lastNumber = Math.max(this.#lastNumber, Number(/^message (\d+)$/.exec(record.key)?.[1] ?? 0));
    try {
      const saved = savedIn(record);
      user.journal.keys.add(record.key);
      if ('event' in saved) return (checkEvent(saved.event, embedderTable), [{ user, ...saved }]);
      user.restore(saved);
    } catch (cause) {
      // What JSON.parse throws quotes the text, which may be somebody's message.
      const why = cause instanceof SyntaxError ? 'It is not JSON.' : (cause as Error).message;
      this.report(new Error(`The record '${record.key}' of ${record.user} can't be read. ${why}`));
    }
    return [];
  }

  send(name: string, given: AccountsEvent<unknown>, cause: unknown, onSafe?: () => void): boolean | undefined {
    if (this.#phase !== 'running')
      throw new Error(this.isClosed ? 'These accounts are closed.' : 'Await start() before the first send().');
    if (typeof name !== 'string') throw new TypeError('The user is a string, such as her bare JID.');
    checkEvent(given, embedderTable);
    if (/^(store|timer|server)\./.test(given.type))
      throw new TypeError(`The accounts send '${given.type}' themselves.`);
    const event = given.type === 'message.accepted' ? this.#accept(given, onSafe) : given;
    const isQueued = this.events.account !== undefined;
    return this.events.run(this, event, () => {
      try {
        const isMeant = this.#userOf(name).advance(event, cause);
        if (event === given) onSafe?.();
        return isMeant;
      } catch (error) {
        if (!isQueued) throw error;
        return void this.report(error);
      }
    });
  }

  #accept(given: Acceptance, onSafe: (() => void) | undefined): Acceptance {
    const event = this.retainReturned === undefined ? given : { isReturned: true, ...given };
    const number = (this.#lastNumber += 1);
    const text = textOf({ number, event });
    const release = this.retainReturned?.();
    return tracking(event, number, text, () => (release?.(), onSafe?.()));
  }

  track(event: Acceptance): Tracked {
    const number = (this.#lastNumber += 1);
    return tracking(event, number, textOf({ number, event })).message as Tracked;
  }

  #userOf(name: string): User {
    const user = this.users.get(name) ?? new User(this, name);
    this.users.set(name, user);
    return user;
  }

  rested(user: User): void {
    const isDone = this.isClosed || (user.isIdle && user.returning === 0);
    if (isDone && this.users.get(user.name) === user) this.users.delete(user.name);
    if (this.users.size === 0) for (const done of this.#closers.splice(0)) done();
  }

  close(): Promise<void> {
    this.#phase = 'closed';
    for (const user of this.users.values()) {
      for (const timer of user.timers.values()) this.clock.clearTimeout(timer);
      if (user.queue.isEmpty) this.users.delete(user.name);
    }
    return new Promise((done) => (this.users.size === 0 ? done() : this.#closers.push(done)));
  }
}

function tracking(event: Acceptance, number: number, text?: string, onSafe?: () => void): Acceptance {
  const message: Tracked = { message: event.message, key: keyOf({ number }), text, users: 1, onSafe };
  return { ...event, message };
}
