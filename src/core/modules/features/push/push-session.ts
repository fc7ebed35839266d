/** Runs the notification machine of one session. Spec: XEP-0357 §7, XEP-0198 §5. Not here: the states
 *  (machines/account/notification.ts), who has a push service (push.ts). @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { stepNotification } from '../../../../../machines/account/notification.ts';
import type { NotificationEvent } from '../../../../../machines/account/notification.ts';
import type { TimerEvent } from '../../../../../machines/engine/step.ts';
import type { Resource } from '../../../state/resources.ts';
import type { SessionPush } from '../../../state/session-push.ts';
import { discardWaiting } from '../../../kernel/write.ts';
import type { InboxMessage, Notice, Parcel, Receipt } from '../../../state/parcel.ts';
import type { PushHost, PushPorts } from './host.ts';
import { isWorthwhile } from '../../../../../machines/stanzas/news.ts';
import { noticeOfRequest } from './push-summary.ts';

/** Characters that are queued for a session that has been detached for longer than one without push could be. */
const MOST_QUEUED = 262_144;

/** What goes to nobody else when a session ends (XEP-0198 §5). A client gets it anew when it enters its rooms. */
const isDiscardable = ({ kind }: Parcel): boolean => kind.name === 'presence' || kind.isBroadcast;

/** A device, by the name that it has given itself (XEP-0388 §2.3) or else by its resourcepart. */
export const deviceOf = ({ client, resourcepart }: Resource): string => client ?? resourcepart;

/** What a session asks of its device's push services. */
interface Services {
  /** Those of the messages that are worth a notification. */
  readonly notices: WeakMap<InboxMessage, Notice>;
  /** Sends one notification for all these notices. */
  notify(notices: readonly Notice[]): void;
  /** Whether each of the device's push nodes has been notified of a message, perhaps under another resource. */
  hasNotified(notice: Notice): boolean;
  /** Has the device begin a new session. */
  wake(): void;
  /** The device is connected again. */
  cancel(): void;
}

const NOTE = 'push';

export class PushSession implements SessionPush {
  state = stepNotification.initial;
  readonly #kernel: PushHost;
  readonly #ports: PushPorts;
  readonly #resource: Resource;
  readonly #services: Services;
  /** When the queue of the detached session is reviewed next, in milliseconds since the epoch. */
  #reviewAt: number | undefined;
  /** The limit from the first review until the client resumes. A timer lowers it, since the time of day can jump. */
  #mostQueued = Infinity;
  /** The messages that are neither acknowledged nor notified, oldest first, and how many receipts each one has. */
  readonly #pending = new Map<Notice, number>();
  /** Those of them that wait in the inbox, and may go to another session in the end. */
  readonly #held = new WeakSet<Notice>();

  constructor(kernel: PushHost, ports: PushPorts, resource: Resource, services: Services) {
    this.#kernel = kernel;
    this.#ports = ports;
    this.#resource = resource;
    this.#services = services;
    // A device that sleeps doesn't notice a crash.
    const note = { type: 'push', client: deviceOf(resource), isSilent: true, from: resource.jid } as const;
    kernel.notes?.owe(resource, resource.account.jid, NOTE, note);
  }

  get endsAt(): number | undefined {
    return this.state.hasTag('expected') && this.#hidesMessage() ? this.#reviewAt : undefined;
  }

