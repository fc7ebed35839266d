/** The contract between the steps of an account and their host, which is the core or `stepAccount`. Not here: what its
 *  log asks of that host (../inbox/state.ts). @module */
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import type { StepQueue } from '../engine/queue.ts';
import type { Step, Stepper, TimerEvent } from '../engine/step.ts';
import type { Inbox } from '../inbox/state.ts';
import type { ResourceTimer } from '../resource/api.ts';
import type { Parcel, SocketQueue } from '../sessions/socket-queue.ts';
import type { SessionBase } from './session-base.ts';

/** One login of a user, from resource binding until its route has closed. */
export interface Session extends SessionBase<Parcel> {
  /** The session's name in traces. */
  readonly jid: string;
  readonly resourcepart: string;
  readonly account: Account;
  /** Its client has enabled carbons (XEP-0280). */
  readonly hasCarbons: boolean;
}

export interface Account {
  readonly jid: string;
  /** The sessions by resourcepart. Draining sessions are included, and closed ones are not. */
  readonly resources: Map<string, Session>;
  /** Present from the first login on. */
  readonly log: Inbox | undefined;
}

/** The delays of the login machine. */
export type LoginTimer = 'loginWait' | 'loginTimeout';

/** `formerTimeout` is how long the rooms' late answers to a closed route are awaited. */
export type TimerKind = ResourceTimer | 'formerTimeout' | LoginTimer;

/** Each call takes effect at once, and may settle a receipt before it returns. */
export interface Ports {
  /** Asks the client for an acknowledgement (XEP-0198). */
  requestAck(session: Session): void;
  /** Gives each stanza that a client has acknowledged its receipt. */
  acknowledge(session: Session, upTo: number): void;
  /** Answered by `timer.expired`. */
  startTimer(session: Session, timer: TimerKind): void;
  cancelTimer(session: Session, timer: TimerKind): void;
  /** A step has ended, and the log has written all that was due. */
  settled(account: Account): void;
  /** Removes from the host's own queues what the session's filter denies now. */
  screen?(session: Session): void;
  /** Gives a session its `socket` before the first write, if its transport confirms writes. */
  openSocket?(session: Session): SocketQueue | undefined;
  /** Takes back what a dead socket has not sent, as far as the log doesn't have it. */
  returnUnsent?(session: Session, parcels: readonly Parcel[]): void;
}

export interface Host {
  /** In milliseconds. */
  readonly at: number;
  readonly steps: StepQueue;
  readonly ports: Ports;
  /** Steps a machine, and reports the transition to the host's observers. */
  transit<M extends AnyStateMachine>(
    machine: string,
    of: string,
    step: Stepper<M>,
    state: SnapshotFrom<M>,
    event: EventFrom<M> | TimerEvent,
  ): Step<M>;
}
