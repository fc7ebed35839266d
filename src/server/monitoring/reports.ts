/** The latest reports of spam and abuse, in the store. A report is kept without its comment and its messages. Spec:
 *  XEP-0377. Not here: how a user makes one (src/core/modules/features/administration/reports.ts). @module */
import { randomUUID } from 'node:crypto';
import { Element, parse } from 'ltx';
import type { Observer } from '../../core/kernel/observer.ts';
import { ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import { serialize } from '../../core/xml/writer.ts';
import type { Log } from '../../runtime/log.ts';

/** How many reports are kept. Beyond that the store drops the oldest. */
export const mostReports = 1_000;

const node = 'urn:waystate:reports';

export interface Report {
  readonly id: string;
  /** In milliseconds since the epoch. */
  readonly at: number;
  readonly reporter: string;
  readonly reported: string;
  readonly reason: 'spam' | 'abuse';
}

/** The observer that stores each report. A report that can't be stored is still in the log. */
export function reportKeeper(store: Store, domain: string, log: Log): Observer {
  const reports = new ServerList(store, domain, node, mostReports);
  return {
    onAudit({ by, action, targets: [reported] }) {
      const reason = /^report-(spam|abuse)$/.exec(action)?.[1];
      if (reason === undefined) return;
      const xml = serialize(new Element('report', { xmlns: node, reporter: by.split('/', 1)[0], reported, reason }));
      reports
        .write({ id: randomUUID(), at: Date.now(), xml })
        .catch((error: unknown) => log.warn({ err: error }, 'an abuse report could not be stored'));
    },
  };
}

/** The reports that are kept, oldest first. */
export async function readReports(store: Store, domain: string): Promise<readonly Report[]> {
  return (await new ServerList(store, domain, node, mostReports).read()).map(({ id, at, xml }) => {
    const { reporter = '', reported = '', reason } = parse(xml).attrs;
    return { id, at, reporter, reported, reason: reason === 'spam' ? reason : 'abuse' };
  });
}