  advance(event: NotificationEvent | TimerEvent): void {
    const [kernel, resource] = [this.#kernel, this.#resource];
    const { state, effects } = kernel.transit('notification', resource.jid, stepNotification, this.state, event);
    this.state = state;
    if (event.type === 'session.resumed') {
      this.#services.cancel();
      this.#mostQueued = Infinity;
    }
    if (state.hasTag('ended')) {
      resource.push = undefined;
      kernel.notes?.release(resource, NOTE);
    }
    const timer = `push ${resource.generation}`;
    // Timers come first: the other effects may end the session, and must then find its timer to cancel.
    for (const effect of effects) {
      if (effect.type === 'cancelTimer') kernel.cancelTimer(timer);
      if (effect.type !== 'startTimer') continue;
      const { delay, timer: type } = effect.params;
      const delayMs = delay === 'resumptionTimeout' ? resource.outbox?.resumption?.time : undefined;
      this.#reviewAt = delayMs === undefined ? undefined : kernel.at + delayMs;
      kernel.startTimer(timer, delay, () => this.advance({ type }), delayMs);
    }
    for (const { type } of effects) {
      if (type === 'notify') this.#notify();
      if (type === 'wake') this.#services.wake();
      if (type === 'reviewQueue') this.#review();
      if (type === 'discardQueue') discardWaiting(kernel, resource, isDiscardable);
    }
  }

  track(message: InboxMessage, receipt: Receipt | undefined): Receipt | undefined {
    const notice = this.#services.notices.get(message);
    return notice === undefined ? receipt : this.trackNotice(notice, receipt);
  }

  trackNotice(notice: Notice, receipt: Receipt | undefined): Receipt {
    this.#held.delete(notice);
    const release = this.#expect(notice);
    return (isReceived) => {
      const device = deviceOf(this.#resource);
      if (isReceived) notice.settled.add(device);
      if (isReceived && notice.unread)
        this.#ports.missed.chats.acknowledged(this.#resource.account.jid, device, notice.unread);
      release();
      receipt?.(isReceived);
    };
  }

  trackRequest(iq: Element, receipt: Receipt): Receipt {
    return this.trackNotice(noticeOfRequest(iq), receipt);
  }

  expect(message: InboxMessage): (() => void) | undefined {
    const notice = this.#services.notices.get(message);
    if (notice === undefined || !(this.#resource.isHeldBack || this.#resource.isDetached)) return undefined;
    this.#held.add(notice);
    return this.#expect(notice);
  }

  #expect(notice: Notice): () => void {
    if (notice.settled.has(deviceOf(this.#resource)) || this.#services.hasNotified(notice)) {
      // The device was woken while another session had the message. It waits here now, so a review is due.
      if (this.#resource.isDetached) this.advance({ type: 'message.sent', isUrgent: false });
      return () => {};
    }
    this.#pending.set(notice, (this.#pending.get(notice) ?? 0) + 1);
    this.advance({ type: 'message.sent', isUrgent: notice.isCall });
    return () => {
      const count = this.#pending.get(notice);
      if (count === undefined) return;
      if (count > 1) return void this.#pending.set(notice, count - 1);
      this.#pending.delete(notice);
      this.advance({ type: 'message.acknowledged', isLast: this.#pending.size === 0 });
    };
  }

  discards(parcel: Parcel): boolean {
    return this.state.context.isOverflowed && isDiscardable(parcel);
  }

  limitQueue(): void {
    const { resumptionLimits } = this.#kernel;
    const { outbox } = this.#resource;
    if (outbox?.resumption === undefined || this.state.context.isOverflowed) return;
    if (outbox.length <= Math.min(resumptionLimits.queue, this.#mostQueued)) return;
    if (outbox.waiting.some(isDiscardable)) this.advance({ type: 'queue.overflowed' });
  }

  #notify(): void {
    // Once the session takes messages again, those that still wait do so for another one.
    const { isHeldBack, isDetached } = this.#resource;
    const notices = [...this.#pending.keys()].filter((notice) => isHeldBack || isDetached || !this.#held.has(notice));
    this.#pending.clear();
    for (const { settled } of notices) settled.add(deviceOf(this.#resource));
    if (notices.length > 0) this.#services.notify(notices);
  }

  /** A message is queued in memory only, and hidden from the account's other clients. Push doesn't prolong that. */
  #review(): void {
    this.#mostQueued = MOST_QUEUED;
    if (!this.#hidesMessage()) return this.limitQueue();
    // A session that another stream has claimed has no timer that could run out.
    const isClaimed = this.#resource.session.hasTag('returning');
    this.#kernel.advance(
      this.#resource,
      isClaimed
        ? { type: 'session.abandoned', reason: 'resumptionTimeout' }
        : { type: 'timer.expired', timer: 'resumptionTimeout' },
    );
  }

  #hidesMessage(): boolean {
    return this.#kernel.inboxes.mayOwe(this.#resource, (xml) => isWorthwhile(parse(xml)));
  }
}
