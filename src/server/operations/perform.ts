/** Calls an operation by its name: validates the input, runs it, and logs a change. Every interface goes through
 *  here. @module */
import { faultsOf, type Fault } from '../../config/schema-check.ts';
import { operationsByName } from './all.ts';
import { BackendError } from './backend-error.ts';
import type { OperatedServer } from './operation.ts';

/** @param by who asks, for the log
 *  @throws (rejects) BackendError: `item-not-found` for an unknown name, `bad-request` for an invalid input, or what
 *    the operation refuses */
export async function perform(server: OperatedServer, by: string, name: string, input: unknown): Promise<unknown> {
  const operation = operationsByName.get(name);
  if (operation === undefined) throw new BackendError('item-not-found', `There is no operation ${name}.`);
  server.calls.requireRunning();
  const [fault] = faultsOf(input, operation.input);
  if (fault !== undefined) throw new BackendError('bad-request', sentenceOf(fault));
  const output = await operation.run({ ...server, by }, input as never);
  const { audit } = operation;
  if (audit !== undefined)
    server.log.info({ by, action: audit.action, targets: audit.targets(input as never) }, 'administrative action');
  return output;
}

function sentenceOf({ kind, path, missing }: Fault): string {
  if (kind === 'lacks a key') return `"${missing}" is missing.`;
  if (path.length === 0) return 'The input must be an object.';
  return kind === 'unknown key' ? `"${path.join('.')}" is unknown.` : `The value of "${path.join('.')}" is not valid.`;
}
