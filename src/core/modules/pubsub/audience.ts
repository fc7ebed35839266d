/** Which clients want notifications of which nodes: local clients, and remote contacts whose presence has arrived here.
 *  Spec: XEP-0163 §4.3. Not here: what they may hear (access.ts), how it is known what they want
 *  (caps/capabilities.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { announcementIn, Capabilities } from '../caps/capabilities.ts';
import type { Interests } from '../caps/capabilities.ts';
import type { PassedPresence } from '../../kernel/feature.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { packJid, unpackJid } from '../../kernel/moved.ts';
import type { NoneUndecided } from '../../kernel/moved.ts';
import { perCore } from '../../kernel/per-core.ts';
import type { Resource } from '../../state/resources.ts';
import type { Jid } from '../../stanzas/jid.ts';
import { pack, unpack } from '../../xml/packed.ts';
import type { Packed } from '../../xml/packed.ts';

/** The most remote entities that are remembered; the oldest is dropped first. */
const MOST_REMOTE = 50_000;

/** A client that wants to hear of nodes. */
export interface Interested {
  readonly jid: Jid;
  readonly interests: Interests;
}

/** The interests of one client. */
interface ClientInterests extends Interested {
  /** The key of the capabilities that the client has announced. */
  key: string;
  interests: Interests;
  /** For a remote client: the local accounts that have sent it their last items. */
  readonly told: Set<BareJid>;
  /** The client's presence, while its capabilities are being queried. */
  asked?: Element | undefined;
}

/** On its way to the next home of a shard (homes/handoff-state.ts). */
export interface MovedAudience {
  /** The distinct lists of interests; each client has an index into them. */
  readonly interests: readonly Interests[];
  readonly wishes: readonly {
    readonly jid: string;
    readonly isHere: boolean;
    readonly key: string;
    readonly interests: number;
    readonly told: readonly BareJid[];
  }[];
  /** The presence of those who have not answered yet: the next home asks them again. */
  readonly asked: readonly { readonly jid: string; readonly stanza: Packed; readonly account: BareJid | undefined }[];
}

export type ClientInterestsFields = NoneUndecided<
  Exclude<keyof ClientInterests, keyof MovedAudience['wishes'][number] | 'asked'>
>;

/** The audience of a core. */
export const audienceOf = perCore((kernel: Kernel) => new Audience(kernel));

export class Audience {
  readonly #kernel: Kernel;
  readonly #capabilities: Capabilities;
  readonly #local = new WeakMap<Resource, ClientInterests>();
  /** The remote clients, by bare JID and resourcepart. */
  readonly #remote = new Map<string, Map<string, ClientInterests>>();
  #count = 0;

  constructor(kernel: Kernel) {
    this.#kernel = kernel;
    this.#capabilities = new Capabilities(kernel);
  }

