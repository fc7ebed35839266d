/** The source of src/embedded/admin-type.ts: the type of `server.admin`, which so needs none of the server's inner
 *  types, and the names of its methods. @module */
import type { SchemaNode } from '../../config/config-schema.ts';
import { operations } from '../../server/operations/all.ts';
import { membersOf } from '../../server/operations/members.ts';
import type { Operation } from '../../server/operations/operation.ts';
import { blockOf, commentOf, objectOf } from './schema-type.ts';

const introduction = `\
/** The operations of the console and of \`waystate admin\`. A change is logged as made by \`program\`. Times are
 *  RFC 3339 texts.
 *
 *  Every refusal rejects with a {@link BackendError}: \`bad-request\` for an invalid input, \`item-not-found\` when
 *  there is no such account or room, \`conflict\` when it exists, \`not-allowed\` when the configuration rules it out,
 *  and \`service-unavailable\` after \`stop\`.
 *  @public
 *  @example
 *  const ports = { c2s: false, c2sTls: false, http: false, https: false } as const;
 *  const server = await createServer({ memory: true, ports, logLevel: 'warn' });
 *  await server.admin.accounts.add({ account: 'juliet', password: 'r0m30myr0m30' });
 *  const { items } = await server.admin.accounts.list({ search: 'jul' });
 *  items.map(({ account }) => account); // ['juliet@localhost']
 *  await server.stop(); */`;

const typeOf = (schema: SchemaNode): string =>
  membersOf(schema).length === 0 ? 'Readonly<Record<string, never>>' : objectOf(schema);

function methodOf([verb, { description, input, output }]: readonly [string, Operation]): string {
  const members = membersOf(input);
  const name = members.some(({ isRequired }) => isRequired) ? 'input' : 'input?';
  const parameter = members.length === 0 ? '' : `${name}: ${typeOf(input)}`;
  return `${commentOf({ description })}readonly ${verb}: (${parameter}) => Promise<${typeOf(output)}>;`;
}

export function adminSource(): string {
  const subjects = Object.entries(operations).map(([subject, verbs]) => {
    const methods = Object.entries<Operation>(verbs).map(methodOf);
    return `/** The operations on the ${subject}. */\nreadonly ${subject}: ${blockOf(methods)};`;
  });
  const names = Object.entries(operations).map(([subject, verbs]) => [subject, Object.keys(verbs)] as const);
  return `${introduction}
export interface ServerAdmin ${blockOf(subjects)}

/** The verbs of each subject, so that a server starts without loading the operations.
 *  @internal */
export const verbsBySubject = ${JSON.stringify(Object.fromEntries(names), undefined, 2)};`;
}
