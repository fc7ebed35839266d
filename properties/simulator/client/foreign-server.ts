/** Servers of another make, to which a Waystate opens a link: each has one manner, sound or not, and notes what it is
 *  sent. Spec: RFC 6120 §4.7, §6.4, XEP-0178 §3, XEP-0198, XEP-0220, XEP-0288. Not here: peers that open a connection
 *  themselves (scripted-peers.ts), what must hold (../theorems/foreign.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import { attach, close } from '../environment/line.ts';
import type { End } from '../environment/line.ts';
import { FORGED } from './scripted-peers.ts';

/** The parent of the domains of all foreign servers. */
export const FOREIGN_DOMAIN = 'rome.test';

/** How a server differs from one that offers all, and answers each request over the same stream. */
export interface Manner {
  /** `answered`: the client gets the server's result. `read`: the server reads the request, and has no way to answer.
   *  `refused`: no request may be sent, and the client gets an error. `lost`: the same, but it was read. */
  readonly outcome: 'answered' | 'read' | 'refused' | 'lost';
  /** Attributes of its header; undefined leaves one out. */
  readonly header?: Readonly<Record<string, string | undefined>>;
  readonly lacks?: readonly ('sasl' | 'dialback' | 'bidi' | 'sm')[];
  readonly refuses?: readonly ('tls' | 'sasl' | 'dialback' | 'sm')[];
  /** What it sends in place of its features. */
  readonly greeting?: string;
  /** What it sends behind its answer to the last request, and the stream error that it must get for that. */
  readonly then?: readonly [xml: (own: string, to: string) => string, condition?: string];
}

const forged = (addresses: string): string => `<message ${addresses} id="${FORGED}"><body>x</body></message>`;

export const manners = {
  'offers all': { outcome: 'answered' },
  'does not name itself': { outcome: 'answered', header: { from: undefined } },
  'has only dialback': { outcome: 'answered', lacks: ['sasl', 'sm'] },
  'has only SASL': { outcome: 'answered', lacks: ['dialback', 'sm'] },
  'distrusts the certificate': { outcome: 'answered', refuses: ['sasl'] },
  'refuses to acknowledge': { outcome: 'answered', refuses: ['sm'] },
  'closes first': { outcome: 'answered', then: [() => '</stream:stream>'] },
  'speaks for another domain': {
    outcome: 'answered',
    then: [(_, to) => forged(`from="nurse@mantua.test/desk" to="${to}"`), 'invalid-from'],
  },
  'writes to a third domain': {
    outcome: 'answered',
    then: [(own) => forged(`from="${own}" to="nurse@padua.test"`), 'host-unknown'],
  },
  'leaves out its address': { outcome: 'answered', then: [(_, to) => forged(`to="${to}"`), 'improper-addressing'] },
  'has streams in one direction': { outcome: 'read', lacks: ['bidi'] },
  'is older than features': { outcome: 'read', header: { version: undefined }, lacks: ['sasl', 'bidi', 'sm'] },
  'names another domain': { outcome: 'refused', header: { from: 'padua.test' } },
  'gives no stream id': { outcome: 'refused', header: { id: undefined } },
  'takes the link for a client': { outcome: 'refused', header: { xmlns: NS.client } },
  'refuses TLS': { outcome: 'refused', refuses: ['tls'] },
  'refuses the certificate, without dialback': { outcome: 'refused', refuses: ['sasl'], lacks: ['dialback'] },
  'refuses every proof': { outcome: 'refused', refuses: ['sasl', 'dialback'] },
  'sends an error, and waits': {
    outcome: 'refused',
    greeting: `<stream:error><host-unknown xmlns="${NS.xmppStreams}"/></stream:error>`,
  },
  'closes at once': { outcome: 'refused', greeting: '</stream:stream>' },
  'hangs up without acknowledging': { outcome: 'lost' },
} as const satisfies Record<string, Manner>;

/** One server, over all its connections. */
export class ForeignServer {
  readonly domain: string;
  readonly manner: Manner;
  /** The `id` of each request that a client has sent to it, of each that it has read, and the stream errors. */
  readonly asked: string[] = [];
  readonly read: string[] = [];
  readonly errors: string[] = [];
  /** What it was sent against the specifications. */
  readonly faults: string[] = [];
  /** Takes each stanza in the place of the server's own answers. */
  onStanza: ((stanza: Element, say: (xml: string) => void) => void) | undefined;

  constructor(domain: string, manner: Manner) {
    this.domain = domain;
    this.manner = manner;
  }

  /** Takes in one end of a line. */
  accept(end: End): void {
    const stream = new ForeignStream(this, end);
    attach(end, { data: (bytes) => stream.take(bytes), end: () => close(end), reset: () => {} });
  }
}

class ForeignStream {
  readonly #server: ForeignServer;
  readonly #end: End;
  readonly #reader = new StreamReader({ maxStanzaBytes: 1 << 20, maxDepth: 256, maxAttributes: 256 });
  #stage: 'plain' | 'secure' | 'authenticated' | 'closed';
  #isBidirectional = false;
  /** The count of stanzas; undefined without stream management. */
  #handled: number | undefined;
  /** What has come between a restart and the new header. */
  #sinceRestart: string | undefined;

  constructor(server: ForeignServer, end: End) {
    this.#server = server;
    this.#end = end;
    this.#stage = isDirect(server.manner) ? 'secure' : 'plain';
  }

