/** What a simulated store keeps: the memory store's operations, carried out at once, and what judges read of them. Not
 *  here: when a request is carried out, and whether (checker/schedules/slow-store.ts, world.ts). @module */
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { ArchivedMessage } from '../../../src/core/store/archive-operations.ts';
import type { ItemRecord, NodeRecord } from '../../../src/core/store/node-operations.ts';
import type {
  Credentials,
  OfflineMessage,
  RosterRecord,
  StoreReply,
  StoreRequest,
} from '../../../src/core/store/store.ts';
import { memoryOperations } from '../../../src/stores/memory/memory.ts';
import { carryOut } from '../../../src/stores/operations.ts';
import { accountsIn } from '../../../src/core/store/shared-operations.ts';

/** A write to a node or an account that is gone, which the core must expect: the promise of a real store rejects. */
export class Refusal extends RangeError {
  override readonly name = 'Refusal';
}

/** The durable part of a store; a wrong one can stand in for it. */
export interface Contents {
  /** Carries out a request, at once and wholly. */
  perform(request: StoreRequest): StoreReply;
  /** Makes an account that has nothing yet. */
  add(account: BareJid): void;
  roster(account: BareJid): readonly RosterRecord[];
  /** The messages that are kept, oldest first. */
  offline(account: BareJid): readonly OfflineMessage[];
  /** All that an archive has, oldest first. */
  archive(owner: BareJid): readonly ArchivedMessage[];
  /** The nodes of everybody. */
  nodes(): readonly KeptNode[];
  /** The privacy lists of an account. */
  privacy(account: BareJid): string | null;
}

/** Simulated clients are let in without a password. */
/** A node that is there, its items in the order of their publication. */
export interface KeptNode {
  readonly owner: BareJid;
  readonly node: string;
  readonly record: NodeRecord;
  readonly items: readonly ItemRecord[];
}

const noCredentials = {} as Credentials;
const whole = { isLast: false, limit: Infinity, maxLength: Infinity };

/** Makes the contents of a store with these accounts. */
export function contentsOf(accounts: readonly BareJid[]): Contents {
  const operations = memoryOperations();
  const owners = new Set<BareJid>();
  const add = (account: BareJid): void => {
    owners.add(account);
    carryOut(operations, { op: 'account.create', account, credentials: noCredentials });
  };
  accounts.forEach(add);
  const nodesOf = (owner: BareJid): KeptNode[] =>
    carryOut(operations, { op: 'node.list', owner }).map(({ node, record }) => {
      const items = carryOut(operations, { op: 'item.read', owner, node, ...whole })?.items ?? [];
      return { owner, node, record, items };
    });
  return {
    add,
    perform(request) {
      try {
        return carryOut(operations, request);
      } catch (error) {
        throw /^(node|item)\.write$/.test(request.op) ? new Refusal(String(error)) : error;
      }
    },
    roster: (account) => carryOut(operations, { op: 'roster.read', account }).records,
    offline: (account) => carryOut(operations, { op: 'offline.read', account, maxBytes: Infinity, after: 0 }).messages,
    archive: (owner) => carryOut(operations, { op: 'archive.read', owner, ...whole })?.messages ?? [],
    nodes: () => [...owners].flatMap(nodesOf),
    privacy: (account) => carryOut(operations, { op: 'privacy.read', account }),
  };
}

/** The request that stores a roster item, with the contact's request to subscribe where one is pending. */
export function writeContact(account: string, jid: string, subscription: RosterRecord['subscription']): StoreRequest {
  const request = subscription.endsWith('In') && `<presence from="${jid}" to="${account}" type="subscribe"/>`;
  const item = { jid: jid as BareJid, groups: [], subscription, approved: false, listed: true };
  return { op: 'roster.write', account: account as BareJid, record: { ...item, ...(request && { request }) } };
}

/** The request that stores a persistent, public room.
 *  @param members with them, it is members-only */
export function writeRoom(
  jid: string,
  creator: BareJid,
  members?: readonly BareJid[],
  subscribers: readonly string[] = [],
): StoreRequest {
  const room = jid as BareJid;
  const options = { 'muc#roomconfig_persistentroom': ['1'], ...(members && { 'muc#roomconfig_membersonly': ['1'] }) };
  const others = (members ?? []).map((member) => ({ jid: member, affiliation: 'member' as const }));
  const subscribed = subscribers.map((user) => {
    const subscription = { nick: user.replace(/@.*/, ''), nodes: ['messages'] };
    return { jid: user as BareJid, affiliation: 'none' as const, subscription };
  });
  const affiliations = [{ jid: creator, affiliation: 'owner' as const }, ...others, ...subscribed];
  const record = { room, creator, options, affiliations };
  return { op: 'room.write', record, listing: { room, creator, name: '', isPublic: true } };
}

/** Among whose requests one has its turn: a store answers those of one account in their order. */
export function accountsOf(request: StoreRequest): readonly string[] {
  if ('account' in request) return [request.account];
  const many = accountsIn(request);
  if (many !== undefined) return many;
  if (request.op === 'archive.append') return [...new Set(request.entries.map(({ owner }) => owner))];
  return ['owner' in request ? request.owner : ''];
}
