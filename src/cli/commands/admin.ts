/** `waystate admin`: has the server that runs with a data directory perform an operation. Not here: the arguments and
 *  options (../syntax/admin.ts). @module */
import { printable } from '../../support/printable.ts';
import { performAt } from '../../server/control/control.ts';
import { BackendError } from '../../server/calls/backend-error.ts';
import { entriesOf, isEntryList, labelOf, membersOf, textOf, wordsOf } from '../../server/operations/members.ts';
import type { Member } from '../../server/operations/members.ts';
import type { Operation } from '../../server/operations/operation.ts';
import { complaintAbout } from '../../server/operations/perform.ts';
import { confirm, withConsent } from '../terminal/consent.ts';
import { readEntries } from '../terminal/entries.ts';
import { done, failed, misused, type Outcome } from '../terminal/outcome.ts';
import { choosePassword, type PasswordOptions } from '../terminal/password.ts';
import { tableOf } from '../terminal/table.ts';
import type { AccountContext } from './account.ts';
import { withControl } from './running.ts';

/** The options that are not members of an input. */
export interface AdminOptions extends PasswordOptions {
  readonly askPassword?: true;
  readonly yes?: true;
  readonly json?: true;
}

/** An operation, and its input but for the secret. */
interface Request {
  readonly name: string;
  readonly operation: Operation;
  readonly given: Readonly<Record<string, unknown>>;
  readonly secret: Member | undefined;
}

export function runOperation(context: AccountContext, request: Request, options: AdminOptions): Promise<Outcome> {
  const { name, operation, given, secret } = request;
  const { passwordStdin, generate, askPassword, json } = options;
  const subject = Object.values(given).find((value) => typeof value === 'string') ?? name;
  return withControl(context.config, async (control) => {
    const isWanted = secret !== undefined && (secret.isRequired || passwordStdin || generate || askPassword);
    const chosen = isWanted ? await choosePassword(options, context.sources, printable(subject)) : undefined;
    if (chosen !== undefined && 'complaint' in chosen) return misused(chosen.complaint);
    const secrets = secret && chosen ? { [secret.name]: chosen.password } : {};
    const input: Record<string, unknown> = { ...given, ...secrets };
    for (const { name: member } of membersOf(operation.input).filter(isEntryList)) {
      const file = given[member];
      if (typeof file !== 'string') continue;
      const read = await readEntries(file, member, context.sources.stdin);
      if ('complaint' in read) return misused(read.complaint);
      input[member] = read.entries;
    }
    const complaint = complaintAbout(input, operation);
    if (complaint !== undefined) return misused(complaint);
    if (operation.isDestructive === true && options.yes === undefined) {
      const refusal = await confirm(context.sources, `${operation.title}: ${subject}?`);
      if (refusal !== undefined) return refusal;
    }
    try {
      return await withConsent(
        context.sources,
        options.yes === true && takesConsent(operation),
        async (isConfirmed) => {
          const result = await performAt(control, name, { ...input, ...(isConfirmed && { confirm: true }) });
          const output = { ...result, ...(chosen?.generated === true && secrets) };
          return done(json ? JSON.stringify(output, undefined, 2) : outputText(output, operation), chosen?.warning);
        },
      );
    } catch (error) {
      if (!(error instanceof BackendError)) throw error;
      return (error.condition === 'bad-request' ? misused : failed)(printable(error.message));
    }
  });
}

/** Whether an operation has the input `confirm`, for which the command has `--yes`. */
export const takesConsent = ({ input }: Operation): boolean => input.properties?.['confirm'] !== undefined;

/** A table for each list of objects, and a line for each other member. */
function outputText(output: object, { audit }: Operation): string {
  const parts = entriesOf(output).flatMap(([name, value]) => {
    if (name === 'next') return [`For the next page, add: --after ${shellWord(textOf(value))}`];
    if (!Array.isArray(value)) return [`${labelOf(name)}: ${printable(textOf(value))}`];
    if (value.length === 0) return name === 'items' ? [] : [`${labelOf(name)}: none`];
    const lines = typeof value[0] === 'object' ? itemsText(value) : value.map(cellOf).join('\n');
    return [name === 'items' ? `${lines}\n` : `${labelOf(name)}:\n${lines.replace(/^/gm, '  ')}`];
  });
  return [...(audit === undefined ? [] : ['Done.']), ...parts].join('\n');
}

function itemsText(items: readonly unknown[]): string {
  const rows = items.map((item) => new Map(entriesOf(item)));
  const names = [...new Set(rows.flatMap((row) => [...row.keys()]))];
  const heads = names.map((name) => wordsOf(name).toUpperCase());
  return tableOf(
    heads,
    rows.map((row) => names.map((name) => cellOf(row.get(name)))),
  );
}

const cellOf = (value: unknown): string => printable(textOf(value)) || '-';

/** Users choose the names that end up in a cursor, and the operator pastes it into a shell. */
const shellWord = (text: string): string =>
  /^[\w@./:-]+$/.test(text) ? text : `'${printable(text).replaceAll("'", "'\\''")}'`;
