/** In-band registration with the token of an invitation. Spec: XEP-0445. Not here: registration without one
 *  (../register.ts), the rules that the landing page shares (sign-up.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { reserved } from '../../../accounts/changes.ts';
import type { Feature, Host, IqAnswer } from '../../../kernel/feature.ts';
import { CoreChangeHost } from '../../../sessions/change-host.ts';
import { StanzaError } from '../../../stanzas/error.ts';
import { childIn } from '../../../stanzas/stanza.ts';
import { StoreFailure } from '../../../store/task.ts';
import type { Task } from '../../../store/task.ts';
import { NS } from '../../../xml/namespaces.ts';
import { kernelOf } from '../kernel-of.ts';
import { formOf, wantedBy } from '../register.ts';
import { befriend } from './contacts.ts';
import { accountAt, find } from './records.ts';
import type { Invitation } from './records.ts';
import { signUp } from './sign-up.ts';
import type { SignUpHost, SignUpRefusal } from './sign-up.ts';

const invalid = new StanzaError('item-not-found', 'The invitation is not valid, has expired, or has been used.');

/** Answers `<preauth/>`, and the registration that follows it on the same stream.
 *  @param isOpen whether another extension lets people register without an invitation */
export function invitedRegistration(isOpen: boolean): NonNullable<Feature['beforeAuthentication']> {
  const accepted = new WeakMap<object, Invitation>();

  function* accept({ config, at }: Host, iq: Element, token: string, stream: object): Task<IqAnswer> {
    if (iq.attrs.type !== 'set') return new StanzaError('bad-request');
    // Only here is the expiry checked (XEP-0445 §4).
    const invitation = yield* find(config, token, at);
    if (invitation?.mayRegister !== true) return invalid;
    accepted.set(stream, invitation);
    return null;
  }

  function* answer(host: Host, iq: Element, query: Element, origin: string, stream: object): Task<IqAnswer> {
    const invitation = accepted.get(stream);
    if (invitation === undefined) return new StanzaError('not-allowed', 'You need an invitation to register here.');
    if (iq.attrs.type === 'get') return formOf();
    if (iq.attrs.type !== 'set') return new StanzaError('bad-request');
    const outcome = yield* register(host, invitation, query, origin);
    if (outcome === null) accepted.delete(stream);
    return outcome;
  }

  return (host, iq, origin, stream = {}) => {
    const preauth = childIn(iq, 'preauth', NS.preauth);
    if (preauth !== undefined) return accept(host, iq, preauth.attrs.token ?? '', stream);
    const query = childIn(iq, 'query', NS.register);
    // A client without an invitation asks for the form, and is told why there is none. One that registers all the same
    // has sent a stanza before its login, which ends the stream (RFC 6120 §4.9.3.12).
    const isOurs = accepted.has(stream) || (!isOpen && iq.attrs.type === 'get');
    return query !== undefined && isOurs ? answer(host, iq, query, origin, stream) : undefined;
  };
}

function* register(host: Host, invitation: Invitation, query: Element, origin: string): Task<IqAnswer> {
  const wanted = wantedBy(query);
  if (wanted instanceof StanzaError) return wanted;
  const kernel = kernelOf(host);
  const audit: SignUpHost['audit'] = (by, change) => kernel.observers.onAudit?.({ by, origin, ...change });
  const outcome = yield* signUp(
    { config: host.config, changes: new CoreChangeHost(kernel), audit },
    invitation,
    wanted,
  );
  if (outcome !== 'created') return errorOf(outcome, invitation);
  const { domain } = host.config;
  if (invitation.contact !== undefined)
    yield* introduce(host, accountAt(domain, invitation.contact), accountAt(domain, wanted.username));
  return null;
}

function errorOf(refusal: SignUpRefusal, { name }: Invitation): StanzaError {
  switch (refusal) {
    case 'other-name':
      return new StanzaError('not-acceptable', `The invitation is for the name ${name}.`);
    case 'reserved':
      return reserved;
    case 'taken':
      return new StanzaError('conflict');
    case 'unusable-password':
      return new StanzaError('not-acceptable', "The password can't be used.");
    case 'unconfirmed-password':
      return new StanzaError('not-allowed', "The service that checks logins doesn't accept the password.");
    case 'in-use':
      return new StanzaError('item-not-found', 'The invitation is being used for another name. Try again in a minute.');
    case 'spent':
      return invalid;
  }
}

/** The account exists by now, so the registration succeeds even if the two can't be made contacts. */
function* introduce(host: Host, inviter: BareJid, invitee: BareJid): Task {
  try {
    yield* befriend(kernelOf(host), inviter, invitee);
    yield* befriend(kernelOf(host), invitee, inviter);
  } catch (failure) {
    if (!(failure instanceof StoreFailure)) throw failure;
  }
}
