/** Reads XEP-0227 as Prosody, ejabberd, Openfire and Waystate write it. Not here: which files are read
 *  (detect.ts). @module */
import { realpathSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path';
import type { Element } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { booleanOf, formIn } from '../../core/stanzas/forms.ts';
import { childElements, childIn, ownChildren, ownText } from '../../core/stanzas/stanza.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { Collector } from '../collect/collector.ts';
import { addContact, addPrivacy, addRequest } from '../collect/contacts.ts';
import { addPrivate, addVcard } from '../collect/documents.ts';
import { addArchived, addOffline } from '../collect/messages.ts';
import { addItem, addNode, addNodeAffiliation, addSubscriber } from '../collect/nodes.ts';
import { addExportedPassword, addKeys } from '../collect/passwords.ts';
import { exportedTimeOf } from '../collect/stamps.ts';
import { exists, Malformed } from '../syntax/input.ts';
import { readXml } from '../syntax/xml.ts';
import type { Visitor } from '../syntax/xml.ts';
import { pie } from './namespaces.ts';

const mostIncludeDepth = 8;

type Visit = ReturnType<Visitor>;

/** The files of one export. Each is read once, however often it is named. */
export class Xep0227Reader {
  readonly #collector: Collector;
  readonly #folder: string;
  readonly #read = new Set<string>();
  /** The file that is being read, behind those that include it. */
  readonly #open: string[] = [];

  /** @param folder what includes can't leave */
  constructor(collector: Collector, folder: string) {
    this.#collector = collector;
    this.#folder = realpathSync(folder);
  }

  /** Reads a file whose root is `<server-data/>` or `<host/>`.
   *  @throws InputError for the first mistake */
  read(file: string): void {
    const hosts: Visitor = this.#including((start) =>
      start.name === 'host' && namespaceOf(start) === pie.data ? this.#host(start) : this.#unknown(start),
    );
    this.#readFile(file, (root) => {
      if (namespaceOf(root) !== pie.data)
        throw new Malformed(`the namespace "${root.attrs.xmlns}" is not that of XEP-0227, which is "${pie.data}"`);
      return root.name === 'server-data' ? { enter: hosts } : hosts(root);
    });
  }

  #readFile(file: string, root: Visitor): void {
    const real = realpathSync(file);
    if (this.#read.has(real)) return;
    this.#read.add(real);
    this.#open.push(file);
    readXml(file, root, this.#collector.options.onRead);
    this.#open.pop();
  }

  /** Lets an included file stand for an element (§5). */
  #including(visitor: Visitor): Visitor {
    const including: Visitor = (start) => {
      if (start.name !== 'include' || start.attrs.xmlns !== pie.include) return visitor(start);
      this.#readFile(this.#included(start), including);
      return undefined;
    };
    return including;
  }

  #included({ attrs: { href = '', parse = 'xml', xpointer } }: Element): string {
    if (parse !== 'xml' || xpointer !== undefined) throw new Malformed('only whole XML files can be included');
    if (this.#open.length > mostIncludeDepth)
      throw new Malformed(`includes are nested more than ${mostIncludeDepth} levels deep`);
    const outside = new Malformed(`the included file ${href} is outside the folder of the export`);
    const path = href.replaceAll('\\', '/');
    if (/^(\/|[a-z][a-z\d+.-]*:)/i.test(path)) throw outside;
    const from = dirname(realpathSync(this.#open.at(-1) ?? ''));
    const isInside = (file: string): boolean => {
      const way = relative(this.#folder, file);
      return way.split(sep)[0] !== '..' && !isAbsolute(way);
    };
    // An href is a URI, but some exporters write the name of the file as it is.
    for (const file of [resolve(from, percentDecoded(path)), resolve(from, path)]) {
      if (!isInside(file)) throw outside;
      if (!exists(file)) continue;
      const real = realpathSync(file);
      if (!isInside(real)) throw outside;
      if (this.#open.some((open) => realpathSync(open) === real)) throw new Malformed(`${href} includes itself`);
      return real;
    }
    throw new Malformed(`the included file ${href} is missing`);
  }

  #host({ attrs: { jid: host } }: Element): Visit {
    if (host === undefined) throw new Malformed('a host has no attribute jid');
    return {
      enter: this.#including((start) => (start.name === 'user' ? this.#user(start, host) : this.#unknown(start))),
    };
  }

  #user({ attrs }: Element, host: string): Visit {
    const { name, password } = attrs;
    if (name === undefined) throw new Malformed('a user has no attribute name');
    const collector = this.#collector;
    const account = collector.addAccount(name, host);
    if (account === undefined) return undefined;
    if (isDisabledByProsody(attrs)) collector.staging.put('disabled', account, true);
    // ejabberd wrote keys into this attribute until 2021, after an optional name of the hash.
    if (password?.startsWith('scram:')) {
      const [storedKey = '', serverKey = '', salt = '', count] = password.slice('scram:'.length).split(',').slice(-4);
      addKeys(collector, account, { storedKey, serverKey, salt, iterations: Number(count) });
    } else if (password !== undefined) addExportedPassword(collector, account, name, password);
    return { enter: this.#including((start) => partOf(collector, account, start) ?? this.#unknown(start)) };
  }

  #unknown({ name, attrs }: Element): undefined {
    return this.#collector.tally.skip('other record', 'not known to this server', `<${name} xmlns="${attrs.xmlns}">`);
  }
}

const namespaceOf = ({ attrs: { xmlns } }: Element): string | undefined => (xmlns === pie.draft ? pie.data : xmlns);

const isDisabledByProsody = (attrs: Element['attrs']): boolean =>
  Object.entries(attrs).some(([key, value]) => {
    const [prefix, name] = key.split(':');
    return name === 'disabled' && value !== 'false' && attrs[`xmlns:${prefix}`] === pie.prosody;
  });

/** Decodes `%41`; a text that is no valid encoding stays as it is. */
export function percentDecoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}

