/** Every operation as a function of the database, and how requests and answers travel. Not here: what each does
 *  (accounts.ts, offline.ts, archive.ts, nodes.ts, rooms.ts). @module */
import type { StoreOperation, StoreOperations, StoreReply } from '../../core/store/store.ts';
import { accountProcedures } from './accounts.ts';
import { appendFunction, rowsOf } from './appends.ts';
import type { Sendable } from './appends.ts';
import { archiveFunctions, archiveProcedures } from './archive.ts';
import { backendFunctions, idempotencyProcedures } from './backend.ts';
import { conversationFunctions, conversationProcedures } from './conversations.ts';
import { eventFunctions, eventProcedures } from './events.ts';
import { inboxFunctions, inboxProcedures } from './inbox.ts';
import { logFunctions } from './logs.ts';
import { nodeFunctions, nodeProcedures } from './nodes.ts';
import { noteProcedures } from './notes.ts';
import { offlineFunctions, offlineProcedures } from './offline.ts';
import { all, define, one, representable } from './procedure.ts';
import type { Procedure, Use } from './procedure.ts';
import { roomFunctions, roomProcedures } from './rooms.ts';
import { staleFunctions } from './stale.ts';
import { textFunctions, textProcedures } from './texts.ts';

/** All procedures, the most frequent first, because the database tries them in this order. */
const procedures: { readonly [O in StoreOperation]: Procedure<O> } = {
  ...archiveProcedures,
  ...noteProcedures,
  ...inboxProcedures,
  ...offlineProcedures,
  ...accountProcedures,
  ...nodeProcedures,
  ...roomProcedures,
  ...eventProcedures,
  ...idempotencyProcedures,
  ...conversationProcedures,
  ...textProcedures,
};

const adminQueries = {
  domains: {
    sql: all(`
      SELECT jsonb_build_object('domain', domain, 'accounts', sum(accounts), 'rooms', sum(rooms))
      FROM (
        SELECT domain, count, 0 FROM account_count UNION ALL SELECT domain, 0, rooms FROM room_count WHERE creator = ''
      ) AS kept (domain, accounts, rooms)
      GROUP BY domain HAVING sum(accounts + rooms) > 0 ORDER BY domain`),
  },
  leftovers: {
    sql: one(`
      EXISTS (SELECT FROM owner WHERE jid IS NULL) OR EXISTS (SELECT FROM node WHERE owner = '')
      OR EXISTS (SELECT FROM offline_text WHERE expiry_at < 0)`),
  },
};

/** An admin query: an operation that the core never asks for.
 *  @internal */
export type AdminQuery = keyof typeof adminQueries;

/** The script that makes all functions. One whose parameters or result change has to be dropped by a migration.
 *  @param more operations beside those of every store
 *  @internal */
export function functionsOf(use: Use, more: Readonly<Record<string, { readonly sql: string }>> = {}): string {
  const joint = { 'archive.rows': { sql: "BEGIN RETURN append_rows(r->'rows'); END" } };
  const blocks = Object.entries({ ...joint, ...more, ...procedures, ...adminQueries });
  return [
    ...offlineFunctions,
    ...textFunctions,
    ...logFunctions,
    ...inboxFunctions(use),
    ...archiveFunctions(use),
    appendFunction(use),
    ...nodeFunctions,
    ...eventFunctions,
    ...backendFunctions,
    ...conversationFunctions,
    ...staleFunctions,
    ...roomFunctions,
    ...blocks.map(([op, { sql }]) => define(`"${op}"(r jsonb) RETURNS jsonb`, sql)),
    define(
      'carry_out(r jsonb) RETURNS jsonb',
      `BEGIN CASE r->>'op' ${blocks.map(([op]) => `WHEN '${op}' THEN RETURN "${op}"(r);`).join('\n')} END CASE; END`,
    ),
  ].join('');
}

type Request<O extends StoreOperation> = { readonly op: O } & StoreOperations[O]['request'];

/** A request as the database is sent it.
 *  @internal */
export function sendableOf<O extends StoreOperation>(request: Request<O>): Sendable {
  const rows = request.op === 'archive.append' ? rowsOf((request as Request<'archive.append'>).entries) : undefined;
  if (rows !== undefined) return rows;
  const { send }: Procedure<O> = procedures[request.op];
  const text = JSON.stringify({ ...request, ...send?.(request) }, representable);
  // The entries that pass a save lie beyond its head either way.
  return { text, isApart: request.op.startsWith('note.') || request.op === 'inbox.save' };
}

/** The reply to a request, of what the database has answered.
 *  @throws Error when it is refused
 *  @internal */
export function replyOf<O extends StoreOperation>(request: Request<O>, answer: unknown): StoreReply<O> {
  const { reply }: Procedure<O> = procedures[request.op];
  return reply === undefined ? (answer as StoreReply<O>) : reply(answer as never, request);
}
