/** What the server and its accounts can do. Spec: XEP-0030, XEP-0128. Not here: what each extension says of
 *  itself (its own file). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { acquire, release, rosterOf } from '../../accounts/account.ts';
import { isSubscriber } from '../../accounts/contacts.ts';
import type { Feature, Host, IqAnswer, IqRequest } from '../../kernel/feature.ts';
import { NS } from '../../xml/namespaces.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { formElement } from '../../stanzas/forms.ts';
import { infoElement } from '../../stanzas/info.ts';
import type { Identity } from '../../stanzas/info.ts';
import { isTask, type Task } from '../../store/task.ts';
import { kernelOf } from './kernel-of.ts';

/** XEP-0030 §3, §4: nodes are of other extensions; the items of the server are its other services. */
export const disco: Feature = {
  name: 'disco',
  serverFeatures: [NS.discoInfo, NS.discoItems, NS.offline],
  accountFeatures: [NS.discoInfo, NS.discoItems],
  iq: [
    { name: 'query', xmlns: NS.discoInfo, types: ['get'], to: ['server', 'own', 'contact'], answer: info },
    { name: 'query', xmlns: NS.discoItems, types: ['get'], to: ['server', 'own', 'contact'], answer: items },
  ],
};

function info(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer> {
  const { payload: { attrs: { node } }, account, from } = request;
  if (account !== undefined && account !== from.bare) {
    const found = discovered(host, request, 'info');
    return found ?? (node === undefined ? contactInfo(host, account, request) : new StanzaError('service-unavailable'));
  }
  if (node !== undefined) return discovered(host, request, 'info') ?? new StanzaError('item-not-found'); // XEP-0030 §7
  return account === undefined ? serverInfo(host) : accountInfo(host);
}

/** Only who is subscribed to an account's presence learns that it exists (XEP-0030 §8, XEP-0163 §6.1). */
function* contactInfo(host: Host, jid: BareJid, { from }: IqRequest): Task<IqAnswer> {
  const kernel = kernelOf(host);
  const account = yield* acquire(kernel, jid);
  try {
    const isContact = isSubscriber(yield* rosterOf(account), from.bare);
    return isContact ? accountInfo(host) : new StanzaError('service-unavailable');
  } finally {
    release(kernel, account);
  }
}

function accountInfo({ features }: Host): Element {
  return infoOf([{ category: 'account', type: 'registered' }, ...features.flatMap(({ accountIdentities = [] }) => accountIdentities)], features.flatMap(({ accountFeatures = [] }) => accountFeatures));
}

/** What the server says of itself: the same as long as it runs. */
export function serverInfo({ config, features }: Pick<Host, 'config' | 'features'>): Element {
  const identities = [{ category: 'server', type: 'im', name: config.software.name }, ...features.flatMap(({ serverIdentities = [] }) => serverIdentities)];
  const query = infoOf(identities, features.flatMap(({ serverFeatures = [] }) => serverFeatures));
  const forms = features.flatMap((feature) => feature.serverForms?.(config) ?? []);
  for (const type of new Set(forms.map((form) => form.type))) {
    const fields = forms.filter((form) => form.type === type).flatMap((form) => Object.entries(form.fields))
      .map(([name, values]) => ({ var: name, type: 'list-multi', values }));
    query.cnode(formElement('result', type, fields));
  }
  return query;
}

const infoOf = (identities: readonly Identity[], names: readonly string[]): Element => infoElement(identities, [...new Set(names)].sort());

/** What the first extension says that knows the node. One that has to wait may find only then that it doesn't. */
function discovered(
  host: Host, request: IqRequest, about: 'info' | 'items', features = host.features,
): IqAnswer | Task<IqAnswer> | undefined {
  const { payload: { attrs: { node } }, account, from, resource, source } = request;
  for (const [index, feature] of features.entries()) {
    const answer = feature.discover?.(host, { about, node, account, from, resource, source, query: request.payload });
    if (answer === undefined) continue;
    if (!isTask(answer)) return answer;
    return (function* (): Task<IqAnswer> {
      const late = (yield* answer) as IqAnswer | undefined;
      const found = late === undefined ? discovered(host, request, about, features.slice(index + 1)) : late;
      return isTask(found) ? yield* found : found === undefined ? undiscovered(host, request, about) : found;
    })();
  }
  return undefined;
}

/** Of an account there is nothing to show but what an extension has, to whom it may. To others a node of it is as empty as everything else, so that nobody
 *  learns from it whether there is such an account (XEP-0030 §8). */
function items(host: Host, request: IqRequest): IqAnswer | Task<IqAnswer> {
  const isOfServer = request.account === undefined && request.payload.attrs.node === undefined;
  const found = isOfServer ? undefined : discovered(host, request, 'items');
  return found === undefined ? undiscovered(host, request, 'items') : found;
}

/** The answer where no extension has one. */
function undiscovered(host: Host, { payload, account, from }: IqRequest, about: 'info' | 'items'): IqAnswer {
  const { node } = payload.attrs;
  if (node !== undefined && (account === undefined || account === from.bare)) return new StanzaError('item-not-found');
  if (about === 'info') return new StanzaError('service-unavailable');
  const query = new Element('query', { xmlns: NS.discoItems, ...(node !== undefined && { node }) });
  if (account === undefined) for (const { domain, name } of host.services.values()) if (name !== undefined) query.c('item', { jid: domain, name });
  const shared = account === undefined ? kernelOf(host).config.federation?.siblingServices : undefined;
  for (const jid of shared ?? []) query.c('item', { jid });
  return query;
}
