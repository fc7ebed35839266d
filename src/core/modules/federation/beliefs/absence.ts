/** The last question of a check: whether a session of another domain is gone. Its server refuses every request for a
 *  session that it doesn't have, while a client supports pings or service discovery. Silence shows nothing, since a
 *  telephone may sleep. Spec: RFC 6121 §8.5.3.2.3, XEP-0199 §4.4, XEP-0030 §3.1. @module */
import { Element } from 'ltx';
import type { Kernel } from '../../../kernel/kernel.ts';
import { request } from '../../../routing/questions.ts';
import { conditionOf } from '../../../stanzas/error.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { NS } from '../../../xml/namespaces.ts';

/** What servers answer for a session that they don't have. */
const absent: ReadonlySet<string> = new Set(['service-unavailable', 'recipient-unavailable', 'item-not-found', 'gone']);

/** Calls `onGone` if both kinds of request are refused.
 *  @param from an address to which the session has sent presence: a server may refuse the requests of any other */
export function askWhetherGone(kernel: Kernel, from: string, to: Jid, onGone: () => void): void {
  const ask = (payload: Element, onRefused: () => void): void =>
    request(kernel, { from, to, type: 'get', payload }, (_, error) => {
      if (error !== undefined && absent.has(conditionOf(error))) onRefused();
    });
  ask(new Element('ping', { xmlns: NS.ping }), () => ask(new Element('query', { xmlns: NS.discoInfo }), onGone));
}
