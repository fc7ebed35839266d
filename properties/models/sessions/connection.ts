/** A connection that says single elements of a negotiation, and the words for what it reads.
 *  A `Device` can't stop half-way through a login, or ask for the wrong thing. @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import type { ClientStream, Heard } from '../../simulator/client/stream.ts';
import { isStanza } from '../../random/world/acknowledging.ts';
import { DOMAIN } from '../cast.ts';

/** What a client reads when the server ends its stream. */
export const endedBy = (condition: string): string[] => [`error ${condition}`, 'closing tag'];

export class Connection {
  readonly name: string;
  readonly stream: ClientStream;
  /** The resourcepart and the resumption id, once the server has told them. */
  resourcepart = '';
  id = '';
  /** It answers no request for a sign of life. */
  isMute = false;
  /** All that it has read since its login. */
  readonly elements: Element[] = [];
  /** What it has read in this step, and what the model says that it reads, in the words of `wordsOf`. */
  readonly read: string[] = [];
  readonly due: string[] = [];
  readonly #response: string;
  /** What it sends as soon as the next features come. */
  readonly #atFeatures: string[] = [];
  #stanzas = 0;

  constructor(name: string, stream: ClientStream, account: string) {
    this.name = name;
    this.stream = stream;
    this.#response = btoa(`\0${account.split('@')[0]}\0${PASSWORD}`);
    stream.listen((heard) => this.#hear(heard));
    this.#open();
  }

  /** Logs in, and then sends this (RFC 6120 §6). */
  logIn(xml = ''): this {
    this.#atFeatures.push(`<auth xmlns="${NS.sasl}" mechanism="PLAIN">${this.#response}</auth>`, xml);
    return this;
  }

  /** Logs in, and asks for this in the same request (XEP-0388).
   *  @param installation a digit by which the client names itself */
  logInWith(xml: string, installation?: number): this {
    const id = `00000000-0000-4000-8000-00000000000${installation}`;
    const agent = installation === undefined ? '' : `<user-agent id="${id}"/>`;
    const children = `<initial-response>${this.#response}</initial-response>${agent}${xml}`;
    return this.begin(`<authenticate xmlns="${NS.sasl2}" mechanism="PLAIN">${children}</authenticate>`);
  }

  /** Sends this in place of a login. */
  begin(xml: string): this {
    this.#atFeatures.push(xml);
    return this;
  }

  acknowledge(count = this.#stanzas): void {
    this.stream.send(`<a xmlns="${NS.streamManagement}" h="${count}"/>`);
  }

  #open(): void {
    this.stream.open(`to='${DOMAIN}' version='1.0'`);
  }

  #hear(heard: Heard): void {
    if (typeof heard === 'string') return void (heard === 'closing tag' && this.read.push(heard));
    if (heard.name === 'features') return this.stream.send(this.#atFeatures.shift() ?? '');
    if (heard.is('success', NS.sasl)) return this.#open();
    const jid = heard.getChild('bind')?.getChildText('jid') ?? heard.getChildText('authorization-identifier');
    const enabled = heard.name === 'enabled' ? heard : heard.getChild('bound')?.getChild('enabled');
    if (jid !== null) this.resourcepart = jid.split('/').slice(1).join('/');
    if (enabled !== undefined) [this.id, this.#stanzas] = [enabled.attrs.id ?? '', 0];
    if (isStanza(heard.name)) this.#stanzas += 1;
    this.elements.push(heard);
    this.read.push(...wordsOf(heard));
    if (this.isMute) return;
    if (heard.name === 'r') this.acknowledge();
    if (isRequest(heard)) this.stream.send(`<iq type="result" id="${heard.attrs.id}"/>`);
  }
}

const isRequest = ({ name, attrs: { type } }: Element): boolean => name === 'iq' && (type === 'get' || type === 'set');

function wordsOf(element: Element): string[] {
  const { name, attrs } = element;
  const condition = (element.getChild('error') ?? element).getChildElements()[0]?.name;
  const words = (...all: (string | false | undefined)[]): string[] => [all.filter(Boolean).join(' ')];
  if (name === 'r' || isRequest(element)) return ['asked'];
  if (attrs.type === 'result' && attrs.id === 'bind') return ['bound'];
  switch (name) {
    case 'success':
      return element
        .getChildElements()
        .filter(({ name: part }) => /^(bound|resumed|failed)$/.test(part))
        .flatMap(wordsOf);
    case 'bound':
      return [name, ...element.getChildren('enabled').flatMap(wordsOf)];
    case 'iq':
      return words(attrs.type === 'error' ? `refused ${condition}` : 'result', attrs.id);
    case 'presence':
      return words(attrs.type ?? 'available', attrs.from?.split('/')[1], attrs.id);
    case 'message':
      return words(name, attrs.id);
    default:
      return words(element.getName(), condition, attrs['h'] ?? attrs['max']);
  }
}

/** A request to bind (RFC 6120 §7.7); without a name the server chooses one. */
export const bindXml = (name = ''): string =>
  `<iq type="set" id="bind"><bind xmlns="${NS.bind}">${name && `<resource>${name}</resource>`}</bind></iq>`;

/** The same for a login that binds (XEP-0386). */
export const bind2Xml = (tag: string, features = ''): string =>
  `<bind xmlns="${NS.bind2}">${tag && `<tag>${tag}</tag>`}${features}</bind>`;

export const enableXml = (attributes = ''): string => `<enable xmlns="${NS.streamManagement}" ${attributes}/>`;

export const resumeXml = (id: string, h: number | string): string =>
  `<resume xmlns="${NS.streamManagement}" previd="${id}" h="${h}"/>`;
