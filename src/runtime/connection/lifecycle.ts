/** The transport machine of one connection, and what the connection reads of its state. Not here: the rules
 *  (machines/streams/transport.ts), timers (machine-runner.ts), what the effects do (connection.ts). @module */
import { stepTransport } from '../../../machines/streams/transport.ts';
import type { Clock } from '../clock.ts';
import { MachineRunner } from './machine-runner.ts';
import type { Governed as GovernedBy, OwnEffect } from './machine-runner.ts';

type TransportMachine = typeof stepTransport.machine;

export type TransportEffect = OwnEffect<TransportMachine>;

/** The connection for which the machine decides. */
export type Governed = GovernedBy<TransportMachine>;

export class Lifecycle extends MachineRunner<TransportMachine> {
  constructor(connection: Governed, clock: Clock) {
    super(stepTransport, connection, clock);
  }

  get isSending(): boolean {
    return this.snapshot.hasTag('sending');
  }

  get isDiscarding(): boolean {
    return this.snapshot.hasTag('discarding');
  }

  get awaitsClosingTag(): boolean {
    return !this.isSending && !this.isDiscarding && !this.isGone;
  }

  get isGone(): boolean {
    return this.snapshot.hasTag('gone');
  }

  get isListening(): boolean {
    return this.snapshot.context.isListening;
  }
}
