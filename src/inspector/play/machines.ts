/** The exports that the page needs to play with machines, in one module. @module */
export { sheets } from '../data/sheets.ts';
export { playableOf } from './own.ts';
export { Play, playables } from './play.ts';
export type { Moment, Ordered, Playable, Sent, Taken } from './play.ts';
export { testOf } from './test-text.ts';
