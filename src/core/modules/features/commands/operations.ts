/** The commands for the operations of the program around the core. The core decides who may run one, and passes the
 *  forms on; the program validates, runs and logs it. Spec: XEP-0050. Not here: what travels (../../operation.ts).
 *  @module */
import { parse } from 'ltx';
import type { CoreConfig } from '../../../config/config.ts';
import type { Command, CommandCall, CommandResult } from '../../../kernel/feature.ts';
import { operationNodePrefix } from '../../../application/operation.ts';
import type { OfferedOperation, OperationReply, OperationRequest } from '../../../application/operation.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { formElement } from '../../../stanzas/forms.ts';
import type { StoreRequest } from '../../../store/store.ts';
import type { Task } from '../../../store/task.ts';
import { serialize } from '../../../xml/writer.ts';
import { resourceOf } from '../kernel-of.ts';
import { onlyAdmins } from './commands.ts';

export const operationCommands = ({ operations = [], admins = [] }: CoreConfig): readonly Command[] =>
  (admins.length === 0 ? [] : operations).map((operation) => {
    const { name, title, description, fields } = operation;
    return {
      node: operationNodePrefix + name,
      name: title,
      // A command with a rule of its own is not audited by the core.
      mayRun: onlyAdmins,
      ...(fields.length > 0 && { form: () => ({ instructions: description, fields }) }),
      run: (_host, call) => perform(operation, call),
    };
  });

function* perform({ name, fields }: OfferedOperation, call: CommandCall): Task<CommandResult | StanzaError> {
  const { from, resource, values } = call;
  const given = fields.map((field) => ({ var: field.var, type: field.type, values: values.get(field.var) ?? [] }));
  const request: OperationRequest = {
    op: 'operation.perform',
    name,
    by: from.full ?? from.bare,
    origin: resource && resourceOf(resource).stream.origin,
    xml: serialize(formElement('result', operationNodePrefix + name, given, { isTyped: true })),
  };
  const reply = (yield request as unknown as StoreRequest) as unknown as OperationReply;
  if ('condition' in reply) return new StanzaError(reply.condition, reply.text);
  const elements = parse(reply.xml)
    .getChildren('field')
    .filter(({ attrs }) => attrs.var !== 'FORM_TYPE');
  return elements.length === 0 ? { note: 'Done.' } : { note: 'Done.', fields: [], elements };
}
