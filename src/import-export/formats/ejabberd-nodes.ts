/** Reads the PEP nodes of ejabberd's dump. Items and subscribers name their node by a number, and come before it, so
 *  they wait in the staging database until the end. @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import { detached } from '../../core/xml/detached.ts';
import type { Collector } from '../collect/collector.ts';
import { addItem, addNode, addNodeAffiliation, addSubscriber } from '../collect/nodes.ts';
import { elementOf } from '../syntax/elements.ts';
import type { WrittenElement } from '../syntax/elements.ts';
import { atomOf, isTuple, listOf, numberOf, propertiesOf, textOf, tupleOf } from '../syntax/erlang.ts';
import type { Term } from '../syntax/erlang.ts';
import { addressOf, millisecondsOf, userOf, writtenOf } from './ejabberd-terms.ts';
import type { Fields } from './ejabberd-terms.ts';

type Deferred =
  | { readonly jid: string; readonly affiliation: string; readonly isSubscribed: boolean }
  | { readonly id: string; readonly at: number; readonly publisher: string; readonly payload?: WrittenElement };

export class DumpedNodes {
  readonly #collector: Collector;
  readonly #nodes = new Map<number, readonly [account: BareJid, node: string]>();

  constructor(collector: Collector) {
    this.#collector = collector;
  }

  readNode({ nodeid, id, options }: Fields): void {
    const [host, name] = tupleOf(nodeid);
    const node = detached(textOf(name));
    if (!isTuple(host)) return this.#collector.tally.skip('other record', 'a node of a pubsub service', node);
    const account = this.#collector.account(...userOf(host));
    if (account === undefined) return;
    this.#nodes.set(numberOf(id), [account, node]);
    const written = [...propertiesOf(options)].map(([key = '', value]) => [key, valuesOf(value)] as const);
    addNode(this.#collector, account, node, written);
  }

  readState({ stateid, affiliation, subscriptions }: Fields): void {
    const [jid, number] = tupleOf(stateid);
    const isSubscribed = listOf(subscriptions).some((each) => atomOf(tupleOf(each)[0]) === 'subscribed');
    this.#defer(number, { jid: addressOf(jid), affiliation: atomOf(affiliation) ?? '', isSubscribed });
  }

  readItem({ itemid, modification, payload: children }: Fields): void {
    const [[id, number], [time, publisher]] = [tupleOf(itemid), tupleOf(modification)];
    const element = listOf(children).find((child) => atomOf(tupleOf(child)[0]) === 'xmlel');
    const item = { id: textOf(id), at: millisecondsOf(time), publisher: addressOf(publisher) };
    this.#defer(number, element === undefined ? item : { ...item, payload: writtenOf(element) });
  }

  /** Gives each node its items and subscribers, after the last record. */
  finish(): void {
    const collector = this.#collector;
    for (const [number, [account, node]] of this.#nodes) {
      for (const [, value] of collector.staging.all('deferred', String(number))) {
        const part = value as Deferred;
        if ('jid' in part) {
          addNodeAffiliation(collector, account, node, part.jid, part.affiliation);
          if (part.isSubscribed) addSubscriber(collector, account, node, part.jid);
          continue;
        }
        collector.tolerating('PEP item', `${node} of ${account}`, () =>
          addItem(collector, account, node, { ...part, payload: part.payload && elementOf(part.payload) }),
        );
      }
    }
  }

  #defer(node: Term | undefined, part: Deferred): void {
    this.#collector.staging.put('deferred', String(numberOf(node)), part, { key: this.#collector.nextKey() });
  }
}

function valuesOf(value: Term | undefined): readonly string[] {
  if (Array.isArray(value)) return listOf(value).flatMap(valuesOf);
  if (typeof value === 'string') return [textOf(value)];
  const text = typeof value === 'number' ? String(value) : atomOf(value);
  if (text === undefined || text === 'undefined') return [];
  return [text === 'infinity' || text === 'unlimited' ? 'max' : text];
}
