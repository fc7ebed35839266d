/** The upload service: gives clients of this server an address to put a file at, and one to read it from. Spec:
 *  XEP-0363. Not here: the bytes (src/runtime/files). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { markGeneration } from '../../../accounts/grant.ts';
import { filesOf } from '../../../config/config.ts';
import type { FilesConfig } from '../../../config/config.ts';
import { sourceOf } from '../../../kernel/authority.ts';
import type { IqAnswer } from '../../../kernel/feature.ts';
import { invariant } from '../../../support/invariant.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import type { Resource } from '../../../state/resources.ts';
import type { Service } from '../../../kernel/service.ts';
import { inTurn, type Turns } from '../../pubsub/turns.ts';
import { answerForService } from '../../../routing/service-iq.ts';
import { forever } from '../../../config/retention.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { formElement } from '../../../stanzas/forms.ts';
import { infoElement } from '../../../stanzas/info.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { childElements } from '../../../stanzas/stanza.ts';
import { stampOf } from '../../../stanzas/time.ts';
import { ask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { slotMs, SlotTokens } from './upload-token.ts';
import { fitsFrom, usageDocument } from './upload-usage.ts';

/** The longest file name that file systems take, in bytes; a longer one is cut before its extension. */
const longestName = 255;

const serviceName = 'HTTP File Upload';

/** Makes the service of a core that has `files` in its configuration. */
export function uploadService(kernel: Kernel, config: FilesConfig): Service {
  const { secret } = kernel.config;
  invariant(secret !== undefined, 'a core with files has a secret');
  const limits = filesOf(config);
  const tokens = new SlotTokens(secret);
  const domain = config.domain ?? `upload.${kernel.config.domain}`;
  kernel.home?.everywhere.add(domain);
  let slots = 0;
  const turns: Turns = {};
  const onlyUsers = new StanzaError('forbidden', `Only users of ${kernel.config.domain} can upload files.`);

  function answer(payload: Element, iq: Element, from: Jid): IqAnswer | Task<IqAnswer> {
    const {
      name,
      attrs: { xmlns, node },
    } = payload;
    if (name === 'query' && node !== undefined) return new StanzaError('item-not-found');
    if (xmlns === NS.discoInfo) return info(limits.maxBytes);
    if (xmlns === NS.discoItems) return new Element('query', { xmlns });
    return name === 'request' && xmlns === NS.upload
      ? slotFor(payload, iq, from)
      : new StanzaError('service-unavailable');
  }

  function* slotFor(request: Element, iq: Element, from: Jid): Task<IqAnswer> {
    const { id = '' } = iq.attrs;
    const resource =
      from.resource === undefined ? undefined : kernel.accounts.get(from.bare)?.resources.get(from.resource);
    const isComponent = kernel.config.components?.some((component) => component.domain === from.domain) === true;
    // What a component asks for in a user's name (XEP-0356) is that user's file.
    const isPrivileged = sourceOf(iq) === 'component' && from.domain === kernel.config.domain;
    if (!isComponent && !isPrivileged && resource?.account.exists !== true) return onlyUsers;
    const wanted = wantedBy(request);
    if (wanted instanceof StanzaError) return wanted;
    const { name, size, type } = wanted;
    if (size > limits.maxBytes) return tooLarge(limits.maxBytes);
    const { at } = kernel;
    // A component's files belong to its domain, and count towards no quota: it speaks for many people.
    const account = isComponent ? (from.domain as BareJid) : from.bare;
    const used = isComponent ? null : yield* ask({ op: 'document.read', account, ...usageDocument });
    const free = fitsFrom(used, size, at, limits);
    if (free > at) return overQuota(limits.accountBytes, free);
    const generation = isComponent ? undefined : yield* generationFor(account);
    if (!isComponent && generation === undefined) return onlyUsers;
    slots += 1;
    const file = tokens.nameFor(type, at, `${slots} ${resource?.stream.id ?? ''} ${from.full ?? from.bare} ${id}`);
    return slotElement(
      `${baseOf(config, resource)}/${file}/${escaped(name)}`,
      tokens.tokenFor({ id: file, name, size, type, account, until: at + slotMs, generation }),
    );
  }

  /** A client asks for several slots at once, and a second mark would void the slot that has the first. */
  function generationFor(account: BareJid): Task<string | undefined> {
    const mark = (): Task<string | undefined> => markGeneration(account, kernel.at);
    return inTurn(kernel, turns, account, () => true, mark);
  }

  return {
    domain,
    name: serviceName,
    receive(stanza, from, to) {
      answerForService(kernel, stanza, from, to, (payload, type) =>
        type === 'get' ? answer(payload, stanza, from) : new StanzaError('service-unavailable'),
      );
    },
  };
}

