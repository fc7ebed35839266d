/** Dispatches for the parts of a node: it collects the effects of the present step, numbers requests and timers, and
 *  routes envelopes to the links or to this node itself. It decides nothing. @module */
import type { Effect } from '../../core/effect.ts';
import type { Input } from '../../core/input.ts';
import type { Link } from './link.ts';
import type { Address, Envelope, NodeContext } from './envelope.ts';

type Answer = Extract<Input, { request: number }>;

export class Dispatcher implements NodeContext {
  name = '';
  at = 0;
  effects: Effect[] = [];
  readonly homes = new Map<number, Address>();
  /** The link to each other live node. */
  readonly links = new Map<string, Link>();
  /** Envelopes that this node has sent to itself. */
  readonly own: Envelope[] = [];
  readonly #timers = new Map<string, () => void>();
  readonly #requests = new Map<number, (input: Answer) => void>();
  #lastRequest = 0;

  /** The number of unanswered requests to the driver. */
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
