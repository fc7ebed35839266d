/** Rosters, blocking, an archive and push, as options of `createStanzaHost`. Their tables have no limits. @module */
import { DatabaseSync } from 'node:sqlite';
import { Element } from 'ltx';
import type { StanzaHostOptions } from 'waystate/accounts';
import { MAM, archiveOn } from './archive.ts';
import { BLOCKING, blockingOn } from './blocking.ts';
import { PUSH, pushOn } from './push.ts';
import { rostersOn } from './rosters.ts';
import { answer, ownRequestIn } from './stanzas.ts';
import type { Host } from './stanzas.ts';
import { subscriptionsOn } from './subscriptions.ts';

const DISCO = 'http://jabber.org/protocol/disco#info';

/** @param host gives the host that is made with these options */
export function featuresOf(host: () => Host, domain: string, database = new DatabaseSync(':memory:')) {
  const rosters = rostersOn(host, database, (user, jid): void => subscriptions.cancel(user, jid));
  const subscriptions = subscriptionsOn(host, domain, rosters);
  const blocking = blockingOn(host, database, rosters.rosterOf);
  const [archive, push] = [archiveOn(host, database), pushOn(host, database)];

  /** Clients use only what the server and their account announce (XEP-0030). */
  function discover(iq: Element): boolean {
    const isServer = iq.attrs.to === domain;
    const query = isServer ? iq.getChild('query', DISCO) : ownRequestIn(iq, DISCO);
    if (!iq.is('iq') || iq.attrs.type !== 'get' || query === undefined || query.attrs['node']) return false;
    const info = new Element('query', { xmlns: DISCO });
    info.c('identity', isServer ? { category: 'server', type: 'im' } : { category: 'account', type: 'registered' });
    const features = isServer ? [BLOCKING, 'urn:xmpp:carbons:2'] : [MAM, 'urn:xmpp:sid:0', PUSH];
    for (const name of [DISCO, ...features]) info.c('feature', { var: name });
    return answer(host(), iq, info);
  }

  const handlers = [subscriptions.handle, rosters.handle, blocking.handle, archive.handle, push.handle, discover];
  const options = {
    rosterOf: rosters.rosterOf,
    cachesRosters: true,
    handle: (stanza, source) => handlers.some((handle) => handle(stanza, source)),
    admit: blocking.admit,
    archive: archive.add,
    onWake: push.onWake,
    onFate: archive.onFate,
    onEnded: blocking.onEnded,
  } satisfies Partial<StanzaHostOptions<Element>>;
  return { options, subscriptions };
}
