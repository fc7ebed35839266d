/** Writes an account as a document of XEP-0227, piece by piece. Each document is a whole `<server-data/>`, since
 *  Prosody follows no includes. Not here: the files (src/cli/commands/store-export.ts). @module */
import { Element, parse } from 'ltx';
import type { BareJid } from '../../machines/vocabulary.ts';
import { isDisabledMark, readDisabled } from '../core/accounts/disabled.ts';
import { ArchiveIds } from '../core/archive/ids.ts';
import { subscriptionOf } from '../core/state/privacy-list.ts';
import { avatarNodes, withoutPicture } from '../core/modules/features/pep/avatars.ts';
import { VCARD4_NODE, withoutReplaced } from '../core/modules/features/vcard4/profile.ts';
import { isPublic } from '../core/modules/pubsub/access.ts';
import { restored } from '../core/modules/pubsub/nodes.ts';
import { optionsForm, usualOptions } from '../core/modules/pubsub/options.ts';
import { ownChildren } from '../core/stanzas/stanza.ts';
import { stampOf } from '../core/stanzas/time.ts';
import { keysIn } from '../core/store/keys.ts';
import type { NodeRecord } from '../core/store/node-operations.ts';
import type { ScramKeys, Store } from '../core/store/store.ts';
import { NS } from '../core/xml/namespaces.ts';
import { attributeXml, serialize } from '../core/xml/writer.ts';
import { pie } from './formats/namespaces.ts';

/** An account and where its data is. */
export interface Exported {
  readonly store: Store;
  readonly account: BareJid;
  /** The server's secret, with which archived messages get the ids that clients know. */
  readonly secret: string;
  /** The keys of the account's private documents, which a store has no operation to list. */
  readonly privateKeys: readonly string[];
  /** No client gets a set-aside message that has aged since before this time, in milliseconds since the epoch. */
  readonly asideSince: number;
}

const page = { isLast: false, limit: 1_000, maxLength: 1_000_000 };

const domainOf = (account: BareJid): string => account.slice(account.indexOf('@') + 1);

/** The pieces of an account's document.
 *  @throws (rejects) when the store fails */
export async function* exportAccount(exported: Exported): AsyncGenerator<string> {
  const { account } = exported;
  yield `<?xml version="1.0" encoding="UTF-8"?>\n<server-data xmlns="${pie.data}">`;
  yield `<host${attributeXml('jid', domainOf(account))}>`;
  yield `<user${attributeXml('name', account.split('@', 1)[0] ?? '')}>\n`;
  for (const part of [credentials, roster, documents, offline, nodes, archive])
    for await (const piece of part(exported)) yield `${piece}\n`;
  yield '</user></host></server-data>\n';
}

/** A stored stanza, which has no namespace, as an element of the export. */
const inClient = (xml: string): string => xml.replace(/^<\w+/, `$& xmlns="${NS.client}"`);

function keysXml(mechanism: string, keys: ScramKeys): string {
  const element = new Element('scram-credentials', { xmlns: pie.scram, mechanism });
  element.c('iter-count').t(String(keys.iterations));
  element.c('salt').t(keys.salt);
  element.c('server-key').t(keys.serverKey);
  element.c('stored-key').t(keys.storedKey);
  return serialize(element);
}

/** XEP-0227 has no mark for a disabled account. Other servers therefore get keys that no password matches, which keep
 *  its name taken, and its own keys are inside this server's mark. */
async function* credentials({ store, account }: Exported): AsyncGenerator<string> {
  const all = Object.entries(keysIn(await store.perform({ op: 'credentials.read', account })));
  const own = all.map(([mechanism, keys]) => keysXml(mechanism, keys));
  if (!isDisabledMark(await store.perform(readDisabled(account)))) return yield* own;
  for (const [mechanism, keys] of all) yield keysXml(mechanism, { ...keys, storedKey: keys.serverKey });
  yield `<disabled xmlns="${pie.disabled}">${own.join('')}</disabled>`;
}

async function* roster({ store, account }: Exported): AsyncGenerator<string> {
  const { records } = await store.perform({ op: 'roster.read', account });
  yield `<query xmlns="${NS.roster}">`;
  for (const record of records.filter(({ listed }) => listed)) {
    const item = new Element('item', {
      jid: record.jid,
      name: record.name,
      subscription: subscriptionOf(record),
      ...(record.subscription.includes('Out') && { ask: 'subscribe' }),
      ...(record.approved && { approved: 'true' }),
    });
    for (const group of record.groups) item.c('group').t(group);
    yield serialize(item);
  }
  yield '</query>';
  for (const { jid: from, request } of records.filter(({ subscription }) => subscription.endsWith('In'))) {
    const presence = request === undefined ? new Element('presence') : parse(request);
    Object.assign(presence.attrs, { xmlns: NS.client, from, to: account, type: 'subscribe' });
    yield serialize(presence);
  }
}

/** The next server shows a vCard to everybody (XEP-0054 §3.3), so it gets nothing that a node hides here. An imported
 *  vCard may have such fields. */
