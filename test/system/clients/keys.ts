/** The keys for OMEMO that a stranger finds on a server. Clients ask for them once, and take their own for published
 *  before they are: so a test that lets them meet asks the server first. @module */
import type { Element } from 'ltx';
import { Connection } from '../../support/world/connection.ts';
import { password } from './server.ts';
import type { TestServer } from './server.ts';

/** The account that asks; the server has to have it. */
export const stranger = 'nurse';

/** Where each version of XEP-0384 has the list of devices, and the keys of one. */
const places = {
  1: {
    list: 'eu.siacs.conversations.axolotl.devicelist',
    keysOf: (device: string) => `<items node="eu.siacs.conversations.axolotl.bundles:${device}"/>`,
  },
  2: {
    list: 'urn:xmpp:omemo:2:devices',
    keysOf: (device: string) => `<items node="urn:xmpp:omemo:2:bundles"><item id="${device}"/></items>`,
  },
};

/** How many devices of an account are listed, and have their keys there. */
export async function devicesWithKeys(
  { services }: TestServer,
  account: string,
  version: keyof typeof places = 1,
): Promise<number> {
  const { list, keysOf } = places[version];
  const connection = await Connection.open(new URL(services.tls).host, 'tls', account.split('@')[1]);
  const read = async (items: string): Promise<Element | undefined> => {
    const answer = await connection.ask(
      `<iq id="keys" type="get" to="${account}">`
        + `<pubsub xmlns="http://jabber.org/protocol/pubsub">${items}</pubsub></iq>`,
    );
    return answer.getChild('pubsub')?.getChild('items')?.getChild('item')?.getChildElements()[0];
  };
  try {
    await connection.logIn(stranger, password);
    let count = 0;
    for (const {
      attrs: { id = '' },
    } of (await read(`<items node="${list}"/>`))?.getChildren('device') ?? [])
      if ((await read(keysOf(id))) !== undefined) count += 1;
    return count;
  } finally {
    connection.drop();
  }
}
