/** Requests to a domain of this server that has neither accounts nor rooms. Spec: RFC 6120 §8.2.3, XEP-0199. Not here:
 *  what a service answers (features/), rooms, which answer for their occupants too (rooms/service.ts). @module */
import type { Element } from 'ltx';
import { deliver } from '../kernel/destination.ts';
import type { IqAnswer } from '../kernel/feature.ts';
import type { Kernel } from '../kernel/kernel.ts';
import { bounceOf, StanzaError } from '../stanzas/error.ts';
import { faultOf } from '../stanzas/iq-fault.ts';
import type { Jid } from '../stanzas/jid.ts';
import { childElements, resultOf } from '../stanzas/stanza.ts';
import { isTask } from '../store/task.ts';
import type { Task } from '../store/task.ts';
import { NS } from '../xml/namespaces.ts';

/** Answers a request to a service.
 *  @param payload the one child of the request
 *  @returns a task may end with undefined: then somebody else answers */
export type Answering = (payload: Element, type: 'get' | 'set') => IqAnswer | Task<IqAnswer | undefined>;

/** Answers a stanza in the name of a service; presence and answers are nothing to it.
 *  @param stanza stamped with `from` and `to` */
export function answerForService(kernel: Kernel, stanza: Element, from: Jid, to: Jid, answering: Answering): void {
  const { type } = stanza.attrs;
  if (stanza.name === 'presence' || type === 'result' || type === 'error') return;
  const reply = (answer: IqAnswer | undefined): void => {
    if (answer === undefined) return;
    const answered = answer instanceof StanzaError ? bounceOf(stanza, answer) : resultOf(stanza, answer);
    if (answered !== undefined) deliver(kernel, answered, from);
  };
  const fault = stanza.name === 'iq' ? faultOf(stanza) : undefined;
  const [payload] = childElements(stanza);
  if (fault !== undefined) return reply(fault);
  if (stanza.name !== 'iq' || payload === undefined || to.local !== undefined || to.resource !== undefined)
    return reply(new StanzaError('service-unavailable'));
  if (payload.attrs.xmlns === NS.ping && type === 'get') return reply(null);
  const answer = answering(payload, type === 'get' ? 'get' : 'set');
  if (isTask(answer)) kernel.run(answer, reply, () => reply(new StanzaError('internal-server-error')));
  else reply(answer);
}