  /** The available clients of a user that want notifications. */
  clientsOf(who: BareJid): readonly Interested[] {
    const clients: Interested[] = [];
    const account = this.#kernel.accounts.get(who);
    if (account !== undefined) {
      for (const resource of account.resources.values()) {
        const client = this.#local.get(resource);
        if (client !== undefined && client.interests.length > 0 && resource.isAvailable && !resource.isDraining)
          clients.push(client);
      }
    }
    if (this.#count > 0)
      for (const client of this.#remote.get(who)?.values() ?? []) if (client.interests.length > 0) clients.push(client);
    return clients;
  }

  /** Takes note of the presence of a client of this server.
   *  @param wants told which nodes it wants to hear of that it did not before */
  noteLocal({ stanza, from }: PassedPresence, resource: Resource, wants: (nodes: Interests) => void): void {
    if (stanza.attrs.type === 'unavailable') return void this.#local.delete(resource);
    const announced = announcementIn(stanza);
    const before = this.#local.get(resource);
    // Presence without a hash leaves the capabilities as they are (XEP-0115 §6.1).
    if (announced === undefined || announced.key === before?.key) return;
    const client: ClientInterests = {
      jid: from,
      key: announced.key,
      interests: before?.interests ?? [],
      told: new Set(),
      asked: stanza,
    };
    this.#local.set(resource, client);
    this.#capabilities.learn(announced, from, resource.account.jid, (interests) => {
      if (this.#local.get(resource) !== client) return;
      client.asked = undefined;
      const known = client.interests;
      // A client that has not answered is queried again at its next presence.
      if (interests === undefined) client.key = '';
      else client.interests = interests;
      const more = client.interests.filter((node) => !known.includes(node));
      if (more.length > 0) wants(more);
    });
  }

  /** Takes note of the presence that a remote contact has sent to an account.
   *  @param wants told what it wants, once for each account */
  noteRemote({ stanza, from }: PassedPresence, account: BareJid, wants: (nodes: Interests) => void): void {
    const { bare, resource = '' } = from;
    if (stanza.attrs.type === 'unavailable') return this.#forget(bare, resource);
    const announced = announcementIn(stanza);
    const before = this.#remote.get(bare)?.get(resource);
    if (announced === undefined || (announced.key === before?.key && before.told.has(account))) return;
    const client =
      announced.key === before?.key
        ? before
        : this.#remember(from, { jid: from, key: announced.key, interests: before?.interests ?? [], told: new Set() });
    client.told.add(account);
    client.asked = stanza;
    this.#capabilities.learn(announced, from, account, (interests) => {
      if (this.#remote.get(bare)?.get(resource) !== client) return;
      if (interests === undefined) return this.#forget(bare, resource);
      client.asked = undefined;
      client.interests = interests;
      if (interests.length > 0) wants(interests);
    });
  }

  pack(): MovedAudience {
    const here = new Set([...this.#kernel.detached].flatMap((resource) => this.#local.get(resource) ?? []));
    const all = [...here, ...[...this.#remote.values()].flatMap((wishes) => [...wishes.values()])];
    const places = new Map(
      [...new Set(all.map(({ interests }) => interests))].map((interests, place) => [interests, place]),
    );
    return {
      interests: [...places.keys()],
      wishes: all.map((client) => ({
        jid: packJid(client.jid),
        isHere: here.has(client),
        key: client.asked === undefined ? client.key : '',
        interests: places.get(client.interests) ?? 0,
        told: [...client.told],
      })),
      asked: all.flatMap(({ jid, asked, told }) =>
        asked === undefined
          ? []
          : (told.size === 0 ? [undefined] : [...told]).map((account) => ({
              jid: packJid(jid),
              stanza: pack(asked),
              account,
            })),
      ),
    };
  }

  /** Restores the audience after a handoff; the sessions must be restored first. */
  unpack({ interests, wishes, asked }: MovedAudience): void {
    const resourceAt = ({ bare, resource = '' }: Jid): Resource | undefined =>
      this.#kernel.accounts.get(bare)?.resources.get(resource);
    for (const { jid, isHere, key, told, interests: place } of wishes) {
      const client = { jid: unpackJid(jid), key, interests: interests[place] ?? [], told: new Set(told) };
      const resource = resourceAt(client.jid);
      if (!isHere) this.#remember(client.jid, client);
      else if (resource !== undefined) this.#local.set(resource, client);
    }
    for (const { jid, stanza, account } of asked) {
      const from = unpackJid(jid);
      const resource = resourceAt(from);
      if (resource !== undefined || account !== undefined)
        this.#kernel.extensions.hasPassed({ stanza: unpack(stanza), from, resource, account });
    }
  }

  #remember({ bare, resource = '' }: Jid, client: ClientInterests): ClientInterests {
    const known = this.#remote.get(bare) ?? new Map<string, ClientInterests>();
    if (!known.has(resource)) this.#count += 1;
    this.#remote.set(bare, known.set(resource, client));
    const [oldest] = this.#remote;
    if (this.#count > MOST_REMOTE && oldest !== undefined) {
      this.#remote.delete(oldest[0]);
      this.#count -= oldest[1].size;
    }
    return client;
  }

  #forget(bare: BareJid, resource: string): void {
    const known = this.#remote.get(bare);
    if (known?.delete(resource) !== true) return;
    this.#count -= 1;
    if (known.size === 0) this.#remote.delete(bare);
  }
}
