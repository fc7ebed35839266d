/** What the queues of a session need to know of a stanza. It is read from the element once and goes along with the
 *  text, in which a user's words could pass for markup. Spec: XEP-0203, XEP-0352 §5; decision 0045. @module */
import type { Element } from 'ltx';
import { isChatState as hasOnlyChatState } from '../../../machines/stanzas/deferred.ts';
import { NS } from '../xml/namespaces.ts';

export interface StanzaKind {
  readonly name: 'message' | 'presence' | 'iq';
  /** Where a message comes from. All but a `live` one repeat a message that has had its own fate. */
  readonly source: 'live' | 'store' | 'carbon' | 'archive';
  /** A message of type `groupchat` or `headline`: it goes to no other session. */
  readonly isBroadcast: boolean;
  /** A message with only a chat state, which a newer one may replace. */
  readonly isChatState: boolean;
  /** A message that says that it is not new. */
  readonly isDelayed: boolean;
}

const plain = { name: 'message', source: 'live', isBroadcast: false, isChatState: false, isDelayed: false } as const;
const broadcast: StanzaKind = { ...plain, isBroadcast: true };

/** The kinds of the stanzas that the server makes without an element, or whose content doesn't matter. */
export const kinds = {
  presence: { ...plain, name: 'presence' },
  iq: { ...plain, name: 'iq' },
  /** An iq result or error for a request of the client. */
  answer: { ...plain, name: 'iq' },
  message: plain,
  stored: { ...plain, source: 'store', isDelayed: true },
  carbon: { ...plain, source: 'carbon' },
  result: { ...plain, source: 'archive' },
} as const satisfies Record<string, StanzaKind>;

/** The reason in the delay stamp of a stored message (XEP-0160 §2). */
export const OFFLINE_STORAGE = 'Offline Storage';

/** The kind of a stanza that is being routed. */
export function kindOf(stanza: Element): StanzaKind {
  const {
    name,
    attrs: { type },
    children,
  } = stanza;
  if (name === 'iq') return type === 'result' || type === 'error' ? kinds.answer : kinds.iq;
  if (name !== 'message') return kinds.presence;
  let hasState = false;
  let isDelayed = false;
  for (const child of children) {
    if (typeof child === 'string') continue;
    hasState ||= child.attrs.xmlns === NS.chatStates;
    isDelayed ||= child.attrs.xmlns === NS.delay;
  }
  const isBroadcast = type === 'groupchat' || type === 'headline';
  const isChatState = hasState && hasOnlyChatState(stanza);
  if (isChatState || isDelayed) return { name, source: 'live', isBroadcast, isChatState, isDelayed };
  return isBroadcast ? broadcast : plain;
}

/** The kind of a stanza that a former core has written for a session of an account. */
export function restoredKindOf(stanza: Element, account: string): StanzaKind {
  const children = stanza.name === 'message' ? stanza.getChildElements() : [];
  const wrapper = stanza.attrs.from === account ? children[0] : undefined;
  if (wrapper?.getChild('forwarded', NS.forward) !== undefined)
    return wrapper.attrs.xmlns === NS.archive ? kinds.result : kinds.carbon;
  const last = children.at(-1);
  const isOwnStamp = last?.attrs.xmlns === NS.delay && account.endsWith(`@${last.attrs.from}`);
  return isOwnStamp && last.getText() === OFFLINE_STORAGE ? kinds.stored : kindOf(stanza);
}
