/** Push notifications: the requests by which a client enables and disables them. Spec: XEP-0357 §5, §6. Not here: who
 *  is notified of what (notifier.ts), how services are kept (accounts/push-services.ts). @module */
import type { Feature, IqAnswer, IqRequest } from '../../../kernel/feature.ts';
import { beyond, StanzaError } from '../../../stanzas/error.ts';
import { formIn } from '../../../stanzas/forms.ts';
import { parseJid } from '../../../stanzas/jid.ts';
import type { Task } from '../../../store/task.ts';
import { detached } from '../../../xml/detached.ts';
import { NS } from '../../../xml/namespaces.ts';
import { serialize } from '../../../xml/writer.ts';
import { resourceOf } from '../kernel-of.ts';
import type { Notifier } from './notifier.ts';
import { without } from '../../../accounts/push-services.ts';
import type { Enabled } from '../../../accounts/push-services.ts';
import { deviceOf } from './push-session.ts';

/** Services that one account may name: a few devices, each perhaps with several apps. */
const MOST_SERVICES = 10;
/** The most characters of node and publish options in one registration. */
const MOST_CHARACTERS = 4_096;

export const pushFeature = (notifier: Notifier): Feature => ({
  name: 'push',
  accountFeatures: [NS.push],
  iq: [
    {
      name: 'enable',
      xmlns: NS.push,
      types: ['set'],
      to: ['own'],
      answer: (host, iq) => enable(notifier, iq, host.at),
    },
    { name: 'disable', xmlns: NS.push, types: ['set'], to: ['own'], answer: (_, iq) => disable(notifier, iq) },
  ],
  removed: (_, account) => notifier.services.forget(account),
});

/** §5; the same service and node replace an earlier registration. */
function* enable(notifier: Notifier, { payload, resource }: IqRequest, at: number): Task<IqAnswer> {
  if (resource?.account.exists !== true) return new StanzaError('not-allowed');
  const { jid: text = '', node = '' } = payload.attrs;
  const jid = parseJid(text);
  if (jid === undefined) return new StanzaError('jid-malformed');
  const form = formIn(payload);
  const options = form === undefined ? '' : serialize(form);
  if (node.length + options.length > MOST_CHARACTERS) return beyond(MOST_CHARACTERS, 'characters to send along');
  const session = resourceOf(resource);
  const service = { jid: detached(jid.full ?? jid.bare), node: detached(node) };
  const { loginExpiry: expiry } = session.stream;
  const enabled = { ...service, client: deviceOf(session), options: detached(options), expiry };
  let refusal: StanzaError | undefined;
  const change = (all: readonly Enabled[]): readonly Enabled[] => {
    const others = without(all, service);
    const kept = others.length < MOST_SERVICES ? others : others.filter((each) => !isSuperseded(each, enabled, at));
    if (kept.length < MOST_SERVICES) return [...kept, enabled];
    refusal = beyond(MOST_SERVICES, 'push registrations of one account');
    return all;
  };
  yield* notifier.change(session.account.jid, change, session);
  return refusal ?? null;
}

/** Whether a new registration may replace an old one: the old one's login has expired, or its device has a new node at
 *  the same service. Any other registration stays, since it may be the only way to wake a phone. */
const isSuperseded = ({ jid, client, expiry = Infinity }: Enabled, next: Enabled, at: number): boolean =>
  expiry <= at || (client === next.client && jid === next.jid);

/** §6: one node, or all of a service. */
function* disable(notifier: Notifier, { payload, resource }: IqRequest): Task<IqAnswer> {
  const jid = parseJid(payload.attrs.jid ?? '');
  if (jid === undefined || resource === undefined) return new StanzaError('jid-malformed');
  const gone = { jid: jid.full ?? jid.bare, node: payload.attrs.node };
  yield* notifier.change(resource.account.jid, (all) => without(all, gone));
  return null;
}
