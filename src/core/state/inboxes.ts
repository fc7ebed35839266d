/** What the inboxes of a core share. Data. Not here: who does the work (machines/messages/turns.ts). @module */
import { Schedule } from '../../../machines/messages/host.ts';
import type { StreamId } from '../input.ts';
import type { Resource } from './resources.ts';

export class Inboxes extends Schedule {
  /** The resource that each connection has bound, until `stream.lost`. A connection outlives its stream and its route
   *  while it writes. */
  readonly sockets = new Map<StreamId, Resource>();
  /** How many messages the store was asked to keep for users who are away. */
  kept = 0;
}
