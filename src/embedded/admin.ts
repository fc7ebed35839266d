/** The operations of an administrator, for backend code: a method for each entry of the table
 *  (src/server/operations/all.ts). Not here: their types (admin-type.ts). @module */
import { operations } from '../server/operations/all.ts';
import type { OperatedServer } from '../server/operations/operation.ts';
import { perform } from '../server/operations/perform.ts';
import type { ServerAdmin } from './admin-type.ts';

/** @internal */
export function serverAdmin(server: OperatedServer): ServerAdmin {
  const method =
    (name: string) =>
    (input: unknown = {}): Promise<unknown> =>
      perform(server, 'program', name, input);
  const subjects = Object.entries(operations).map(([subject, verbs]) => [
    subject,
    Object.fromEntries(Object.keys(verbs).map((verb) => [verb, method(`${subject}.${verb}`)])),
  ]);
  return Object.fromEntries(subjects) as ServerAdmin;
}
