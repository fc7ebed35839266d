/** How long archived messages and uploaded files are kept. @module */

/** The retention of what is never removed, in milliseconds. It is not `Infinity`, because a configuration is also
 *  written as JSON, in the header of a trace. */
export const forever = Number.MAX_SAFE_INTEGER;

/** A retention in milliseconds.
 *  @param days false for ever */
export const retentionMs = (days: number | false): number => (days === false ? forever : days * 86_400_000);
