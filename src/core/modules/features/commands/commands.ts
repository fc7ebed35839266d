/** Ad-hoc commands: who may list and run each, its form, and its result. Spec: XEP-0050. Not here: the commands
 *  themselves, which are other extensions' (`Feature.commands`). @module */
import { Element } from 'ltx';
import { defaultRoomLimits } from '../../../config/config.ts';
import type {
  Command,
  CommandForm,
  CommandResult,
  Discovery,
  Feature,
  Host,
  IqAnswer,
  IqRequest,
} from '../../../kernel/feature.ts';
import type { AsyncCommand } from '../../../kernel/async-extension.ts';
import { audit } from '../../../kernel/audit.ts';
import { isAdmin, type Source } from '../../../kernel/authority.ts';
import { isPromise } from '../../../kernel/hooks.ts';
import { awaiting } from '../../../kernel/promised.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { formElement, formIn, readFields } from '../../../stanzas/forms.ts';
import type { Submitted } from '../../../stanzas/forms.ts';
import { infoElement } from '../../../stanzas/info.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { isTask } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { kernelOf } from '../kernel-of.ts';
import { CommandSessions } from './sessions.ts';

type Requester = Pick<IqRequest, 'from' | 'source'>;

/** The `mayRun` of a command for administrators. */
export const onlyAdmins = ({ config }: Host, from: Jid, source?: Source): boolean => isAdmin(config, from, source);

/** The result of a command's hook, which may have to wait for the store or for a promise. */
function resultOf<R>(
  { node, timeoutMs }: AsyncCommand,
  hook: 'mayRun' | 'form' | 'run',
  given: R | Task<R> | Promise<R>,
): Task<R> {
  if (isPromise(given)) return awaiting({ hook, args: [], extension: node, timeoutMs }, given);
  return (function* (): Task<R> {
    return isTask(given) ? yield* given : given;
  })();
}

/** Whether somebody may see and run a command (§2.2, XEP-0133 §5). Nothing but `true` admits. */
function* mayRun(host: Host, command: AsyncCommand, { from, source }: Requester): Task<boolean> {
  if (command.mayRun === undefined) return onlyAdmins(host, from, source);
  return (yield* resultOf<unknown>(command, 'mayRun', command.mayRun(host, from, source))) === true;
}

/** A `bad-request` with one of the specific conditions of §4.4. */
const refusal = (
  specific: 'malformed-action' | 'bad-action' | 'bad-payload' | 'bad-sessionid',
  text: string,
): StanzaError => new StanzaError('bad-request', text, { name: specific, xmlns: NS.commands });

/** Makes the commands of all extensions available.
 *  @throws Error when two have the same node */
export function commands(all: readonly Command[]): Feature {
  const byNode = new Map(all.map((command) => [command.node, command]));
  const double = all.find((command) => byNode.get(command.node) !== command);
  if (double !== undefined) throw new Error(`two commands have the node ${double.node}`);
  const sessions = new CommandSessions();
  const later = new WeakMap<Element, () => void>();

  function discover(host: Host, discovery: Discovery): IqAnswer | Task<IqAnswer> | undefined {
    const { about, node, account } = discovery;
    if (account !== undefined || node === undefined) return undefined;
    if (node === NS.commands) return about === 'info' ? listInfo() : list(host, all, discovery);
    const command = byNode.get(node);
    return command && describe(host, command, discovery);
  }

  /** Runs a command. An error names its session (§3.7), because slixmpp otherwise waits for ever. */
  function* answer(host: Host, request: IqRequest): Task<IqAnswer> {
    const given = yield* perform(host, request);
    if (!(given instanceof StanzaError)) return given;
    const { node, sessionid } = request.payload.attrs;
    const about = new Element('command', {
      xmlns: NS.commands,
      ...(node !== undefined && { node }),
      ...(sessionid !== undefined && { sessionid }),
    });
    return new StanzaError(given.condition, given.text, given.specific, given.type, about);
  }

  function* perform(host: Host, { payload, from, resource, source }: IqRequest): Task<Element | StanzaError> {
    const { node, action = 'execute' } = payload.attrs;
    const sessionid = payload.attrs.sessionid === '' ? undefined : payload.attrs.sessionid;
    const command = byNode.get(node ?? '');
    if (command === undefined) return new StanzaError('item-not-found');
    if (!(yield* mayRun(host, command, { from, source }))) return new StanzaError('forbidden');
    if (!['execute', 'cancel', 'prev', 'next', 'complete'].includes(action))
      return refusal('malformed-action', `There is no action ${action}.`);
    if (sessionid !== undefined) {
      const found = sessions.find(sessionid, from, host.at);
      if (found === undefined)
        return new StanzaError('not-allowed', 'The form is not open any more. Run the command again.', {
          name: 'session-expired',
          xmlns: NS.commands,
        });
      if (found !== command.node) return refusal('bad-sessionid', 'The session belongs to another command.');
    }
    if (action === 'cancel' && sessionid !== undefined) {
      sessions.end(sessionid);
      return commandElement(command, sessionid, 'canceled');
    }
    if (action !== 'execute' && action !== 'complete')
      return refusal('bad-action', `The action ${action} is not possible here.`);
    const form = yield* resultOf<CommandForm | StanzaError | undefined>(command, 'form', command.form?.(host));
    if (form instanceof StanzaError) return form;
    // Conversations begins a command with `complete`. With the form filled in, such a command has only this step.
    const isSubmitted = action === 'complete' && formIn(payload)?.attrs.type === 'submit';
    if (form !== undefined && sessionid === undefined && !isSubmitted)
      return formResponse(command, sessions.begin(command.node, from, host.at), form);
    const values = form === undefined ? new Map<string, readonly string[]>() : valuesOf(payload, form);
    if (values instanceof StanzaError) return values;
    const result = yield* resultOf(command, 'run', command.run(host, { from, resource, source, values }));
    if (result instanceof StanzaError) return result;
    if (command.mayRun === undefined) auditCommand(host, from, command, form, values);
    if (sessionid !== undefined) sessions.end(sessionid);
    const done = resultResponse(command, sessionid ?? sessions.nextId(host.at), result);
    if (result.afterwards !== undefined) later.set(done, result.afterwards);
    return done;
  }

  return {
    name: 'commands',
    serverFeatures: [NS.commands],
    discover,
    iq: [
      {
        name: 'command',
        xmlns: NS.commands,
        types: ['set'],
        to: ['server'],
        answer,
        afterwards: (_host, _request, given) => void (given instanceof Element && later.get(given)?.()),
      },
    ],
  };
}

