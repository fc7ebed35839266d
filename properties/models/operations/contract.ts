/** What all operations have in common: the scope, the checks of the input, and the form of an ad-hoc command. Not here:
 *  what each does (operations.ts). @module */
import { parse } from 'ltx';
import { allScopes, type Scope } from '../../../src/console/scopes.ts';
import { BackendError } from '../../../src/server/calls/backend-error.ts';
import { offeredOperations, performCommand } from '../../../src/server/operations/ad-hoc.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { operator } from '../../../src/server/operations/operation.ts';
import type { OperatedServer, Operation } from '../../../src/server/operations/operation.ts';
import { perform } from '../../../src/server/operations/perform.ts';
import type { ModelRun } from '../run.ts';

const operationOf = (name: string): Operation => operationsByName.get(name) as Operation;
const caller = operator('operator');

/** Each spoiled input is refused by the name of its fault, and a sound one without the scope. */
export async function judgeRefusals(run: ModelRun, server: OperatedServer, name: string, input: object): Promise<void> {
  const { scope = 'admin', input: schema } = operationOf(name);
  const expect = async (given: object, refusal: string, scopes: readonly Scope[] = [scope]): Promise<void> => {
    const error = await perform(server, { ...caller, scopes }, name, given).catch((thrown: unknown) => thrown);
    const answer = error instanceof BackendError ? `${error.condition}: ${error.message}` : 'no refusal';
    run.expect(`the answer to a wrong ${name}`, answer.slice(0, refusal.length), refusal);
  };
  const otherScopes = allScopes.filter((each) => each !== scope);
  await expect(input, 'forbidden', otherScopes);
  await expect({ ...input, colour: 1 }, 'bad-request: "colour" is unknown');
  for (const [key, { type = '', enum: values, format }] of Object.entries(schema.properties ?? {})) {
    const { [key]: value, ...rest } = input as Record<string, unknown>;
    const kinds: Record<string, string> = { string: 'a text', integer: 'an integer', boolean: 'true or false' };
    const kind = values === undefined ? format === undefined && kinds[String(type)] : 'one of';
    if (schema.required?.includes(key)) await expect(rest, `bad-request: "${key}" is missing`);
    await expect({ ...rest, [key]: 0.5 }, kind ? `bad-request: "${key}" must be ${kind}` : 'bad-request');
    for (const text of typeof value === 'string' && kind === 'a text' ? ['\0', 'x'.repeat(10_001)] : [])
      await expect({ ...rest, [key]: text }, `bad-request: "${key}"`);
  }
}

/** Performs an operation.
 *  @param prefersForm as an ad-hoc command, if there is one; the output then has only texts and booleans */
export async function ask(server: OperatedServer, name: string, input: object, prefersForm = false) {
  const form = prefersForm ? offeredOperations().find((each) => each.name === name) : undefined;
  if (form === undefined) return perform(server, caller, name, input);
  const filled = parse('<x/>');
  for (const { var: key = '', values = [] } of form.fields) {
    const field = filled.c('field', { var: key });
    for (const value of [(input as Record<string, string>)[key] ?? values].flat()) field.c('value').t(String(value));
  }
  const request = { op: 'operation.perform', name, by: caller.by, origin: undefined, xml: filled.toString() } as const;
  const reply = await performCommand(server, request);
  if ('condition' in reply) throw new BackendError(reply.condition, reply.text);
  const entries = parse(reply.xml)
    .getChildren('field')
    .map((field) => {
      const text = field.getChildText('value');
      return [field.attrs['var'] ?? '', text === 'yes' || (text !== 'no' && text)] as const;
    });
  return Object.fromEntries(entries);
}
