/** A fault as a scenario (docs/reference/scenarios.md): what the clients do is the dialogue that was found, and what
 *  they expect is what Waystate says to them. So the scenario comes true on Waystate, and shows where the other server
 *  differs. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { labelsOf } from '../arbitrary/history.ts';
import type { Act, History } from '../arbitrary/history.ts';
import type { Theorem } from '../theorem.ts';
import type { Shown } from '../world/run.ts';
import { stanzaOf } from '../world/stanza.ts';
import { play } from '../world/world.ts';

const nameOf = ({ by: { name, resource } }: Act): string => `${name}/${resource}`;

/** Writes a fault as a scenario.
 *  @param fault what the other server does */
export function scenarioOf(
  { statement, spec }: Pick<Theorem, 'statement' | 'spec'>,
  fault: string,
  found: History,
): string {
  const history = [...found, ...closing(found)];
  const { steps } = play(history);
  const labels = labelsOf(history);
  let messages = 0;
  const lines = history.flatMap((act, index) => {
    const who = nameOf(act);
    const { deed: deed } = act;
    const shown = steps[index] ?? [];
    if (labels[index] === `${who} connects`) return [`${who} connects`, ...heard(shown)];
    if (deed.do === 'close') return [`${who} closes`, ...heard(shown)];
    if (deed.do === 'cut') return [`${who} is cut off`, ...heard(shown)];
    if (deed.do === 'message') messages += 1;
    return [`${who} sends`, ...stanzaOf(deed, messages).map((xml) => `  ${xml}`), ...heard(shown)];
  });
  const accounts = [
    ...new Set(history.flatMap((act) => [act.by.name, ...('to' in act.deed ? [act.deed.to.replace(/@.*/s, '')] : [])])),
  ];
  return [
    `# ${statement} (${spec.join(', ')})`,
    `# The server that was checked differs: ${fault}`,
    ...accounts.map((name) => `account ${name}`),
    ...lines,
    '',
  ].join('\n');
}

/** Whoever is connected at the end closes its stream. */
function closing(history: History): History {
  const connected = new Map<string, Act>();
  for (const act of history) {
    if (!connected.has(nameOf(act))) connected.set(nameOf(act), act);
    else if (act.deed.do === 'close' || act.deed.do === 'cut') connected.delete(nameOf(act));
  }
  return [...connected.values()].map(({ by }) => ({ by, deed: { do: 'close' } }));
}

/** The stanzas that follow one act, by recipient. */
function heard(shown: readonly Shown[]): readonly string[] {
  return [...new Set(shown.map(({ to }) => to))].flatMap((jid) => {
    const who = jid.replace('@localhost', '');
    const own = shown.filter(({ to }) => to === jid).map(({ what }) => what);
    const stanzas = own.filter((xml) => !xml.startsWith('</')).map((xml) => `  ${String(expected(parse(xml)))}`);
    return [
      ...(stanzas.length > 0 ? [`${who} receives${stanzas.length > 1 ? ' in any order' : ''}`, ...stanzas] : []),
      ...(stanzas.length < own.length ? [`${who} is closed`] : []),
    ];
  });
}

/** A stanza without the values that each server makes up: identifiers, versions, times. */
function expected(element: Element): Element {
  const strip = (each: Element, names: readonly string[]): void => {
    for (const name of names) delete each.attrs[name];
    for (const child of each.getChildElements()) strip(child, ['ver', 'stamp', 'from']);
  };
  strip(element, element.name === 'message' ? [] : element.attrs.type === 'set' ? ['id', 'to', 'from'] : ['to']);
  return element;
}
