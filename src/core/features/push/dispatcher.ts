/** When the notifications of a device go out: a burst is thinned out, and one that fails is tried again. While one is
 *  owed it has a note, so that a restart doesn't lose it. Spec: XEP-0357 §7.1. Not here: who is notified of what
 *  (notifier.ts), the request to a service (publisher.ts). @module */
import type { BareJid } from '../../../../machines/vocabulary.ts';
import type { Enabled } from '../../accounts/push-services.ts';
import type { Kernel } from '../../kernel/kernel.ts';
import { Recent } from '../../recent.ts';
import type { Notice } from '../../state/outbox.ts';
import type { Publisher } from './publisher.ts';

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
  /** Where they wait for a retry, the services that have had them. */
  told: Set<string> | undefined;
  /** Lookups and requests without an answer. */
  open: number;
  retries: number;
}

const keyOf = ({ account, client }: Device): string => `push ${account} ${client}`;
const nameOf = ({ jid, node }: Enabled): string => `${jid} ${node}`;

export class Dispatcher {
  readonly #kernel: Kernel;
  readonly #publisher: Publisher;
  readonly #withServices: WithServices;
  readonly #owed = new Map<string, Owed>();
  /** By device, when it has its whole burst again, in milliseconds since the epoch. */
  readonly #paidUntil = new Recent<number>(MOST_DEVICES);

  constructor(kernel: Kernel, publisher: Publisher, withServices: WithServices) {
    this.#kernel = kernel;
    this.#publisher = publisher;
    this.#withServices = withServices;
  }

  /** Sends one notification for these notices, as soon as the device's rate allows.
   *  @param delayMs and no sooner than this */
  notify(device: Device, notices: readonly Notice[], delayMs = 0): void {
    const owed = this.#owedTo(device);
    const { at } = this.#kernel;
    if (notices.some(({ isCall }) => isCall)) return this.#send(owed, notices, new Set());
    const isQueued = owed.waiting.length > 0 && owed.told === undefined;
    for (const notice of notices) owed.waiting.push(notice);
    // Something new is not made to wait for a retry, and doesn't use one up.
    owed.told = undefined;
    owed.retries = 0;
    if (isQueued) return this.#note(owed);
    // The clock may have been set back.
    const paidUntil = Math.min(Math.max(this.#paidUntil.get(owed.key) ?? at, at), at + BURST * SPACING_MS);
    this.#paidUntil.set(owed.key, paidUntil + SPACING_MS);
    const waitMs = Math.max(delayMs, paidUntil - at - (BURST - 1) * SPACING_MS);
    if (waitMs > 0) this.#wait(owed, waitMs);
    else this.#flush(owed);
  }

  /** Drops what a device is owed, since it has come by itself; its next notification begins a new burst. */
  cancel(device: Device): void {
    const owed = this.#owed.get(keyOf(device));
    this.#paidUntil.take(keyOf(device));
    if (owed !== undefined) this.#end(owed);
  }

  #owedTo({ account, client }: Device): Owed {
    const key = keyOf({ account, client });
    const owed = this.#owed.get(key) ?? { account, client, key, waiting: [], told: undefined, open: 0, retries: 0 };
    this.#owed.set(key, owed);
    return owed;
  }

  #wait(owed: Owed, ms: number): void {
    this.#note(owed);
    this.#kernel.cancelTimer(owed.key);
    this.#kernel.startTimer(owed.key, '', () => this.#flush(owed), ms);
  }

  #note(owed: Owed): void {
    const { account, client, waiting } = owed;
    const isSilent = waiting.every((notice) => notice.isSilent);
    this.#kernel.notes?.owe(owed, account, '', { type: 'push', client, isSilent });
  }

  #flush(owed: Owed): void {
    const { waiting, told = new Set<string>() } = owed;
    this.#kernel.cancelTimer(owed.key);
    owed.waiting = [];
    owed.told = undefined;
    this.#send(owed, waiting, told);
  }

  #send(owed: Owed, all: readonly Notice[], told: Set<string>): void {
    // A silent notice must not hide a message.
    const notices = all.some(({ isSilent }) => !isSilent) ? all.filter(({ isSilent }) => !isSilent) : all;
    owed.open += 1;
    this.#withServices(owed.account, (services) => {
      const due = services?.filter((each) => each.client === owed.client && !told.has(nameOf(each))) ?? [];
      owed.open += due.length;
      for (const service of due) {
        told.add(nameOf(service));
        this.#publisher.publish(owed.account, service, notices, (isToRetry) => {
          if (isToRetry && told.delete(nameOf(service))) this.#retry(owed, notices, told);
          this.#close(owed);
        });
      }
      if (services === undefined) this.#retry(owed, notices, told);
      this.#close(owed);
    });
  }

  #retry(owed: Owed, notices: readonly Notice[], told: Set<string>): void {
    if (this.#owed.get(owed.key) !== owed || owed.retries === MOST_RETRIES) return;
    // One that waits already stands for this one too.
    for (const service of owed.told ?? []) if (!told.has(service)) owed.told?.delete(service);
    if (owed.waiting.length > 0) return;
    owed.waiting = notices.slice(-1);
    owed.told = told;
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
