/** A store whose every answer is a choice of when. It answers the requests of one account in the order in
 *  which they were made, and those of different accounts in any order: no more than a store promises
 *  (src/core/store/store.ts). A request that is to wait until a stream's output has left the process (`after`)
 *  is made only then. Not here: what a request does (random/world/contents.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Effect } from '../../../src/core/effect.ts';
import type { Input, StreamId } from '../../../src/core/input.ts';
import { accountsOf, contentsOf } from '../../random/world/contents.ts';
import type { Contents } from '../../random/world/contents.ts';
import { hasNetwork } from './programme.ts';
import type { Programme } from './programme.ts';

type Asked = Extract<Effect, { type: 'store' }>;

/** A turn of the store: the request is made, answered, or failed. */
export interface StoreMove {
  readonly turn: 'sent' | 'answer' | 'fail';
  /** The request, by what it asks for and how often that was asked before: the same in two runs that
   *  differ in something else. */
  readonly request: string;
}

/** What may become of the output of a stream: it has left the process, or never will. */
export type Leaving = readonly ('sent' | 'fail')[];

interface Waiting {
  readonly name: string;
  readonly accounts: readonly string[];
  readonly asked: Asked;
  /** Whether it still waits for output to leave. */
  isBehind: boolean;
  readonly hasOwnTime: boolean;
}

/** Each request with a time of its own multiplies the schedules. No client waits for a save without texts, and no judge
 *  reads when a user was last seen, what she has missed, or which accounts were removed. */
function isUnrelated(request: Asked['operation'], programme: Programme): boolean {
  if (request.op === programme.mayFail) return false;
  if (request.op === 'inbox.load') return programme.loadsSlowly !== true;
  if (request.op === 'inbox.save') return request.texts.length === 0 || hasNetwork(programme);
  return /^(document|missed|item)\./.test(request.op);
}

/** The requests that wait, and the store itself. */
export class SlowStore {
  readonly contents: Contents;
  readonly #programme: Programme;
  readonly #leaving: (stream: StreamId) => Leaving;
  readonly #times = new Map<string, number>();
  #waiting: Waiting[] = [];
  #hasRefused = false;
  onCommit?: (request: Asked['operation'], reply: unknown) => void;
  onRefusal?: (request: Asked['operation']) => void;

  constructor(accounts: readonly BareJid[], programme: Programme, leaving: (stream: StreamId) => Leaving) {
    this.contents = contentsOf(accounts);
    this.#programme = programme;
    this.#leaving = leaving;
  }

  /** Takes a request of the core.
   *  @param followsStored stored messages have just been sent; a live one leaves the process at once */
  ask(asked: Asked, followsStored: boolean): void {
    const { operation, after } = asked;
    const hasOwnTime = after === undefined ? !isUnrelated(operation, this.#programme) : followsStored;
    const accounts = accountsOf(operation);
    const what = `${operation.op} of ${accounts.join(' and ')}`;
    const time = (this.#times.get(what) ?? 0) + 1;
    this.#times.set(what, time);
    this.#waiting.push({ name: `${what}, ${time}`, accounts, asked, isBehind: after !== undefined, hasOwnTime });
  }

  /** What may happen next, in a fixed order. */
  moves(): StoreMove[] {
    const moves: StoreMove[] = [];
    const served = new Set<string>();
    for (const { name, accounts, asked, isBehind } of this.#waiting) {
      if (isBehind) moves.push(...this.#leaving(asked.after ?? '').map((turn) => ({ turn, request: name })));
      else {
        const isNext = !accounts.some((account) => served.has(account));
        for (const account of accounts) served.add(account);
        if (isNext) moves.push({ turn: 'answer', request: name });
        if (isNext && asked.operation.op === this.#programme.mayFail && !this.#hasRefused)
          moves.push({ turn: 'fail', request: name });
      }
    }
    return moves;
  }

  /** Makes a move.
   *  @returns what the core is told; undefined when it is told nothing, or the move is not possible */
  make({ turn, request }: StoreMove): Input | undefined {
    const waiting = this.#waiting.find(({ name }) => name === request);
    if (waiting === undefined || !this.moves().some((move) => move.turn === turn && move.request === request)) return undefined;
    this.#waiting = this.#waiting.filter((other) => other !== waiting);
    const { asked } = waiting;
    if (turn === 'sent') {
      this.#waiting.push({ ...waiting, isBehind: false });
      return undefined;
    }
    if (turn === 'answer') {
      const reply = this.contents.perform(asked.operation);
      this.onCommit?.(asked.operation, reply);
      return { type: 'store.replied', request: asked.request, reply };
    }
    this.#hasRefused ||= !waiting.isBehind;
    if (!waiting.isBehind) this.onRefusal?.(asked.operation);
    return { type: 'store.failed', request: asked.request };
  }

  /** Answers what no programme is about, in its order and at no time of its own.
   *  @returns what the core is told; undefined when there is no such request */
  answerInPassing(): Input | undefined {
    const isInPassing = ({ request }: StoreMove): boolean =>
      this.#waiting.some(({ name, hasOwnTime }) => name === request && !hasOwnTime);
    for (let move; (move = this.moves().find(isInPassing)) !== undefined;) {
      const answer = this.make(move);
      if (answer !== undefined) return answer;
    }
    return undefined;
  }
}

/** A turn of the store as a person reads it. */
export function lineOfStore({ turn, request }: StoreMove): string {
  if (turn === 'sent') return `what was sent has left the process: ${request}`;
  return turn === 'fail' ? `the store fails: ${request}` : `the store answers: ${request}`;
}
