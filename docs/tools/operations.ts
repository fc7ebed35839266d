/** The reference's tables of all operations and of their scopes. Not here: who writes them (declared.ts). @module */
import { allScopes } from '../../src/console/scopes.ts';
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

/** Lists the operations of each scope but `admin`, which has all the others. */
export function scopeTable(): string {
  const rows = allScopes.flatMap((scope) => {
    const names = [...operationsByName].flatMap(([name, each]) => (each.scope === scope ? `\`${name}\`` : []));
    return names.length === 0 ? [] : `| \`${scope}\` | ${names.join(', ')} |`;
  });
  return ['| Scope | Operations |', '|---|---|', ...rows].join('\n');
}
