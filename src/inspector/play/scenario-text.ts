/** What was played with a whole server, as a scenario that can be run (docs/reference/scenarios.md). Not here: how a
 *  stanza is written in one (cast.ts), tests of machines (test-text.ts). @module */
import { Element, parse } from 'ltx';
import { parseJid } from '../../core/stanzas/jid.ts';
import { CLOSING_TAG, elementOf } from '../../core/traces/stanza-words.ts';
import { REDACTED } from '../../core/watching/redaction.ts';
import { elementNameOf } from '../../core/xml/start-tag.ts';
import { Cast } from '../views/cast.ts';
import type { Act, Client, Line, Turn } from './acts.ts';

/** Elements whose names the server makes anew each time. */
const passing: ReadonlySet<string> = new Set(['urn:xmpp:sid:0', 'urn:xmpp:occupant-id:0']);

/** The clients that have connected, in order. */
export const clientsOf = (turns: readonly Pick<Turn, 'act'>[]): readonly string[] => [
  ...new Set(turns.flatMap(({ act }) => (act.do === 'connect' ? [act.who] : []))),
];

/** The text of the scenario. */
export function scenarioOf(turns: readonly Pick<Turn, 'act' | 'number'>[], clients: readonly Client[]): string {
  const cast = new Cast('localhost');
  const names = new Map(
    clients.flatMap(({ who }) => {
      const jid = parseJid(who.replace('/', '@localhost/'));
      return jid === undefined ? [] : [[who, cast.enter(jid)]];
    }),
  );
  const given = new Set(
    clients.flatMap(({ lines: all }) => all.flatMap(({ way, xml }) => (way === 'said' ? idsIn(elementOf(xml)) : []))),
  );
  const lines = turns.flatMap(({ act, number }) => [
    ...openingOf(act, names),
    ...clients
      .toSorted((a, b) => Number(isBy(act, b)) - Number(isBy(act, a)))
      .flatMap(({ who, lines: said }) =>
        dialogueOf(
          names.get(who) ?? who,
          said.filter(({ turn }) => turn === number),
          (xml) => cast.expected(lasting(parse(xml), given)),
          cast,
        ),
      ),
  ]);
  return [
    `# What was played by hand: ${clientsOf(turns).join(', ')}`,
    ...[...cast.accounts].map((account) => `account ${account}`),
    ...lines,
    '',
  ].join('\n');
}

const isBy = (act: Act, { who }: Client): boolean => 'who' in act && act.who === who;

/** The scenario's lines for an act, apart from its stanzas. */
function openingOf(act: Act, names: Map<string, string>): readonly string[] {
  if (act.do === 'wait') return [`# ${act.ms / 1000} s pass here. A scenario has no line for that.`];
  const name = names.get(act.who) ?? act.who;
  switch (act.do) {
    case 'connect':
      return [`${name} connects`];
    case 'close':
      return [`${name} closes`];
    case 'cut':
      return [`${name} is cut off`];
    case 'return': {
      const again = `${name.replace(/#.*/, '')}#${Number(/#(\d+)/.exec(name)?.[1] ?? 1) + 1}`;
      names.set(act.who, again);
      return [`${again} logs in`];
    }
    default:
      return [];
  }
}

/** What one client says and hears in a turn. */
function dialogueOf(
  name: string,
  lines: readonly Line[],
  expected: (xml: string) => string,
  cast: Cast,
): readonly string[] {
  const written: string[] = [];
  let last = '';
  const write = (what: string, xml: string): void => {
    if (last !== what) written.push(`${name} ${what}`);
    last = what;
    written.push(`  ${xml}`);
  };
  // The runner of scenarios acknowledges by itself.
  for (const { way, xml } of lines.filter((line) => !isCounting(line))) {
    if (xml === CLOSING_TAG) written.push(...(way === 'heard' ? [`${name} is closed`] : []));
    else if (isOfStream(xml)) written.push(`# ${name} hears ${xml}`);
    else if (way === 'said') write('sends', sentOf(name, parse(xml), cast));
    else write(orderOf(lines), expected(xml));
  }
  return written;
}

/** Whether an element is a request for an acknowledgement, or an acknowledgement. */
const isCounting = ({ way, xml }: Line): boolean => elementNameOf(xml) === (way === 'heard' ? 'r' : 'a');

/** Whether an element is the stream's own, such as a stream error. */
const isOfStream = (xml: string): boolean => elementNameOf(xml).startsWith('stream:');

/** Stanzas of several senders come in whatever order. */
function orderOf(lines: readonly Line[]): string {
  const heard = lines.filter(({ way, xml }) => way === 'heard' && elementNameOf(xml) !== '' && !isOfStream(xml));
  const senders = new Set(heard.map(({ xml }) => parse(xml).attrs.from));
  return senders.size > 1 ? 'receives in any order' : 'receives';
}

/** What a client sends. A resumption id differs from run to run, so the scenario names the former session. */
function sentOf(name: string, element: Element, cast: Cast): string {
  if (element.name !== 'resume') return cast.sent(element);
  const former = name.replace(/#(\d+)/, (_, number: string) => (number === '2' ? '' : `#${Number(number) - 1}`));
  return new Element('resume', { ...element.attrs, previd: `{session of ${former}}` }).toString();
}

/** The ids of an element and of all elements in it. */
const idsIn = (element: Element | string | undefined): readonly string[] =>
  typeof element === 'object' ? [element.attrs.id ?? [], ...element.children.map(idsIn)].flat() : [];

/** A stanza without the values that differ from run to run.
 *  @param given the ids that clients have given; the server's own are others each time */
function lasting(element: Element, given: ReadonlySet<string>): Element {
  const copy = new Element(element.name, { ...element.attrs });
  for (const name of ['id', 'previd'])
    if (copy.attrs[name] !== undefined && !given.has(copy.attrs[name])) copy.attrs[name] = REDACTED;
  copy.children = element.children.filter(
    (child) => typeof child === 'string' || !passing.has(child.attrs.xmlns ?? ''),
  );
  return copy;
}
