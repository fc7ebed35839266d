/** What was played with a whole server, as a scenario that can be run (docs/reference/scenarios.md): all that happened
 *  on the connections, in its order and at its times. Not here: how a stanza is written in one (cast.ts), tests of
 *  machines (test-text.ts). @module */
import { Element, parse } from 'ltx';
import { parseJid } from '../../core/stanzas/jid.ts';
import { CLOSING_TAG } from '../../core/traces/stanza-words.ts';
import { REDACTED } from '../../core/watching/redaction.ts';
import { NS } from '../../core/xml/namespaces.ts';
import { elementNameOf } from '../../core/xml/start-tag.ts';
import { Cast } from '../views/cast.ts';
import type { Occurrence, Turn } from './acts.ts';
import { elementsIn } from './client-xml.ts';

/** The name under which the page saves a scenario, and how that file is run. */
export const savedScenario = {
  file: 'played.txt',
  place: 'Put played.txt into test/scenarios of a checkout of Waystate, and run:',
  command: 'npx vitest run test/scenarios -t played.txt',
} as const;

/** The clients that have connected, in order. */
export const clientsOf = (turns: readonly Pick<Turn, 'act'>[]): readonly string[] => [
  ...new Set(turns.flatMap(({ act }) => (act.do === 'connect' ? [act.who] : []))),
];

/** The text of the scenario.
 *  @param start the time before the first turn */
export function scenarioOf(turns: readonly Turn[], history: readonly Occurrence[], start: number): string {
  const dialogue = new Dialogue(start);
  for (const occurrence of history) dialogue.add(occurrence);
  const isTyped = turns.some(({ act }) => act.do === 'send' && act.isTyped === true);
  const hasRoom = history.some(({ xml }) => xml.includes('rooms.localhost'));
  const isReplaced = turns.some(({ taken }) => taken.some(({ event }) => event.type === 'resource.replaced'));
  // Typed XML can ask for any feature, and a stanza host has only those of its embedder. Its rooms are another
  // domain's, whose answer to a replaced session comes late.
  const isForHosts = !isTyped && !(hasRoom && isReplaced);
  return [
    `# What was played by hand: ${clientsOf(turns).join(', ')}`,
    ...(!isForHosts ? ['# Only on a whole server'] : hasRoom ? ['# Needs: rooms'] : []),
    `# ${savedScenario.place}`,
    `#   ${savedScenario.command}`,
    ...(isTyped ? ['strangers may ask'] : []),
    ...dialogue.end(),
    '',
  ].join('\n');
}

class Dialogue {
  readonly #cast = new Cast('localhost');
  readonly #lines: string[] = [];
  /** The name of each connection in the scenario, by its stream. */
  readonly #names = new Map<string, string>();
  readonly #accounts = new Set<string>();
  /** The connection that was given each resumption id, which differs from run to run. */
  readonly #sessions = new Map<string, string>();
  /** The ids that clients have given; the server's own are others each time. */
  readonly #given = new Set<string>();
  /** What each connection has heard since the last act of any. */
  readonly #heard = new Map<string, string[]>();
  #now: number;

  constructor(start: number) {
    this.#now = start;
  }

  add(occurrence: Occurrence): void {
    const { at, what, xml } = occurrence;
    // The runner reads past a request for an acknowledgement.
    if (what === 'heard' && elementNameOf(xml) === 'r') return;
    if (at > this.#now)
      this.#write(at - this.#now === 1000 ? '1 second passes' : `${(at - this.#now) / 1000} seconds pass`);
    this.#now = at;
    const name = this.#names.getOrInsertComputed(occurrence.stream, () => this.#nameFor(occurrence.who));
    if (what === 'heard') this.#heard.getOrInsert(name, []).push(xml);
    else if (what !== 'said') this.#write(`${name} ${what}`);
    else if (xml === CLOSING_TAG) this.#write(`${name} closes`);
    else {
      this.#write(`${name} sends`);
      this.#lines.push(...elementsIn(xml).map((element) => `  ${this.#sent(element)}`));
    }
  }

  end(): readonly string[] {
    this.#write();
    return this.#lines;
  }

  /** Names a new connection. An account begins with its first one, since what was sent to it before has come back. */
  #nameFor(who: string): string {
    const jid = parseJid(who.replace('/', '@localhost/'));
    if (jid === undefined) throw new Error(`${who} is no name of a client.`);
    const [account, client] = [this.#cast.account(jid), this.#cast.enter(jid)];
    if (!this.#accounts.has(account)) this.#write(`account ${account}`);
    this.#accounts.add(account);
    const former = [...this.#names.values()].filter((name) => name.split('#')[0] === client).length;
    return former === 0 ? client : `${client}#${former + 1}`;
  }

  /** Writes lines, behind all that was heard before them. */
  #write(...lines: readonly string[]): void {
    for (const [name, heard] of this.#heard) {
      const elements = heard.filter((xml) => xml !== CLOSING_TAG).map((xml) => parse(xml));
      // Only the stanzas of one sender have an order.
      const order = new Set(elements.map(({ attrs }) => attrs.from)).size > 1 ? ' in any order' : '';
      if (elements.length > 0) this.#lines.push(`${name} receives${order}`);
      this.#lines.push(...elements.map((element) => `  ${this.#expected(name, element)}`));
      if (heard.includes(CLOSING_TAG)) this.#lines.push(`${name} is closed`);
    }
    this.#heard.clear();
    this.#lines.push(...lines);
  }

  #sent(element: Element): string {
    for (const id of idsIn(element)) this.#given.add(id);
    const owner = element.name === 'resume' ? this.#sessions.get(element.attrs.previd ?? '') : undefined;
    if (owner === undefined) return this.#cast.sent(element);
    return new Element('resume', { ...element.attrs, previd: `{session of ${owner}}` }).toString();
  }

  #expected(name: string, element: Element): string {
    if (element.name === 'enabled') this.#sessions.set(element.attrs.id ?? '', name);
    return this.#cast.expected(lasting(element, this.#given));
  }
}

/** The ids of an element and of all elements in it. */
const idsIn = (element: Element): readonly string[] =>
  [element.attrs.id ?? [], ...element.getChildElements().map(idsIn)].flat();

/** Namespaces of elements whose ids the server makes anew each time. */
const passing: ReadonlySet<string> = new Set(['urn:xmpp:sid:0', 'urn:xmpp:occupant-id:0']);

/** An element without what differs from run to run, or between the servers that run scenarios. */
function lasting(element: Element, given: ReadonlySet<string>): Element {
  if (element.is('time', NS.time)) return new Element('time', { xmlns: NS.time });
  const attrs = Object.entries(element.attrs).filter(([name]) => !name.startsWith('xmlns:'));
  const copy = new Element(element.name, Object.fromEntries(attrs));
  for (const name of ['id', 'previd'])
    if (copy.attrs[name] !== undefined && !given.has(copy.attrs[name])) copy.attrs[name] = REDACTED;
  // A server that says goodbye in place of a room leaves the real JID out.
  if (element.is('item', NS.mucUser)) delete copy.attrs['jid'];
  // Each server has its own words for a delay and for an error.
  for (const child of element.is('delay', NS.delay) ? [] : element.children) {
    if (typeof child === 'string') copy.t(child);
    else if (!passing.has(child.attrs.xmlns ?? '') && !(element.getName() === 'error' && child.name === 'text'))
      copy.cnode(lasting(child, given));
  }
  return copy;
}
