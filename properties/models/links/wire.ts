/** The other server's end of one connection. It says nothing by itself: a model speaks for it, and predicts what it
 *  reads. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import { attach, close } from '../../simulator/environment/line.ts';
import type { End } from '../../simulator/environment/line.ts';

/** The domains of the real server, and of the one that a model plays. */
export const OURS = 'verona.test';
export const THEIRS = 'rome.test';

export const CLOSING_TAG = '</stream:stream>';
export const STREAM_ERROR = `<stream:error><reset xmlns="${NS.xmppStreams}"/></stream:error>`;

/** @param changes to the attributes of a sound header; undefined leaves one out */
export function headerXml(changes: Readonly<Record<string, string | undefined>> = {}): string {
  const all = { from: THEIRS, id: 'theirs', version: '1.0', xmlns: NS.server, 'xmlns:stream': NS.streams, ...changes };
  const attributes = Object.entries(all).flatMap(([name, value]) => (value ? `${name}="${value}"` : []));
  return `<stream:stream ${attributes.join(' ')} xmlns:db="${NS.dialback}">`;
}

export const managementXml = (name: string, attributes = ''): string =>
  `<${name} xmlns="${NS.streamManagement}" ${attributes}/>`;

/** An element in a few words, such as `message m1 error remote-server-timeout` or `resume s1 3`. */
export function summaryOf(element: Element): string {
  const { name, attrs } = element;
  const id = attrs.id?.replace(/^alive-.*/, 'alive');
  const condition = (name === 'error' ? element : element.getChild('error'))?.getChildElements()[0]?.name;
  const isMisaddressed = attrs.xmlns === NS.dialback && (attrs.from !== OURS || attrs.to !== THEIRS);
  if (name === 'enabled') return name;
  const words = [name, id, attrs['previd'], attrs['h'], attrs.type, condition, isMisaddressed && 'misaddressed'];
  return words.filter(Boolean).join(' ');
}

export class Wire {
  /** What it has read since the last check, and what the model says. */
  readonly read: string[] = [];
  readonly due: string[] = [];
  isOpen = true;
  /** It keeps its half of the connection open when the server hangs up. */
  lingers = false;
  /** When the server asks for acknowledgements is its own choice, so `<r/>` is left out unless this is set. */
  readsRequests = false;
  /** The `id` of the server's last header, by which it also lets a stream be resumed, and its dialback key. */
  id = '';
  key = '';
  /** The `id` of the ping that stands for `<r/>` without stream management, until it is answered. */
  ping: string | undefined;
  readonly #end: End;
  readonly #reader = new StreamReader({ maxStanzaBytes: 1 << 20, maxDepth: 256, maxAttributes: 256 });

  constructor(end: End) {
    this.#end = end;
    attach(end, { data: (bytes) => this.#take(bytes), end: () => this.#hangUp(), reset: () => this.#hangUp() });
  }

  say(xml: string): void {
    this.#end.output.write(Buffer.from(xml));
    if (/^<(proceed|success) /.test(xml)) this.#reader.restart();
  }

  close(): void {
    close(this.#end);
  }

  reset(): void {
    this.isOpen = false;
    this.#end.line.reset();
  }

  #hangUp(): void {
    if (this.isOpen) this.read.push('hang-up');
    this.isOpen = false;
    if (!this.lingers) this.close();
  }

  #take(bytes: Buffer): void {
    for (const event of this.#reader.push(bytes)) {
      if (event.type === 'element') this.#hear(event.element);
      else if (event.type !== 'header') this.read.push(event.type === 'end' ? 'closing tag' : 'what is no stream');
      else {
        const { from, to, version, id = '' } = event.header;
        this.read.push(from === OURS && to === THEIRS && version === '1.0' ? 'header' : 'a wrong header');
        this.id = id;
      }
    }
  }

  #hear(element: Element): void {
    if (element.attrs.id?.startsWith('ack-') === true) this.ping = element.attrs.id;
    else if (element.name !== 'r' || this.readsRequests) this.read.push(summaryOf(element));
    if (element.name === 'success') this.#reader.restart();
    if (element.name === 'result') this.key ||= element.getText();
  }
}
