/** Shows that the server and `stepAccount` are one: each step of a core's accounts is recorded with its effects, and
 *  replayed through the pure step from the account's state as JSON. The lifecycles are compared in each of their steps.
 *  Messages are compared unless something takes part that only the core has. Spec: DESIGN D18, D21. @module */
import type { SessionStepEvent } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent } from '../../../machines/account/api.ts';
import type { AccountRecord, SessionRecord } from '../../../machines/account/records.ts';
import { save } from '../../../machines/account/saved.ts';
import type { Removal } from '../../../machines/messages/host.ts';
import { prefix } from '../../../machines/inbox/ranges.ts';
import type { ResourceState } from '../../../machines/resource/api.ts';
import { saveResource } from '../../../machines/resource/saved.ts';
import type { Reach } from '../../../machines/whether.ts';
import type { Kernel } from '../../../src/core/kernel/kernel.ts';
import { kernelIn } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';
import type { Parcel } from '../../../src/core/state/parcel.ts';
import { Resource } from '../../../src/core/state/resources.ts';
import type { Account, Entry } from '../../../src/core/state/resources.ts';
import type { OfflineMessage } from '../../../src/core/store/store.ts';
import { saveServerPart } from '../../checker/account/server-part.ts';
import { ServerDraft } from '../../checker/account/server-step.ts';
import type { ServerEvent, ServerState } from '../../checker/account/server-step.ts';
import {
  addMessages,
  extensionIn,
  hasDeferredCopy,
  idOf,
  lifecyclesOf,
  progressOf,
  unacknowledgedOf,
} from './state.ts';
import type { Awaited } from './state.ts';

type Recorded = SessionStepEvent | { readonly type: 'message.accepted' };

/** A state is copied for each step, so the messages of a flood are not compared. */
const MOST_MESSAGES = 100;

/** The events whose subjects or data only the core can read, with the cause under which they are counted. */
const unreplayed: Readonly<Record<string, string>> = {
  'account.restored': 'handoff',
  'error.written': 'error or private message',
  'copy.settled': 'discarded copy',
};

/** The events of a session that no embedder sends. */
const ofServer = /^((socket|ack|fetch|filter|stored|page)\.|messages\.stored)/;

const ofMessages = /^(write|store|aside|load|remove|startTimer (offlineWait|storeRetry|login))/;

export class AccountReplay {
  readonly differences: string[] = [];
  /** Counts every step: as compared `in full`, or under the cause for which its messages were not. */
  readonly steps = new Map<string, number>();
  /** The types of the effects that were compared. */
  readonly compared = new Set<string>();
  /** The types of the events that were compared in full. */
  readonly replayed = new Set<string>();
  readonly #awaited: Awaited = new WeakMap();
  /** The lifecycles of each session after its last step. */
  readonly #last = new WeakMap<Resource, string>();
  /** Of the step at hand: the effects in words, and what has taken part that only the core has. */
  #effects: string[] = [];
  #extension: string | undefined;
  /** The messages whose states are compared at its end. */
  #positions = new Set<number>();

  readonly wrapCore = (core: Core): Core => {
    const kernel = kernelIn(core) as Kernel;
    this.#recordEffects(kernel);
    kernel.steps.observer = (account, event, subject) =>
      this.#begin(kernel, account as Account, event as Recorded, subject);
    return core;
  };

