/** What may happen next in a world, which of it goes wrong, and how a person reads it. Not here: when it may happen
 *  (world.ts). @module */
import type { StreamId } from '../../../src/core/input.ts';
import { lineOf } from './programme.ts';
import type { Programme } from './programme.ts';
import { lineOfStore } from './slow-store.ts';
import type { StoreMove } from './slow-store.ts';

/** A turn, and the server whose step it is; without one it concerns both. */
export type Move = { readonly site?: string } & (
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

const mishaps: readonly Move['turn'][] = ['refuse', 'cut', 'expire', 'silence', 'stop'];
/** Whether something goes wrong by a move. */
export const isMishap = ({ turn }: Move): boolean => mishaps.includes(turn);

/** Each server has steps of its own, and neither sees what the other does before it reads it. What goes wrong may do so
 *  only while something else is to happen, wherever that is, so it commutes with nothing. */
export const commutes = (a: Move, b: Move): boolean => a.site !== b.site && !isMishap(a) && !isMishap(b);

/** A move as a person reads it. */
export function lineOfMove({ clients }: Programme, move: Move): string {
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
