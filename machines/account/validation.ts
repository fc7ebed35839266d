/** Refuses an event whose fields would corrupt an account's state, with the name of the field. Not here: the fields of
 *  a resource's events (machines/resource/run.ts). @module */
import type { LedgerRecord } from '../inbox/needs.ts';
import type { Ranges } from '../inbox/ranges.ts';
import type { Table } from '../resource/rules.ts';
import type { AccountEvent, AccountStoredMessage } from './api.ts';
import { STORED_HEAD } from './positions.ts';

const isCount = (value: unknown): boolean => Number.isSafeInteger(value) && (value as number) >= 0;
const isDuration = (value: unknown): boolean => Number.isFinite(value) && (value as number) >= 0;
const isText = (value: unknown): boolean => typeof value === 'string';
const isOptionalText = (value: unknown): boolean => value === undefined || isText(value);

const isPage = (value: unknown): boolean =>
  Array.isArray(value)
  && (value as readonly (AccountStoredMessage | undefined)[]).every(
    (each, index, all) =>
      isCount(each?.sequence) && (each?.sequence ?? 0) > (all[index - 1]?.sequence ?? 0) && each?.message !== undefined,
  );

const isRanges = (value: unknown, head: number): boolean =>
  Array.isArray(value)
  && (value as Partial<Ranges>).every((each) => isCount(each?.after) && isCount(each?.upTo) && each!.upTo <= head);

function isLedger(value: unknown): boolean {
  const { head, open, aside, had } = Object(value) as LedgerRecord;
  const isName = (each: unknown): boolean => Array.isArray(each) && isText(each[0]) && isRanges(each[1], head);
  if (!isCount(head) || head > STORED_HEAD) return false;
  return isRanges(open, head) && isRanges(aside, head) && Array.isArray(had) && had.every(isName);
}

type Field = readonly [isRight: (value: unknown) => boolean, what: string];

const text: Field = [isText, 'a string'];
const count: Field = [isCount, 'a whole number'];

const ofClient = { session: text };
const ofRoom = { resource: text, room: text };

/** Any other event of a resource names only its session. */
const fields: Readonly<Partial<Record<AccountEvent['type'], Readonly<Record<string, Field>>>>> = {
  'resource.bound': {
    session: text,
    resource: [(value) => isText(value) && value !== '', 'a string that is not empty'],
    roundTripMs: [(value) => value === undefined || isDuration(value), 'a number from 0 on, or nothing,'],
  },
  'directed.available': { session: text, room: text },
  'directed.unavailable': { session: text, room: text },
  'request.received': ofClient,
  'session.requested': ofClient,
  'element.received': ofClient,
  'close.received': ofClient,
  'room.entered': ofRoom,
  'room.refused': ofRoom,
  'room.left': ofRoom,
  'message.accepted': {
    message: [(value) => value !== undefined, 'a value'],
    from: text,
    resource: [isOptionalText, 'a string or nothing'],
  },
  'messages.received': { session: text, upTo: count },
  'messages.read': { session: text, upTo: count },
  'ledger.loaded': { request: count, ledger: [isLedger, '{ head, open, aside, had }, with no range beyond the head,'] },
  'store.loaded': {
    request: count,
    messages: [isPage, 'an array of { sequence, message }, whose sequences grow from 1 on,'],
    more: [(value) => typeof value === 'boolean', 'true or false'],
  },
  'store.done': { request: count },
  'store.failed': { request: count },
  'server.restarted': {
    resumable: [(value) => value === undefined || Array.isArray(value), 'an array of session ids, or nothing,'],
  },
  'timer.expired': { timer: text },
};

/** The types of all events of an account. */
export const eventTypes = ({ entries }: Table): string[] => [...new Set(Object.keys({ ...fields, ...entries }))];

/** @throws TypeError for what is not an event of an account */
export function checkEvent(event: AccountEvent, { entries }: Table): void {
  const type = (event as AccountEvent | undefined)?.type;
  if (type === undefined || !(Object.hasOwn(fields, type) || Object.hasOwn(entries, type)))
    throw new TypeError(`An account has no event of the type '${String(type)}'.`);
  for (const [name, [isRight, what]] of Object.entries(fields[type] ?? ofClient))
    if (!isRight(event[name as keyof AccountEvent]))
      throw new TypeError(`The event '${type}' needs ${what} as its \`${name}\`.`);
  if (event.type === 'store.loaded' && event.more && event.messages.length === 0)
    throw new TypeError("The event 'store.loaded' can't say `more` without any `messages`.");
}