  #begin(kernel: Kernel, account: Account, event: Recorded, subject?: object): () => void {
    const resource = subject instanceof Resource ? subject : undefined;
    const lifecycles = () => resource && lifecyclesIn(saveResource(resource, kernel.table));
    if (resource && this.#last.has(resource)) this.#compare('between steps', this.#last.get(resource), lifecycles());
    if (!isPlain({ ...event, former: undefined })) this.differences.push(`${event.type} is not plain data`);
    this.#effects = [];
    this.#extension = unreplayed[event.type] ?? (account.inbox.size > MOST_MESSAGES ? 'flood' : undefined);
    this.#extension ??= extensionIn(kernel, account, this.#awaited);
    if (event.type === 'store.loaded' && resource && isSpared(resource, event)) this.#extension ??= 'skipped page';
    const replay = this.#prepare(kernel, account, event, resource, subject instanceof CoreEntry ? subject : undefined);
    return () => {
      const reason = this.#extension ?? 'in full';
      const isOfLifecycles = event.type in kernel.table.entries || event.type === 'resource.bound';
      this.steps.set(reason, (this.steps.get(reason) ?? 0) + 1);
      if (resource) this.#last.set(resource, lifecycles() as string);
      if (this.#extension !== undefined && !isOfLifecycles) return;
      const { sessions, table } = replay();
      const after = resource && isOfLifecycles && sessions.get(idOf(resource));
      if (after) this.#compare(`after ${event.type}`, lifecycles(), lifecyclesIn(saveResource(after, table)));
    };
  }

  /** Copies an account before a step.
   *  @returns what replays the step at its end, and compares the effects and the messages */
  #prepare(kernel: Kernel, account: Account, event: Recorded, resource?: Resource, entry?: Entry): () => AccountRecord {
    const hasMessages = this.#extension === undefined;
    const entries = hasMessages ? account.inbox.entries() : [];
    const closed = entries.flatMap(({ copies }) => copies.flatMap(({ session }) => (session.isClosed ? session : [])));
    const known = event.type === 'resource.bound' ? (event.former as Resource | undefined) : resource;
    const all = [...closed.filter((each) => each !== known), ...account.resources.values(), ...(known ? [known] : [])];
    const sessions = new Map(all.map((each) => [idOf(each), each]));
    const record = lifecyclesOf(kernel, sessions.values());
    // Only their sockets are left of these, and no new session takes over their rooms.
    for (const each of closed) if (each !== known) record.sessions.get(idOf(each))?.visits?.clear();
    const coming = event.type === 'message.accepted' && entry && isAsEmbedded(entry) ? entry : undefined;
    if (hasMessages) addMessages(record, account, sessions.values(), this.#awaited, coming);
    const server = hasMessages ? saveServerPart(kernel, account, sessions) : undefined;
    const parcels = resource ? unacknowledgedOf(resource) : [];
    this.#positions = new Set(entries.map(({ position }) => position));
    return () => {
      const own = { ...event, ...(entry ? { subject: 'message', position: entry.position } : { subject: 'account' }) };
      const given = coming ? acceptanceOf(coming) : resource ? eventOf(record, resource, event, parcels) : own;
      const draft = new ServerDraft(stateOf(record, server));
      const pure = draft.account;
      draft.inboxes.isStopping = kernel.inboxes.isStopping;
      for (const [id, { socket }] of pure.sessions)
        if (socket) socket.isLost = sessions.get(id)?.isDisconnected === true;
      const effects = (draft.step(given as ServerEvent) ?? []).flatMap((each) => wordsOf(each, pure));
      const isCompared = (words: string): boolean => !(this.#extension && ofMessages.test(words));
      const [when, recorded] = [JSON.stringify(given), this.#effects.filter(isCompared)];
      this.#compare(when, recorded.join(', '), effects.filter(isCompared).join(', '));
      for (const words of recorded) this.compared.add(words.split(' ')[0] as string);
      if (this.#extension !== undefined) return pure;
      const open = [...account.resources.values()];
      const twins = open.map((each) => pure.sessions.get(idOf(each)));
      this.#compare(when, progressOf(account, open, this.#positions), progressOf(pure, twins, this.#positions));
      this.replayed.add(event.type);
      return pure;
    };
  }

  #compare(when: string, server: string | undefined, pure: string | undefined): void {
    if (server !== pure) this.differences.push(`${when}\n  server: ${server}\n  replay: ${pure}`);
  }

  #recordEffects({ ports }: Kernel): void {
    const note = (...words: unknown[]): unknown => this.#effects.push(words.join(' ').trim());
    const exclude = (reason: string) => (isSo: unknown) => isSo && (this.#extension ??= reason);
    const lastOf = (resource: Resource): Parcel | undefined => unacknowledgedOf(resource).at(-1);
    const awaitAt = (last: Parcel | undefined, what: NonNullable<ReturnType<Awaited['get']>>[number]): void => {
      if (last !== undefined) this.#awaited.set(last, [...(this.#awaited.get(last) ?? []), what]);
    };
    spy(ports, {
      createPerformer: (performer: object, resource: Resource) =>
        spy(performer, {
          perform: (_: unknown, { type, room }: { type: string; room?: string }) =>
            type === 'redistributeQueue' || note(type, idOf(resource), room),
          // `stepAccount` has no roster, and tells these too.
          knows: (isKnown: boolean, address: string) =>
            isKnown
            && resource.directed?.get(address)?.hasTag('told')
            && note('sendUnavailable', idOf(resource), address),
        }),
      startTimer: (_: unknown, resource: Resource, timer: string) => note('startTimer', timer, idOf(resource)),
      write: (_: unknown, resource: Resource, { entry }: Parcel) => {
        exclude('inactive client')(hasDeferredCopy(resource));
        if (entry) note('write', idOf(resource), entry.position);
      },
      writeStored: (outcome: string, resource: Resource, { sequence }: OfflineMessage, mark: number) => {
        exclude('expiry')(outcome !== 'written');
        if (outcome === 'written') awaitAt(lastOf(resource), { stored: { sequence, mark } });
        note('write', idOf(resource), -sequence);
      },
      awaitReceipt: (_: unknown, resource: Resource, removal: Removal) => {
        const end = resource.outbox === undefined ? lastOf(resource) : endOfPage(resource);
        // `stepAccount` numbers only messages, and lets a page wait for all of them.
        exclude('page received already')(end === undefined && lastOf(resource));
        awaitAt(end, { removal });
      },
      readStored: (_: unknown, resource: Resource) => note('load', idOf(resource), resource.cursor.seen),
      removeStored: (_: unknown, resource: Resource, { upTo, isAside, ranges = prefix(upTo) }: Removal) =>
        note('remove', idOf(resource), isAside, JSON.stringify(ranges)),
      store: (_: unknown, { position, traits }: Entry) => {
        // The core may tell the message of this only in its next step.
        this.#positions.delete(position);
        if (traits.isStorable) note('store', position);
      },
      setAside: (isAsked: boolean, { position }: Entry) => exclude('limit')(!isAsked) || note('aside', position),
      // A normal message that the archive has goes to the user when the session that it names is gone.
      routeOrRefuse: (reach: Reach<Resource> | undefined, { isArchived, traits, resourcepart: resource }: Entry) =>
        exclude('archive')(isArchived && traits.routingType === 'normal' && resource && reach?.reach !== 'route'),
      createCarbons: (carbons: readonly unknown[]) => exclude('carbons')(carbons.length),
      prepareSend: (isSent: boolean) => exclude('archive')(!isSent),
      awaitInitialPresence: exclude('other waiting work'),
      isOverflowed: exclude('limit'),
      readmit: exclude('dead socket'),
      awaitSlice: () => exclude('limit')(true),
    });
  }
}

/** Tells a listener the result and the arguments of each call of the method with its name. */
function spy(object: object, listeners: Readonly<Record<string, (...told: never[]) => unknown>>): void {
  for (const [name, listener] of Object.entries(listeners)) {
    const method = Reflect.get(object, name) as (...args: unknown[]) => unknown;
    Reflect.set(object, name, (...args: unknown[]) => {
      const result = method.apply(object, args);
      Reflect.apply(listener, undefined, [result, ...args]);
      return result;
    });
  }
}

const lifecyclesIn = ({ session, presence, route, visits = [] }: ResourceState): string =>
  JSON.stringify([session, presence, route, visits.map(({ room, visit }) => [room, visit])]);

/** Whether the store has skipped messages for a session, or the session has had some as carbons or from the archive. */
const isSpared = ({ cursor }: Resource, { page }: Extract<Recorded, { type: 'store.loaded' }>): boolean =>
  (page?.start ?? cursor.seen) !== cursor.seen
  || (page?.lastHad ?? 0) !== 0
  || page?.messages.some((each) => cursor.hasHad({ ...each, sequence: -1 } as OfflineMessage)) === true;

/** Whether a value has neither functions nor instances of classes. */
function isPlain(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function';
  const isBare = Array.isArray(value) || [Object.prototype, null].includes(Reflect.getPrototypeOf(value));
  return isBare && Object.values(value).every(isPlain);
}

function stateOf(record: AccountRecord, server: ServerState['server']): ServerState {
  // A request keeps a session in the state after it has closed.
  for (const [index, session] of [...record.sessions.values()].entries())
    record.requests.set(-1 - index, { type: 'load', session, read: { version: 0, mark: 0 } });
  return JSON.parse(JSON.stringify({ ...save(record), server })) as ServerState;
}

/** Whether the archive has made no difference to a message, so that the event of an embedder can bring it. */
const isAsEmbedded = ({ account, position, isArchived, traits }: Entry): boolean =>
  position === account.inbox.lastPosition && (!isArchived || (traits.isStorable && traits.routingType === 'chat'));

function acceptanceOf({ position, senders: [from = ''], traits, resourcepart: resource }: Entry): AccountEvent<number> {
  const { routingType: messageType, isStorable, isForEverySession } = traits;
  return { type: 'message.accepted', message: position, from, messageType, resource, isStorable, isForEverySession };
}

/** The event as an embedder sends it. The account gets the timer or the request that it answers.
 *  @param parcels those that the session had not acknowledged before */
function eventOf(record: AccountRecord, resource: Resource, event: Recorded, parcels: readonly Parcel[]) {
  const named = { session: idOf(resource), resource: resource.resourcepart };
  const [session, request] = [record.sessions.get(named.session) as SessionRecord, 0];
  switch (event.type) {
    case 'resource.bound':
      return { type: event.type, ...named, roundTripMs: event.roundTripMs };
    case 'messages.received': {
      const left = new Set(unacknowledgedOf(resource));
      return { type: event.type, ...named, upTo: parcels.filter((each) => !left.has(each)).length };
    }
    case 'timer.expired':
      record.timers.set(`${event.timer} ${named.session}`, 0);
      return { type: event.type, timer: `${event.timer} ${named.session}` };
    case 'store.removed':
      record.requests.set(request, { type: 'remove', session, removal: event.removal });
      return { type: event.isDone ? 'store.done' : 'store.failed', request } as const;
    case 'store.loaded': {
      record.requests.set(request, { type: 'load', session, read: event.read });
      if (event.page === undefined) return { type: 'store.failed', request } as const;
      const messages = event.page.messages.map(({ sequence, aside }) => ({ sequence, message: -sequence, ...aside }));
      return { type: event.type, request, messages, more: event.page.more };
    }
    default:
      return { ...event, ...named, ...(ofServer.test(event.type) && { subject: 'session' }) };
  }
}

/** The core's outbox asks for acknowledgements, its timers ignore a needless cancellation, and it reports fates. */
function wordsOf(effect: AccountEffect<number>, { requests }: AccountRecord): string | never[] {
  const askerOf = (request: number) => (requests.get(request) as { session: SessionRecord }).session.id;
  switch (effect.type) {
    case 'requestAck':
    case 'cancelTimer':
    case 'return':
    case 'drop':
      return [];
    case 'startTimer':
      return `startTimer ${effect.timer}`;
    case 'write':
      return `write ${effect.session} ${effect.message}`;
    case 'store':
      return `${effect.had ? 'aside' : 'store'} ${effect.message}`;
    case 'load':
      return `load ${askerOf(effect.request)} ${effect.after}`;
    case 'delete':
    case 'setAside':
      return ['remove', askerOf(effect.request), effect.type === 'setAside', JSON.stringify(effect.ranges)].join(' ');
    default:
      return `${effect.type} ${effect.session} ${'room' in effect ? effect.room : ''}`.trim();
  }
}
