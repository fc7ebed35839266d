/** Wrong servers: a proxy on loopback before a server that is right, which tampers with the stanzas on their way to
 *  clients. Log-ins pass as they are. For the tests of `waystate verify`. @module */
import type { Socket } from 'node:net';
import type { Element } from 'ltx';
import { StreamReader } from '../../../../src/core/xml/reader.ts';
import { startRelay } from '../../../support/relay.ts';

/** What becomes of a stanza on its way to a client: what is sent in its place.
 *  @param jid of the client; empty on a stream that has resumed a session */
export type Tamper = (stanza: Element, jid: string) => readonly string[];

/** A proxy that is running. */
export interface WrongProxy {
  /** `127.0.0.1:PORT` */
  readonly address: string;
  stop(): Promise<void>;
}

const limits = { maxStanzaBytes: 1_000_000, maxDepth: 100, maxAttributes: 100 };

/** Starts one.
 *  @param makeTamper is called for each client, which it can remember things of
 *  @param server where it takes clients: its port on 127.0.0.1, or a host and a port. TLS is kept from the clients */
export async function startWrongProxy(
  server: number | { readonly host: string; readonly port: number },
  makeTamper: () => Tamper,
): Promise<WrongProxy> {
  const relay = await startRelay(typeof server === 'number' ? { host: '127.0.0.1', port: server } : server, {
    carry(client, behind) {
      client.on('close', () => behind.destroy()).pipe(behind);
      behind.on('close', () => client.destroy());
      passOn(behind, client, makeTamper());
    },
  });
  return { address: `127.0.0.1:${relay.port}`, stop: () => relay.stop() };
}

/** A stream begins anew once the client has authenticated, and has stanzas once a resource is bound. */
function passOn(from: Socket, to: Socket, tamper: Tamper): void {
  let reader: StreamReader | undefined;
  let jid = '';
  let seen = '';
  from.on('end', () => to.end());
  from.on('data', (bytes) => {
    if (reader === undefined) {
      to.write(String(bytes).replace(/<starttls[^>]*(?:\/>|>.*?<\/starttls>)/s, ''));
      seen += String(bytes);
      jid = /<jid>([^<]+)<\/jid>/.exec(seen)?.[1] ?? '';
      if (jid === '' && !seen.includes('<resumed')) return;
      // It has not seen the header, and expects one.
      reader = new StreamReader(limits);
      reader.push(
        Buffer.from(
          '<stream:stream xmlns="jabber:client" xmlns:stream="http://etherx.jabber.org/streams" version="1.0">',
        ),
      );
      return;
    }
    for (const event of reader.push(bytes as Buffer)) {
      if (event.type === 'end') to.write('</stream:stream>');
      if (event.type !== 'element') continue;
      for (const sent of tamper(event.element, jid)) to.write(sent);
    }
  });
}
