/** The log's line for an administrative action or an abuse report. @module */
import type { AuditEntry } from '../core/kernel/observer.ts';
import { networkText } from './address.ts';
import type { Log } from './log.ts';

/** An action, with the IP address from which it was asked for. */
export type AuditRecord = Omit<AuditEntry, 'origin'> & { readonly address?: string | undefined };

export const recordOf = ({ origin, ...entry }: AuditEntry): AuditRecord => ({
  address: origin && networkText(origin),
  ...entry,
});

export const isAbuseReport = ({ action }: AuditRecord): boolean => action.startsWith('report-');

export function logAudit(log: Log, record: AuditRecord): void {
  log.info({ ...record }, isAbuseReport(record) ? 'abuse report' : 'administrative action');
}
