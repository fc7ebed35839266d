/** The operations of an administrator, for backend code: a method for each entry of the table
 *  (src/server/operations/all.ts). @module */
import { operations } from '../server/operations/all.ts';
import type { OperatedServer, Operation } from '../server/operations/operation.ts';
import { perform } from '../server/operations/perform.ts';

/** The method for an operation. An input whose members are all optional may be left out.
 *  @public */
export type AdminMethod<Definition> =
  Definition extends Operation<infer Input, infer Output>
    ? (...input: Record<never, never> extends Input ? [input?: Input] : [input: Input]) => Promise<Output>
    : never;

/** All that the console, `waystate admin` and administrators' clients can do, as `admin.SUBJECT.VERB(input)`.
 *  docs/reference/operations.md lists the operations. A change is logged as made by `program`. A list returns `items`,
 *  their `total`, and `next`, which you pass as `after` for the next page. Times are RFC 3339 texts.
 *
 *  Every refusal rejects with a {@link BackendError}: `bad-request` for an invalid input, `item-not-found` when there
 *  is no such account or room, `conflict` when it exists, `service-unavailable` after `stop`.
 *  @public
 *  @example
 *  const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;
 *  const server = await createServer({ memory: true, ports, logLevel: 'warn' });
 *  await server.admin.accounts.add({ account: 'juliet', password: 'r0m30myr0m30' });
 *  const { items } = await server.admin.accounts.list({ search: 'jul' });
 *  items.map(({ account }) => account); // ['juliet@localhost']
 *  await server.stop(); */
export type ServerAdmin = {
  readonly [Subject in keyof typeof operations]: {
    readonly [Verb in keyof (typeof operations)[Subject]]: AdminMethod<(typeof operations)[Subject][Verb]>;
  };
};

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
