/** The messages between one incarnation and its peers: frames, pings with their echoes, and notifications that the
 *  membership table has changed. The first character of a text gives its kind; an unknown kind is skipped. @module */
import type { Member } from '../node/cluster.ts';
import type { NatsTransport } from './nats-transport.ts';
import type { NodeOptions } from './options.ts';
import { FrameCipher } from './frame-cipher.ts';
import { rateLimitedWarning } from '../../runtime/rate-limited-log.ts';

const marks = { frame: 'f', ping: '?', echo: '!', change: 'n' } as const;
/** The limit, in characters, on frames from senders that are not yet known as members. */
const earlyLength = 4 * 2 ** 20;

/** @internal */
export interface Listener {
  echoed(from: string, askedAt: number): void;
  tableChanged(): void;
}

/** @internal */
export class PeerChannel {
  readonly #transport: NatsTransport;
  readonly #cipher: FrameCipher;
  readonly #listener: Listener;
  #member: Member | undefined;
  #members: readonly string[] = [];
  /** Members known to be dead. A standby database that takes over may list them again. */
  readonly #dead = new Set<string>();
  /** Frames from a new member, which may write before this node has read of it in the table. */
  #early: { readonly from: string; readonly frame: string; readonly at: number }[] = [];
  #earlyLength = 0;
  #isStopped = false;

  constructor(self: string, transport: NatsTransport, { secret, log }: NodeOptions, listener: Listener) {
    this.#transport = transport;
    this.#cipher = new FrameCipher(secret, self);
    this.#listener = listener;
    const warn = rateLimitedWarning(log, 'a frame from NATS was dropped: it is damaged, forged, or not for this node');
    transport.listen(self, (data) => {
      const opened = this.#cipher.decrypt(data);
      if (opened === undefined) warn();
      else if (!this.#isStopped && !this.#dead.has(opened.from))
        this.#receive(opened.from, opened.text.charAt(0), opened.text.slice(1));
    });
  }

  send(to: string, kind: keyof typeof marks, text = ''): void {
    this.#transport.send(to, this.#cipher.encrypt(to, marks[kind] + text));
  }

  /** Tells the member who the members are, and then delivers the frames that they have sent already.
   *  @param askedAt when the table was requested: a sender that wrote earlier and is not in the table is dead */
  setMembers(member: Member, members: readonly string[], askedAt: number): void {
    const [before, early] = [this.#members, this.#early];
    for (const name of before) if (!members.includes(name)) this.#dead.add(name);
    [this.#member, this.#members, this.#early, this.#earlyLength] = [
      member,
      members.filter((name) => !this.#dead.has(name)),
      [],
      0,
    ];
    if (this.#members.join() !== before.join()) member.setMembers(this.#members);
    for (const { from, frame, at } of early)
      if (at >= askedAt || this.#members.includes(from)) this.#deliver(from, frame, at);
  }

  stopReceiving(): void {
    this.#isStopped = true;
  }

  #receive(from: string, mark: string, text: string): void {
    if (mark === marks.frame) this.#deliver(from, text, performance.now());
    else if (mark === marks.ping) this.send(from, 'echo', text);
    else if (mark === marks.echo) this.#listener.echoed(from, Number(text));
    else if (mark === marks.change) this.#listener.tableChanged();
  }

  #deliver(from: string, frame: string, at: number): void {
    if (this.#members.includes(from)) return this.#member?.receive(from, frame);
    this.#earlyLength += frame.length + 256;
    if (this.#earlyLength <= earlyLength) this.#early.push({ from, frame, at });
    this.#listener.tableChanged();
  }
}
