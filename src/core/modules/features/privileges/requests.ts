/** A component sends a request in the name of an account, and gets the answer. Spec: XEP-0356 §6.3. Not here: whether
 *  it may (use.ts). @module */
import { Element } from 'ltx';
import { audit } from '../../../kernel/audit.ts';
import { deliver, returnError } from '../../../kernel/destination.ts';
import type { Kernel } from '../../../kernel/kernel.ts';
import { refusalOf } from '../../../privacy/filter.ts';
import { admit } from '../../../routing/intercept.ts';
import { awaitAnswer } from '../../../routing/questions.ts';
import { StanzaError, bounceOf, conditionOf } from '../../../stanzas/error.ts';
import type { Jid } from '../../../stanzas/jid.ts';
import { resultOf } from '../../../stanzas/stanza.ts';
import type { Account } from '../../../state/resources.ts';
import { StoreFailure, type Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { answerRoster } from './rosters.ts';

/** A request that the grant covers. */
export interface PrivilegedRequest {
  /** What the component has sent. */
  readonly outer: Element;
  readonly component: Jid;
  /** What it holds, from the account's bare JID, and its payload. */
  readonly inner: Element;
  readonly payload: Element;
  readonly user: Jid;
  readonly to: Jid;
}

/** Sends the request on. The task ends before the answer has come.
 *  @returns why it was not sent */
export function* relayRequest(kernel: Kernel, account: Account, request: PrivilegedRequest): Task<StanzaError | void> {
  const { component, inner, payload, user, to } = request;
  const refusal = refusalOf(kernel, account, to);
  if (refusal !== undefined) return refusal;
  const isSet = inner.attrs.type === 'set';
  if (payload.name === 'query' && payload.attrs.xmlns === NS.roster && (to.full ?? to.bare) === user.bare) {
    const answer = yield* answerRoster(kernel, component, account, isSet, payload);
    return answer instanceof StanzaError ? answer : forwardAnswer(kernel, request, answer ?? undefined, undefined);
  }
  const id = awaitAnswer(kernel, to, (result, error, isAnswered) => {
    // Without an answer the change may have been made.
    if (isSet && error === undefined) audit(kernel, component, changeOf(request));
    if (isAnswered === true) return forwardAnswer(kernel, request, result, error);
    returnError(kernel, request.outer, 'remote-server-timeout', 'No answer came.');
  });
  if (id === undefined) return new StanzaError('resource-constraint', 'Too many requests wait for an answer.');
  const sent = new Element('iq', { ...inner.attrs, id });
  sent.cnode(payload);
  try {
    yield* admit(kernel, sent, user, to, 'component') ?? [];
  } catch (failure) {
    if (!(failure instanceof StoreFailure)) throw failure;
    returnError(kernel, sent, 'internal-server-error');
  }
}

const changeOf = ({ user, to, payload }: PrivilegedRequest): Parameters<typeof audit>[2] => ({
  action: 'privileged-iq',
  targets: [...new Set([user.bare, to.bare])],
  details: { namespace: payload.attrs.xmlns ?? NS.client },
});

/** An error is the outer answer's too, since libraries look only there. */
function forwardAnswer(kernel: Kernel, request: PrivilegedRequest, result?: Element, error?: Element): void {
  const { outer, component, inner } = request;
  const answer = resultOf(inner, error ?? result ?? null);
  Object.assign(answer.attrs, { xmlns: NS.client }, error && { type: 'error' });
  const privilege = new Element('privilege', { xmlns: NS.privilege });
  privilege.c('forwarded', { xmlns: NS.forward }).cnode(answer);
  const reply = resultOf(outer, privilege);
  const own = error && bounceOf(outer, new StanzaError(conditionOf(error)))?.getChild('error');
  if (own !== undefined) {
    reply.attrs.type = 'error';
    reply.cnode(own);
  }
  deliver(kernel, reply, component);
}
