/** Shows that the server and `stepAccount` are one: each event of a core's accounts is recorded with its effects, and
 *  replayed through `stepAccount` from the account's state as JSON. The lifecycles are compared in every step. Messages
 *  are compared unless something takes part that only the core has. Spec: DESIGN D18, D21. @module */
import type { SessionStepEvent } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent, AccountState } from '../../../machines/account/api.ts';
import type { AccountRecord, SessionRecord } from '../../../machines/account/records.ts';
import { save } from '../../../machines/account/saved.ts';
import { stepAccount } from '../../../machines/account/step.ts';
import type { Removal } from '../../../machines/messages/host.ts';
import type { ResourceState } from '../../../machines/resource/api.ts';
import { saveResource } from '../../../machines/resource/saved.ts';
import type { Kernel } from '../../../src/core/kernel/kernel.ts';
import { kernelIn } from '../../../src/core/server.ts';
import { endOfPage } from '../../../src/core/messages/stored.ts';
import type { Core } from '../../../src/core/server.ts';
import type { Parcel } from '../../../src/core/state/parcel.ts';
import { Resource } from '../../../src/core/state/resources.ts';
import type { Account, Entry } from '../../../src/core/state/resources.ts';
import type { OfflineMessage } from '../../../src/core/store/store.ts';
import { addMessages, extensionIn, idOf, lifecyclesOf, unacknowledgedOf } from './state.ts';
import type { Awaited } from './state.ts';

type Recorded = SessionStepEvent | { readonly type: 'message.accepted' };

/** A state is copied for each step, so the messages of a flood are not compared. */
const MOST_MESSAGES = 100;

const ofMessages = /^(write|store|aside|load|remove|startTimer (offlineWait|storeRetry|login))/;

export class AccountReplay {
  readonly differences: string[] = [];
  /** How many steps were compared `in full`, and how many without their messages, by the reason. */
  readonly steps = new Map<string, number>();
  /** The types of the effects that were compared. */
  readonly compared = new Set<string>();
  readonly #awaited: Awaited = new WeakMap();
  /** The lifecycles of each session after its last step. */
  readonly #last = new WeakMap<Resource, string>();
  /** Of the step at hand: the effects in words, and what has taken part that only the core has. */
  #effects: string[] = [];
  #extension: string | undefined;

  readonly wrapCore = (core: Core): Core => {
    const kernel = kernelIn(core) as Kernel;
    this.#recordEffects(kernel);
    kernel.steps.observer = (account, event, subject) =>
      subject === undefined ? () => {} : this.#begin(kernel, account as Account, event as Recorded, subject);
    return core;
  };

