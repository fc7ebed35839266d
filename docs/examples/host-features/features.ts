/** Subscriptions, blocking and carbons, as options of `createStanzaHost`. @module */
import type { Element } from 'ltx';
import type { StanzaHostOptions } from 'waystate/accounts';
import { Blocking } from './blocking.ts';
import { Carbons } from './carbons.ts';
import type { Host } from './stanzas.ts';
import { Subscriptions } from './subscriptions.ts';

/** @param host gives the host that is made with these options */
export function featuresOf(host: () => Host, domain: string) {
  const subscriptions = new Subscriptions(host, domain);
  const blocking = new Blocking(host, (user) => subscriptions.rosterOf(user));
  const carbons = new Carbons(host);
  const options = {
    rosterOf: (user) => subscriptions.rosterOf(user),
    cachesRosters: true,
    handle: (stanza) => subscriptions.handle(stanza) || blocking.handle(stanza) || carbons.handle(stanza),
    admit(stanza, source) {
      const verdict = blocking.admit(stanza, source);
      if (verdict === true && source === 'client') carbons.sent(stanza);
      return verdict;
    },
    onFate: (event) => carbons.received(event),
    onEnded: ({ jid }) => [carbons.enabled, blocking.interested].forEach((sessions) => sessions.delete(jid)),
  } satisfies Partial<StanzaHostOptions<Element>>;
  return { options, subscriptions };
}
