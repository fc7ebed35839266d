/** How long archived messages and uploaded files are kept, and how fast they are removed. @module */

/** The retention of what is never removed, in milliseconds. It is not `Infinity`, because a configuration is also
 *  written as JSON, in the header of a trace. */
export const forever = Number.MAX_SAFE_INTEGER;

/** A retention in milliseconds.
 *  @param days false for ever */
export const retentionMs = (days: number | false): number => (days === false ? forever : days * 86_400_000);

/** For how many milliseconds messages are kept; 30 days unless the configuration says otherwise. */
export const retentionOf = ({ archive }: { readonly archive?: { readonly time?: number } }): number =>
  archive?.time ?? retentionMs(30);

/** The pause after a batch of removals, in milliseconds: users have the store for four fifths of the time. It has a
 *  bound, since a batch also seems long when the store was away or the clock has jumped.
 *  @param tookMs how long the batch has taken */
export const pauseAfter = (tookMs: number): number => Math.min(Math.max(0, Math.ceil(4 * tookMs)), 1_000);
