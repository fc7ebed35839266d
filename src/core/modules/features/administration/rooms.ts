/** Commands with which administrators take over or destroy any room. A room lets them do that with the requests of
 *  XEP-0045 as well (rooms/state/access.ts), but clients offer those only to owners. @module */
import { Element } from 'ltx';
import type { Command, CommandCall, CommandResult, Host } from '../../../kernel/feature.ts';
import { answerTo } from '../../../kernel/question.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import type { FormField } from '../../../stanzas/forms.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { kernelOf } from '../kernel-of.ts';
import { formOf } from './fields.ts';

const namespace = 'urn:waystate:admin';
const roomField: FormField = { var: 'roomjid', type: 'jid-single', label: 'Room', isRequired: true };

export const roomCommands: readonly Command[] = [
  {
    node: `${namespace}#own-room`,
    name: 'Become an owner of a room',
    form: formOf(roomField),
    run(host, call) {
      const query = new Element('query', { xmlns: NS.mucAdmin });
      query.c('item', { affiliation: 'owner', jid: call.from.bare });
      return askRoom(host, call, query, 'You are an owner of');
    },
  },
  {
    node: `${namespace}#destroy-room`,
    name: 'Destroy a room',
    form: formOf(roomField),
    run(host, call) {
      return askRoom(host, call, new Element('query', { xmlns: NS.mucOwner }).c('destroy').root(), 'Destroyed');
    },
  },
];

/** Sends the request in the server's name, so that the answer comes back here and not to the administrator's client. */
function* askRoom(host: Host, call: CommandCall, payload: Element, done: string): Task<CommandResult | StanzaError> {
  const [text = ''] = call.values.get(roomField.var) ?? [];
  const to = parseJid(text);
  if (to?.local === undefined || to.resource !== undefined || to.domain !== host.config.rooms?.domain)
    return new StanzaError('bad-request', `${text} is not the address of a room of this server.`);
  const answer = yield* answerTo(kernelOf(host), { to, type: 'set', payload });
  if (!(answer instanceof StanzaError)) return { note: `${done} ${to.bare}.` };
  const { condition } = answer;
  if (condition === 'remote-server-timeout') return new StanzaError(condition, 'The room does not answer.');
  return condition === 'item-not-found' || condition === 'gone'
    ? new StanzaError('item-not-found', `There is no room ${to.bare}.`)
    : new StanzaError('not-allowed', `The room has refused the request (${condition}).`);
}
