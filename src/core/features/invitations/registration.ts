/** In-band registration with the token of an invitation. Spec: XEP-0445. Not here: registration without one
 *  (../register.ts). @module */
import type { Element } from 'ltx';
import type { BareJid } from '../../../../machines/vocabulary.ts';
import { credentialsOf } from '../../accounts/passwords.ts';
import type { Feature, Host, IqAnswer } from '../../kernel/feature.ts';
import { createAccount } from '../../sessions/creation.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { childIn } from '../../stanzas/stanza.ts';
import { StoreFailure, ask } from '../../store/task.ts';
import type { Task } from '../../store/task.ts';
import { NS } from '../../xml/namespaces.ts';
import { kernelOf } from '../kernel-of.ts';
import { formOf, isNameReserved, reserved, wantedBy } from '../register.ts';
import { befriend } from './contacts.ts';
import { accountAt, find, keep, spend } from './records.ts';
import type { Invitation } from './records.ts';

const invalid = new StanzaError('item-not-found', 'The invitation is not valid, has expired, or has been used.');

/** Answers `<preauth/>`, and the registration that follows it on the same stream.
 *  @param isOpen whether another extension lets people register without an invitation */
export function invitedRegistration(isOpen: boolean): NonNullable<Feature['beforeAuthentication']> {
  const accepted = new WeakMap<object, Invitation>();

  function* accept({ config, at }: Host, iq: Element, token: string, stream: object): Task<IqAnswer> {
    if (iq.attrs.type !== 'set') return new StanzaError('bad-request');
    // Only here is the expiry checked (XEP-0445 §4).
    const invitation = yield* find(config.domain, token, at);
    if (invitation?.mayRegister !== true) return invalid;
    accepted.set(stream, invitation);
    return null;
  }

  function* answer(host: Host, iq: Element, query: Element, stream: object): Task<IqAnswer> {
    const invitation = accepted.get(stream);
    if (invitation === undefined) return new StanzaError('not-allowed', 'You need an invitation to register here.');
    if (iq.attrs.type === 'get') return formOf();
    if (iq.attrs.type !== 'set') return new StanzaError('bad-request');
    const outcome = yield* register(host, invitation, query);
    if (outcome === null) accepted.delete(stream);
    return outcome;
  }

  return (host, iq, _origin, stream = {}) => {
    const preauth = childIn(iq, 'preauth', NS.preauth);
    if (preauth !== undefined) return accept(host, iq, preauth.attrs.token ?? '', stream);
    const query = childIn(iq, 'query', NS.register);
    // A client without an invitation asks for the form, and is told why there is none. One that registers all the same
    // has sent a stanza before its login, which ends the stream (RFC 6120 §4.9.3.12).
    const isOurs = accepted.has(stream) || (!isOpen && iq.attrs.type === 'get');
    return query !== undefined && isOurs ? answer(host, iq, query, stream) : undefined;
  };
}

function* register(host: Host, invitation: Invitation, query: Element): Task<IqAnswer> {
  const { domain } = host.config;
  const wanted = wantedBy(query);
  if (wanted instanceof StanzaError) return wanted;
  const { name, contact } = invitation;
  if (name !== undefined && wanted.username !== name)
    return new StanzaError('not-acceptable', `The invitation is for the name ${name}.`);
  const account = accountAt(domain, wanted.username);
  if (name === undefined && (yield* isNameReserved(host, account))) return reserved;
  if ((yield* ask({ op: 'account.read', account })).exists) return new StanzaError('conflict');
  const credentials = yield* credentialsOf(wanted.password);
  if (credentials instanceof StanzaError) return credentials;
  if (!(yield* spend(domain, invitation.id))) return invalid;
  let isNew = false;
  try {
    isNew = yield* createAccount(host, account, credentials);
  } finally {
    // A token is used only by a registration that succeeds (XEP-0445 §4).
    if (!isNew) yield* keep(domain, invitation);
  }
  if (!isNew) return new StanzaError('conflict');
  if (contact !== undefined) yield* introduce(host, accountAt(domain, contact), account);
  return null;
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
