/** The latest reports of spam and abuse, in the store: items of a node that the server's domain owns. A report is kept
 *  without its comment and its messages. Spec: XEP-0377. Not here: how a user makes one
 *  (src/core/features/administration/reports.ts). @module */
import { randomUUID } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { BareJid } from '../../../machines/vocabulary.ts';
import type { Observer } from '../../core/kernel/observer.ts';
import type { NodeStore } from '../../core/store/node-operations.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Log } from '../../runtime/log.ts';

/** How many reports are kept. Beyond that the store drops the oldest. */
export const mostReports = 1_000;

const node = 'urn:waystate:reports';
const record = { options: { access_model: ['whitelist'] } };

export interface Report {
  readonly id: string;
  /** In milliseconds since the epoch. */
  readonly at: number;
  readonly reporter: string;
  readonly reported: string;
  readonly reason: 'spam' | 'abuse';
}

const keepsNodes = (store: Store): store is NodeStore => 'keepsNodes' in store;

/** The observer that stores each report. A report that can't be stored is still in the log. */
export function reportKeeper(store: Store, domain: string, log: Log): Observer {
  if (!keepsNodes(store)) return {};
  const [owner, most] = [domain as BareJid, mostReports];
  return {
    onAudit({ by, action, targets: [reported] }) {
      const reason = /^report-(spam|abuse)$/.exec(action)?.[1];
      if (reason === undefined) return;
      const xml = serialize(new Element('report', { xmlns: node, reporter: by.split('/', 1)[0], reported, reason }));
      const item = { id: randomUUID(), publisher: owner, at: Date.now(), xml };
      // The store keeps the order of both, and one that closes finishes what it was asked for.
      const write = async (): Promise<unknown> =>
        Promise.all([
          store.perform({ op: 'node.write', owner, node, record, most }),
          store.perform({ op: 'item.write', owner, node, item, most }),
        ]);
      write().catch((error: unknown) => log.warn({ err: error }, 'an abuse report could not be stored'));
    },
  };
}

/** The reports that are kept, oldest first; undefined for a program's own store that has no nodes. */
export async function readReports(store: Store, domain: string): Promise<readonly Report[] | undefined> {
  if (!keepsNodes(store)) return undefined;
  const range = { isLast: true, limit: mostReports, maxLength: 2 ** 30 };
  const page = await store.perform({ op: 'item.read', owner: domain as BareJid, node, ...range });
  return (page?.items ?? []).map(({ id, at, xml }) => {
    const { reporter = '', reported = '', reason } = parse(xml).attrs;
    return { id, at, reporter, reported, reason: reason === 'spam' ? reason : 'abuse' };
  });
}
