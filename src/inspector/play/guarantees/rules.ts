/** The two rules of the view Guarantees are two tables of wires. This reads from the tables how they differ, and says
 *  it in plain words. @module */
import { openfireWires } from '../../../../machines/openfire-wires.ts';
import { wires } from '../../../../machines/wires.ts';
import type { Wiring } from '../../../../machines/wires.ts';
import type { WireSheet } from '../../data/sheets.ts';
import { allWiresOf } from '../../data/wiring.ts';

export type Rule = 'waystate' | 'openfire';

export const wirings: Readonly<Record<Rule, Wiring>> = { waystate: wires, openfire: openfireWires };

type Wire = WireSheet & { readonly from: string };

export interface RuleWires {
  /** All that the core follows under the rule. */
  readonly wires: readonly Wire[];
  /** A wire leads from presence to the route. */
  readonly isTied: boolean;
  /** In words, the wires that the other rule doesn't have, and each from presence to the route. */
  readonly notable: readonly string[];
}

/** When a machine orders an effect, and what an event does to a machine. Others are called by their names. */
const words: Readonly<Record<string, string>> = {
  'stream sendBindResult': 'logging in',
  'presence broadcastAvailable': 'going available',
  'presence broadcastUnavailable': 'broadcasting unavailable presence',
  'presence endDirected': 'going unavailable',
  'route route.abandoned': 'closes the route',
  'route xstate.init': 'opens a new route',
};

function phraseOf({ from, effect, to, event }: Wire): string {
  const cause = words[`${from} ${effect}`] ?? `${effect} of the ${from}`;
  return `${cause} ${words[`${to} ${event}`] ?? `sends ${event} to the ${to}`}`;
}

const listOf = (rule: Rule): Wire[] => allWiresOf(wirings[rule]).map((wire) => ({ ...wire, event: wire.event.type }));
const isTie = ({ from, to }: Wire): boolean => from === 'presence' && to === 'route';

export function wiresUnder(rule: Rule): RuleWires {
  const own = listOf(rule);
  const others = new Set(listOf(rule === 'waystate' ? 'openfire' : 'waystate').map((wire) => JSON.stringify(wire)));
  const notable = own.filter((wire) => isTie(wire) || !others.has(JSON.stringify(wire)));
  return { wires: own, isTied: own.some(isTie), notable: notable.map(phraseOf) };
}
