/** Clients of a stanza host whose sockets a test controls. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import type { StanzaConnection } from '../../../../machines/index.ts';
import { BIND } from '../../../../src/account-host/stanzas/xml.ts';
import { StanzaHostWorld } from '../../../support/world/stanza-host.ts';
import type { StanzaHostWorldOptions } from '../../../support/world/stanza-host.ts';

export const ROOM = 'garden@rooms.localhost';
export const MUC = 'http://jabber.org/protocol/muc';

export const chat = (to: string, id: string | number): string =>
  `<message to="${to}" type="chat" id="${id}"><body>Good night</body></message>`;
export const join = (nick: string): string => `<presence to="${ROOM}/${nick}"><x xmlns="${MUC}"/></presence>`;
export const never = (): Promise<never> => new Promise(() => {});

/** An element as its name, its id or count, and its error or type. */
export function summaryOf(element: Element): string {
  const error = element.name === 'stream:error' ? element : element.getChild('error');
  const { id, h, type } = element.attrs;
  return [element.name, id ?? h, error?.getChildElements()[0]?.name ?? type].filter(Boolean).join(' ');
}

export async function start(options: StanzaHostWorldOptions = {}) {
  const world = await StanzaHostWorld.start(options);
  for (const name of ['juliet', 'romeo']) await world.account(name);
  /** Its socket closes only when the test says so. */
  function attach(name: string, socket: Partial<StanzaConnection> = {}) {
    const [heard, texts] = [[] as string[], [] as string[]];
    const client = world.host.attach(`${name}@localhost`, {
      close: () => heard.push('closed'),
      destroy: () => heard.push('destroyed'),
      ...socket,
      send: (xml) => (heard.push(summaryOf(parse(xml))), texts.push(xml), socket.send?.(xml)),
    });
    const send = (...all: string[]): Promise<void> => {
      for (const xml of all) client.receive(parse(xml));
      return world.settle();
    };
    return Object.assign(client, { send, texts, read: () => heard.splice(0) });
  }
  /** @param address a name, or a name and a resource; that is `a` unless given */
  async function connectWith(socket: Partial<StanzaConnection>, address: string, ...elements: string[]) {
    const [name = '', resource = 'a'] = address.split('/');
    const client = attach(name, socket);
    await client.send(`<iq id="b" type="set"><bind xmlns="${BIND}"><resource>${resource}</resource></bind></iq>`);
    client.read();
    await client.send(...elements);
    return client;
  }
  return { world, attach, connectWith, connect: connectWith.bind(undefined, {}) };
}
