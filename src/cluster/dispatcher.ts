/** What the parts of a node share: the effects of the step at hand, requests and timers, the links to other nodes, and the parcels that wait to be opened. It
 *  decides nothing. @module */
import type { Effect } from '../core/effect.ts';
import type { Input } from '../core/input.ts';
import type { Link } from './link.ts';
import type { Address, Envelope, NodeContext } from './envelope.ts';

type Answer = Extract<Input, { request: number }>;

export class Dispatcher implements NodeContext {
  name = '';
  at = 0;
  effects: Effect[] = [];
  readonly homes = new Map<number, Address>();
  /** To each other node that lives. */
  readonly links = new Map<string, Link>();
  /** What this node has sent to itself. */
  readonly own: Envelope[] = [];
  readonly #timers = new Map<string, () => void>();
  readonly #requests = new Map<number, (input: Answer) => void>();
  #lastRequest = 0;

  /** How many have no answer yet. */
  get requests(): number {
    return this.#requests.size;
  }

  send(node: string, envelope: Envelope): void {
    if (node === this.name) this.own.push(envelope);
    else this.links.get(node)?.send(envelope);
  }

  sendToAll(envelope: Envelope): void {
    for (const node of [this.name, ...this.links.keys()]) this.send(node, envelope);
  }

  isCongested(node: string): boolean {
    return this.links.get(node)?.isCongested === true;
  }

  perform(effect: Effect): void {
    this.effects.push(effect);
  }

  request(effect: Extract<Effect, { request: number }>, answered: (input: Answer) => void): void {
    const request = (this.#lastRequest += 1);
    this.#requests.set(request, answered);
    this.perform({ ...effect, request });
  }

  settle(input: Answer): void {
    const answered = this.#requests.get(input.request);
    this.#requests.delete(input.request);
    answered?.(input);
  }

  hasTimer(timer: string): boolean {
    return this.#timers.has(timer);
  }

  startTimer(timer: string, delayMs: number, fired: () => void): void {
    this.#timers.set(timer, fired);
    this.perform({ type: 'startTimer', timer, delayMs });
  }

  cancelTimer(timer: string): void {
    if (this.#timers.delete(timer)) this.perform({ type: 'cancelTimer', timer });
  }

  fire(timer: string): void {
    const fired = this.#timers.get(timer);
    this.#timers.delete(timer);
    fired?.();
  }
}
