/** Advances the machines of a log, and carries out their timers. @module */
import type { AnyStateMachine } from 'xstate';
import { delaysIn, runsIn } from '../engine/delays.ts';
import type { CancelTimer, StartTimer, TimerEvent } from '../engine/step.ts';
import { MAX_DELAY_MS } from '../resource/clock.ts';
import { stepLedger } from './ledger.ts';
import type { LedgerEvent } from './ledger.ts';
import { stepReader } from './reader.ts';
import type { ReaderEvent } from './reader.ts';
import type { Entry, Inbox, InboxTimer, Reader, ReaderTimer } from './state.ts';
import { stepTexts } from './texts.ts';
import type { TextsEvent } from './texts.ts';

const delays = [stepLedger, stepReader, stepTexts].flatMap(({ machine }) =>
  delaysIn(machine).map((delay) => ({ ...delay, machine: machine as AnyStateMachine })),
);
const timerNames = new Map(delays.map(({ event, name }) => [event.type, name as InboxTimer]));

/** The event of a timer that has run out; undefined if its machine has left the state. */
export const eventOf = (timer: string, state: { readonly value: unknown }): TimerEvent | undefined =>
  delays.find((delay) => delay.name === timer && runsIn(delay.machine, delay, state))?.event;

/** How long a write may travel after the kernel has confirmed it, in milliseconds. */
const MARGIN_MS = 5_000;

/** The delay of a timer in milliseconds; undefined if it never runs out.
 *  @param offlineWait the host's; without it, earlier messages wait for presence or a new message */
export function delayOf(timer: InboxTimer | ReaderTimer, offlineWait: number | undefined): number | undefined {
  if (timer === 'offlineWait') return offlineWait;
  if (timer === 'offlineWaitLimit') return offlineWait && Math.min(9 * offlineWait, MAX_DELAY_MS);
  return timer === 'margin' ? MARGIN_MS : delays.find(({ name }) => name === timer)?.delayMs;
}

function runTimer({ ports }: Inbox, subject: Inbox | Reader, { type, params }: StartTimer | CancelTimer): void {
  ports[type](subject, timerNames.get(params.timer) as InboxTimer);
}

export function advanceReader(reader: Reader, event: ReaderEvent | TimerEvent): void {
  const { inbox, session, state: before } = reader;
  const { state, effects } =
    inbox.ports.transit?.('reader', stepReader, before, event, session) ?? stepReader(before, event);
  reader.state = state;
  for (const effect of effects) {
    if (effect.type === 'startTimer' || effect.type === 'cancelTimer') runTimer(inbox, reader, effect);
    else inbox.ports[effect.type === 'startLimit' ? 'startTimer' : 'cancelTimer'](reader, 'offlineWaitLimit');
  }
}

const messageDue = { type: 'message.due' } as const;

/** A message ends the wait for earlier ones, which go out before it (DESIGN D17). */
export function endWait(reader: Reader): void {
  if (reader.state.hasTag('waiting')) advanceReader(reader, messageDue);
}

export function advanceTexts(inbox: Inbox, event: TextsEvent | TimerEvent): void {
  const { ports, texts: before } = inbox;
  const { state, effects } = ports.transit?.('texts', stepTexts, before, event) ?? stepTexts(before, event);
  inbox.texts = state;
  for (const effect of effects) {
    if (effect.type === 'rewind') inbox.isChoiceDue = true;
    else runTimer(inbox, inbox, effect);
  }
}

/** @returns the effect that is left to the caller, if any */
export function advanceLedger(inbox: Inbox, event: LedgerEvent | TimerEvent): 'save' | 'returnUnsaved' | undefined {
  const { ports, ledger: before } = inbox;
  const { state, effects } = ports.transit?.('ledger', stepLedger, before, event) ?? stepLedger(before, event);
  inbox.ledger = state;
  let rest: 'save' | 'returnUnsaved' | undefined;
  for (const effect of effects) {
    if (effect.type === 'startTimer' || effect.type === 'cancelTimer') runTimer(inbox, inbox, effect);
    else rest = effect.type;
  }
  return rest;
}

/** Has the next save take a text that the archive lacks. */
export function noteUnsaved(inbox: Inbox, entry: Entry): void {
  entry.text = 'unsaved';
  inbox.unsaved.add(entry);
  noteChanged(inbox);
}

/** Has the ledger saved soon. */
export function noteChanged(inbox: Inbox): void {
  if (!inbox.ledger.hasTag('changed')) advanceLedger(inbox, { type: 'ledger.changed' });
}
