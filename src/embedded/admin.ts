/** The operations of an administrator, for backend code: a method for each entry of the table
 *  (src/server/operations/all.ts). Not here: their names and types, which are generated (admin-type.ts). @module */
import { operator, type OperatedServer } from '../server/operations/operation.ts';
import { verbsBySubject, type ServerAdmin } from './admin-type.ts';

/** @internal */
export function serverAdmin(server: OperatedServer): ServerAdmin {
  const load = () => import('../server/operations/perform.ts');
  // One promise for all calls keeps their order.
  let loading: ReturnType<typeof load> | undefined;
  const method =
    (name: string) =>
    async (input: unknown = {}): Promise<unknown> =>
      (await (loading ??= load())).perform(server, operator('program'), name, input);
  const subjects = Object.entries(verbsBySubject).map(([subject, verbs]) => [
    subject,
    Object.fromEntries(verbs.map((verb) => [verb, method(`${subject}.${verb}`)])),
  ]);
  return Object.fromEntries(subjects) as ServerAdmin;
}
