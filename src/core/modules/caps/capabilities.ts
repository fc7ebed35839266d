/** A cache of entity capabilities: a disco#info result that matches the announced hash holds for everybody who
 *  announces that hash. Spec: XEP-0115 §6, XEP-0390 §5. Not here: how a hash is made (hash.ts), who wants to know
 *  (pubsub/audience.ts). @module */
import { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Question } from '../../kernel/feature.ts';
import { Recent } from '../../support/recent.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { childElements, childIn, ownChildren } from '../../stanzas/stanza.ts';
import { detached } from '../../xml/detached.ts';
import { NS } from '../../xml/namespaces.ts';
import { capabilityHashOf, isKnownHash, verificationOf } from './hash.ts';

/** The most verified results that are cached, and the most entities that wait for one result. */
const MOST_KNOWN = 2_000;
const MOST_WAITING = 1_000;
/** How many entities with the same hash are queried at a time, so that one silent entity delays nobody. */
const MOST_ASKED = 4;
/** Children of an answer that are read, and the characters of each name. */
const MOST_FEATURES = 500;
const MOST_CHARACTERS = 1_023;

/** The nodes for which an entity wants notifications (XEP-0163 §4.3.2). */
export type Interests = readonly string[];

/** The capabilities hash in a presence. */
export interface Announcement {
  /** The cache key, equal for all entities that announce the same hash. */
  readonly key: string;
  /** The node for the disco#info query. */
  readonly node: string;
  /** Whether a disco#info result matches the hash; undefined where the algorithm is unknown. */
  readonly isProven?: (info: Element) => boolean;
}

/** Reads the capabilities hash of a presence; undefined when it has none. */
export function announcementIn(presence: Element): Announcement | undefined {
  const hashes = childIn(presence, 'c', NS.caps2);
  for (const {
    attrs: { algo = '' },
    ...hash
  } of hashes === undefined
    ? []
    : childElements(hashes).filter(({ name, attrs }) => name === 'hash' && attrs.xmlns === NS.hashes)) {
    const value = hash.children.join('').trim();
    if (isKnownHash(algo) && algo !== 'sha-1')
      return {
        key: `${algo} ${value}`,
        node: `${NS.caps2}#${algo}.${value}`,
        isProven: (info) => capabilityHashOf(info, algo) === value,
      };
  }
  const c = childIn(presence, 'c', NS.caps);
  if (c === undefined) return undefined;
  const { hash, node = '', ver = '' } = c.attrs;
  const announced = { key: `${hash} ${node} ${ver}`, node: `${node}#${ver}` };
  return hash === undefined || !isKnownHash(hash)
    ? announced
    : { ...announced, key: `${hash} ${ver}`, isProven: (info) => verificationOf(info, hash) === ver };
}

/** An entity whose capabilities are not known yet. */
interface Waiting {
  readonly entity: Jid;
  readonly asker: BareJid;
  readonly done: (interests: Interests | undefined) => void;
}

/** Sends the disco#info queries. */
interface Asker {
  request(question: Question, answered: (result: Element | undefined) => void): void;
}

export class Capabilities {
  readonly #host: Asker;
  readonly #known = new Recent<Interests>(MOST_KNOWN);
  /** The waiting entities by announced hash; the first few of each list are being queried. */
  readonly #waiting = new Map<string, Waiting[]>();

  constructor(host: Asker) {
    this.#host = host;
  }

  /** Finds the nodes for which an entity wants notifications. A few entities are queried for all with the same hash.
   *  @param asker the account in whose name it is asked
   *  @param done undefined when nobody has told */
  learn(announced: Announcement, entity: Jid, asker: BareJid, done: Waiting['done']): void {
    const known = this.#known.get(announced.key);
    if (known !== undefined) return done(known);
    const one: Waiting = { entity, asker, done };
    // A result that can't be verified holds for this entity alone, and is not cached.
    if (announced.isProven === undefined) return this.#ask(announced, one, (info) => done(info && interestsIn(info)));
    const waiting = this.#waiting.get(announced.key) ?? [];
    if (waiting.length === MOST_WAITING) return done(undefined);
    this.#waiting.set(announced.key, waiting);
    if (waiting.push(one) <= MOST_ASKED) this.#askFor(announced, one);
  }

  #ask({ node }: Announcement, { entity, asker }: Waiting, answered: (info: Element | undefined) => void): void {
    this.#host.request(
      { from: asker, to: entity, type: 'get', payload: new Element('query', { xmlns: NS.discoInfo, node }) },
      answered,
    );
  }

  /** Queries one entity; a verified result answers for all that wait. */
  #askFor(announced: Announcement, one: Waiting): void {
    const { key } = announced;
    this.#ask(announced, one, (info) => {
      const waiting = this.#waiting.get(key);
      // Another may have answered before.
      if (waiting?.includes(one) !== true) return;
      const interests = info && interestsIn(info);
      if (info !== undefined && interests !== undefined && announced.isProven?.(info) === true) {
        this.#waiting.delete(key);
        this.#known.set(key, interests);
        for (const { done } of waiting) done(interests);
        return;
      }
      waiting.splice(waiting.indexOf(one), 1);
      if (waiting.length === 0) this.#waiting.delete(key);
      one.done(interests);
      const next = waiting[MOST_ASKED - 1];
      if (next !== undefined) this.#askFor(announced, next);
    });
  }
}

/** The `+notify` nodes of a disco#info result; undefined for a result with too many children. */
function interestsIn(info: Element): Interests | undefined {
  if (info.children.length > MOST_FEATURES) return undefined;
  return ownChildren(info, 'feature').flatMap(({ attrs: { var: name = '' } }) =>
    name.endsWith('+notify') && name.length <= MOST_CHARACTERS ? [detached(name.slice(0, -'+notify'.length))] : [],
  );
}
