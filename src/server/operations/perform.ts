/** Calls an operation by its name: validates the input, runs it, and logs a change. Every interface goes through
 *  here. @module */
import { faultsOf, type Fault } from '../../config/schema-check.ts';
import type { Caller } from '../../console/host.ts';
import { scopesOf } from '../../console/scopes.ts';
import { BackendError } from '../calls/backend-error.ts';
import { outageOf, unlessOutage } from '../monitoring/store-outage.ts';
import { existingAccountIn } from './addresses.ts';
import { operationsByName } from './all.ts';
import type { OperatedServer, Operation } from './operation.ts';
import type { Schema } from '../calls/schema.ts';

/** The most characters of a text in an input. */
const mostCharacters = 10_000;
/** What XML can't carry (XML 1.0 §2.2). In an announcement or a room's name it would end the streams of clients. */
const forbiddenCharacter = /[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\u{10000}-\u{10ffff}]/u;

/** @throws (rejects) BackendError: `item-not-found` for an unknown name, `bad-request` for an invalid input,
 *    `forbidden` without the operation's scope, `service-unavailable` while the store is away,
 *    `internal-server-error` for a failure, which is logged, or what the operation refuses */
export async function perform(server: OperatedServer, caller: Caller, name: string, input: unknown): Promise<unknown> {
  const operation = operationsByName.get(name);
  if (operation === undefined) throw new BackendError('item-not-found', `There is no operation ${name}.`);
  const { scope = 'admin' } = operation;
  if (!scopesOf(caller).includes(scope))
    throw new BackendError('forbidden', `${name} needs a token with the scope ${scope}.`);
  server.calls.requireRunning();
  const complaint = complaintAbout(input, operation);
  if (complaint !== undefined) throw new BackendError('bad-request', complaint);
  const { store } = server;
  const hasProblem = (await store.problem?.()) !== undefined;
  const run = (): Promise<unknown> => runAndAudit(server, caller, [name, operation], input);
  // A store that reports no problems is in memory, or a program's own with its own deadlines.
  if (operation.worksWithoutStore === true || store.problem === undefined) return run();
  if (operation.audit === undefined && operation.writes !== true) return unlessOutage(store, run());
  const outage = hasProblem ? await outageOf(store) : undefined;
  if (outage !== undefined) throw new BackendError('service-unavailable', `${outage} Nothing was changed.`);
  return unlessOutage(store, run(), 'The change may still be made when it is back.');
}

async function runAndAudit(
  server: OperatedServer,
  caller: Caller,
  [name, operation]: readonly [string, Operation],
  input: unknown,
): Promise<unknown> {
  let output: unknown;
  try {
    output = await operation.run({ ...server, ...caller }, input as never);
  } catch (error) {
    if (error instanceof BackendError && error.condition !== 'internal-server-error') throw error;
    const refusal = (await missingAccountOf(server, name, input)) ?? error;
    if (refusal instanceof BackendError) throw refusal;
    server.log.error({ err: error, by: caller.by, operation: name }, 'an operation has failed');
    const cause = (await server.store.problem?.()) ?? 'The log of the server has the cause.';
    throw new BackendError('internal-server-error', `${name} has failed. ${cause}`);
  }
  const { audit } = operation;
  if (audit?.targets !== undefined) {
    const [targets, details] = [audit.targets(input as never, output), audit.details?.(input as never, output)];
    server.audit.record(caller, { action: audit.action, targets, ...(details && { details }) });
  }
  // A crash must not lose the record of a change that is confirmed.
  if (audit !== undefined && operation.worksWithoutStore !== true) await server.audit.written();
  return output;
}

/** The refusal of an operation whose account was removed while it ran, since the store then rejects its writes. */
async function missingAccountOf(
  server: OperatedServer,
  name: string,
  input: unknown,
): Promise<BackendError | undefined> {
  const { account } = input as { readonly account?: string };
  if (account === undefined || name === 'accounts.add' || name === 'accounts.remove') return undefined;
  const found = await existingAccountIn(server, account).catch((error: unknown) => error);
  return found instanceof BackendError ? found : undefined;
}

/** Why an input is invalid, in a sentence; undefined for a valid one. */
export function complaintAbout(input: unknown, { input: schema }: Pick<Operation, 'input'>): string | undefined {
  const fault = faultsOf(input, schema).find(({ path }) => !isInEntry(path, schema));
  if (fault !== undefined) return sentenceOf(fault, schema);
  for (const [name, value] of Object.entries(input as object)) {
    const texts = [value].flat().filter((each): each is string => typeof each === 'string');
    if (texts.some((each) => each.length > mostCharacters))
      return `"${name}" has more than ${mostCharacters} characters.`;
    if (texts.some((each) => forbiddenCharacter.test(each))) return `"${name}" contains a control character.`;
    const items = entrySchemaOf(schema, name);
    if (items === undefined) continue;
    for (const [index, entry] of ((value ?? []) as readonly unknown[]).entries()) {
      const complaint = complaintAbout(entry, { input: items });
      if (complaint !== undefined) return `Entry ${index + 1} of "${name}": ${complaint}`;
    }
  }
  return undefined;
}

/** The schema of the entries of a member that is a list of objects. */
function entrySchemaOf({ properties }: Schema<unknown>, name: string): Schema<unknown> | undefined {
  const items = properties?.[name]?.items;
  return items?.type === 'object' ? items : undefined;
}

const isInEntry = ([name, index]: Fault['path'], schema: Schema<unknown>): boolean =>
  index !== undefined && entrySchemaOf(schema, String(name)) !== undefined;

function sentenceOf({ kind, path: [name], missing }: Fault, input: Schema<unknown>): string {
  if (kind === 'lacks a key') return `"${missing}" is missing.`;
  if (name === undefined) return 'The input must be an object.';
  if (kind === 'unknown key') return `"${name}" is unknown.`;
  const { type, enum: values, minimum, maximum, minLength, format, items, maxItems } = input.properties?.[name] ?? {};
  if (values !== undefined) return `"${name}" must be one of: ${values.join(', ')}.`;
  if (items?.enum !== undefined) return `"${name}" must be a list of: ${items.enum.join(', ')}.`;
  if (items?.type === 'object') return `"${name}" must be a list of at most ${maxItems} objects.`;
  if (type === 'object') return `"${name}" must be a JSON object.`;
  if (type === 'boolean') return `"${name}" must be true or false.`;
  if (type === 'integer') {
    const from = minimum === undefined ? '' : ` from ${minimum}`;
    return `"${name}" must be an integer${from}${maximum === undefined ? '' : ` to ${maximum}`}.`;
  }
  if (type === 'string' && format === undefined)
    return `"${name}" must be a text${minLength === 1 ? ' that is not empty' : ''}.`;
  return `The value of "${name}" is not valid.`;
}
