/** A machine in SCXML (W3C), with the ECMAScript data model. Effects are sent to whoever invokes the chart
 *  (`#_parent`), timers are delayed events of its own, and what is kept is the data. docs/reference/export.md says what
 *  a host supplies. @module */
import type { AnyStateNode } from 'xstate';
import { standardsIn } from './citations.ts';
import type { CatalogueEntry } from '../../machines/catalogue.ts';
import { ecmaScript, pathsOf } from './expression.ts';
import type { Expression, MachineExpressions, Named } from './expression.ts';
import { definitionOf, expressionsOf, plainMachine } from './plain.ts';
import { delaysOf } from './table.ts';

/** An element, its attributes, and what is in it. */
interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string | undefined>>;
  readonly inside: readonly Element[];
}

/** An action or a guard as a definition without functions has it. */
type Reference = string | { readonly type: string; readonly params?: Named };

const element = (name: string, attributes: Element['attributes'], inside: readonly Element[] = []): Element => ({ name, attributes, inside });

/** Writes a machine.
 *  @example
 *  scxml(route); // '<?xml version="1.0" …<state id="open">…' */
export function scxml(entry: CatalogueEntry): string {
  const { about, spec, step } = entry;
  const portable = expressionsOf(entry);
  const machine = plainMachine(entry);
  const delays = Object.entries(delaysOf(entry)).map(([delay, milliseconds]) => `${delay}: '${milliseconds}ms'`);
  const kept = Object.entries(step.initial.context as Readonly<Record<string, Expression>>);
  const updates = Object.values(portable.updates);
  const assigned = new Set([...updates.flatMap(Object.keys), ...(updates.some(readsWritten) ? [RESULTS] : [])]);
  const data = [
    ...(delays.length === 0 ? [] : [element('data', { id: 'delays', expr: `{ ${delays.join(', ')} }` })]),
    ...kept.map(([id, value]) => element('data', { id, expr: ecmaScript(value) })),
    ...[...assigned].filter((id) => !(id in step.initial.context)).map((id) => element('data', { id })),
  ];
  const root = element('scxml', {
    xmlns: 'http://www.w3.org/2005/07/scxml', 'xmlns:ws': 'urn:waystate:export', version: '1.0', name: step.machine.id, datamodel: 'ecmascript', initial: initialOf(machine.root),
  }, [
    ...(data.length === 0 ? [] : [element('datamodel', {}, data)]),
    ...childrenOf(machine.root).map((node) => stateOf(node, portable)),
  ]);
  const comment = `${about} ${standardsIn(spec)}`.trimEnd();
  return `<?xml version="1.0" encoding="UTF-8"?>\n<!-- ${comment} -->\n${written(root)}`;
}

const childrenOf = (node: AnyStateNode): AnyStateNode[] => Object.values(node.states);
const idOf = (node: AnyStateNode): string => node.path.join('.');
const initialOf = (node: AnyStateNode): string => idOf(node.initial.target[0] as AnyStateNode);
const isTimer = (event: string): boolean => event.startsWith('xstate.after.');

function stateOf(node: AnyStateNode, portable: MachineExpressions): Element {
  const events = [...node.transitions.keys(), ''];
  const timers = events.filter(isTimer);
  // A timer of a state begins and ends with it.
  const begin = timers.map((timer) => {
    const delay = String(node.after.find(({ eventType }) => eventType === timer)?.delay);
    const delayexpr = /^\d/.test(delay) ? `delays[${delay}]` : `delays.${delay}`;
    return element('onentry', {}, [element('send', { event: timer, id: timer, delayexpr })]);
  });
  const end = timers.map((timer) => element('onexit', {}, [element('cancel', { sendid: timer })]));
  return element(node.type === 'final' ? 'final' : 'state', { id: idOf(node), initial: node.type === 'compound' ? initialOf(node) : undefined }, [
    ...begin, ...end, ...events.flatMap((event) => transitionsOf(node, event, portable)), ...childrenOf(node).map((child) => stateOf(child, portable)),
  ]);
}

function transitionsOf(node: AnyStateNode, event: string, portable: MachineExpressions): Element[] {
  const transitions = event === '' ? node.always : node.transitions.get(event);
  return (transitions ?? []).map(({ target, guard, actions, reenter }) => {
    // XState leaves a state only when it is told to; SCXML stays only when it is told to.
    const to = (target as readonly AnyStateNode[] | undefined)?.map(idOf).find((id) => reenter || id !== idOf(node));
    const name = guard === undefined ? undefined : typeOf(guard as Reference);
    return element('transition', {
      event: event || undefined,
      cond: name === undefined ? undefined : ecmaScript(definitionOf(portable.guards, name)), 'ws:guard': name,
      target: to, type: to?.startsWith(`${idOf(node)}.`) === true && !reenter ? 'internal' : undefined,
    }, (actions as readonly Reference[]).flatMap((action) => deedOf(action, portable)));
  });
}

const typeOf = (named: Reference): string => (typeof named === 'string' ? named : named.type);

function deedOf(action: Reference, { updates }: MachineExpressions): readonly Element[] {
  const type = typeOf(action);
  if (type.startsWith('note')) return assignments(definitionOf(updates, type));
  const params = typeof action === 'string' ? {} : action.params ?? {};
  return [element('send', { event: type, target: '#_parent' }, Object.entries(params).map(([name, value]) => element('param', { name, expr: ecmaScript(value) })))];
}

/** Holds the results of an update that reads what it writes, since SCXML assigns one after the other. */
const RESULTS = 'updated';

const readsWritten = (changes: Named): boolean =>
  Object.values(changes).some((value, index) => {
    const earlier = Object.keys(changes).slice(0, index);
    return pathsOf(value).some((path) => path.startsWith('context.') && earlier.includes(path.split('.')[1] ?? ''));
  });

function assignments(changes: Named): readonly Element[] {
  const assign = (location: string, expr: string): Element => element('assign', { location, expr });
  if (!readsWritten(changes)) return Object.entries(changes).map(([key, value]) => assign(key, ecmaScript(value)));
  const all = assign(RESULTS, `[${Object.values(changes).map(ecmaScript).join(', ')}]`);
  return [all, ...Object.keys(changes).map((key, index) => assign(key, `${RESULTS}[${index}]`))];
}

function written({ name, attributes, inside }: Element, indent = ''): string {
  const given = Object.entries(attributes).flatMap(([key, value]) => (value === undefined ? [] : [` ${key}="${escaped(value)}"`])).join('');
  if (inside.length === 0) return `${indent}<${name}${given}/>\n`;
  return `${indent}<${name}${given}>\n${inside.map((part) => written(part, `${indent}  `)).join('')}${indent}</${name}>\n`;
}

const entities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };
const escaped = (text: string): string => text.replaceAll(/[&<>"]/g, (letter) => entities[letter] ?? letter);
