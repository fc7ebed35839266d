/** What one life sends and hears: the frames of its member, echoes, and nudges, which say that the roll has changed. The first character of a text tells which;
 *  one that this release does not know is skipped. @module */
import type { Member } from '../cluster/cluster.ts';
import type { Carrier } from './carrier.ts';
import type { NodeOptions } from './options.ts';
import { Seal } from './seal.ts';
import { seldom } from './seldom.ts';

const marks = { frame: 'f', call: '?', echo: '!', nudge: 'n' } as const;
/** The most characters that wait for their sender to be met. */
const earlyLength = 4 * 2 ** 20;

/** @internal */
export interface Listener {
  echoed(from: string, askedAt: number): void;
  nudged(): void;
}

/** @internal */
export class Post {
  readonly #carrier: Carrier;
  readonly #seal: Seal;
  readonly #listener: Listener;
  #member: Member | undefined;
  #met: readonly string[] = [];
  /** A standby that takes over may have them in its roll again. */
  readonly #dead = new Set<string>();
  /** A new member may write before this one has read of it. */
  #early: { readonly from: string; readonly frame: string; readonly at: number }[] = [];
  #earlyLength = 0;
  #isDeaf = false;

  constructor(self: string, carrier: Carrier, { secret, log }: NodeOptions, listener: Listener) {
    this.#carrier = carrier;
    this.#seal = new Seal(secret, self);
    this.#listener = listener;
    const warn = seldom(log, 'a frame from NATS was dropped: it is damaged, forged, or not for this node');
    carrier.listen(self, (data) => {
      const opened = this.#seal.open(data);
      if (opened === undefined) warn();
      else if (!this.#isDeaf && !this.#dead.has(opened.from)) this.#hear(opened.from, opened.text.charAt(0), opened.text.slice(1));
    });
  }

  send(to: string, kind: keyof typeof marks, text = ''): void {
    this.#carrier.send(to, this.#seal.close(to, marks[kind] + text));
  }

  /** Tells the member who is there, and then what they have sent already.
   *  @param askedAt when the roll was asked for: who has written before, and is not in it, is dead */
  introduce(member: Member, members: readonly string[], askedAt: number): void {
    const [before, early] = [this.#met, this.#early];
    for (const name of before) if (!members.includes(name)) this.#dead.add(name);
    [this.#member, this.#met, this.#early, this.#earlyLength] = [member, members.filter((name) => !this.#dead.has(name)), [], 0];
    if (this.#met.join() !== before.join()) member.meet(this.#met);
    for (const { from, frame, at } of early) if (at >= askedAt || this.#met.includes(from)) this.#deliver(from, frame, at);
  }

  stopHearing(): void {
    this.#isDeaf = true;
  }

  #hear(from: string, mark: string, text: string): void {
    if (mark === marks.frame) this.#deliver(from, text, performance.now());
    else if (mark === marks.call) this.send(from, 'echo', text);
    else if (mark === marks.echo) this.#listener.echoed(from, Number(text));
    else if (mark === marks.nudge) this.#listener.nudged();
  }

  #deliver(from: string, frame: string, at: number): void {
    if (this.#met.includes(from)) return this.#member?.receive(from, frame);
    this.#earlyLength += frame.length + 256;
    if (this.#earlyLength <= earlyLength) this.#early.push({ from, frame, at });
    this.#listener.nudged();
  }
}
