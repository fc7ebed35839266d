/** Makes the core the host of one account's log. Not here: what each port promises (machines/inbox/state.ts).
 *  @module */
import { parse } from 'ltx';
import type { AnyStateMachine, EventFrom, SnapshotFrom } from 'xstate';
import { noteLog } from '../../../machines/account/advance.ts';
import type { Step, Stepper, TimerEvent } from '../../../machines/engine/step.ts';
import { isDue } from '../../../machines/inbox/choice.ts';
import type { RangeSet } from '../../../machines/inbox/range-set.ts';
import { Reader } from '../../../machines/inbox/state.ts';
import type {
  Copy,
  Entry,
  Inbox,
  InboxTimer,
  Limits,
  Ports,
  ReaderTimer,
  Save,
} from '../../../machines/inbox/state.ts';
import { delayOf } from '../../../machines/inbox/steps.ts';
import { nameOf } from './timers.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { occupantCopyOf } from '../messages/room-events.ts';
import { eventNotesOf } from '../messages/unreceived.ts';
import { admits } from '../privacy/filter.ts';
import type { Account, Resource } from '../state/resources.ts';
import { announceLeft, announceRefused, announceReturned, announceStored } from '../messages/log/announce.ts';
import { hasRoomForPage, writeCopy } from '../messages/log/copies.ts';
import { MessageEntry } from '../messages/log/entry.ts';
import type { ParcelEntry } from '../messages/log/entry.ts';
import { readTexts, saveLedger } from '../messages/log/storage.ts';

const MOST_NAMES = 32;
const MOST_PER_READ = 1_000;
/** In characters. */
const MOST_PER_LOGIN = 4_194_304;

export class LogPorts implements Ports {
  readonly #kernel: Kernel;
  readonly #account: Account;

  constructor(kernel: Kernel, account: Account) {
    this.#kernel = kernel;
    this.#account = account;
  }

  /** The configuration can change while the server runs. */
  get limits(): Limits {
    const waiting = this.#kernel.config.offlineLimit;
    const setsAside = this.#account.canSetAside;
    return { waiting, names: MOST_NAMES, page: MOST_PER_READ, login: MOST_PER_LOGIN, setsAside };
  }

  canWrite(session: Resource): boolean {
    // Nothing may be written to a new session before the result of its binding.
    if (!session.canWrite || !session.isReachable || session.stream.state.hasTag('negotiating')) return false;
    // A first presence counts from when it is read, so no receipt may come before it is processed (messages/coming.ts).
    for (const { awaited } of this.#account.resources.values()) if (awaited !== undefined) return false;
    return true;
  }

  canCatchUp(session: Resource): boolean {
    return hasRoomForPage(this.#kernel, session);
  }

  filterOf(session: Resource): ReturnType<Ports['filterOf']> {
    if (this.#account.privacy === undefined) return undefined;
    return (entry) =>
      admits(this.#kernel, session, (entry as MessageEntry).stanza ?? parse((entry as MessageEntry).xml));
  }

  isCopiedTo(session: Resource, entry: MessageEntry): boolean {
    if (entry.event?.occupants !== undefined) return occupantCopyOf(this.#kernel, entry, session) !== undefined;
    return session.hasCarbons && entry.traits.hasCarbons && session.jid !== entry.stanza?.attrs.from;
  }

  write(copy: Copy): void {
    writeCopy(this.#kernel, copy);
  }

  read(log: Inbox, positions: RangeSet): void {
    readTexts(this.#kernel, this.#account, log, positions);
  }

  save(_: Inbox, save: Save): void {
    saveLedger(this.#kernel, this.#account, save);
  }

  secured(entry: MessageEntry): void {
    const { stanza, position, onSecured } = entry;
    const { needs, readers } = this.#account.log as Inbox;
    // Its addressee may have left while the archive took it, and then another session gets it in this step.
    const takes = (reader: Reader): boolean => reader.state.hasTag('takesEarlier') && isDue(reader, position, entry);
    if (stanza !== undefined && needs.isOpen(position) && !readers.some(takes)) announceStored(this.#kernel, entry);
    if (entry.event !== undefined) eventNotesOf(this.#kernel).left(this.#account);
    onSecured?.();
  }

  left(entry: Entry): void {
    if (entry instanceof MessageEntry) return announceLeft(this.#kernel, this.#account.log as Inbox, entry);
    const { parcel, isWritten } = entry as ParcelEntry;
    if (!isWritten) parcel.receipt?.(false);
  }

  /** The full JID of a session without a route may be another's, to which observers would attribute the step. */
  transit<M extends AnyStateMachine>(
    machine: string,
    step: Stepper<M>,
    state: SnapshotFrom<M>,
    event: EventFrom<M> | TimerEvent,
    session?: Resource,
  ): Step<M> {
    if (session && this.#account.resources.get(session.resourcepart) !== session) return step(state, event);
    return this.#kernel.transit(machine, (session ?? this.#account).jid, step, state, event);
  }

  withdrawn(copy: Copy): void {
    (copy.entry as MessageEntry).isReceived = !copy.reader.inbox.needs.isOpen(copy.position);
    announceReturned(this.#kernel, copy);
  }

  returnToSender(entry: MessageEntry): void {
    announceRefused(this.#kernel, entry);
  }

  gaveUp(_: Inbox, positions: RangeSet): void {
    this.#kernel.observers.onGivenUp?.({ account: this.#account.jid, count: positions.size });
  }

  startTimer(subject: Inbox | Reader, timer: InboxTimer | ReaderTimer): void {
    const [kernel, account, reader] = [this.#kernel, this.#account, subject instanceof Reader ? subject : undefined];
    const delayMs = delayOf(timer, kernel.config.offlineWait);
    const expire = (): void => void noteLog(kernel, account, { type: 'timer.expired', timer, reader });
    if (delayMs !== undefined) kernel.startTimer(this.#nameOf(subject, timer), timer, expire, delayMs);
  }

  cancelTimer(subject: Inbox | Reader, timer: InboxTimer | ReaderTimer): void {
    this.#kernel.cancelTimer(this.#nameOf(subject, timer));
  }

  #nameOf(subject: Inbox | Reader, timer: InboxTimer | ReaderTimer): string {
    return subject instanceof Reader ? nameOf(subject.session as Resource, timer) : `${timer} ${this.#account.jid}`;
  }
}