const eachChild = (take: (child: Element) => void): Visit => ({ enter: () => ({ take }) });

/** How a child of `<user/>` is read; undefined for one that is not known. */
function partOf(collector: Collector, account: BareJid, start: Element): Visit {
  const { name, attrs } = start;
  switch (`${namespaceOf(start)} ${name}`) {
    case `${pie.scram} scram-credentials`:
      return { take: (keys) => readKeys(collector, account, keys) };
    case `${pie.disabled} disabled`:
      collector.staging.put('disabled', account, true);
      // The keys inside replace those before it, which no password matches (../export.ts).
      return eachChild((keys) => readKeys(collector, account, keys));
    case `${NS.roster} query`:
      return eachChild((item) => readContact(collector, account, item));
    // Prosody leaves a request in the namespace of the export.
    case `${pie.data} presence`:
    case `${NS.client} presence`:
      if (attrs.type !== 'subscribe') return undefined;
      return { take: (presence) => addRequest(collector, account, attrs.from ?? '', presence) };
    case `${NS.vcardTemp} vCard`:
      return { take: (vcard) => addVcard(collector, account, vcard) };
    case `${NS.private} query`:
      return eachChild((document) => addPrivate(collector, account, document));
    case `${NS.privacy} query`:
      return { take: (query) => addPrivacy(collector, account, query) };
    case `${pie.data} offline-messages`:
      return eachChild((message) => addOffline(collector, account, message));
    case `${pie.archive} archive`:
      return eachChild((result) => readResult(collector, account, result));
    case `${NS.pubsubOwner} pubsub`:
      return eachChild((setting) => readNodeSetting(collector, account, setting));
    case `${NS.pubsub} pubsub`:
      return { enter: ({ attrs: { node = '' } }) => eachChild((item) => readItem(collector, account, node, item)) };
    default:
      return undefined;
  }
}

function readKeys(collector: Collector, account: BareJid, keys: Element): void {
  addKeys(collector, account, {
    storedKey: ownText(keys, 'stored-key'),
    serverKey: ownText(keys, 'server-key'),
    salt: ownText(keys, 'salt'),
    iterations: Number(ownText(keys, 'iter-count')),
  });
}

function readContact(collector: Collector, account: BareJid, item: Element): void {
  const { jid = '', name, subscription = 'none', ask, approved } = item.attrs;
  const groups = ownChildren(item, 'group').map((group) => group.getText());
  const isAsked = ask === 'subscribe';
  addContact(collector, account, { jid, name, groups, subscription, isAsked, approved: booleanOf(approved) ?? false });
}

function readResult(collector: Collector, account: BareJid, result: Element): void {
  const forwarded = childIn(result, 'forwarded', NS.forward);
  const message = forwarded && childElements(forwarded).find(({ name }) => name === 'message');
  if (forwarded === undefined || message === undefined)
    return collector.tally.skip('archived message', 'not a message', account);
  const at = exportedTimeOf(collector.tally, childIn(forwarded, 'delay', NS.delay)?.attrs.stamp);
  addArchived(collector, account, { id: result.attrs.id, at, message });
}

function readNodeSetting(collector: Collector, account: BareJid, setting: Element): void {
  const { node } = setting.attrs;
  if (node === undefined) return collector.tally.skip('PEP node', 'without a name', account);
  if (setting.name === 'configure') {
    const form = formIn(setting);
    const options = (form === undefined ? [] : ownChildren(form, 'field')).map((field) => {
      const values = ownChildren(field, 'value').map((value) => value.getText());
      return [field.attrs.var?.replace(/^pubsub#/, '') ?? '', values] as const;
    });
    addNode(collector, account, node, options);
  }
  for (const { attrs } of ownChildren(setting, 'affiliation'))
    addNodeAffiliation(collector, account, node, attrs.jid ?? '', attrs.affiliation ?? '');
  // Prosody writes the state into the attribute `subscribed`.
  for (const { attrs } of ownChildren(setting, 'subscription'))
    if ((attrs.subscription ?? attrs.subscribed) === 'subscribed')
      addSubscriber(collector, account, node, attrs.jid ?? '');
}

function readItem(collector: Collector, account: BareJid, node: string, item: Element): void {
  const { id, publisher } = item.attrs;
  if (node === '' || id === undefined) return collector.tally.skip('PEP item', 'without a node or an id', account);
  addItem(collector, account, node, { id, publisher, payload: childElements(item)[0] });
}
