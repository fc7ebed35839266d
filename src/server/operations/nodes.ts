/** What operations share that gather from all workers and nodes: the silent ones are named. @module */
import type { SchemaNode } from '../../config/config-schema.ts';
import { pageOf, type Page } from '../calls/page.ts';
import { listOf, text, type Schema } from '../calls/schema.ts';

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

/** A time in milliseconds since the epoch, as outputs have it. */
export const timeText = (at: number): string => new Date(at).toISOString();
