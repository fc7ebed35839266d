/** What a plugin or an embedding program adds to a server: extensions, a filter of messages, and an authenticator. Not
 *  here: how a filter waits (src/core/kernel/promised.ts). @module */
import type { Element } from 'ltx';
import type { MessageType } from '../../../machines/vocabulary.ts';
import type { AsyncExtension } from '../../core/kernel/async-extension.ts';
import type { StanzaVerdict } from '../../core/kernel/feature.ts';
import type { EnteringMessage } from '../../core/kernel/observer.ts';
import { messageTypeOf, ownChildren } from '../../core/stanzas/stanza.ts';
import type { Store } from '../../core/store/store.ts';
import type { Authenticator } from '../../runtime/authenticator.ts';
import { isDuration } from '../calls/duration.ts';

/** A message from a client, another server or a component.
 *  @public */
export interface Message {
  readonly id: string | undefined;
  readonly type: MessageType;
  /** The sender's bare address, such as `juliet@capulet.lit`. The server has checked it. */
  readonly from: string;
  /** The bare address of the recipient, or of the room. */
  readonly to: string;
  /** The text; undefined for a receipt, a chat state and the like. Of texts in several languages, a listener gets
   *  the first, and a filter all, with a line break between them. */
  readonly body: string | undefined;
  /** The whole stanza, with the full addresses. */
  readonly stanza: Element;
  /** Set for a filter, where `from` has not sent the message herself: it has words that a room, a node or the server
   *  sends in her name, such as an invitation or the reason of a kick. */
  readonly isIndirect?: true;
}

/** Decides about a message before anybody gets it. It returns nothing to pass the message (with any changes to its
 *  `stanza`), a `StanzaError` to refuse it, `null` to drop it silently, or another `<message/>` to replace it. Later
 *  stanzas of the same sender wait, so their order stays. If it throws or is late, the message is refused.
 *  @public */
export type MessageFilter = (message: Message) => StanzaVerdict | void | Promise<StanzaVerdict | void>;

/** The exports of a plugin, which are also options of `createServer`.
 *  @internal */
export interface ExtensionOptions {
  readonly extensions?: readonly AsyncExtension[] | undefined;
  readonly filter?: MessageFilter | undefined;
  readonly filterTimeoutMs?: number | undefined;
  readonly authenticator?: AuthenticatorOption | undefined;
}

/** @internal */
export type AuthenticatorOption = Authenticator | ((store: Store) => Authenticator);

/** @internal */
export function isAuthenticator(value: unknown): boolean {
  const { mechanisms, begin } = Object(value) as Record<string, unknown>;
  return typeof mechanisms === 'function' && typeof begin === 'function';
}

type Check = readonly [isAllowed: (value: unknown) => boolean, allowed: string];

/** For each of them: its check, and what it allows in words.
 *  @internal */
export const extensionChecks: Readonly<Record<keyof ExtensionOptions, Check>> = {
  extensions: [
    (value) => Array.isArray(value) && value.every((each?: { name?: unknown }) => typeof each?.name === 'string'),
    'a list of extensions, each with a name',
  ],
  filter: [(value) => typeof value === 'function', 'a function'],
  filterTimeoutMs: [isDuration, 'an integer from 1 to 600000'],
  authenticator: [
    (value) => typeof value === 'function' || isAuthenticator(value),
    'an Authenticator, or a function that makes one of the store',
  ],
};

/** The extensions, and then the filter as one more.
 *  @param filterName what the log and the fates of messages call the filter
 *  @internal */
export function extensionsOf(options: ExtensionOptions, filterName: string): readonly AsyncExtension[] {
  const { extensions = [], filter, filterTimeoutMs } = options;
  return filter === undefined ? extensions : [...extensions, filterExtension(filterName, filter, filterTimeoutMs)];
}

/** @internal */
export function viewOf({ stanza, from, to }: EnteringMessage): Message {
  const body = ownChildren(stanza, 'body')[0]?.getText();
  return { id: stanza.attrs['id'], type: messageTypeOf(stanza), from: from.bare, to: to.bare, body, stanza };
}

/** The extension that asks a filter about each message. */
function filterExtension(name: string, filter: MessageFilter, timeoutMs: number | undefined): AsyncExtension {
  const ask = async (message: Message): Promise<StanzaVerdict | void> => filter(message);
  return {
    name,
    ...(timeoutMs !== undefined && { stanzaTimeoutMs: timeoutMs }),
    stanza(_host, { stanza, from, to, isIndirect }) {
      if (stanza.name !== 'message' || to === undefined) return undefined;
      // A client may show any of the bodies (RFC 6121 §5.2.3).
      const texts = ownChildren(stanza, 'body').map((body) => body.getText());
      const body = texts.length === 0 ? undefined : texts.join('\n');
      return ask({ ...viewOf({ stanza, from, to }), body, ...(isIndirect && { isIndirect }) });
    },
  };
}