  #begin(kernel: Kernel, account: Account, event: Recorded, subject: object): () => void {
    const [resource, entry] = subject instanceof Resource ? [subject] : [undefined, subject as Entry];
    const known = event.type === 'resource.bound' ? event.former : resource;
    const sessions = new Set([...account.resources.values(), ...(known ? [known as Resource] : [])]);
    const record = lifecyclesOf(kernel, account, sessions);
    const parcels = resource ? unacknowledgedOf(resource) : [];
    const isClosed = resource?.route.hasTag('closed') === true;
    const lifecycles = () => resource && lifecyclesIn(saveResource(resource, kernel.table));
    if (resource && this.#last.has(resource)) this.#compare('between steps', this.#last.get(resource), lifecycles());
    this.#effects = [];
    this.#extension = isClosed ? 'closed session' : account.inbox.size > MOST_MESSAGES ? 'flood' : undefined;
    this.#extension ??= extensionIn(kernel, account, this.#awaited, entry);
    if (event.type === 'store.loaded' && resource && isSpared(resource, event)) this.#extension ??= 'skipped page';
    if (this.#extension === undefined) addMessages(record, account, this.#awaited, entry);
    return () => {
      const reason = this.#extension ?? 'in full';
      const isOfLifecycles = event.type in kernel.table.entries || event.type === 'resource.bound';
      this.steps.set(reason, (this.steps.get(reason) ?? 0) + 1);
      if (resource) this.#last.set(resource, lifecycles() as string);
      if (this.#extension !== undefined && !isOfLifecycles) return;
      const given = entry ? acceptanceOf(entry) : eventOf(record, resource as Resource, event, parcels);
      const { state, effects } = stepAccount(stateOf(record, sessions, isOfLifecycles ? resource : undefined), given);
      // Without acknowledgements, the core's request for a page waits for the socket instead.
      const unconfirmed = [...sessions].flatMap((each) => (each.outbox ? [] : `remove ${idOf(each)}`));
      const isCompared = (words: string): boolean =>
        !(this.#extension && ofMessages.test(words)) && !unconfirmed.some((each) => words.startsWith(`${each} `));
      const [own, pure] = [this.#effects, effects.flatMap((each) => wordsOf(each, state))];
      this.#compare(JSON.stringify(given), own.filter(isCompared).join(', '), pure.filter(isCompared).join(', '));
      for (const words of own.filter(isCompared)) this.compared.add(words.split(' ')[0] as string);
      const after = state.sessions.find(({ session }) => resource && session === idOf(resource))?.state;
      if (after && isOfLifecycles) this.#compare(`after ${event.type}`, lifecycles(), lifecyclesIn(after));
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
      performerOf: (performer: object, resource: Resource) =>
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
      write: (_: unknown, resource: Resource, { entry }: Parcel) =>
        entry && note('write', idOf(resource), entry.position),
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
      removeStored: (_: unknown, resource: Resource, { upTo, isAside, ranges }: Removal) =>
        note('remove', idOf(resource), isAside, upTo, JSON.stringify(ranges)),
      store: (_: unknown, { position, traits }: Entry) => traits.isStorable && note('store', position),
      asideOf: (aside: unknown, { position }: Entry) => exclude('limit')(!aside) || note('aside', position),
      carbonsOf: (carbons: readonly unknown[]) => exclude('carbons')(carbons.length),
      sending: (isSent: boolean) => exclude('archive')(!isSent),
      isAnyComing: exclude('other waiting work'),
      isOverflowed: exclude('limit'),
      isDisconnected: exclude('socket'),
      isStopping: exclude('stop'),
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

/** A socket confirms a write later, as a client does that acknowledges.
 *  @param subject the session whose lifecycles take the event, and stay as they are */
function stateOf(record: AccountRecord, sessions: Iterable<Resource>, subject?: Resource): AccountState<number> {
  for (const resource of sessions) {
    const own = record.sessions.get(idOf(resource)) as SessionRecord;
    if (resource !== subject) own.session = { ...own.session, context: { isAcknowledged: true } };
    // This keeps a session in the state after it has closed.
    record.requests.set(-resource.generation, { type: 'load', session: own, read: { version: 0, mark: 0 } });
  }
  return JSON.parse(JSON.stringify(save(record))) as AccountState<number>;
}

function acceptanceOf({ position, senders: [from = ''], traits, resource }: Entry): AccountEvent<number> {
  const { routingType: messageType, isStorable } = traits;
  return { type: 'message.accepted', message: position, from, messageType, resource, isStorable };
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
      return { ...event, ...named } as AccountEvent<number>;
  }
}

/** The core's outbox asks for acknowledgements, its timers ignore a needless cancellation, and it reports fates. */
function wordsOf(effect: AccountEffect<number>, { requests }: AccountState): string | never[] {
  const asker = () =>
    (requests.find(({ request }) => 'request' in effect && request === effect.request) ?? {}) as { session?: string };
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
      return `load ${asker().session} ${effect.after}`;
    case 'delete':
    case 'setAside':
      return ['remove', asker().session, effect.type === 'setAside', effect.upTo, JSON.stringify(effect.ranges)]
        .join(' ')
        .trim();
    default:
      return `${effect.type} ${effect.session} ${'room' in effect ? effect.room : ''}`.trim();
  }
}
