/** The transport machine of one connection, and what the connection reads of its state. Not here: the rules
 *  (machines/transport.ts), timers (machine-runner.ts), what the effects do (connection.ts). @module */
import { stepTransport } from '../../../machines/transport.ts';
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

  /** The innermost state. */
  get state(): 'open' | 'halfClosed' | 'closing' | 'closed' | 'leaving' | 'lingering' | 'gone' | 'lost' {
    const { value } = this.snapshot;
    return typeof value === 'string' ? value : value.ending;
  }

  get isSending(): boolean {
    const { state } = this;
    return state === 'open' || state === 'halfClosed';
  }

  get isDiscarding(): boolean {
    const { state } = this;
    return state === 'leaving' || state === 'lingering';
  }

  get isGone(): boolean {
    const { state } = this;
    return state === 'gone' || state === 'lost';
  }

  get isListening(): boolean {
    return this.snapshot.context.isListening;
  }
}
