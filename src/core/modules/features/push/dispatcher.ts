/** When the notifications of a device go out: a burst is thinned out, and one that fails is tried again. While one is
 *  owed it has a note, so that a restart doesn't lose it. Spec: XEP-0357 §7.1. Not here: who is notified of what
 *  (notifier.ts), the request to a service (publisher.ts). @module */
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import type { Enabled } from '../../../accounts/push-services.ts';
import { Recent } from '../../../support/recent.ts';
import type { Notice } from '../../../state/parcel.ts';
import type { PushHost, PushPorts } from './host.ts';
import type { Publisher } from './publisher.ts';
import type { TakenBack } from './taken-back.ts';

/** A device gets so many notifications at once, and from then on one in so many milliseconds. Calls don't count. */
export const BURST = 5;
export const SPACING_MS = 5_000;
/** The pause before a retry doubles up to an hour; all of them take ten hours. */
const FIRST_PAUSE_MS = 2_000;
const LONGEST_PAUSE_MS = 3_600_000;
const MOST_RETRIES = 20;
/** Devices whose rate is remembered. */
const MOST_DEVICES = 10_000;

/** A device, by its account and the name of its registrations. */
export interface Device {
  readonly account: BareJid;
  readonly client: string;
}

/** Gives a function the registrations of an account; undefined when the store has failed. */
type WithServices = (account: BareJid, use: (services: readonly Enabled[] | undefined) => void) => void;

/** What one device is owed. */
interface Owed extends Device {
  readonly key: string;
  /** The notices that wait for the timer. */
  waiting: Notice[];
  /** They wait for a retry, and not for the device's rate. */
  isRetry: boolean;
  /** The services that have had a notice, or are being sent it: a retry for one must not repeat it to the others. */
  readonly told: WeakMap<Notice, Set<string>>;
  /** Lookups and requests without an answer. */
  open: number;
  retries: number;
}

const keyOf = ({ account, client }: Device): string => `push ${account} ${client}`;
const nameOf = ({ jid, node }: Enabled): string => `${jid} ${node}`;
/** A silent notice must not hide a message. */
const shownOf = (notices: readonly Notice[]): readonly Notice[] =>
  notices.some(({ isSilent }) => !isSilent) ? notices.filter(({ isSilent }) => !isSilent) : notices;

export class Dispatcher {
  readonly #kernel: PushHost;
  readonly #ports: PushPorts;
  readonly #publisher: Publisher;
  readonly #withServices: WithServices;
  readonly #takenBack: TakenBack;
  readonly #owed = new Map<string, Owed>();
  /** By device, when it has its whole burst again, in milliseconds since the epoch. */
  readonly #paidUntil = new Recent<number>(MOST_DEVICES);

  constructor(
    kernel: PushHost,
    ports: PushPorts,
    publisher: Publisher,
    withServices: WithServices,
    takenBack: TakenBack,
  ) {
    this.#kernel = kernel;
    this.#ports = ports;
    this.#publisher = publisher;
    this.#withServices = withServices;
    this.#takenBack = takenBack;
  }

