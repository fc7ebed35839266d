/** What may happen next to two servers, which of it goes wrong, and how a person reads it. Not here: when it may happen
 *  (world.ts). @module */
import type { StreamId } from '../../../src/core/input.ts';
import { lineOf } from '../schedules/programme.ts';
import { lineOfStore } from '../schedules/slow-store.ts';
import type { StoreMove } from '../schedules/slow-store.ts';
import type { FederatedProgramme } from './programme.ts';

/** A turn, and the server whose step it is; without one it concerns both. */
export type FederatedMove = { readonly site?: string } & (
  | StoreMove
  | { readonly turn: 'client'; readonly client: number; readonly deed: number }
  /** A server reads from a line. */
  | { readonly turn: 'read'; readonly line: string }
  | { readonly turn: 'connect' | 'refuse'; readonly stream: StreamId }
  | { readonly turn: 'cut'; readonly line: string }
  | { readonly turn: 'expire'; readonly timer: string }
  /** The model of the rooms answers one stanza, or none any more. */
  | { readonly turn: 'room' | 'silence' }
  | { readonly turn: 'stop' }
);

const mishaps: readonly FederatedMove['turn'][] = ['refuse', 'cut', 'expire', 'silence', 'stop'];
/** Whether something goes wrong by a move. */
export const isMishap = ({ turn }: FederatedMove): boolean => mishaps.includes(turn);

/** Each server has steps of its own, and neither sees what the other does before it reads it. What goes wrong may do so
 *  only while something else is to happen, wherever that is, so it commutes with nothing. */
export const commutes = (a: FederatedMove, b: FederatedMove): boolean =>
  a.site !== b.site && !isMishap(a) && !isMishap(b);

/** A move as a person reads it. */
export function lineOfMove({ clients }: FederatedProgramme, move: FederatedMove): string {
  switch (move.turn) {
    case 'client': {
      const client = clients[move.client];
      const deed = client?.does[move.deed];
      return client === undefined || deed === undefined ? '' : lineOf(client, deed);
    }
    case 'read':
      return `${move.site} reads from the line ${move.line}`;
    case 'connect':
      return `${move.site} is connected: ${move.stream}`;
    case 'refuse':
      return `${move.site} can't connect: ${move.stream}`;
    case 'cut':
      return `the line ${move.line} breaks`;
    case 'expire':
      return `${move.site}: the time is over: ${move.timer}`;
    case 'room':
      return 'the rooms answer';
    case 'silence':
      return 'the rooms fall silent';
    case 'stop':
      return `${move.site} stops`;
    default:
      return `${move.site}: ${lineOfStore(move)}`;
  }
}