/** Reports a command of an administrator with the addresses in its form. Other values may be passwords or texts. */
function auditCommand(
  host: Host,
  from: Jid,
  { node }: Command,
  form: CommandForm | undefined,
  values: Submitted,
): void {
  const fields = form?.fields.filter(({ type }) => type === 'jid-single' || type === 'jid-multi') ?? [];
  const targets = fields.flatMap((field) => values.get(field.var) ?? []);
  audit(kernelOf(host), from, { action: node.slice(node.lastIndexOf('#') + 1), targets });
}

/** The submitted values, or an error that names a missing required field. */
function valuesOf(payload: Element, { fields }: CommandForm): Submitted | StanzaError {
  const form = formIn(payload);
  if (form === undefined) return refusal('bad-payload', 'Fill in the form.');
  const values = readFields(form, defaultRoomLimits);
  if (values instanceof StanzaError) return values;
  const empty = fields.find(
    ({ var: name, isRequired }) => isRequired === true && (values.get(name) ?? []).every((value) => value === ''),
  );
  return empty === undefined ? values : refusal('bad-payload', `Fill in the field: ${empty.label ?? empty.var}`);
}

const commandElement = (
  { node }: Command,
  sessionid: string,
  status: 'executing' | 'completed' | 'canceled',
): Element => new Element('command', { xmlns: NS.commands, node, sessionid, status, 'xml:lang': 'en' });

/** The response with the command's form. There is only one form, so the next action is `complete` (§3.4). */
function formResponse(
  command: Command,
  sessionid: string,
  { title = command.name, instructions, fields }: CommandForm,
): Element {
  const element = commandElement(command, sessionid, 'executing');
  element.c('actions', { execute: 'complete' }).c('complete');
  return element.cnode(formElement('form', command.formType ?? command.node, fields, { title, instructions })).up();
}

function resultResponse(
  command: Command,
  sessionid: string,
  { note, isWarning = false, fields, elements = [] }: CommandResult,
): Element {
  const element = commandElement(command, sessionid, 'completed');
  if (note !== undefined) element.c('note', { type: isWarning ? 'warn' : 'info' }).t(note);
  if (fields === undefined) return element;
  const form = formElement('result', command.formType ?? command.node, fields, { title: command.name, isTyped: true });
  for (const each of elements) form.cnode(each);
  element.cnode(form);
  return element;
}

/** The commands are asked side by side, so that a silent backend costs one time limit and not one for each. */
function* list(host: Host, all: readonly Command[], requester: Requester): Task<IqAnswer> {
  const isShown = yield* kernelOf(host).all(all.map((command) => mayRun(host, command, requester)));
  const query = new Element('query', { xmlns: NS.discoItems, node: NS.commands });
  for (const { node, name } of all.filter((_, index) => isShown[index]))
    query.c('item', { jid: host.config.domain, node, name });
  return query;
}

function* describe(host: Host, command: Command, discovery: Discovery): Task<IqAnswer> {
  if (!(yield* mayRun(host, command, discovery))) return new StanzaError('forbidden');
  const { node } = command;
  return discovery.about === 'info' ? infoOf(command) : new Element('query', { xmlns: NS.discoItems, node });
}

const listInfo = (): Element =>
  infoElement([{ category: 'automation', type: 'command-list', name: 'Commands' }], [], NS.commands);

const infoOf = ({ node, name }: Command): Element =>
  infoElement([{ category: 'automation', type: 'command-node', name }], [NS.commands, NS.dataForms], node);