async function publicPartOf(store: Store, account: BareJid, xml: string): Promise<string> {
  const names = [VCARD4_NODE, ...avatarNodes];
  const items = await store.perform({ op: 'item.last', owners: [account], nodes: names });
  const hiding = items.filter(({ node, record }) => !isPublic(restored(node, record)));
  if (hiding.length === 0) return xml;
  let vcard = parse(xml);
  for (const { node, item } of hiding) {
    if (node !== VCARD4_NODE) vcard = withoutPicture(vcard);
    else if (item.xml !== '') vcard = withoutReplaced(vcard, parse(item.xml), undefined);
  }
  return serialize(vcard);
}

async function* documents({ store, account, privateKeys }: Exported): AsyncGenerator<string> {
  const vcard = await store.perform({ op: 'document.read', account, space: NS.vcardTemp, key: '' });
  if (vcard !== null) yield await publicPartOf(store, account, vcard);
  const privacy = await store.perform({ op: 'privacy.read', account });
  if (privacy !== null) yield privacy;
  if (privateKeys.length === 0) return;
  yield `<query xmlns="${NS.private}">`;
  for (const key of privateKeys)
    yield (await store.perform({ op: 'document.read', account, space: NS.private, key })) ?? '';
  yield '</query>';
}

/** Messages that are set aside are included: they still wait for a client with presence. */
async function* offline({ store, account, secret, asideSince }: Exported): AsyncGenerator<string> {
  const ids = new ArchiveIds(secret, account);
  yield '<offline-messages>';
  for (let after = 0, more = true; more;) {
    const read = await store.perform({ op: 'offline.read', account, after, maxBytes: page.maxLength });
    for (const { xml, at, archived, formerId, aside } of read.messages) {
      if (aside !== undefined && aside.at < asideSince) continue;
      const [message, from] = [parse(xml), domainOf(account)];
      if (archived !== undefined)
        message.c('stanza-id', { xmlns: NS.stanzaIds, by: account, id: ids.idOfMessage({ id: archived, formerId }) });
      if (!message.getChildren('delay', NS.delay).some(({ attrs }) => attrs.from === from))
        message.c('delay', { xmlns: NS.delay, from, stamp: stampOf(at) }).t('Offline Storage');
      yield inClient(serialize(message));
    }
    [after, more] = [read.messages.at(-1)?.sequence ?? after, read.more];
  }
  yield '</offline-messages>';
}

async function* nodes({ store, account: owner }: Exported): AsyncGenerator<string> {
  const all = await store.perform({ op: 'node.list', owner });
  if (all.length === 0) return;
  yield `<pubsub xmlns="${NS.pubsubOwner}">`;
  for (const { node, record } of all) yield* settingsOf(node, record).map(serialize);
  yield `</pubsub>\n<pubsub xmlns="${NS.pubsub}">`;
  for (const { node } of all) {
    yield `<items${attributeXml('node', node)}>`;
    for (let from = {}, more = true; more;) {
      const read = await store.perform({ op: 'item.read', owner, node, ...page, ...from });
      for (const { id, publisher, xml } of read?.items ?? [])
        yield `<item${attributeXml('id', id)}${attributeXml('publisher', publisher)}>${xml}</item>`;
      [from, more] = [{ after: read?.items.at(-1)?.id }, read?.more ?? false];
    }
    yield '</items>';
  }
  yield '</pubsub>';
}

function settingsOf(node: string, { options, affiliations = [], subscriptions = [] }: NodeRecord): Element[] {
  const configure = new Element('configure', { node });
  const form = configure.c('x', { xmlns: NS.dataForms, type: 'submit' });
  for (const field of ownChildren(optionsForm({ ...usualOptions, ...options }), 'field'))
    form.c('field', { var: field.attrs.var, type: field.attrs.type }).children = ownChildren(field, 'value');
  const affiliated = new Element('affiliations', { node });
  for (const { jid, affiliation } of affiliations) affiliated.c('affiliation', { jid, affiliation });
  const subscribed = new Element('subscriptions', { node });
  for (const jid of subscriptions) subscribed.c('subscription', { jid, subscription: 'subscribed' });
  return [configure, affiliated, subscribed].filter(({ children }) => children.length > 0);
}

async function* archive({ store, account: owner, secret }: Exported): AsyncGenerator<string> {
  const ids = new ArchiveIds(secret, owner);
  yield `<archive xmlns="${pie.archive}">`;
  for (let from = {}, more = true; more;) {
    const read = await store.perform({ op: 'archive.read', owner, ...page, ...from });
    for (const message of read?.messages ?? []) {
      const delay = `<delay xmlns="${NS.delay}" stamp="${stampOf(message.at)}"/>`;
      const forwarded = `<forwarded xmlns="${NS.forward}">${delay}${inClient(message.xml)}</forwarded>`;
      yield `<result xmlns="${NS.archive}"${attributeXml('id', ids.idOfMessage(message))}>${forwarded}</result>`;
    }
    [from, more] = [{ after: read?.messages.at(-1)?.id }, read?.more ?? false];
  }
  yield '</archive>';
}
