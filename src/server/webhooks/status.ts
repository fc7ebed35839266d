/** What operators see of webhooks, in the server's health and in its metrics. @module */
import { counted } from '../../support/counted.ts';
import type { Metric } from '../../runtime/driver/metrics.ts';
import type { WebhookStatus } from '../engine/webhook-status.ts';

/** A shorter wait is a deploy of the endpoint, and needs no attention. */
const overdueSeconds = 60;

export const howToEnable = 'To send again, change webhooks.url, or run: waystate admin server enable-webhooks';

/** That the endpoint is disabled, in a sentence; undefined if it is not. */
export function disabledProblem(status: WebhookStatus | null | undefined): string | undefined {
  if (status?.disabledSince === undefined) return undefined;
  const waiting = counted(status.backlog, 'event');
  return `Webhooks are disabled, with ${waiting} waiting: the endpoint has answered 410. ${howToEnable}`;
}

/** What needs attention, in a sentence.
 *  @param status null if no process sends, undefined if webhooks are off */
export function webhookProblem(status: WebhookStatus | null | undefined): string | undefined {
  if (status === null) return 'No process sends webhooks: shard 0 has no home, or its node lacks the key webhooks.';
  if (status?.disabledSince !== undefined) return disabledProblem(status);
  if (status === undefined || status.oldestSeconds < overdueSeconds) return undefined;
  const { backlog, oldestSeconds, lastFailure = 'the endpoint is too slow' } = status;
  const age = counted(Math.floor(oldestSeconds / 60), 'minute');
  return `Webhooks are ${age} behind, with ${counted(backlog, 'event')}: ${lastFailure}.`;
}

const metrics = [
  ['backlog', 'backlog_events', 'Events that the endpoint has not accepted yet.'],
  ['oldestSeconds', 'backlog_age_seconds', 'The age of the oldest event that waits.'],
  ['delivered', 'events_delivered_total', 'Events that the endpoint has accepted.'],
  ['dropped', 'events_dropped_total', 'Events that were given up, at a limit of the backlog or for their age.'],
  ['failedRequests', 'requests_failed_total', 'Requests that the endpoint has not accepted.'],
  ['disabled', 'endpoint_disabled', '1 while the endpoint gets no requests because it has answered 410.'],
] as const;

export const webhookMetrics = (status: WebhookStatus): readonly Metric[] =>
  metrics.map(([field, name, help]) => ({
    name: `waystate_webhook_${name}`,
    help,
    type: name.endsWith('_total') ? 'counter' : 'gauge',
    samples: [{ labels: {}, value: field === 'disabled' ? Number(status.disabledSince !== undefined) : status[field] }],
  }));
