/** A server behind a socket, as short as it can be, with the article's fault: there is a route to a client only between
 *  its initial and its unavailable presence. It lets everybody in, and knows no rosters. Not here: the same in process
 *  (test/properties/conformance/server/naive-server.ts). @module */
import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import type { Element } from 'ltx';
import { StreamReader } from '../../../../src/core/xml/reader.ts';

const header =
  '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" '
  + 'from="localhost" id="naive" version="1.0">';
const mechanisms = '<mechanisms xmlns="urn:ietf:params:xml:ns:xmpp-sasl"><mechanism>PLAIN</mechanism></mechanisms>';
const bind = '<bind xmlns="urn:ietf:params:xml:ns:xmpp-bind"/>';
const bareOf = (jid: string): string => jid.split('/')[0] ?? jid;

/** Starts one on a free port of loopback. */
export async function startNaiveServer(): Promise<{ readonly address: string; stop(): Promise<void> }> {
  const routes = new Map<string, Socket>();
  const offline: Element[] = [];
  const sockets = new Set<Socket>();
  const deliver = (stanza: Element): void => {
    const { to = '', type } = stanza.attrs;
    const [, route] =
      [...routes].find(([jid]) => jid === to || (stanza.name === 'message' && bareOf(jid) === bareOf(to))) ?? [];
    if (route !== undefined) route.write(String(stanza));
    else if (stanza.name === 'message' && type !== 'headline') offline.push(stanza);
  };
  const server = createServer((socket) => {
    let reader = new StreamReader({ maxStanzaBytes: 100_000, maxDepth: 20, maxAttributes: 20 });
    let [user, jid] = ['', ''];
    const leave = (): void => {
      if (routes.delete(jid)) socket.write(`<presence type="unavailable" from="${jid}" to="${jid}"/>`);
    };
    const hear = (stanza: Element): void => {
      const { id, to, type } = stanza.attrs;
      if (stanza.name === 'auth') {
        user = atob(stanza.getText()).split('\0')[1] ?? '';
        reader = new StreamReader({ maxStanzaBytes: 100_000, maxDepth: 20, maxAttributes: 20 });
        return void socket.write('<success xmlns="urn:ietf:params:xml:ns:xmpp-sasl"/>');
      }
      const resource = stanza.getChild('bind')?.getChildText('resource');
      if (resource != null) jid = `${user}@localhost/${resource}`;
      stanza.attrs.from = jid;
      if (to !== undefined && to !== 'localhost') return deliver(stanza);
      if (stanza.name === 'iq')
        return void socket.write(
          `<iq type="result" id="${id}">`
            + `${resource == null ? '' : bind.replace('/>', `><jid>${jid}</jid></bind>`)}</iq>`,
        );
      if (type === 'unavailable') return leave();
      routes.set(jid, socket);
      socket.write(`<presence from="${jid}" to="${jid}"/>`);
      for (const message of offline.splice(0)) deliver(message);
    };
    sockets.add(socket.on('error', () => {}).on('close', () => void (sockets.delete(socket), routes.delete(jid))));
    socket.on('data', (bytes: Buffer) => {
      for (const event of reader.push(bytes)) {
        if (event.type === 'header')
          socket.write(`${header}<stream:features>${user === '' ? mechanisms : bind}</stream:features>`);
        if (event.type === 'element') hear(event.element);
        if (event.type === 'end') {
          leave();
          socket.end('</stream:stream>');
        }
      }
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    async stop() {
      for (const socket of sockets) socket.destroy();
      await once(server.close(), 'close');
    },
  };
}
