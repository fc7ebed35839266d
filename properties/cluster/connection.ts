/** A connection between a client and a machine. Each direction keeps its order, and what is under way when it breaks is
 *  lost. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import type { Channel, Input, StreamId } from '../../src/core/input.ts';
import type { Machine } from './machine.ts';
import { DOMAIN } from './plan.ts';
import { Lane } from './simulation.ts';
import type { Simulation } from './simulation.ts';

const channel: Channel = {
  secure: true,
  startTls: false,
  tlsRequired: true,
  mechanisms: ['PLAIN'],
  channelBindings: [],
};
const header = { wellNamed: true, xmlns: 'jabber:client', to: DOMAIN, version: '1.0' };

interface Caller {
  readonly account: BareJid;
  readonly checkMs?: number;
  hear(element: Element): void;
  close(): void;
  lose(): void;
}

export class Connection {
  /** The data on its way to the client. */
  readonly incoming: Lane;
  readonly #outgoing: Lane;
  readonly #machine: Machine;
  readonly #stream: StreamId;
  #isBroken = false;
  #hasEnded = false;

  constructor(simulation: Simulation, machine: Machine, stream: StreamId, caller: Caller) {
    [this.incoming, this.#outgoing, this.#machine, this.#stream] = [
      new Lane(simulation),
      new Lane(simulation),
      machine,
      stream,
    ];
    const carry = (task: () => void): void => this.incoming.carry('socket', () => this.#isBroken || task());
    machine.sockets.set(stream, {
      account: caller.account,
      checkMs: caller.checkMs,
      write: (xml) => carry(() => machine.isDead || caller.hear(parse(xml))),
      close: () => carry(() => caller.close()),
      disconnect: () => carry(() => caller.lose()),
    });
    this.#send({ type: 'stream.opened', stream, channel });
    this.begin();
  }

  /** Sends the stream header. */
  begin(): void {
    this.#send({ type: 'stream.header', stream: this.#stream, header, entropy: this.#stream.padEnd(48, '-') });
  }

  write(xml: string): void {
    this.#send({ type: 'stream.element', stream: this.#stream, element: parse(xml) });
  }

  /** Sends the closing tag. */
  end(): void {
    this.#send({ type: 'stream.ended', stream: this.#stream });
    this.#hasEnded = true;
  }

  break(): void {
    this.#isBroken = true;
    this.#outgoing.carry(
      'socket',
      () =>
        this.#machine.sockets.has(this.#stream) && this.#machine.feed({ type: 'stream.lost', stream: this.#stream }),
    );
  }

  #send(input: Input): void {
    if (!this.#hasEnded) this.#outgoing.carry('socket', () => this.#isBroken || this.#machine.feed(input));
  }
}
