/** Shows that the server and `stepAccount` have the same lifecycles: each such step of a core's sessions is recorded
 *  with its effects, and replayed through the pure step from the session's state as JSON. Spec: DESIGN D18, D21. Not
 *  here: messages, which only the judges of each host see. @module */
import type { SessionStepEvent } from '../../../machines/account/advance.ts';
import type { AccountEffect, AccountEvent } from '../../../machines/account/api.ts';
import { AccountDraft } from '../../../machines/account/draft.ts';
import { isLoginTimer } from '../../../machines/account/logins.ts';
import { SessionRecord } from '../../../machines/account/records.ts';
import { initialAccount } from '../../../machines/account/step.ts';
import type { ResourceState } from '../../../machines/resource/api.ts';
import { loadResource, saveResource } from '../../../machines/resource/saved.ts';
import type { Kernel } from '../../../src/core/kernel/kernel.ts';
import { kernelIn } from '../../../src/core/server.ts';
import type { Core } from '../../../src/core/server.ts';
import { Resource } from '../../../src/core/state/resources.ts';

const idOf = ({ generation }: Resource): string => `s${generation}`;

const OF_MESSAGES = /^startTimer (offlineWait|login|readTimeout)/;

/** An account without messages that has copies of some of a core's sessions. */
class Twin extends AccountDraft {
  constructor({ table, at }: Kernel, resources: readonly Resource[]) {
    const initial = initialAccount();
    super({ ...initial, settings: { ...initial.settings, ...(table.occupants && { occupants: table.occupants }) } });
    const { account } = this;
    account.at = at - 1;
    for (const resource of resources) {
      const saved = JSON.parse(JSON.stringify(saveResource(resource, table))) as ResourceState;
      const session = loadResource(new SessionRecord(account, idOf(resource), resource.resourcepart), saved);
      account.sessions.set(session.id, session);
      if (session.isReachable) account.resources.set(session.resourcepart, session);
    }
  }

  protected override isKept(): boolean {
    return true;
  }
}

export class AccountReplay {
  readonly differences: string[] = [];
  /** The types of the effects, and of the events, that were compared. */
  readonly compared = new Set<string>();
  readonly replayed = new Set<string>();
  /** The lifecycles of each session after its last step. */
  readonly #last = new WeakMap<Resource, string>();
  /** The effects of the step at hand, in words. */
  #effects: string[] = [];

  readonly wrapCore = (core: Core): Core => {
    const kernel = kernelIn(core) as Kernel;
    this.#recordEffects(kernel);
    kernel.steps.observer = (_account, event, subject) =>
      subject instanceof Resource ? this.#begin(kernel, subject, event as SessionStepEvent) : () => {};
    return core;
  };

  #begin(kernel: Kernel, resource: Resource, event: SessionStepEvent): () => void {
    const lifecycles = (): string => lifecyclesIn(saveResource(resource, kernel.table));
    if (this.#last.has(resource)) this.#compare('between steps', this.#last.get(resource), lifecycles());
    this.#effects = [];
    const given = eventOf(kernel, resource, event);
    const known = event.type === 'resource.bound' ? (event.former as Resource | undefined) : resource;
    const twin = given && new Twin(kernel, known === undefined ? [] : [known]);
    return () => {
      this.#last.set(resource, lifecycles());
      if (given === undefined || twin === undefined) return;
      const { sessions, timers, table } = twin.account;
      if (given.type === 'timer.expired') timers.set(given.timer, 0);
      const isCompared = (words: string): boolean => !OF_MESSAGES.test(words);
      const [recorded, effects] = [this.#effects.filter(isCompared), (twin.step(given) ?? []).flatMap(wordsOf)];
      this.#compare(JSON.stringify(given), recorded.join(', '), effects.filter(isCompared).join(', '));
      const after = saveResource(sessions.get(idOf(resource)) as SessionRecord, table);
      this.#compare(`after ${event.type}`, lifecycles(), lifecyclesIn(after));
      for (const words of recorded) this.compared.add(words.split(' ')[0] as string);
      this.replayed.add(event.type);
    };
  }

  #compare(when: string, server: string | undefined, pure: string): void {
    if (server !== pure) this.differences.push(`${when}\n  server: ${server}\n  replay: ${pure}`);
  }

  #recordEffects({ ports }: Kernel): void {
    const note = (...words: unknown[]): unknown => this.#effects.push(words.join(' ').trim());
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

/** The event as an embedder sends it; undefined if it is not one of the lifecycles. */
function eventOf({ table }: Kernel, resource: Resource, event: SessionStepEvent): AccountEvent | undefined {
  const named = { session: idOf(resource), resource: resource.resourcepart };
  if (event.type === 'resource.bound') return { type: event.type, ...named };
  if (event.type === 'timer.expired')
    return isLoginTimer(event.timer) ? undefined : { type: event.type, timer: `${event.timer} ${named.session}` };
  return event.type in table.entries ? ({ ...event, ...named } as AccountEvent) : undefined;
}

/** The core's outbox asks for acknowledgements, and its timers ignore a needless cancellation. */
function wordsOf(effect: AccountEffect): string | never[] {
  if (effect.type === 'startTimer') return `startTimer ${effect.timer}`;
  if (!('session' in effect) || effect.type === 'requestAck') return [];
  return `${effect.type} ${effect.session} ${'room' in effect ? effect.room : ''}`.trim();
}
