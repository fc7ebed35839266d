/** What operations share that gather from all workers and nodes: the silent ones are named, and none is awaited for
 *  ever. @module */
import type { SchemaNode } from '../../config/config-schema.ts';
import { BackendError } from './backend-error.ts';
import { pageOf, type Page } from './page.ts';
import { listOf, text, type Schema } from './schema.ts';

/** The member of an output that names the processes without an answer. */
export const silentNodes = listOf(
  'The workers or nodes that have not answered, and whose part is missing.',
  text('Its name.'),
);

/** The schema of a list that is gathered from all processes. */
export function gatheredPageOf<T>(item: Schema<T>): Schema<Page<T> & { readonly silent: readonly string[] }> {
  const page: SchemaNode = pageOf(item);
  const { properties, required = [] } = page;
  return { ...page, properties: { ...properties, silent: silentNodes }, required: [...required, 'silent'] };
}

/** A call waits for the home of its address however long that takes; an administrator gets an error instead.
 *  @throws (rejects) BackendError with `sentence` after `deadlineMs` */
export function within<T>(deadlineMs: number, call: Promise<T>, sentence: string): Promise<T> {
  return new Promise((resolve, reject) => {
    const deadline = setTimeout(() => reject(new BackendError('remote-server-timeout', sentence)), deadlineMs);
    void call.then(resolve, reject).finally(() => clearTimeout(deadline));
  });
}

/** The same with the deadline of a backend's requests. */
export const inTime = <T>(call: Promise<T>): Promise<T> =>
  within(20_000, call, 'The request has not finished in 20 seconds. It may still take effect.');

/** A time in milliseconds since the epoch, as outputs have it. */
export const timeText = (at: number): string => new Date(at).toISOString();
