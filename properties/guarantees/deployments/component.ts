/** A component that stays connected through the stops of its server. Spec: XEP-0114. @module */
import type { Element } from 'ltx';
import { shakeHands } from '../../simulator/client/scripted-peers.ts';
import type { ClientStream } from '../../simulator/client/stream.ts';
import type { World } from '../../simulator/world.ts';

type Send = (xml: string) => void;

/** Connects `gateway.` of a domain to its running server. It is ready once the world has come to rest.
 *  @returns sends a stanza over its present stream */
export function connectGateway(world: World, domain: string, hear: (stanza: Element) => void = () => {}): Send {
  let stream: ClientStream;
  const isRunning = (): boolean => world.siteOf(domain)?.server.state === 'running';
  const again = (): void => world.loop.io(100, () => (isRunning() ? connect() : again()), true);
  const listen: Parameters<ClientStream['listen']>[0] = (heard) => {
    if (heard === 'disconnected') again();
    if (typeof heard === 'string') return;
    const { from, to, id, type } = heard.attrs;
    // A component that answers no ping is given up.
    if (heard.name === 'iq' && type === 'get') stream.send(`<iq type="result" id="${id}" from="${to}" to="${from}"/>`);
    hear(heard);
  };
  const connect = (): void => {
    stream = world.connect(domain, { kind: 'component', transport: 'starttls' }) as ClientStream;
    void shakeHands(stream, `gateway.${domain}`).then(() => stream.listen(listen), again);
  };
  connect();
  return (xml) => stream.send(xml);
}
