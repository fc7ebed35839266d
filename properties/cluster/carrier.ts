/** Carries frames between machines, and is trusted with nothing: it loses, doubles, delays and reorders them. @module */
import { Lane } from './stage.ts';
import type { Stage } from './stage.ts';

/** A member, as the carrier knows it. */
interface Listener {
  readonly machine: string;
  receive(from: string, frame: string): void;
}

export class Carrier {
  /** By the names of lives. */
  readonly listeners = new Map<string, Listener>();
  readonly #stage: Stage;
  readonly #ways = new Map<string, { readonly lane: Lane; lostUntil: number }>();

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  send(from: string, to: string, frame: string): void {
    const stage = this.#stage;
    const way = this.#way(this.listeners.get(from)?.machine, this.listeners.get(to)?.machine);
    const arrive = (): void => void (stage.now >= way.lostUntil && this.listeners.get(to)?.receive(from, frame));
    for (let copies = stage.copies(); copies > 0; copies -= 1) stage.after(stage.delayOf('frame'), () => way.lane.pass(arrive));
  }

  lose(from: string, to: string, ms: number): void {
    const way = this.#way(from, to);
    way.lostUntil = Math.max(way.lostUntil, this.#stage.now + ms);
  }

  delay(from: string, to: string, ms: number): void {
    this.#way(from, to).lane.hold(ms);
  }

  #way(from = '', to = ''): { readonly lane: Lane; lostUntil: number } {
    const way = this.#ways.get(`${from} ${to}`) ?? { lane: new Lane(this.#stage), lostUntil: 0 };
    this.#ways.set(`${from} ${to}`, way);
    return way;
  }
}
