/** Envelopes: the messages between nodes, and between the parts of one node. Between two nodes envelopes arrive once
 *  and in order (link.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Effect } from '../../core/effect.ts';
import type { ShardRequest, AuthenticatedStream } from '../../core/kernel/shard-request.ts';
import type { AnyOrder, Input, StreamId } from '../../core/input.ts';
import type { Packed } from '../../core/xml/packed.ts';
import type { Removal } from '../../core/kernel/observer.ts';

/** The address of one home: no other has had this shard in this epoch. */
export interface Address {
  readonly node: string;
  readonly shard: number;
  readonly epoch: number;
}

export type StreamInput = Extract<Input | AnyOrder, { stream: StreamId }>;
export type StreamEffect = Extract<Effect, { stream: StreamId }>;

/** From the edge to a home. A stream has the id that its edge gave it. */
export type FromEdge =
  | { readonly type: 'newcomer'; readonly stream: StreamId; readonly newcomer: AuthenticatedStream }
  /** With `stream.lost`, `received` says how many message stanzas the edge had got for the stream. */
  | { readonly type: 'input'; readonly stream: StreamId; readonly input: StreamInput; readonly received?: number }
  /** A message stanza that reached the edge after the stream was lost. */
  | { readonly type: 'returned'; readonly stream: StreamId; readonly xml: string }
  /** Stanzas that never left the socket of a client whose home has died or moved, for the account's present home. */
  | {
      readonly type: 'orphaned';
      readonly stream: StreamId;
      readonly account: BareJid;
      readonly stanzas: readonly string[];
    }
  /** The input `stream.element`, where it leaves the process. */
  | { readonly type: 'element'; readonly stream: StreamId; readonly element: Packed }
  | { readonly type: 'evict'; readonly stream: StreamId }
  | { readonly type: 'flushed'; readonly stream: StreamId; readonly request: number };

/** From one home to another. `from` is the asker's shard and epoch. */
export type FromHome =
  | {
      readonly type: 'errand';
      readonly id: number;
      readonly from: readonly [number, number];
      readonly errand: ShardRequest;
    }
  /** The sender is about to move, and waits for nothing but answers. */
  | { readonly type: 'moving'; readonly from: readonly [number, number] }
  /** The sender has written its handoff state: it has not carried out its unanswered requests, and never will. */
  | { readonly type: 'moved'; readonly from: readonly [number, number] }
  /** Without `reply` the request has failed. */
  | { readonly type: 'answer'; readonly id: number; readonly reply?: unknown };

/** Whether an effect sends a message stanza, which must not be lost between a home and a socket that has died. */
export const sendsMessage = (effect: ToEdge): effect is Extract<Effect, { type: 'send' }> =>
  effect.type === 'send' && effect.xml.startsWith('<message');

/** From a home to the edge. */
export type ToEdge =
  | { readonly type: 'admitted'; readonly stream: StreamId }
  /** A flush, to be answered once all that was sent before has left the process. */
  | { readonly type: 'flush'; readonly stream: StreamId; readonly request: number }
  | StreamEffect;

/** An admin query or its answer (admin-queries.ts). */
export type AdminQuery =
  | { readonly id: number; readonly question: string; readonly given: unknown }
  | { readonly id: number; readonly answer?: unknown };

export type Envelope =
  /** A message for the receiver's home of this shard, in this epoch and no other. */
  | readonly ['home', shard: number, epoch: number, FromEdge | FromHome]
  /** A message from the sender's home of this shard. */
  | readonly ['edge', shard: number, epoch: number, ToEdge]
  /** The sender has this home from now on. */
  | readonly ['taken', shard: number, epoch: number]
  | readonly ['inquiry', AdminQuery]
  | readonly ['barred', account: BareJid, outcome?: Removal['outcome'] | null];

/** A node as its parts see it. */
export interface NodeContext {
  readonly name: string;
  /** The time of the step at hand, in milliseconds since the epoch. */
  readonly at: number;
  /** The latest home of each shard that this node has heard of. */
  readonly homes: ReadonlyMap<number, Address>;
  /** Sends an envelope, to this node too; one for a node that is dead goes nowhere. */
  send(node: string, envelope: Envelope): void;
  sendToAll(envelope: Envelope): void;
  /** Whether so much waits for a node that no more is to be read for it. */
  isCongested(node: string): boolean;
  perform(effect: Effect): void;
  /** Performs an effect that has an answer, under a number of the node's own. */
  request(
    effect: Extract<Effect, { request: number }>,
    answered: (input: Extract<Input, { request: number }>) => void,
  ): void;
  startTimer(timer: string, delayMs: number, fired: () => void): void;
  cancelTimer(timer: string): void;
}
