/** Respells the addresses of this server's accounts and rooms as a server with Nodeprep does, before the core sees
 *  them (docs/decisions/0038-nodeprep-at-the-edge.md). Not here: the mappings of a name (fold.ts). @module */
import type { Element } from 'ltx';
import { Recent } from '../../core/support/recent.ts';
import { parseJid, prepareDomainpart } from '../../core/stanzas/jid.ts';
import { childElements } from '../../core/stanzas/stanza.ts';
import { detached } from '../../core/xml/detached.ts';
import { NS } from '../../core/xml/namespaces.ts';
import type { AddressMapping } from '../driver/address-mapping.ts';
import { foldLocalpart } from './fold.ts';

export interface NodeprepOptions {
  /** The domain of the accounts. */
  readonly domain: string;
  /** The domains whose localparts are mapped. */
  readonly domains: readonly string[];
  /** The accounts and rooms that exist. Each keeps its address, also where Nodeprep would make another of it. */
  readonly existing: Iterable<string>;
}

/** The payloads in which a server reads addresses. */
const namespaces: ReadonlySet<string | undefined> = new Set([
  NS.roster,
  NS.blocking,
  NS.privacy,
  NS.archive,
  NS.mucUser,
  NS.mucAdmin,
  NS.mucOwner,
  NS.pubsub,
  NS.pubsubOwner,
  NS.commands,
  NS.register,
]);

/** The fields of forms that have addresses. A submitted form need not state their type. */
const addressField = /^(with|accountjids?|roomjid|muc#roomconfig_room(admins|owners)|pubsub#subscriber_jid)$/;

/** Both profiles make the same of a name in ASCII. */
const beyondAscii = /[\u0080-\uffff]/;

/** No longer text is a bare address, however it is composed (RFC 7622 §3.1). */
const longestBare = 3_072;

export function nodeprepMapping({ domain, domains, existing }: NodeprepOptions): AddressMapping {
  const kept = new Set([...existing].filter((address) => beyondAscii.test(address)));
  // Folding a name takes longer than routing a message, so it is done once.
  const known = new Recent<string>(5_000);

  function respelled(bare: string): string {
    const at = bare.indexOf('@');
    const [name, host] = [bare.slice(0, Math.max(at, 0)), bare.slice(at + 1)];
    if (!domains.includes(prepareDomainpart(host) ?? '') || kept.has(parseJid(bare)?.bare ?? '')) return bare;
    const local = foldLocalpart(name);
    return local === undefined ? bare : `${local}@${host}`;
  }

  function address(text: string): string {
    if (!beyondAscii.test(text)) return text;
    const [bare = ''] = text.split('/', 1);
    if (bare.length > longestBare || !beyondAscii.test(bare)) return text;
    let mapped = known.get(bare);
    if (mapped === undefined) known.set(bare, (mapped = detached(respelled(bare))));
    return mapped === bare ? text : mapped + text.slice(bare.length);
  }

  const username = (name: string): string => address(`${name}@${domain}`).slice(0, -domain.length - 1);

  function mapAttributes({ attrs }: Element, ...names: readonly string[]): void {
    for (const name of names) if (attrs[name] !== undefined) attrs[name] = address(attrs[name]);
  }

  /** @param isForServer a user name in a stanza for a gateway is one of another network */
  function mapPayload(element: Element, isForServer: boolean): void {
    const { name, attrs } = element;
    mapAttributes(element, 'jid', 'to', ...(attrs.type === 'jid' ? ['value'] : []));
    // What a user publishes stays as it was written.
    if (name === 'publish') return;
    if (name === 'username' && isForServer) mapText(element, username);
    for (const child of childElements(element)) {
      if (name !== 'field') mapPayload(child, isForServer);
      else if (addressField.test(attrs.var ?? '')) mapText(child, address);
      else if (attrs.var === 'username' && isForServer) mapText(child, username);
    }
  }

  function stanza(element: Element): void {
    mapAttributes(element, 'to', 'from');
    for (const child of element.children)
      if (typeof child !== 'string' && namespaces.has(child.attrs.xmlns))
        mapPayload(child, parseJid(element.attrs.to ?? domain)?.bare === domain);
  }

  return { address, stanza };
}

function mapText(element: Element, map: (text: string) => string): void {
  const text = element.getText();
  if (map(text) !== text) element.children = [map(text)];
}
