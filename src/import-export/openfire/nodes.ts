/** Reads the PEP nodes of Openfire's users, and the private XML that it keeps in them. @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { defaultPubsubLimits } from '../../core/config/services.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { addPrivate } from '../collect/documents.ts';
import { addItem, addNode, addNodeAffiliation, addSubscriber } from '../collect/nodes.ts';
import type { Row } from '../sql/tables.ts';
import { parseElement } from '../syntax/xml-text.ts';
import { timeOf } from './source.ts';
import type { Source } from './source.ts';

/** The options of a node, and the columns that have them in the same form. */
const optionColumns = {
  access_model: 'accessmodel',
  publish_model: 'publishermodel',
  title: 'name',
  description: 'description',
  type: 'payloadtype',
  deliver_payloads: 'deliverpayloads',
  notify_delete: 'notifydelete',
  notify_retract: 'notifyretract',
};

export function readNodes(source: Source): void {
  const { tally } = source.collector;
  for (const row of source.tables.rows('ofpubsubnode')) {
    const { serviceid = '', nodeid = '', leaf, parent } = row;
    // Each service has a root, whose subscribers are those of the user's presence.
    if (leaf === '0' && parent === undefined) continue;
    const account = source.accountAt(serviceid);
    if (account === undefined) tally.skip('other record', 'a node of a pubsub service', nodeid);
    else if (leaf === '0' || nodeid === '') tally.skip('PEP node', 'a collection', `${nodeid} of ${account}`);
    else readNode(source, account, row);
  }
}

function readNode(source: Source, account: BareJid, row: Row): void {
  const { collector, tables } = source;
  const { serviceid = '', nodeid: node = '', persistitems, maxitems } = row;
  const where = { serviceid, nodeid: node };
  // Openfire keeps the last item of a node that has no items otherwise.
  const most = persistitems === '0' ? 1 : Number(maxitems) > 0 ? Number(maxitems) : Infinity;
  const groups = [...tables.rows('ofpubsubnodegroups', where)].map(({ rostergroup = '' }) => rostergroup);
  addNode(collector, account, node, [
    ...Object.entries(optionColumns).map(([option, column]) => [option, row[column] ? [row[column]] : []] as const),
    ['max_items', [most > defaultPubsubLimits.items ? 'max' : String(most)]],
    ['roster_groups_allowed', groups],
  ]);
  // The core shows the bookmarks under this name, and has no such node.
  if (node !== NS.bookmarkStorage) readReaders(source, account, row);
  // Openfire deletes the items beyond the most only now and then, but shows them to nobody.
  let left = tables.count('ofpubsubitem', where);
  for (const item of tables.rows('ofpubsubitem', where, 'creationdate')) {
    const { id = '', jid: publisher, creationdate, payload: xml } = item;
    const place = `${node} of ${account}`;
    if ((left -= 1) >= most) {
      collector.tally.skip('PEP item', 'older than those that its node keeps', place);
      continue;
    }
    collector.tolerating('PEP item', place, () => {
      const payload = xml ? parseElement(xml) : undefined;
      if (payload !== undefined && isPrivate(row, id, payload)) addPrivate(collector, account, payload);
      addItem(collector, account, node, { id, publisher, at: timeOf(creationdate), payload });
    });
  }
}

function readReaders({ collector, tables }: Source, account: BareJid, row: Row): void {
  const { serviceid = '', nodeid = '', accessmodel } = row;
  const unlisted = new Set<string>();
  for (const { jid = '', affiliation = '' } of tables.rows('ofpubsubaffiliation', { serviceid, nodeid })) {
    addNodeAffiliation(collector, account, nodeid, jid, affiliation);
    // Such a row outlasts a subscription. Older versions count it as a place on the whitelist, and newer ones don't.
    if (affiliation !== 'none' || accessmodel !== 'whitelist') continue;
    unlisted.add(jid);
    collector.tally.skip('other record', 'a reader of a closed node who is no member', `${jid} at ${account}`);
  }
  for (const { jid = '', owner = jid, state } of tables.rows('ofpubsubsubscription', { serviceid, nodeid })) {
    if (state === 'subscribed' && !unlisted.has(owner)) addSubscriber(collector, account, nodeid, jid);
    else collector.tally.skip('other record', 'a subscription to a node that is not in force', `${jid} at ${account}`);
  }
}

/** Private XML is the item `current` of the node that has its namespace as the name. So is much that clients publish
 *  for others under the namespaces of XMPP's extensions. */
function isPrivate({ nodeid: node = '', accessmodel }: Row, id: string, payload: Element): boolean {
  const isPublished = accessmodel !== 'whitelist' && /^(?:urn:xmpp:|http:\/\/jabber\.org\/protocol\/)/.test(node);
  return id === 'current' && payload.attrs.xmlns === node && !isPublished;
}
