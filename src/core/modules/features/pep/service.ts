/** Nodes that belong to nobody's account: a service with a domain of its own, where accounts of this server make nodes
 *  for everybody. Spec: XEP-0060. Not here: what can be asked of nodes (pubsub/requests.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { sourceOf, type Source } from '../../../kernel/authority.ts';
import { deliver } from '../../../kernel/destination.ts';
import type { IqAnswer } from '../../../kernel/feature.ts';
import type { PubsubLimits } from '../../../config/config.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { aboutNode, itemsOfNode, listNodes } from '../../pubsub/discovery.ts';
import { eventMessage } from '../../pubsub/events.ts';
import { readingRefusal } from '../../pubsub/access.ts';
import { decisionIn } from '../../pubsub/approval.ts';
import { forgetPerson, readNodes, writeNode } from '../../pubsub/nodes.ts';
import type { Collection, Node, Relation } from '../../../state/nodes.ts';
import { usualOptions } from '../../pubsub/options.ts';
import { answerPubsub } from '../../pubsub/requests.ts';
import { deliverCopies } from '../../../routing/arrive.ts';
import { authorOf, gateFor } from '../../../routing/gate.ts';
import { answerForService } from '../../../routing/service-iq.ts';
import type { Service } from '../../../kernel/service.ts';
import { bounceOf, StanzaError } from '../../../stanzas/error.ts';
import { infoElement } from '../../../stanzas/info.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { ask, isTask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';

const usual = { ...usualOptions, access_model: ['open'], max_items: ['max'], send_last_published_item: ['on_sub'] };

/** Serves the nodes of one domain. */
export class PubsubService implements Service {
  readonly domain: string;
  readonly name = 'Publishing';
  readonly #kernel: Kernel;
  readonly #limits: PubsubLimits;
  readonly #features: readonly string[];
  #collection: Collection | undefined;

  /** @param features what it says that it can do */
  constructor(kernel: Kernel, domain: string, limits: PubsubLimits, features: readonly string[]) {
    this.#kernel = kernel;
    this.domain = domain;
    this.#limits = limits;
    this.#features = features;
  }

  receive(stanza: Element, from: Jid, to: Jid): void {
    const source = sourceOf(stanza);
    const decision =
      stanza.name === 'message' && stanza.attrs.type !== 'error' && to.local === undefined
        ? decisionIn(stanza)
        : undefined;
    if (decision === undefined)
      return answerForService(this.#kernel, stanza, from, to, (payload, type) =>
        this.#answer(payload, type, from, source),
      );
    // A message has no result: its sender hears of errors only.
    const reply = (answer: IqAnswer): void => {
      const bounce = answer instanceof StanzaError ? bounceOf(stanza, answer) : undefined;
      if (bounce !== undefined) deliver(this.#kernel, bounce, from);
    };
    if (decision instanceof Element)
      this.#kernel.run(this.#answer(decision, 'set', from, source), reply, () =>
        reply(new StanzaError('internal-server-error')),
      );
    else reply(decision);
  }

  /** Removes a deleted account from all nodes, so that a new account of that name inherits nothing. A node goes with
   *  its last owner. */
  *forget(account: BareJid): Task {
    const collection = yield* this.#load();
    for (const node of [...collection.nodes.values()]) {
      if (!forgetPerson(node, account)) continue;
      if ([...node.affiliations.values()].includes('owner')) yield* writeNode(collection, node);
      else {
        collection.nodes.delete(node.name);
        yield* ask({ op: 'node.remove', owner: collection.owner, node: node.name });
      }
    }
  }

  *#load(): Task<Collection> {
    if (this.#collection !== undefined) return this.#collection;
    const owner = this.domain as BareJid;
    const nodes = yield* readNodes(owner);
    return (this.#collection ??= {
      owner,
      limits: this.#limits,
      nodes,
      named: 0,
      usual,
      models: ['open', 'whitelist', 'authorize'],
      relationOf: (somebody) => this.#relationOf(somebody),
    });
  }

  #relationOf({ domain, local }: Jid): Relation {
    return {
      isOwner: false,
      isCreator: domain === this.#kernel.config.domain && local !== undefined,
      isSubscriber: true,
      groups: [],
    };
  }

  *#answer(payload: Element, type: 'get' | 'set', from: Jid, source: Source | undefined): Task<IqAnswer> {
    const { xmlns, node } = payload.attrs;
    const isGet = type === 'get';
    if (xmlns === NS.discoInfo && node === undefined && isGet)
      return infoElement(
        [{ category: 'pubsub', type: 'service', name: this.name }],
        [NS.discoInfo, NS.discoItems, NS.ping, ...this.#features],
      );
    const collection = yield* this.#load();
    const relation = this.#relationOf(from);
    if (xmlns === NS.discoInfo && node !== undefined && isGet) return aboutNode(collection, node, relation, from);
    if (xmlns === NS.discoItems && isGet)
      return node === undefined
        ? listNodes(collection, relation, from, payload)
        : yield* itemsOfNode(collection, node, relation, from, this.#kernel.at, payload);
    if (payload.name !== 'pubsub' || (xmlns !== NS.pubsub && xmlns !== NS.pubsubOwner))
      return new StanzaError('service-unavailable');
    const answer = answerPubsub(this.#kernel, type, {
      collection,
      from,
      relation,
      at: this.#kernel.at,
      payload,
      gate: gateFor(this.#kernel, authorOf(from, source, payload)),
      tell: this.#tell.bind(this),
      send: (to, content) => this.#send(to, content),
    });
    return isTask(answer) ? yield* answer : answer;
  }

  #send(to: string, content: Element): void {
    const message = new Element('message', { from: this.domain, to });
    message.cnode(content);
    this.#kernel.submit(message);
  }

  /** Sends an event to the subscribers who may still read the node. */
  #tell(node: Node, event: Element, only?: string, since?: number): void {
    const recipients = [...(only === undefined ? node.subscriptions : [only])].flatMap((address) => {
      const jid = parseJid(address);
      return jid === undefined || readingRefusal(node, this.#relationOf(jid), jid) !== undefined ? [] : [jid];
    });
    deliverCopies(this.#kernel, eventMessage(this.domain, node, event, since), recipients);
  }
}
