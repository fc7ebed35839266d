/** The rooms of a whole server for the users of stanza hosts, whose domains are its components. @module */
import { createHash } from 'node:crypto';
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { InProcess } from './in-process.ts';

const channel = { secure: false, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] };
const SECRET = 'secret';

export class CoreRooms {
  readonly #servers = new Map<string, { readonly core: InProcess; readonly streams: Map<string, string> }>();

  /** @param domains each has its rooms at `rooms.` before it */
  constructor(domains: readonly string[], send: (stanza: Element) => unknown) {
    for (const rooms of domains.map((domain) => `rooms.${domain}`)) {
      const components = domains.map((domain) => ({ domain, secret: SECRET }));
      const config = { domain: 'hall.test', rooms: { domain: rooms }, components, secret: 's'.repeat(32) };
      const core = new InProcess({ config });
      this.#servers.set(rooms, { core, streams: new Map(domains.map((each) => [each, connect(core, each, send)])) });
    }
  }

  take(stanza: Element): void {
    const [from = '', to = ''] = [stanza.attrs.from, stanza.attrs.to].map((jid) =>
      jid?.replace(/\/.*/s, '').replace(/.*@/, ''),
    );
    const server = this.#servers.get(to);
    delete stanza.attrs.xmlns;
    server?.core.hear(server.streams.get(from)!, String(stanza));
  }

  async settle(): Promise<void> {
    for (const { core } of this.#servers.values()) await core.settle();
  }
}

function connect(core: InProcess, domain: string, send: (stanza: Element) => unknown): string {
  let id = '';
  function write(text: string): void {
    if (text.startsWith('<stream:stream')) id = / id="([^"]*)"/.exec(text)![1]!;
    else if (/^<(message|presence|iq)\b/.test(text)) queueMicrotask(() => send(parse(text)));
  }
  const stream = core.join({ write, startTls() {}, disconnect() {} }, channel, 'component');
  const namespaces = 'xmlns="jabber:component:accept" xmlns:stream="http://etherx.jabber.org/streams"';
  core.hear(stream, `<stream:stream ${namespaces} to="${domain}">`);
  core.hear(
    stream,
    `<handshake>${createHash('sha1')
      .update(id + SECRET)
      .digest('hex')}</handshake>`,
  );
  return stream;
}