  /** Sends one notification for these notices, as soon as the device's rate allows.
   *  @param delayMs and no sooner than this */
  notify(device: Device, notices: readonly Notice[], delayMs = 0): void {
    const owed = this.#owedTo(device);
    const { at } = this.#kernel;
    if (notices.some(({ isCall }) => isCall)) return this.#send(owed, notices);
    const isQueued = owed.waiting.length > 0 && !owed.isRetry;
    for (const notice of notices) owed.waiting.push(notice);
    // Something new is not made to wait for a retry, and doesn't use one up.
    owed.isRetry = false;
    owed.retries = 0;
    if (isQueued) return this.#note(owed);
    // The clock may have been set back.
    const paidUntil = Math.min(Math.max(this.#paidUntil.get(owed.key) ?? at, at), at + BURST * SPACING_MS);
    this.#paidUntil.set(owed.key, paidUntil + SPACING_MS);
    const waitMs = Math.max(delayMs, paidUntil - at - (BURST - 1) * SPACING_MS);
    if (waitMs > 0) this.#wait(owed, waitMs);
    else this.#flush(owed);
  }

  /** The same, with a note until the services have answered: a conversation counts the device as woken from now on. */
  notifyDurably(device: Device, notices: readonly Notice[]): void {
    this.#note(this.#owedTo(device), notices);
    this.notify(device, notices);
  }

  /** Clears the texts that have been taken back from the notices that wait, perhaps for hours. */
  reviewWaiting(): void {
    for (const { waiting } of this.#owed.values()) for (const notice of waiting) this.#takenBack.clear(notice);
  }

  /** Drops what a device is owed, since it has come by itself; its next notification begins a new burst. */
  cancel(device: Device): void {
    const owed = this.#owed.get(keyOf(device));
    this.#paidUntil.take(keyOf(device));
    if (owed !== undefined) this.#end(owed);
  }

  #owedTo({ account, client }: Device): Owed {
    const key = keyOf({ account, client });
    return this.#owed.getOrInsertComputed(key, () => ({
      account,
      client,
      key,
      waiting: [],
      isRetry: false,
      told: new WeakMap(),
      open: 0,
      retries: 0,
    }));
  }

  #wait(owed: Owed, ms: number): void {
    this.#note(owed);
    this.#kernel.cancelTimer(owed.key);
    this.#kernel.startTimer(owed.key, '', () => this.#flush(owed), ms);
  }

  #note(owed: Owed, notices: readonly Notice[] = owed.waiting): void {
    const { account, client } = owed;
    const isSilent = notices.every((notice) => notice.isSilent);
    this.#kernel.notes?.owe(owed, account, '', { type: 'push', client, isSilent });
  }

  #flush(owed: Owed): void {
    const { waiting } = owed;
    this.#kernel.cancelTimer(owed.key);
    owed.waiting = [];
    owed.isRetry = false;
    this.#send(owed, waiting);
  }

  #send(owed: Owed, notices: readonly Notice[]): void {
    owed.open += 1;
    this.#withServices(owed.account, (services) => {
      if (services === undefined) this.#retry(owed, shownOf(notices).at(-1));
      const own = services?.filter(({ client }) => client === owed.client) ?? [];
      const publish = (count?: number): void => {
        for (const service of own) this.#publish(owed, service, notices, count);
        this.#close(owed);
      };
      if (own.length === 0 || notices.every(({ isSilent }) => isSilent)) publish();
      else this.#ports.missed.withCount(owed.account, publish);
    });
  }

  #publish(owed: Owed, service: Enabled, all: readonly Notice[], count: number | undefined): void {
    const name = nameOf(service);
    const untold = all.filter((notice) => owed.told.get(notice)?.has(name) !== true);
    const notices = shownOf(untold);
    const shown = notices.at(-1);
    if (shown === undefined) return;
    this.#takenBack.clear(shown);
    for (const notice of untold) owed.told.getOrInsertComputed(notice, () => new Set()).add(name);
    owed.open += 1;
    this.#publisher.publish(owed.account, service, notices, count, (isToRetry) => {
      if (isToRetry && owed.told.get(shown)?.delete(name) === true) this.#retry(owed, shown);
      this.#close(owed);
    });
  }

  #retry(owed: Owed, notice: Notice | undefined): void {
    if (notice === undefined || this.#owed.get(owed.key) !== owed || owed.retries === MOST_RETRIES) return;
    const isTimed = owed.waiting.length > 0;
    if (!owed.waiting.includes(notice)) owed.waiting.unshift(notice);
    if (isTimed) return;
    owed.isRetry = true;
    this.#wait(owed, Math.min(FIRST_PAUSE_MS * 2 ** owed.retries, LONGEST_PAUSE_MS));
    owed.retries += 1;
  }

  #close(owed: Owed): void {
    owed.open -= 1;
    if (owed.open === 0 && owed.waiting.length === 0 && this.#owed.get(owed.key) === owed) this.#end(owed);
  }

  #end(owed: Owed): void {
    this.#owed.delete(owed.key);
    this.#kernel.cancelTimer(owed.key);
    this.#kernel.notes?.release(owed);
  }
}
