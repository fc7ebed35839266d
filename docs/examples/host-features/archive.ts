/** An archive for each user (XEP-0313), with the filters `with`, `start` and `end`, and with paging (XEP-0059). It
 *  keeps messages for ever. @module */
import type { DatabaseSync } from 'node:sqlite';
import { Element, parse } from 'ltx';
import type { StanzaArchiveEntry, StanzaFate } from 'waystate/accounts';
import { answer, bare, errorOf, ownRequestIn } from './stanzas.ts';
import type { Host } from './stanzas.ts';

export const MAM = 'urn:xmpp:mam:2';
const RSM = 'http://jabber.org/protocol/rsm';

export function archiveOn(host: () => Host, database: DatabaseSync) {
  database.exec(`
    CREATE TABLE IF NOT EXISTS archive (number INTEGER PRIMARY KEY, user, id UNIQUE, peer, contact, at, xml);
    CREATE INDEX IF NOT EXISTS archive_of_user ON archive (user, number)`);
  const insert = database.prepare('INSERT INTO archive (user, id, peer, contact, at, xml) VALUES (?, ?, ?, ?, ?, ?)');
  const remove = database.prepare('DELETE FROM archive WHERE user = ? AND id = ?');
  const find = database.prepare('SELECT number FROM archive WHERE user = ? AND id = ?');
  const [selectFirst, selectLast] = ['ASC', 'DESC'].map((order) =>
    database.prepare(`
      SELECT id, at, xml FROM archive WHERE user = :user AND number > :after AND number < :before
      AND at BETWEEN :start AND :end AND :peer IN ('', peer, contact) ORDER BY number ${order} LIMIT :max + 1`),
  );

  function add({ user, peer, stanza }: StanzaArchiveEntry<Element>): string {
    const id = crypto.randomUUID();
    insert.run(user, id, peer, bare(peer), Date.now(), String(stanza));
    return id;
  }

  /** A message goes back after all if its recipient has too many stored ones. */
  function onFate({ fate, user, stanza }: StanzaFate<Element>): void {
    if (fate === 'returned') remove.run(user, stanza.getChild('stanza-id')?.attrs.id ?? '');
  }

  function handle(iq: Element): boolean {
    const query = ownRequestIn(iq, MAM);
    if (query?.name !== 'query' || iq.attrs.type !== 'set') return false;
    const [user, set, fields] = [
      bare(iq.attrs.from),
      query.getChild('set', RSM),
      query.getChild('x')?.getChildren('field'),
    ];
    const field = (name: string) => fields?.find(({ attrs }) => attrs['var'] === name)?.getChildText('value') ?? '';
    const numberOf = (id: string | null | undefined, usual: number) => (id ? find.get(user, id)?.['number'] : usual);
    const [after, before] = [numberOf(set?.getChildText('after'), 0), numberOf(set?.getChildText('before'), Infinity)];
    const [start, end] = [Date.parse(field('start') || '1970'), Date.parse(field('end') || '9999')];
    const max = Math.min(Number(set?.getChildText('max') ?? 50), 250);
    if (after === undefined || before === undefined) return answer(host(), iq, errorOf('cancel', 'item-not-found'));
    if (Number.isNaN(start + end) || !Number.isInteger(max) || max < 0)
      return answer(host(), iq, errorOf('modify', 'bad-request'));
    const isLast = set?.getChild('before') !== undefined;
    const rows = (isLast ? selectLast : selectFirst)!.all({
      user,
      after,
      before,
      start,
      end,
      max,
      peer: field('with'),
    });
    const page = isLast ? rows.slice(0, max).reverse() : rows.slice(0, max);
    for (const { id, at, xml } of page) {
      const message = new Element('message', { from: user, to: iq.attrs.from });
      const result = message.c('result', { xmlns: MAM, queryid: query.attrs['queryid'], id: String(id) });
      const forwarded = result.c('forwarded', { xmlns: 'urn:xmpp:forward:0' });
      forwarded.c('delay', { xmlns: 'urn:xmpp:delay', stamp: new Date(Number(at)).toISOString() });
      forwarded.cnode(parse(String(xml)));
      host().sendToSession(message);
    }
    const complete = rows.length <= max ? 'true' : undefined;
    const ends = new Element('fin', { xmlns: MAM, complete }).c('set', { xmlns: RSM });
    if (page.length > 0)
      ends
        .c('first')
        .t(String(page[0]?.['id']))
        .up()
        .c('last')
        .t(String(page.at(-1)?.['id']));
    return answer(host(), iq, ends.root());
  }

  return { add, onFate, handle };
}