/** The base URL for a client; it depends on TLS, because a client without TLS is on this machine. A component
 *  passes the URL on to clients anywhere. */
const baseOf = ({ url }: FilesConfig, resource: Resource | undefined): string =>
  typeof url === 'function' ? url(resource?.stream.channel.secure ?? true) : url;

/** §3. */
function info(maxBytes: number): Element {
  const query = infoElement(
    [{ category: 'store', type: 'file', name: serviceName }],
    [NS.discoInfo, NS.discoItems, NS.upload, `${NS.uploadPurpose}#message`, NS.ping],
  );
  query.cnode(
    formElement('result', NS.upload, [{ var: 'max-file-size', type: 'text-single', values: [String(maxBytes)] }]),
  );
  return query;
}

/** Reads the name, size and type in a slot request (§4, §5). */
function wantedBy(
  request: Element,
): { readonly name: string; readonly size: number; readonly type: string } | StanzaError {
  const { filename = '', size = '', 'content-type': type = '' } = request.attrs;
  // eslint-disable-next-line no-control-regex -- they are what is looked for
  if (/[/\u0000-\u001f\u007f-\u009f]|^\.{0,2}$/.test(filename))
    return new StanzaError('bad-request', 'A file name has at least one character, no slash and no control character.');
  if (!/^\d{1,15}$/.test(size)) return new StanzaError('bad-request', 'The size of a file is a number of bytes.');
  if (type.length > longestName)
    return new StanzaError('bad-request', `A content type has at most ${longestName} characters.`);
  const isOther = childElements(request).some(
    ({ name, attrs: { xmlns } }) => xmlns === NS.uploadPurpose && name !== 'message',
  );
  if (isOther) return new StanzaError('feature-not-implemented', 'Files are kept for messages only.');
  return { name: shortened(filename), size: Number(size), type };
}

/** A name that is no longer than file systems take, with its ending. */
function shortened(name: string): string {
  const lengthOf = (text: string): number => new TextEncoder().encode(text).length;
  const ending = /\.[^.]{1,16}$/.exec(name)?.[0] ?? '';
  const characters = [...name.slice(0, name.length - ending.length)];
  while (lengthOf(characters.join('')) + lengthOf(ending) > longestName) characters.pop();
  return characters.join('') + ending;
}

/** Escapes a file name for a URL, also the characters that would end a URL in running text (RFC 3986 §2.2). */
const escaped = (name: string): string =>
  encodeURIComponent(name.replace(/\p{Surrogate}/gu, '\uFFFD')).replaceAll(
    /[!'()*]/g,
    (sign) => `%${sign.charCodeAt(0).toString(16).toUpperCase()}`,
  );

/** Writes a slot (§4). The token goes in a header, since proxies log URLs. */
function slotElement(url: string, token: string): Element {
  const slot = new Element('slot', { xmlns: NS.upload });
  slot.c('put', { url }).c('header', { name: 'Authorization' }).t(`Bearer ${token}`);
  slot.c('get', { url });
  return slot;
}

/** §6. */
const tooLarge = (most: number): StanzaError =>
  new StanzaError('not-acceptable', `The file is too large. The maximum is ${most} bytes.`, {
    name: 'file-too-large',
    xmlns: NS.upload,
    children: [new Element('max-file-size').t(String(most))],
  });

const overQuota = (most: number, free: number): StanzaError =>
  new StanzaError(
    'resource-constraint',
    `Your files take up all the space that you have. The maximum is ${most} bytes.`,
    // Files that are kept for ever never make room.
    free >= forever ? undefined : { name: 'retry', xmlns: NS.upload, attributes: { stamp: stampOf(free) } },
  );