  take(bytes: Buffer): void {
    if (this.#sinceRestart !== undefined) this.#sinceRestart += bytes.toString();
    // A link that is given up may send its closing tag before it has read that the stream restarts.
    const hasCrossed = this.#sinceRestart !== undefined && '</stream:stream>'.includes(this.#sinceRestart);
    for (const event of this.#reader.push(bytes)) {
      if (event.type === 'header') this.#greet();
      else if (event.type === 'element') this.#hear(event.element);
      else if (event.type === 'end') {
        this.#say('</stream:stream>');
        close(this.#end);
      } else if (hasCrossed) close(this.#end);
      else this.#server.faults.push('what is no stream');
    }
  }

  #say(xml: string): void {
    if (this.#stage !== 'closed') this.#end.output.write(Buffer.from(xml));
    if (xml === '</stream:stream>') this.#stage = 'closed';
  }

  #greet(): void {
    this.#sinceRestart = undefined;
    const { domain, manner } = this.#server;
    const header = { from: domain, id: 'foreign', version: '1.0', xmlns: NS.server, ...manner.header };
    const attributes = Object.entries(header).flatMap(([name, value]) => (value ? `${name}="${value}"` : []));
    this.#say(`<stream:stream ${attributes.join(' ')} xmlns:stream="${NS.streams}" xmlns:db="${NS.dialback}">`);
    if (header.version) this.#say(manner.greeting ?? `<stream:features>${this.#features()}</stream:features>`);
  }

  #features(): string {
    if (this.#stage === 'plain') return `<starttls xmlns="${NS.tls}"><required/></starttls>`;
    const offers = {
      ...(this.#stage === 'secure' && {
        sasl: `<mechanisms xmlns="${NS.sasl}"><mechanism>EXTERNAL</mechanism></mechanisms>`,
        dialback: `<dialback xmlns="${NS.dialbackFeature}"/>`,
        bidi: `<bidi xmlns="${NS.bidiFeature}"/>`,
      }),
      sm: `<sm xmlns="${NS.streamManagement}"/>`,
    };
    return Object.entries(offers)
      .flatMap(([name, xml]) => (this.#lacks(name) ? [] : xml))
      .join('');
  }

  #lacks(feature: string): boolean {
    return this.#server.manner.lacks?.some((each) => each === feature) === true;
  }

  #hear(element: Element): void {
    const { name, attrs } = element;
    const { domain, manner, faults, errors, onStanza } = this.#server;
    if (onStanza !== undefined && /^(message|presence|iq)$/.test(name))
      return onStanza(element, (xml) => this.#say(xml));
    const refuses = (what: string): boolean => manner.refuses?.some((each) => each === what) === true;
    const feature = { auth: 'sasl', result: 'dialback', bidi: 'bidi', enable: 'sm' }[name];
    if (feature !== undefined && this.#lacks(feature)) faults.push(`<${name}/>, which it has not offered`);
    const back = `from="${domain}" to="${attrs.from}"`;
    switch (name) {
      case 'starttls':
        if (refuses('tls')) return this.#say(`<failure xmlns="${NS.tls}"/>`);
        return this.#restart(`<proceed xmlns="${NS.tls}"/>`, 'secure');
      case 'auth':
        if (refuses('sasl')) return this.#say(`<failure xmlns="${NS.sasl}"><not-authorized/></failure>`);
        return this.#restart(`<success xmlns="${NS.sasl}"/>`, 'authenticated');
      case 'result':
        if (!refuses('dialback') && this.#stage === 'secure') this.#stage = 'authenticated';
        return this.#say(`<db:result ${back} type="${refuses('dialback') ? 'invalid' : 'valid'}"/>`);
      case 'verify':
        return this.#say(`<db:verify ${back} id="${attrs.id}" type="invalid"/>`);
      case 'bidi':
        return void (this.#isBidirectional = true);
      case 'enable':
        if (!refuses('sm')) this.#handled = 0;
        return this.#say(`<${refuses('sm') ? 'failed' : 'enabled'} xmlns="${NS.streamManagement}"/>`);
      case 'r':
        if (this.#handled === undefined) return void faults.push('<r/> without stream management');
        return this.#say(`<a xmlns="${NS.streamManagement}" h="${this.#handled}"/>`);
      case 'error':
        return void errors.push(element.getChildElements()[0]?.name ?? '');
      case 'iq':
        return this.#answer(element);
    }
  }

  #restart(xml: string, stage: 'secure' | 'authenticated'): void {
    this.#say(xml);
    this.#stage = stage;
    this.#sinceRestart = '';
    this.#reader.restart();
  }

  #answer({ attrs: { id = '', from = '' } }: Element): void {
    const { domain, manner, asked, read, faults } = this.#server;
    if (this.#stage === 'plain' || this.#stage === 'secure') faults.push('a stanza before authentication');
    if (asked.includes(id)) read.push(id);
    const isLast = id === asked.at(-1);
    if (manner.outcome === 'lost') return isLast ? close(this.#end) : undefined;
    if (this.#handled !== undefined) this.#handled += 1;
    if (this.#isBidirectional) this.#say(`<iq type="result" id="${id}" from="${domain}" to="${from}"/>`);
    if (isLast && manner.then !== undefined) this.#say(manner.then[0](domain, from));
  }
}

/** Whether a server is reached under TLS (XEP-0368). One without features could not offer STARTTLS. */
export const isDirect = ({ header = {} }: Manner): boolean => 'version' in header;
