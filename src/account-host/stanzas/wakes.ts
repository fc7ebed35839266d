/** When the embedder is told to wake a user's devices. A message that is worth it wakes each device once: one without a
 *  session when the message is accepted, and one with a session when that leaves it unattended. A device is known by
 *  its resourcepart. Spec: XEP-0357 §7. Not here: which messages are worth it (machines/stanzas/news.ts), when a
 *  session leaves one unattended (machines/account/notification.ts). @module */
import { notificationMachine, stepNotification } from '../../../machines/account/notification.ts';
import type { NotificationEvent } from '../../../machines/account/notification.ts';
import type { SessionRecord } from '../../../machines/account/records.ts';
import { defaultDelay } from '../../../machines/engine/delays.ts';
import type { TimerEvent } from '../../../machines/engine/step.ts';
import { isPrivate } from '../../../machines/stanzas/carbons.ts';
import { noStoreRuleOf } from '../../../machines/stanzas/content.ts';
import type { XmlElement } from '../../../machines/stanzas/element.ts';
import { isCall, isWorthwhile } from '../../../machines/stanzas/news.ts';
import { unref } from '../../hub/platform.ts';
import type { HubClock } from '../../hub/platform.ts';
import { addressOf } from './address.ts';
import type { StoredStanza } from './api.ts';

/** A message that is worth a notification. */
export interface Notice {
  readonly message: StoredStanza;
  readonly isCall: boolean;
  readonly isChat: boolean;
  readonly isPrivate: boolean;
  /** A device without a session could still get it. */
  readonly isKept: boolean;
  /** The devices with a session that have acknowledged it, or were woken for it. */
  readonly settled: Set<string>;
  /** Once the devices without a session were woken, those that were not. */
  spared?: ReadonlySet<string>;
}

export type Wake = (message: StoredStanza, wakes: (resource: string) => boolean) => void;

const isSettled = ({ settled, spared }: Notice, resource: string): boolean =>
  settled.has(resource) || spared?.has(resource) === false;

/** @param reader a session that gets the message
 *  @returns undefined if the message wakes nobody. The user's own doesn't, also as an occupant of a room */
export function noticeOf(
  message: StoredStanza,
  stanza: XmlElement,
  user: string,
  reader?: SessionRecord,
): Notice | undefined {
  const from = addressOf(stanza.attrs['from'] ?? '');
  const visit = reader?.visits?.get(from?.bare ?? '');
  const isOfOther =
    stanza.attrs['type'] === 'groupchat'
      ? visit?.state.hasTag('present') === true && visit.nick !== from?.resource
      : from?.bare !== user;
  if (!isOfOther || !isWorthwhile(stanza)) return undefined;
  const isKept = isCall(stanza) || noStoreRuleOf(stanza) === undefined;
  const kind = { isCall: isCall(stanza), isChat: stanza.attrs['type'] === 'chat', isPrivate: isPrivate(stanza) };
  return { message, ...kind, isKept, settled: new Set() };
}

/** Wakes each device but those of these sessions. */
export function wakeOthers(notice: Notice, sessions: readonly SessionRecord[], wake: Wake): void {
  const spared = new Set(sessions.map(({ resourcepart }) => resourcepart));
  const before = { ...notice, settled: new Set(notice.settled) };
  const wakes = (resource: string): boolean => !spared.has(resource) && !isSettled(before, resource);
  if (!notice.isKept || (notice.spared !== undefined && ![...notice.spared].some(wakes))) return;
  notice.spared = notice.spared?.intersection(spared) ?? spared;
  wake(notice.message, wakes);
}

/** The messages that one session has not acknowledged, and that its device was not woken for. */
export class Unattended {
  readonly #resource: string;
  readonly #clock: HubClock;
  readonly #wake: Wake;
  readonly #notices = new Set<Notice>();
  #state = stepNotification.initial;
  #timer: unknown;

  constructor({ resourcepart, isDetached }: SessionRecord, clock: HubClock, wake: Wake) {
    [this.#resource, this.#clock, this.#wake] = [resourcepart, clock, wake];
    if (isDetached) this.advance({ type: 'session.detached' });
  }

  add(notice: Notice): void {
    if (isSettled(notice, this.#resource) || this.#notices.has(notice)) return;
    this.#notices.add(notice);
    this.advance({ type: 'message.sent', isUrgent: notice.isCall });
  }

  /** A message is no longer on its way to this session. */
  remove(notice: Notice, isReceived: boolean): void {
    if (isReceived) notice.settled.add(this.#resource);
    if (this.#notices.delete(notice)) this.advance({ type: 'message.acknowledged', isLast: this.#notices.size === 0 });
  }

  advance(event: NotificationEvent | TimerEvent): void {
    const { state, effects } = stepNotification(this.#state, event);
    this.#state = state;
    for (const effect of effects) {
      if (effect.type === 'notify') this.#notify();
      if (effect.type === 'cancelTimer' && this.#timer !== undefined) this.#clock.clearTimeout(this.#timer);
      // The other timer bounds a session that lasts for days, which none of this host does.
      if (effect.type !== 'startTimer' || effect.params.delay !== 'pushDelay') continue;
      const expire = (): void => this.advance({ type: effect.params.timer });
      unref((this.#timer = this.#clock.setTimeout(expire, defaultDelay(notificationMachine, 'pushDelay'))));
    }
  }

  #notify(): void {
    const notices = [...this.#notices].filter((notice) => !isSettled(notice, this.#resource));
    this.#notices.clear();
    for (const { message, settled } of notices) {
      settled.add(this.#resource);
      this.#wake(message, (resource) => resource === this.#resource);
    }
  }
}
