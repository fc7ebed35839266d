/** Reads, through the protocol, what release 0.2.0 stores beyond 0.1.0: archives, nodes and uploaded files. @module */
import { join } from 'node:path';
import { inventory as inventoryOfSchema3, textOf } from '../inventory.ts';
import { people, rooms } from '../people.ts';
import type { Name } from '../people.ts';
import { serveData } from '../serving.ts';
import { Visitor, escaped } from '../visitor.ts';

export const pubsub = 'http://jabber.org/protocol/pubsub';
export const mam = 'urn:xmpp:mam:2';

export type Server = Awaited<ReturnType<typeof serveData>>;

/** Starts a server with an HTTP port for files, and with the longest retention, so that the data does not expire.
 *  @param release the folder with the config.json that says so
 *  @param store the URL of a PostgreSQL database; without it, the store is in the data directory
 *  @param main the command's file; that of this checkout by default */
export function serveStored(
  release: string,
  data: string,
  { store, main }: { store?: string | undefined; main?: string } = {},
) {
  const options = ['--config', join(release, 'config.json'), '--http-port', '0'];
  return serveData(data, store === undefined ? options : [...options, '--store', store], main);
}

/** Reads everything; afterwards no offline message is left. */
export async function inventory(server: Server): Promise<object> {
  // First, because a visitor of the archives would be handed the offline messages.
  const before = await inventoryOfSchema3(server.address);
  const [archives, nodes] = [new Map<string, object>(), new Map<string, object>()];
  const paths = new Set<string>();
  for (const name of Object.keys(people) as Name[]) {
    const visitor = await Visitor.logIn(server.address, name, people[name]);
    const messages = await archiveOf(visitor);
    const preferences = await visitor.must('get', `<prefs xmlns="${mam}"/>`);
    archives.set(name, { messages, preferences: preferences && textOf(preferences) });
    for (const { xml } of messages) {
      for (const [, path = ''] of xml.matchAll(/<url>http:\/\/[^/]+([^<]+)/g)) paths.add(path);
    }
    for (const [room, owner] of Object.entries(rooms)) {
      if (owner === name && room.startsWith('verona')) archives.set(room, await archiveOf(visitor, room));
    }
    nodes.set(name, await nodesOf(visitor));
    await visitor.leave();
  }
  const files = await Promise.all([...paths].map((path) => fileAt(server, path)));
  return { ...before, archives: Object.fromEntries(archives), nodes: Object.fromEntries(nodes), files };
}

/** XEP-0313 §4. */
export async function archiveOf(visitor: Visitor, room?: string) {
  visitor.heard.length = 0;
  await visitor.must('set', `<query xmlns="${mam}"/>`, room);
  return visitor.heard.flatMap((stanza) => stanza.getChildren('result', mam)).flatMap((result) => {
    const forwarded = result.getChild('forwarded');
    const message = forwarded?.getChild('message');
    // `Visitor.appear` sends this message, also during the inventory.
    if (message === undefined || message.attrs.id === 'the end') return [];
    return [{ id: result.attrs.id, at: forwarded?.getChild('delay')?.attrs.stamp, xml: textOf(message) }];
  });
}

/** XEP-0060 §5.2, §6.5, §8.2, §8.9.1: the items, options and affiliations of each node. */
async function nodesOf(visitor: Visitor): Promise<object> {
  const account = visitor.jid.replace(/\/.*/, '');
  const listed = await visitor.must('get', '<query xmlns="http://jabber.org/protocol/disco#items"/>', account);
  const nodes: Record<string, object> = {};
  for (const { attrs: { node } } of listed?.getChildren('item') ?? []) {
    if (node === undefined) continue;
    const read = async (xmlns: string, name: string) =>
      (await visitor.must('get', `<pubsub xmlns="${xmlns}"><${name} node="${escaped(node)}"/></pubsub>`))
        ?.getChild(name);
    const fields = (await read(`${pubsub}#owner`, 'configure'))?.getChild('x')?.getChildren('field') ?? [];
    const options = fields.map((field) => [field.attrs.var, field.getChildren('value').map((each) => each.getText())]);
    nodes[node] = {
      items: (await read(pubsub, 'items'))?.getChildElements().map(textOf),
      options: Object.fromEntries(options) as object,
      affiliations: (await read(`${pubsub}#owner`, 'affiliations'))?.getChildElements().map(textOf),
    };
  }
  return nodes;
}

/** XEP-0363. */
async function fileAt({ addresses }: Server, path: string): Promise<object> {
  const response = await fetch(`http://${addresses['http']}${path}`);
  return { path, status: response.status, type: response.headers.get('content-type'), text: await response.text() };
}
