/** The table of all operations in docs/reference/operations.md. Not here: who writes it (declared.ts). @module */
import { paging } from '../../src/server/calls/page.ts';
import { operationsByName } from '../../src/server/operations/all.ts';
import { membersOf } from '../../src/server/operations/members.ts';
import type { Operation } from '../../src/server/operations/operation.ts';

/** The most optional members that a row names. A room has too many settings. */
const mostOptional = 4;

function rowOf([name, { title, input, audit, scope }]: readonly [string, Operation]): string {
  const members = membersOf(input).filter((member) => !(member.name in paging));
  const required = members.filter(({ isRequired }) => isRequired).map((member) => `\`${member.name}\``);
  const optional = members.filter(({ isRequired }) => !isRequired).map((member) => `\`${member.name}?\``);
  const shown = [...required, ...(optional.length > mostOptional ? [optional[0], '…'] : optional)];
  const purpose = scope === undefined ? title : `${title} (scope \`${scope}\`)`;
  return `| \`${name}\` | ${purpose} | ${shown.join(', ')} | ${audit === undefined ? '' : `\`${audit.action}\``} |`;
}

export function operationTable(): string {
  const head = ['| Operation | Purpose | Input | `action` in the log |', '|---|---|---|---|'];
  return [...head, ...[...operationsByName].map(rowOf)].join('\n');
}
