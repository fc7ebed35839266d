/** Resource binding with the log-in: the client gives a tag, and the server the name. Spec: XEP-0386. Not here: the
 *  log-in (streams/sasl2.ts), binding after it (binding.ts). @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import { idsOf } from '../archive/marked.ts';
import { metadataOf } from '../archive/query.ts';
import { archivesAccounts } from '../config/config.ts';
import { DeferredStanzas } from '../state/client-state.ts';
import { invariant } from '../support/invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Resource, Stream } from '../state/resources.ts';
import type { Login } from '../state/login.ts';
import { prepareResourcepart } from '../stanzas/jid.ts';
import { childIn, ownText } from '../stanzas/stanza.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';
import { bindAs } from './binding.ts';
import { enable } from './resumption.ts';

/** The `<bind/>` of a log-in. */
export const inlineBindOf = (authenticate: Element): Element | undefined => childIn(authenticate, 'bind', NS.bind2);

/** Binds a resource that the server names. Offline messages follow the first presence; the archive has them, too. */
export function bindInline(kernel: Kernel, stream: Stream): void {
  const { account, login } = stream;
  const bind = login && inlineBindOf(login.request);
  invariant(
    account !== undefined && login !== undefined && bind !== undefined,
    'only an authenticated stream binds, and when it has asked to',
  );
  const tag = ownText(bind, 'tag');
  const own = nameFor(kernel, stream, account, tag);
  // A tag that can't be part of the name is left out (§3.2.1).
  const go = (): void =>
    bindAs(kernel, stream, account, (tag === '' ? undefined : prepareResourcepart(`${tag}/${own}`)) ?? own);
  if (!archivesAccounts(kernel.config)) return go();
  // The client learns what it has missed (§3.3).
  stream.isBusy = true;
  kernel.run(
    metadataOf(account, idsOf(kernel, account)),
    (metadata) => {
      login.archive = serialize(metadata);
      go();
    },
    go,
  );
}

/** The `<bound/>` element, with the results of the features that the client has enabled inline. */
export function boundXml(kernel: Kernel, { request, archive }: Login, resource: Resource): string {
  const bound = new Element('bound', { xmlns: NS.bind2 });
  const bind = inlineBindOf(request) ?? bound;
  const wanted = childIn(bind, 'enable', NS.streamManagement);
  if (wanted !== undefined) enable(kernel, resource, wanted, (enabled) => bound.cnode(enabled)); // XEP-0198 §9.1
  if (childIn(bind, 'inactive', NS.clientState) !== undefined) resource.deferred = new DeferredStanzas(); // XEP-0352
  if (childIn(bind, 'enable', NS.carbons) !== undefined) resource.hasCarbons = true; // XEP-0280 §4
  if (archive !== undefined) bound.cnode(parse(archive));
  return serialize(bound);
}

/** The resourcepart: stable for one client installation, account and tag, and revealing none of them. After a removal
 *  of the account it is random, so that stanzas for the old full JID reach nobody (RFC 6120 §7.7.1). */
function nameFor(kernel: Kernel, { client, entropy }: Stream, account: BareJid, tag: string): string {
  if (client === undefined || kernel.departures.has(account)) return entropy.slice(16, 32);
  return hmac(sha256, utf8ToBytes(client), utf8ToBytes(`${account} ${tag}`))
    .toHex()
    .slice(0, 16);
}
