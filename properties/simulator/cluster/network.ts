/** The simulated network. It carries frames between machines, and is trusted with nothing: it loses, doubles, delays
 *  and reorders them. @module */
import { Lane } from './simulation.ts';
import type { Simulation } from './simulation.ts';

/** A member, as the network knows it. */
interface Listener {
  readonly machine: string;
  receive(from: string, frame: string): void;
}

export class Network {
  /** The members, by the names of their incarnations. */
  readonly listeners = new Map<string, Listener>();
  readonly #simulation: Simulation;
  readonly #ways = new Map<string, { readonly lane: Lane; lostUntil: number }>();

  constructor(simulation: Simulation) {
    this.#simulation = simulation;
  }

  send(from: string, to: string, frame: string): void {
    const simulation = this.#simulation;
    const way = this.#way(this.listeners.get(from)?.machine, this.listeners.get(to)?.machine);
    const arrive = (): void => void (simulation.now >= way.lostUntil && this.listeners.get(to)?.receive(from, frame));
    for (let copies = simulation.copies(); copies > 0; copies -= 1)
      simulation.after(simulation.delayOf('frame'), () => way.lane.pass(arrive));
  }

  lose(from: string, to: string, ms: number): void {
    const way = this.#way(from, to);
    way.lostUntil = Math.max(way.lostUntil, this.#simulation.now + ms);
  }

  delay(from: string, to: string, ms: number): void {
    this.#way(from, to).lane.hold(ms);
  }

  #way(from = '', to = ''): { readonly lane: Lane; lostUntil: number } {
    return this.#ways.getOrInsertComputed(`${from} ${to}`, () => ({ lane: new Lane(this.#simulation), lostUntil: 0 }));
  }
}
