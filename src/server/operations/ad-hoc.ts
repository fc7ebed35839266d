/** The operations as ad-hoc commands: a form for each input, and one for each output. Spec: XEP-0004, XEP-0050. Not
 *  here: who may run them (src/core/modules/features/commands/operations.ts). @module */
import { parse } from 'ltx';
import { operationNodePrefix } from '../../core/application/operation.ts';
import type { OfferedOperation, OperationReply, OperationRequest } from '../../core/application/operation.ts';
import { formElement, type FormField } from '../../core/stanzas/forms.ts';
import { parseJid } from '../../core/stanzas/jid.ts';
import { serialize } from '../../core/xml/writer.ts';
import { networkText } from '../../runtime/address.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { operationsByName } from './all.ts';
import { entriesOf, hasForm, labelOf, membersOf, textOf, valueOf, type Member } from './members.ts';
import type { OperatedServer } from './operation.ts';
import { perform } from './perform.ts';

/** The choice that leaves an optional member out. A client submits an untouched checkbox as false, and a list with some
 *  choice, so `rooms.configure` would reset every setting. */
const unset = '-';
/** What the administrator's client sends next waits for the answer. */
const timeoutMs = 60_000;
const late = 'The operation has not finished in a minute. It may still take effect.';

/** The operations of administrators, but those that the core has a command for. */
export const offeredOperations = (): readonly OfferedOperation[] =>
  [...operationsByName]
    .filter(([, operation]) => operation.node === undefined && hasForm(operation))
    .map(([name, { title, description, input }]) => ({
      name,
      title,
      description,
      fields: membersOf(input).map(fieldOf),
    }));

function fieldOf({ name, schema, isRequired }: Member): OfferedOperation['fields'][number] {
  const label = `${labelOf(name)}: ${schema.description ?? ''}`;
  const field = { var: name, label, ...(isRequired && { isRequired }) };
  if (schema.type === 'array') return { ...field, type: 'text-multi' };
  const choices = schema.type === 'boolean' ? [true, false] : schema.enum;
  if (choices === undefined) return { ...field, type: schema.writeOnly === true ? 'text-private' : 'text-single' };
  const options = choices.map((choice) => [String(choice), textOf(choice)] as const);
  if (isRequired) return { ...field, type: 'list-single', options };
  return { ...field, type: 'list-single', values: [unset], options: [[unset, 'not set'], ...options] };
}

/** Performs the operation that an administrator has asked the core for. */
export async function performCommand(server: OperatedServer, request: OperationRequest): Promise<OperationReply> {
  const { name, by, origin } = request;
  try {
    const caller = { by, account: parseJid(by)?.bare, address: origin && networkText(origin) };
    const performing = perform(server, caller, name, inputOf(request));
    const output = (await within(timeoutMs, performing, late)) as { readonly room?: string };
    const form = formElement('result', operationNodePrefix + name, entriesOf(output).map(resultFieldOf), {
      isTyped: true,
    });
    return { xml: serialize(form), ...(output.room !== undefined && { room: output.room }) };
  } catch (error) {
    if (error instanceof BackendError) return { condition: error.condition, text: error.message };
    throw error;
  }
}

function inputOf({ name, xml }: OperationRequest): object {
  const fields = new Map(
    parse(xml)
      .getChildren('field')
      .map((field) => [field.attrs.var, field]),
  );
  const members = membersOf(operationsByName.get(name)?.input ?? {});
  return Object.fromEntries(
    members.flatMap(({ name: member, schema }) => {
      const isChoice = schema.type === 'boolean' || schema.enum !== undefined;
      const texts = (fields.get(member)?.getChildren('value') ?? [])
        .map((value) => value.getText())
        .filter((text) => text !== '' && !(isChoice && text === unset));
      if (texts.length === 0) return [];
      return [[member, schema.type === 'array' ? texts : valueOf(texts.join('\n'), schema)]];
    }),
  );
}

/** A list has a line for each item: every client shows that, and few show a table (XEP-0004 §3.4). */
function resultFieldOf([name, value]: readonly [string, unknown]): FormField {
  const isList = Array.isArray(value);
  const values = (isList ? value : [value]).map((each) => textOf(each).replace(/\s+/g, ' '));
  return { var: name, type: isList ? 'text-multi' : 'text-single', label: labelOf(name), values };
}
