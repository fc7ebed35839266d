/** The events of a server. A listener runs after the core's step, so it may call the server, and its failure hurts
 *  nobody. @module */
import { chatEventTypes, type ChatEvent, type ChatEventType } from '../core/application/chat-event.ts';
import type { Fate, Observer } from '../core/kernel/observer.ts';
import { pack, unpack } from '../core/xml/packed.ts';
import type { Log } from '../runtime/log.ts';
import { onNewAccount } from '../runtime/new-accounts.ts';
import { checkedEvent, hasClaim } from '../server/conversations/events.ts';
import type { ServerParts } from '../server/server-parts.ts';
import { viewOf, type Message } from '../server/plugins/extensions.ts';

/** The events, each with what its listeners get.
 *  @public */
export interface ServerEvents {
  /** A message of a client, another server or a component has passed the filter, and is archived, stored or on its
   *  way. Not for errors, for what is bounced or dropped at once, or for what the program sends. */
  readonly message: Message;
  /** What has become of a message, and why; also of each copy that a room sends. */
  readonly fate: Fate;
  /** An account has been removed, whoever has asked for it. */
  readonly accountRemoved: string;
}

/** For each event, the observer that reports it. */
const observers: { readonly [E in keyof ServerEvents]: ObserverOf<ServerEvents[E]> } = {
  message: (emit) => ({ onMessage: (message) => emit(viewOf({ ...message, stanza: copyOf(message.stanza) })) }),
  fate: (emit) => ({ onFate: emit }),
  accountRemoved: (emit, { hearsRemoval = () => true }) => ({
    onRemoval: ({ account, outcome }) => void (outcome === 'removed' && hearsRemoval(account) && emit(account)),
  }),
};

/** @internal */
export interface Listened extends Pick<ServerParts, 'store' | 'secret'> {
  readonly domain: string;
  /** Every process of a cluster is told of a removal, and without this each reports it. */
  readonly hearsRemoval?: (account: string) => boolean;
  readonly observe: (observer: Observer) => () => void;
  readonly log: Log;
}

/** `emit` also takes the promise of a value. */
type ObserverOf<Value = unknown> = (emit: (value: Value) => void, server: Listened) => Observer;

/** Each listener gets a copy, which it may change. Edits wait for the archive, one after the other. */
const chatObserver =
  (type: ChatEventType): ObserverOf =>
  (emit, { store, secret }) => {
    let lastEdit: Promise<unknown> = Promise.resolve();
    return {
      onEvent(event) {
        if (event.type !== type) return;
        const copy = JSON.parse(JSON.stringify(event)) as ChatEvent;
        if (!hasClaim(copy) || secret === undefined) return emit(copy);
        // If the store fails, the listener gets the claim as such.
        emit((lastEdit = lastEdit.then(() => checkedEvent({ store, secret }, copy)).catch(() => copy)));
      },
    };
  };

const observersByEvent: ReadonlyMap<string, ObserverOf> = new Map<string, ObserverOf>([
  ...Object.entries(observers),
  ['accountCreated', (emit) => ({ onCreation: ({ account }) => emit(account) })],
  ...chatEventTypes.map((type) => [type, chatObserver(type)] as const),
]);

const copyOf = (stanza: Message['stanza']): Message['stanza'] => unpack(structuredClone(pack(stanza)));

/** Adds a listener.
 *  @returns the function that removes it
 *  @internal */
export function listen(server: Listened, event: string, listener: (value: never) => unknown): () => void {
  const { observe, log, store, domain } = server;
  const observerOf = observersByEvent.get(event);
  if (observerOf === undefined)
    throw new TypeError(`there is no event '${event}'; these are: ${[...observersByEvent.keys()].join(', ')}`);
  if (typeof listener !== 'function') throw new TypeError('a listener is a function');
  const failed = (error: unknown): void => log.error({ err: error, event }, 'a listener has failed');
  const emit = (value: unknown): void =>
    void Promise.resolve(value as never)
      .then(listener)
      .catch(failed);
  const unobserve = observe(observerOf(emit, server));
  if (event !== 'accountCreated') return unobserve;
  // Most accounts are created beside the core. A store may also have accounts of other domains.
  const unlisten = onNewAccount(store, (account) => void (account.endsWith(`@${domain}`) && emit(account)));
  return () => {
    unobserve();
    unlisten();
  };
}
