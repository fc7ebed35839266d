/** The gate checks the messages that a room, a node or the server sends at a user's request and with her text, such as
 *  invitations. They must not reach anybody whom she could not write to herself. So they are subject to the rule for
 *  anonymous users and to the filters, including the limit on strangers, and they name her, so that the recipient's
 *  blocks apply (../privacy/author.ts). docs/reference/access.md lists the stanzas. Spec: XEP-0175 §3, XEP-0191 §3.3,
 *  THEOREMS T18. Not here: texts that are checked in the request itself (requested-words.ts). @module */
import { Element } from 'ltx';
import { withSource, type Source } from '../kernel/authority.ts';
import { isRemote, isSibling } from '../kernel/destination.ts';
import type { EnteringStanza } from '../kernel/feature.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { FateReason } from '../kernel/reason.ts';
import type { StanzaError } from '../stanzas/error.ts';
import { parseJid, type Jid } from '../stanzas/jid.ts';
import { restrictionIn, type Restriction } from '../stanzas/restriction.ts';
import type { Task } from '../store/task.ts';
import { askFilters } from './filters.ts';

/** The user in whose name a message is sent. */
export interface Author extends Restriction {
  readonly from: Jid;
  readonly source: Source | undefined;
}

/** Why a message doesn't pass. */
export interface Withheld {
  readonly reason: FateReason;
  /** What a filter has answered. */
  readonly error?: StanzaError | undefined;
  /** A filter has dropped the message, so its author is not to be told. */
  readonly isSilent: boolean;
}

/** @param payload the element of her stanza that asks for the message */
export const authorOf = (from: Jid, source: Source | undefined, payload: Element | undefined): Author => ({
  from,
  source,
  ...restrictionIn(payload),
});

/** Decides about one message. The filters see it as the author's own, and may change it.
 *  @param message with the `from` under which it goes out
 *  @param marks for the filters, if the message only stands for a request
 *  @returns the message to send, or why there is none */
export function* passGate(
  kernel: Kernel,
  message: Element,
  { from, source, isAnonymous, withheldFrom }: Author,
  to: Jid,
  marks: Pick<EnteringStanza, 'isRequest'> = {},
): Task<Element | Withheld> {
  const { domain } = to;
  if (source === 'program') return message;
  if (isAnonymous && isRemote(kernel, to) && !isSibling(kernel.config.federation, domain))
    return { reason: { code: 'server-denied', domain, isAnonymous }, isSilent: false };
  if (withheldFrom.has(to.bare)) return { reason: { code: 'extension', name: from.domain }, isSilent: false };
  const { from: sender = '' } = message.attrs;
  Object.assign(withSource(message, source).attrs, { from: from.full ?? from.bare, to: to.full ?? to.bare });
  const resource =
    source === 'session' ? kernel.accounts.get(from.bare)?.resources.get(from.resource ?? '') : undefined;
  const asSent = (stanza: Element): Element => {
    stanza.attrs.from = sender;
    return withSource(stanza, undefined);
  };
  let outcome: Element | Withheld = message;
  const entering = { stanza: message, from, to, resource, source, isIndirect: true, ...marks } as const;
  try {
    yield* (
      askFilters(kernel, entering, {
        pass: (passed) => void (outcome = asSent(passed)),
        stop: ({ reason, error }) => void (outcome = { reason, error, isSilent: error === undefined }),
      }) ?? []
    );
  } finally {
    asSent(message);
  }
  return outcome;
}

/** The gate for a message with one child. It gives the child to send, if any, and tells nobody of a refusal. */
export const gateFor = (kernel: Kernel, author: Author) =>
  function* (content: Element, to: string): Task<Element | undefined> {
    const [message, recipient] = [new Element('message'), parseJid(to)];
    message.cnode(content);
    const passed = recipient && (yield* passGate(kernel, message, author, recipient));
    return passed === undefined || 'reason' in passed ? undefined : passed.getChild(content.name);
  };
