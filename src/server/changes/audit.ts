/** The audit trail: each administrative change goes to the log, and the latest ones stay in the store. @module */
import { randomUUID } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { Caller } from '../../console/host.ts';
import type { AuditedChange } from '../../core/kernel/audit.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { ItemRecord } from '../../core/store/node-operations.ts';
import { auditNode, componentAuditNode, programAuditNode, ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import { isAbuseReport, logAudit, recordOf, type AuditRecord } from '../../runtime/audit-log.ts';
import type { Log } from '../../runtime/log.ts';

/** Beyond so many records the store drops the oldest. */
export const mostRecords = 5_000;

export interface StoredRecord extends AuditRecord {
  readonly id: string;
  /** In milliseconds since the epoch. */
  readonly at: number;
}

/** Merges two lists by time. Each keeps its own order, since the clocks of nodes may differ. */
function merged(one: readonly ItemRecord[], other: readonly ItemRecord[]): readonly ItemRecord[] {
  const all: ItemRecord[] = [];
  let next = 0;
  for (const item of one) {
    while ((other[next]?.at ?? Infinity) < item.at) all.push(other[next++] as ItemRecord);
    all.push(item);
  }
  return [...all, ...other.slice(next)];
}

export class AuditTrail {
  readonly #records: ServerList;
  /** Lists of their own, so that neither a busy gateway nor a busy program pushes an administrator's record out. */
  readonly #ofComponents: ServerList;
  readonly #ofPrograms: ServerList;
  readonly #writes = new Set<Promise<void>>();
  readonly #log: Log;
  #last: { readonly list: ServerList; readonly at: number } | undefined;

  /** Stores what a core reports. The runtime logs it. */
  readonly observer: Observer = { onAudit: (entry) => void (isAbuseReport(entry) || this.#store(recordOf(entry))) };

  constructor(store: Store, domain: string, log: Log) {
    this.#records = new ServerList(store, domain, auditNode, mostRecords);
    this.#ofComponents = new ServerList(store, domain, componentAuditNode, mostRecords);
    this.#ofPrograms = new ServerList(store, domain, programAuditNode, mostRecords);
    this.#log = log;
  }

  record({ by, address, tokenId }: Caller, change: AuditedChange): void {
    const record = { ...(address !== undefined && { address }), by, ...change };
    logAudit(this.#log, record);
    this.#store(record, tokenId !== undefined || by === 'program');
  }

  /** Resolves when the store has answered for each record so far. It never rejects. */
  async written(): Promise<void> {
    await Promise.all(this.#writes);
  }

  /** The records, the oldest first. */
  async read(): Promise<readonly StoredRecord[]> {
    const lists = [this.#records, this.#ofComponents, this.#ofPrograms];
    const [items = [], ofComponents = [], ofPrograms = []] = await Promise.all(lists.map((list) => list.read()));
    return merged(merged(items, ofComponents), ofPrograms).map(({ id, at, xml }) => ({
      id,
      at,
      ...(JSON.parse(parse(xml).getText()) as AuditRecord),
    }));
  }

  /** The lists are merged by time, so a record must be later than the last one of another list. A clock that was set
   *  back by more than a second is followed. */
  #timeFor(list: ServerList): number {
    const [now, last] = [Date.now(), this.#last];
    const earliest = last === undefined || last.at > now + 1_000 ? now : last.at + (list === last.list ? 0 : 1);
    this.#last = { list, at: Math.max(now, earliest) };
    return this.#last.at;
  }

  /** The change is made by now, so it doesn't fail with this write. */
  #store(record: AuditRecord, isOfProgram = false): void {
    const xml = serialize(new Element('record', { xmlns: auditNode }).t(JSON.stringify(record)));
    const isOfComponent = record.action.startsWith('privileged-');
    const list = isOfComponent ? this.#ofComponents : isOfProgram ? this.#ofPrograms : this.#records;
    const write = list
      .write({ id: randomUUID(), at: this.#timeFor(list), xml })
      .catch((error: unknown) => this.#log.warn({ err: error }, 'an audit record is only in the log'))
      .finally(() => this.#writes.delete(write));
    this.#writes.add(write);
  }
}
