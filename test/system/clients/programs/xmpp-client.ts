/** `@xmpp/client` as a program: TCP with STARTTLS, direct TLS, and WebSocket by Node's own. It logs in
 *  again by its own reconnection. @module */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { client, xml } from '@xmpp/client';
import type { Authenticate, XmppClient } from '@xmpp/client';
import type { Element } from 'ltx';
import type { Archived, Commands, HistoryCommands, Session, Sight } from '../client.ts';
import { obey, saw } from './obey.ts';
import './native-scram.ts';
import './read-after-write.ts';

const rosterNs = 'jabber:iq:roster';
const archiveNs = 'urn:xmpp:mam:2';
const copiesNs = 'urn:xmpp:carbons:2';
const pagesNs = 'http://jabber.org/protocol/rsm';
const roomsNs = 'http://jabber.org/protocol/muc';
/** The identifier of this installation, as a client keeps it (XEP-0388 §2.3). */
const userAgent = xml('user-agent', { id: randomUUID() });
let entity: XmppClient;
let mechanism = '';

const session = (): Session => ({ jid: String(entity.jid), mechanism });

/** Replaces the library's count of handled stanzas (XEP-0198 §4). It leaves out answers to requests. It also starts
 *  at zero only some time after `<enabled/>`, so it reports too many if a request arrives in the same read. */
function countStanzas(counted: XmppClient): void {
  let handled = 0;
  counted.on('stanza', () => (handled += 1));
  counted.on('nonza', (nonza: Element) => {
    if (nonza.is('enabled') || nonza.getChild('bound')?.getChild('enabled') !== undefined) handled = 0;
  });
  Object.defineProperty(counted.streamManagement, 'inbound', { get: () => handled, set() {} });
}

/** Reports each stanza between `<enabled/>` and the library's late reset of its count, and changes nothing. */
function reportUncounted(watched: XmppClient): void {
  let hasReadEnabled = false;
  watched.on('nonza', (nonza: Element) => (hasReadEnabled ||= nonza.is('enabled')));
  watched.on('stanza', () => {
    if (hasReadEnabled && !Reflect.get(watched.streamManagement, 'enabled')) saw({ kind: 'uncounted' });
  });
}

