/** The service that tells users the address of the proxy for file transfers, and takes their requests to begin one.
 *  Spec: XEP-0065 §4, §6.3.5. Not here: the sockets and their limits (src/runtime/transfer-proxy). @module */
import { sha1 } from '@noble/hashes/legacy.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element } from 'ltx';
import type { TransferProxyConfig } from '../../config/config.ts';
import { isLocalUser, parseAddress, sourceOf } from '../../kernel/authority.ts';
import type { IqAnswer } from '../../kernel/feature.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import type { Service } from '../../kernel/service.ts';
import { answerForService } from '../../routing/service-iq.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { infoElement } from '../../stanzas/info.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { ownText } from '../../stanzas/stanza.ts';
import { ask, type Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';

const name = 'File Transfer Proxy';

/** Makes the service. In a cluster only the first home has it, so both sides of a transfer are told one address. */
export function transferProxyService(kernel: Kernel, { domain, host, port }: TransferProxyConfig): Service {
  const onlyUsers = new StanzaError('forbidden', `Only users of ${kernel.config.domain} can use this proxy.`);

  function* serve(request: Element, query: Element, from: Jid): Task<IqAnswer | undefined> {
    // An anonymous user has a session, and no account.
    if (!isLocalUser(kernel.config, from, sourceOf(request))) return onlyUsers;
    if (!(yield* ask({ op: 'account.read', account: from.bare })).exists) return onlyUsers;
    if (request.attrs.type === 'get') {
      const answer = new Element('query', { xmlns: NS.bytestreams });
      answer.c('streamhost', { jid: domain, host, port: String(port) });
      return answer;
    }
    const [{ sid = '' }, target] = [query.attrs, parseAddress(kernel, ownText(query, 'activate').trim())];
    if (sid === '' || target === undefined)
      return new StanzaError('bad-request', 'An activation has a sid, and the address of the target.');
    const hash = sha1(utf8ToBytes(sid + (from.full ?? from.bare) + (target.full ?? target.bare))).toHex();
    return void kernel.observers.onActivation?.({ request, account: from.bare, hash });
  }

  return {
    domain,
    name,
    receive: (stanza, from, to) =>
      answerForService(kernel, stanza, from, to, (payload, type) => {
        const { xmlns, node } = payload.attrs;
        if (payload.name === 'query' && xmlns === NS.bytestreams) return serve(stanza, payload, from);
        if (payload.name !== 'query' || type !== 'get' || (xmlns !== NS.discoInfo && xmlns !== NS.discoItems))
          return new StanzaError('service-unavailable');
        if (node !== undefined) return new StanzaError('item-not-found');
        if (xmlns === NS.discoItems) return new Element('query', { xmlns });
        const features = [NS.discoInfo, NS.discoItems, NS.bytestreams, NS.ping];
        return infoElement([{ category: 'proxy', type: 'bytestreams', name }], features);
      }),
  };
}
