/** Redacts shard requests and notes. They contain bodies, tokens and session secrets, in many shapes,
 *  so only the fields listed here are shown, whether or not bodies are wanted. @module */

/** The placeholder for a secret. */
export const REDACTED = 'redacted';

const harmless: ReadonlySet<string> = new Set(['type', 'op', 'shard', 'errand', 'stream', 'to', 'account', 'owner']);

/** Whether something is an errand that arrives, a note, an event for the store, or what a home asks of its node. */
export const isSealed = (value: object): boolean =>
  ('type' in value && value.type === 'errand.arrived')
  || ('owner' in value && 'key' in value && 'text' in value)
  || ('op' in value && /^(home|note|event)\./.test(String(value.op)));

/** A copy that keeps only the kind of a value and the addresses that it concerns. */
export function sealed(value: object): object {
  return Object.fromEntries(
    (Object.entries(value) as [string, unknown][]).map(([name, field]) => {
      if (typeof field === 'object' && field !== null) return [name, name === 'errand' ? sealed(field) : REDACTED];
      return [name, harmless.has(name) || field === undefined ? field : REDACTED];
    }),
  );
}