const commands: Commands & HistoryCommands = {
  async connect({ service, domain = 'localhost', username, password, resource, resumes, defaults }) {
    // PLAIN needs fewer bytes, and a line that breaks has few.
    const credentials = resumes && ((authenticate: Authenticate) => authenticate({ username, password }, 'PLAIN'));
    const chosen = { ...(resource && { resource }), ...(credentials && { credentials }), userAgent };
    entity = client({ service, domain, username, password, timeout: 10_000, ...(defaults === undefined && chosen) });
    if (defaults === undefined) entity.reconnect.delay = 10;
    // A transport that is lost is an error to the library as well as a reason to come back.
    entity.on('error', () => {});
    entity.on('send', (sent: Element) => (mechanism = sent.attrs['mechanism'] ?? mechanism));
    entity.on('stanza', tell);
    if (defaults === undefined) countStanzas(entity);
    else reportUncounted(entity);
    entity.iqCallee.set(rosterNs, 'query', ({ element }) => {
      for (const { attrs } of element.getChildElements()) saw({ kind: 'push', ...attrs });
      return true;
    });
    // On loopback the answer to its header may come before it waits for one; then `start` says nothing though it is online.
    const online = once(entity, 'online');
    await Promise.race([entity.start(), online]);
    if (defaults?.roster === true) await commands.roster();
    if (defaults?.presence === true) await commands.presence();
    return session();
  },
  async relapse() {
    // It says nothing of its own to the program when it has its session again.
    const back = Promise.race([once(entity, 'online'), once(entity.streamManagement, 'resumed')]);
    const { socket } = entity.socket ?? {};
    if (socket?.destroy !== undefined) socket.destroy();
    else socket?.close?.();
    await back;
    return session();
  },
  async disconnect() {
    entity.reconnect.stop();
    await entity.stop();
  },
  async message(to, body) {
    const back = (): Promise<unknown> => once(entity.streamManagement, 'resumed');
    if (entity.status !== 'online') await back();
    // What was sent is kept until it is acknowledged; what could not be is not.
    while (!await entity.send(xml('message', { to, type: 'chat' }, xml('body', {}, body))).then(() => true, () => false)) await back();
  },
  presence: (type, to) => entity.send(xml('presence', { type, to })),
  async roster() {
    const result = await entity.iqCaller.request(xml('iq', { type: 'get' }, xml('query', { xmlns: rosterNs })));
    return (result.getChild('query', rosterNs)?.getChildren('item') ?? []).map(({ attrs }) => ({ subscription: '', jid: '', ...attrs }));
  },
  async setContact(jid, name) {
    await entity.iqCaller.request(xml('iq', { type: 'set' }, xml('query', { xmlns: rosterNs }, xml('item', { jid, name }))));
  },
  async enableCopies() {
    await entity.iqCaller.request(xml('iq', { type: 'set' }, xml('enable', { xmlns: copiesNs })));
  },
  async history(of) {
    const read: Archived[] = [];
    const collect = (stanza: Element): void => void read.push(...archivedIn(stanza));
    entity.on('stanza', collect);
    let after: string | null | undefined;
    for (let isComplete = false; !isComplete;) {
      const place = after ? [xml('after', {}, after)] : [];
      const query = xml('query', { xmlns: archiveNs }, xml('set', { xmlns: pagesNs }, xml('max', {}, '10'), ...place));
      const fin = (await entity.iqCaller.request(xml('iq', { type: 'set', to: of }, query))).getChild('fin', archiveNs);
      isComplete = fin?.attrs['complete'] === 'true';
      after = fin?.getChild('set', pagesNs)?.getChildText('last');
    }
    entity.off('stanza', collect);
    return read;
  },
  async enter(room, nick) {
    const entered = once(entity, `in ${room}`);
    await entity.send(xml('presence', { to: `${room}/${nick}` }, xml('x', { xmlns: roomsNs })));
    await entered;
  },
  async keep(room) {
    const field = (name: string, value: string): Element => xml('field', { var: name }, xml('value', {}, value));
    const form = xml('x', { xmlns: 'jabber:x:data', type: 'submit' }, field('FORM_TYPE', `${roomsNs}#roomconfig`), field('muc#roomconfig_persistentroom', '1'));
    await entity.iqCaller.request(xml('iq', { type: 'set', to: room }, xml('query', { xmlns: `${roomsNs}#owner` }, form)));
  },
  say: (room, body) => entity.send(xml('message', { to: room, type: 'groupchat' }, xml('body', {}, body))),
};

const bareOf = (jid: string | undefined): string | undefined => jid?.split('/')[0];

const forwardedIn = (wrapper: Element | undefined): Element | undefined => wrapper?.getChild('forwarded', 'urn:xmpp:forward:0')?.getChild('message', 'jabber:client');

function archivedIn(stanza: Element): readonly Archived[] {
  const result = stanza.getChild('result', archiveNs);
  const message = forwardedIn(result);
  const body = message?.getChildText('body');
  return body ? [{ id: result?.attrs['id'] ?? '', from: message?.attrs['from'] ?? '', body }] : [];
}

function tell(stanza: Element): void {
  const { from, type } = stanza.attrs;
  if (stanza.is('message') && stanza.getChild('result', archiveNs) === undefined) tellMessage(stanza);
  if (!stanza.is('presence')) return;
  // The last presence that comes of entering a room is one's own (XEP-0045 §7.2.2).
  if (stanza.getChild('x', `${roomsNs}#user`)?.getChildren('status').some(({ attrs }) => attrs['code'] === '110')) entity.emit(`in ${bareOf(from)}`);
  saw({ kind: 'presence', ...(from && { from }), type: type ?? 'available' });
}

function tellMessage(stanza: Element): void {
  const copy = (['sent', 'received'] as const).find((name) => stanza.getChild(name, copiesNs));
  const message = (copy && forwardedIn(stanza.getChild(copy, copiesNs))) ?? stanza;
  const { from, type } = message.attrs;
  const archive = type === 'groupchat' ? bareOf(from) : bareOf(String(entity.jid));
  const id = message.getChildren('stanza-id', 'urn:xmpp:sid:0').find(({ attrs }) => attrs['by'] === archive)?.attrs['id'];
  const delay = message.getChild('delay', 'urn:xmpp:delay')?.attrs['stamp'];
  const body = message.getChildText('body');
  const sight: Sight = { kind: 'message', ...(from && { from }), ...(body && { body }), ...(delay && { delay }), ...(id && { id }), ...(copy && { copy }) };
  saw(sight);
}

obey(commands);
