/** A fault as a scenario (docs/reference/scenarios.md): what the clients do is the dialogue that was found, and what
 *  they expect is what Waystate says to them. So the scenario comes true on Waystate, and shows where the other server
 *  differs. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { withStandards } from '../../../src/machine-formats/citations.ts';
import type { History } from '../../random/arbitrary/history.ts';
import { turnsOf, withClosing } from '../../random/arbitrary/turns.ts';
import { withoutBursts } from '../server/burst.ts';
import { isElsewhere } from '../server/elsewhere.ts';
import type { Theorem } from '../../random/theorem.ts';
import type { Shown } from '../../random/world/run.ts';
import { stanzaOf } from '../../random/world/stanza.ts';
import { play } from '../../random/world/world.ts';
import { linesElsewhere } from './scenario-elsewhere.ts';

/** Writes a fault as a scenario, of one server or of two.
 *  @param fault what the other server does
 *  @returns undefined for what a scenario of two servers has no line for */
export function scenarioOf(
  { statement, spec }: Pick<Theorem, 'statement' | 'spec'>,
  fault: string,
  found: History,
): string | undefined {
  const lines = (isElsewhere(found) ? linesElsewhere : linesHere)(withClosing(withoutBursts(found)));
  const head = [`# ${withStandards(statement, spec)}`, `# The server that was checked differs: ${fault}`];
  return lines && [...head, ...lines, ''].join('\n');
}

function linesHere(history: History): readonly string[] {
  const { steps } = play(history);
  const lines = turnsOf(history).flatMap(({ act: { by }, deed, id }, index) => {
    const who = `${by.name}/${by.resource}`;
    const shown = steps[index] ?? [];
    if (deed.do === 'connect') return [`${who} connects`, ...heard(shown)];
    if (deed.do === 'close') return [`${who} closes`, ...heard(shown)];
    if (deed.do === 'cut') return [`${who} is cut off`, ...heard(shown)];
    return [`${who} sends`, ...stanzaOf(deed, id).map((xml) => `  ${xml}`), ...heard(shown)];
  });
  const accounts = [
    ...new Set(history.flatMap((act) => [act.by.name, ...('to' in act.deed ? [act.deed.to.replace(/@.*/s, '')] : [])])),
  ];
  return [...accounts.map((name) => `account ${name}`), ...lines];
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
