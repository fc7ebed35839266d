/** T1.e on a running core: a session that lacks a stored message is being sent it, or a timer runs that will send it.
 *  It compares no times, since a machine that was suspended or a clock that was set would cause a false alarm. Not
 *  here: what becomes of the messages once they are read (messages.ts). @module */
import type { Effect } from '../core/effect.ts';
import type { AnyOrder, Input } from '../core/input.ts';
import type { Transition } from '../core/kernel/observer.ts';
import type { Core } from '../core/server.ts';
import type { StoreReply } from '../core/store/store.ts';
import { Newest } from '../judges/newest.ts';
import { bareOf } from '../judges/presence.ts';
import { MOST_MESSAGES, storedFor } from './message-memory.ts';
import type { Fault, Watch } from './monitor.ts';
import { sessionsOf } from './sessions.ts';
import type { Session, Sessions } from './sessions.ts';
import { isReader, isRoute } from './tags.ts';

export class StoredArrive implements Watch {
  premises = 0;
  readonly #sessions: Sessions;
  readonly #isOff: boolean;
  readonly #core: Pick<Core, 'standing'>;
  /** The sessions that are known to fetch stored messages, which are then pushed to nobody (XEP-0013 §2.2). */
  readonly #fetching = new Set<string>();
  /** The sessions whose readers wait. */
  readonly #waiting = new Set<string>();
  /** Those whose readers have begun in the running step. */
  readonly #begun: string[] = [];
  /** The accounts for which the store was asked how many messages it has, by request. */
  readonly #counting = new Map<number, string>();
  /** By account, its newest such request. A later read outdates it, since that takes what it has counted. */
  readonly #newestCount = new Map<string, number>();
  /** The accounts to judge when the core is at rest. */
  readonly #due = new Set<string>();
  /** By account, whether the store has got a message since it was last read. */
  #isUnread = new Newest<boolean>(MOST_MESSAGES);

  constructor(core: Pick<Core, 'standing' | 'offlineWait'>) {
    this.#sessions = sessionsOf(core);
    this.#core = core;
    this.#isOff = core.offlineWait === undefined;
  }

  moved(transition: Transition): void {
    this.#sessions.moved(transition);
    const { machine, of, from, to } = transition;
    if (machine === 'reader') return this.#noteReader(transition);
    if (from === to || machine !== 'presence') return;
    this.#review(bareOf(of));
  }

  #noteReader({ of, event, from, to }: Transition): void {
    if (event.type === 'session.bound') this.#begun.push(of);
    if (isReader(to, 'fetching')) this.#fetching.add(of);
    else this.#fetching.delete(of);
    if (isReader(to, 'waiting')) this.#waiting.add(of);
    else this.#waiting.delete(of);
    if (from !== to) this.#review(bareOf(of));
  }

  paused(): void {
    this.#isUnread = new Newest(MOST_MESSAGES);
    this.#counting.clear();
    this.#newestCount.clear();
    this.#due.clear();
    this.#begun.length = 0;
  }

  stepped(input: Input | AnyOrder, effects: readonly Effect[]): Fault | undefined {
    const sessions = this.#sessions;
    sessions.stepped(input, effects);
    const begun = this.#begun.splice(0);
    if (this.#isOff) return undefined;
    if (input.type === 'store.replied') this.#noteCount(input.request, input.reply);
    for (const jid of begun) this.#noteBegun(jid, effects);
    for (const effect of effects) if (effect.type === 'store') this.#noteRequest(effect);
    // After a failure the core reads the store again at a time of its own.
    if (input.type === 'store.failed') this.paused();
    for (const { account } of sessions.changed) this.#review(account);
    if (this.#due.size === 0 || !sessions.isAtRest) return undefined;
    const lacking = [...this.#due].flatMap((account) => this.#lackingOf(account));
    this.#due.clear();
    this.premises += lacking.length;
    const forgotten = lacking.find(({ jid }) => !this.#waiting.has(jid));
    if (forgotten === undefined) return undefined;
    this.#isUnread.set(forgotten.account, false);
    if (this.#findsFetching(forgotten.account)) return undefined;
    return { sentence: `stored messages wait for the presence of ${forgotten.jid}`, of: forgotten.jid };
  }

  #noteBegun(jid: string, effects: readonly Effect[]): void {
    if (!effects.some((each) => each.type === 'startTimer' && each.timer.startsWith('wait ')))
      this.#waiting.delete(jid);
    // A session that was saved, or has moved, brings the texts of its messages, so these need not be read.
    if (this.#sessions.named(jid) === undefined) this.#isUnread.set(bareOf(jid), false);
  }

  /** Looks for a session that has begun to fetch unseen, as at another home. This visits every session of the core. */
  #findsFetching(account: string): boolean {
    const found = this.#core
      .standing()
      .find(({ jid = '', states }) => isReader(states['reader'], 'fetching') && bareOf(jid) === account);
    if (found?.jid !== undefined && !isRoute(found.states['route'], 'closed')) this.#fetching.add(found.jid);
    return found !== undefined;
  }

  #review(account: string): void {
    if (this.#isUnread.get(account) === true) this.#due.add(account);
  }

  #lackingOf(account: string): readonly Session[] {
    if (this.#isUnread.get(account) !== true) return [];
    const sessions = this.#sessions.of(account);
    if (sessions.some(({ jid }) => this.#fetching.has(jid))) return [];
    return sessions.filter(({ optedInAt, isAwaited }) => optedInAt < Infinity && !isAwaited);
  }

  #noteRequest({ operation, request }: Extract<Effect, { type: 'store' }>): void {
    if (operation.op === 'inbox.read' || operation.op === 'account.remove') {
      this.#isUnread.set(operation.account, false);
      this.#newestCount.delete(operation.account);
    } else if (operation.op === 'account.read' && this.#sessions.of(operation.account).length === 0) {
      // While the account has sessions, the count includes the messages that are on their way to one.
      this.#counting.set(request, operation.account);
      this.#newestCount.set(operation.account, request);
    } else {
      for (const account of storedFor(operation)) {
        this.#isUnread.set(account, true);
        this.#due.add(account);
      }
    }
  }

  #noteCount(request: number, reply: StoreReply): void {
    const account = this.#counting.get(request);
    if (account === undefined) return;
    this.#counting.delete(request);
    if (this.#newestCount.get(account) !== request) return;
    this.#newestCount.delete(account);
    this.#isUnread.set(account, (reply as StoreReply<'account.read'>).offline > 0);
  }
}
