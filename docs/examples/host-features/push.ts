/** Push notifications (XEP-0357). A push service learns that a message waits, and neither its sender nor its text.
 *  @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import type { StanzaWake } from 'waystate/accounts';
import { answer, bare, errorOf, ownRequestIn } from './stanzas.ts';
import type { Host } from './stanzas.ts';

export const PUSH = 'urn:xmpp:push:0';

type Registration = Record<'service' | 'node' | 'resource' | 'form', string>;

export function pushOn(host: () => Host, database: DatabaseSync) {
  database.exec(
    'CREATE TABLE IF NOT EXISTS push (user, service, node, resource, form, PRIMARY KEY (user, service, node))',
  );
  const insert = database.prepare('REPLACE INTO push VALUES (?, ?, ?, ?, ?)');
  const remove = database.prepare('DELETE FROM push WHERE user = ? AND service = ? AND node = coalesce(?, node)');
  const select = database.prepare('SELECT service, node, resource, form FROM push WHERE user = ?');

  function handle(iq: Element): boolean {
    const request = ownRequestIn(iq, PUSH);
    if (iq.attrs.type !== 'set' || (request?.name !== 'enable' && request?.name !== 'disable')) return false;
    const [{ from = '' }, { jid, node }] = [iq.attrs, request.attrs];
    if (!jid) return answer(host(), iq, errorOf('modify', 'jid-malformed'));
    const [resource, form] = [from.slice(from.indexOf('/') + 1), request.getChild('x', 'jabber:x:data')];
    if (request.name === 'enable') insert.run(bare(from), jid, node ?? '', resource, String(form ?? ''));
    else remove.run(bare(from), jid, node ?? null);
    return answer(host(), iq);
  }

  function onWake({ user, wakes }: StanzaWake<Element>): void {
    for (const { service, node, resource, form } of select.all(user) as Registration[]) {
      if (!wakes(resource)) continue;
      const iq = new Element('iq', { type: 'set', id: crypto.randomUUID(), to: service });
      const pubsub = iq.c('pubsub', { xmlns: 'http://jabber.org/protocol/pubsub' });
      pubsub.c('publish', { node }).c('item').c('notification', { xmlns: PUSH });
      if (form) pubsub.c('publish-options').cnode(parse(form));
      host().deliver(iq);
    }
  }

  return { handle, onWake };
}
