/** Which messages stay in order with each other. Spec: RFC 6120 §10.1. @module */

/** The keys under which a message stays in order. Usually that is its sender. A groupchat message also has its room,
 *  since all occupants must read one order (XEP-0045 §7.4). Errors have a separate key, so that they don't wait behind
 *  a message for another client's full socket. */
export function sendersOf({ from = '', type }: { readonly from?: string; readonly type?: string }): readonly string[] {
  if (type === 'error') return [`error ${from}`];
  return type === 'groupchat' && from.includes('/') ? [from, from.slice(0, from.indexOf('/'))] : [from];
}
