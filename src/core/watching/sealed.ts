/** What homes ask each other and leave in their notes has bodies, tokens and the secrets of sessions, in shapes that each release adds to. So nothing of it is
 *  shown but the fields that are named here, whether or not bodies are wanted. @module */

/** What stands for a secret. */
export const REDACTED = 'redacted';

const harmless: ReadonlySet<string> = new Set(['type', 'op', 'shard', 'errand', 'stream', 'to', 'account', 'owner']);

/** Whether something is an errand that arrives, a note, or what a home asks of its node. */
export const isSealed = (value: object): boolean =>
  ('type' in value && value.type === 'errand.arrived') || ('owner' in value && 'key' in value && 'text' in value) || ('op' in value && /^(home|note)\./.test(String(value.op)));

/** Its kind, and whom it is about. */
export function sealed(value: object): object {
  return Object.fromEntries((Object.entries(value) as [string, unknown][]).map(([name, field]) => {
    if (typeof field === 'object' && field !== null) return [name, name === 'errand' ? sealed(field) : REDACTED];
    return [name, harmless.has(name) || field === undefined ? field : REDACTED];
  }));
}
