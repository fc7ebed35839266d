/** Each way to log in, from the first header to a session. Spec: RFC 6120 §5 to §7, XEP-0388, XEP-0386, XEP-0484,
 *  XEP-0198 §5, §9. @module */
import type { Element } from 'ltx';
import { beginScram } from '../../conformance/verify/scram.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { HMAC } from '../../../src/runtime/sasl/hash.ts';
import type { Profile } from '../generator/settings.ts';
import { StreamEnded } from './stream.ts';
import type { ClientStream } from './stream.ts';

/** Everybody's password. */
export const PASSWORD = 'wherefore';

/** The application that gives its users JWTs, as the key `jwt` has it. */
export const application = {
  issuer: 'https://app.test',
  audience: 'chat',
  algorithms: ['HS256'],
  secret: 'the secret of the application, long enough',
};

/** A JWT for an account (RFC 7519).
 *  @param issuedAt in milliseconds since the epoch
 *  @param expiry likewise; whole seconds count */
export function jwtFor(account: string, issuedAt: number, expiry: number, signer = application): string {
  const { issuer: iss, audience: aud, secret } = signer;
  const times = { iat: issuedAt / 1_000, exp: Math.floor(expiry / 1_000) };
  const parts = [{ alg: 'HS256' }, { iss, aud, sub: account.split('@')[0], ...times }];
  const signed = parts.map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
  return `${signed}.${HMAC('sha256', Buffer.from(secret), signed).toString('base64url')}`;
}

const TOKEN_MECHANISM = 'HT-SHA-256-NONE';

export interface LoginRequest {
  readonly localpart: string;
  readonly domain: string;
  readonly resourcepart: string;
  readonly profile: Profile;
  /** Names the installation (XEP-0388 §2.3). */
  readonly agent: string;
  readonly token: string | undefined;
  /** JWTs in place of the password, to be tried in turn. */
  readonly jwts?: readonly string[];
  /** Told which token or JWT the server has accepted; nothing for the password. */
  readonly onAccepted?: (secret?: string) => void;
  /** `<resume/>`, if the client has a session to ask for. */
  readonly resume: string | undefined;
}

export interface LoginOutcome {
  /** The full JID of a new session; undefined where the old one goes on. */
  readonly jid: string | undefined;
  /** `<resumed/>` or `<failed/>`, if the client has asked. */
  readonly resumption: Element | undefined;
  /** Bind 2 was used, and has answered this. */
  readonly bound: Element | undefined;
  readonly token: string | undefined;
  /** When a token that the server has just given expires, in milliseconds since the epoch. */
  readonly tokenExpiry?: number;
  readonly offersManagement: boolean;
}

/** `<enable/>` as a profile wants it. */
export const enableOf = ({ management }: Profile): string =>
  management === 'none' ? '' : `<enable xmlns="${NS.streamManagement}" resume="${management === 'resumption'}"/>`;

/** Opens a stream up to the features under TLS. */
export async function openSecurely(stream: ClientStream, attributes: string, xmlns?: string): Promise<Element> {
  stream.open(attributes, xmlns);
  const features = await stream.next();
  if (features.getChild('starttls') === undefined) return features;
  stream.send(`<starttls xmlns="${NS.tls}"/>`);
  if ((await stream.next()).name !== 'proceed') throw new StreamEnded();
  stream.open(attributes, xmlns);
  return stream.next();
}

/** Opens a stream, and sends the password of an account by PLAIN.
 *  @returns whether the server accepts it */
export async function sendPassword(stream: ClientStream, account: string): Promise<boolean> {
  const [localpart, domain] = account.split('@');
  await openSecurely(stream, `to='${domain}' version='1.0'`);
  stream.send(`<auth xmlns="${NS.sasl}" mechanism="PLAIN">${btoa(`\0${localpart}\0${PASSWORD}`)}</auth>`);
  return (await stream.next()).name === 'success';
}

/** @throws (rejects) StreamEnded when the server refuses, or the connection ends */
export async function logIn(stream: ClientStream, request: LoginRequest): Promise<LoginOutcome> {
  const features = await openSecurely(stream, `to='${request.domain}' version='1.0'`);
  const { login } = request.profile;
  const inline = features.getChild('authentication', NS.sasl2)?.getChild('inline');
  if (inline === undefined || login === 'plain' || login === 'scram') return bySasl(stream, request);
  return bySasl2(stream, request, inline);
}

async function bySasl(stream: ClientStream, request: LoginRequest): Promise<LoginOutcome> {
  const isPlain = request.profile.login === 'plain';
  const auth = (mechanism: string, data: string): void =>
    stream.send(`<auth xmlns="${NS.sasl}" mechanism="${mechanism}">${data}</auth>`);
  if (request.jwts !== undefined) await byJwt(stream, request, auth);
  else {
    if (isPlain) auth('PLAIN', btoa(`\0${request.localpart}\0${PASSWORD}`));
    expect('success', await (isPlain ? stream.next() : scram(stream, request, NS.sasl, auth)));
    request.onAccepted?.();
  }
  stream.open(`to='${request.domain}' version='1.0'`);
  const offersManagement = (await stream.next()).getChild('sm', NS.streamManagement) !== undefined;
  const outcome = { jid: undefined, resumption: undefined, bound: undefined, token: undefined, offersManagement };
  if (request.resume !== undefined) stream.send(request.resume);
  const resumption = request.resume === undefined ? undefined : await stream.next();
  if (resumption?.name === 'resumed') return { ...outcome, resumption };
  const resource = request.profile.isUnnamed === true ? '' : `<resource>${request.resourcepart}</resource>`;
  stream.send(`<iq type="set" id="bind"><bind xmlns="${NS.bind}">${resource}</bind></iq>`);
  const jid = (await stream.next()).getChild('bind')?.getChildText('jid');
  if (jid == null) throw new StreamEnded();
  const { bindPauseMs } = request.profile;
  if (bindPauseMs !== undefined) await new Promise<void>((done) => stream.line.loop.io(bindPauseMs, done, true));
  return { ...outcome, resumption, jid };
}

async function bySasl2(stream: ClientStream, request: LoginRequest, inline: Element): Promise<LoginOutcome> {
  const { profile, token, localpart } = request;
  const offersManagement = inline.getChild('sm') !== undefined;
  const wanted = [
    offersManagement ? enableOf(profile) : '',
    profile.carbons ? `<enable xmlns="${NS.carbons}"/>` : '',
    profile.inactive ? `<inactive xmlns="${NS.clientState}"/>` : '',
  ];
  const bind = `<bind xmlns="${NS.bind2}"><tag>${request.resourcepart}</tag>${wanted.join('')}</bind>`;
  const authenticate = (mechanism: string, data: string, more: string): void => {
    const children = `<initial-response>${data}</initial-response><user-agent id="${request.agent}"/>`;
    const rest = `${more}${request.resume ?? ''}${bind}`;
    stream.send(`<authenticate xmlns="${NS.sasl2}" mechanism="${mechanism}">${children}${rest}</authenticate>`);
  };
  let answer: Element | undefined;
  if (token !== undefined) {
    const proof = Buffer.concat([Buffer.from(`${localpart}\0`), HMAC('sha256', Buffer.from(token), 'Initiator')]);
    authenticate(TOKEN_MECHANISM, proof.toString('base64'), `<fast xmlns="${NS.fast}"/>`);
    answer = await stream.next();
  }
  const more = profile.login === 'token' ? `<request-token xmlns="${NS.fast}" mechanism="${TOKEN_MECHANISM}"/>` : '';
  const begin = (mechanism: string, data: string): void => authenticate(mechanism, data, more);
  if (answer?.name === 'success') request.onAccepted?.(token);
  else if (request.jwts !== undefined) answer = await byJwt(stream, request, begin);
  else {
    answer = expect('success', await scram(stream, request, NS.sasl2, begin));
    request.onAccepted?.();
  }
  const resumption = answer.getChild('resumed') ?? answer.getChild('failed');
  const bound = answer.getChild('bound');
  if (resumption?.name !== 'resumed' && bound === undefined) throw new StreamEnded();
  const jid = bound && (answer.getChildText('authorization-identifier') ?? undefined);
  const given = answer.getChild('token')?.attrs;
  const tokens = { token: given?.['token'] ?? token, ...(given && { tokenExpiry: Date.parse(given['expiry'] ?? '') }) };
  return { jid, resumption, bound, offersManagement, ...tokens };
}

/** @returns the server's success */
async function byJwt(
  stream: ClientStream,
  { localpart, jwts = [], onAccepted }: LoginRequest,
  begin: (mechanism: string, data: string) => void,
): Promise<Element> {
  for (const jwt of jwts) {
    begin('PLAIN', btoa(`\0${localpart}\0${jwt}`));
    const answer = await stream.next();
    if (answer.name === 'success') return (onAccepted?.(jwt), answer);
  }
  throw new StreamEnded();
}

/** @returns the server's last answer */
async function scram(
  stream: ClientStream,
  { localpart }: LoginRequest,
  xmlns: string,
  begin: (mechanism: string, data: string) => void,
): Promise<Element> {
  const exchange = beginScram('sha256', localpart, PASSWORD, 'nonce');
  begin('SCRAM-SHA-256', btoa(exchange.first));
  const challenge = expect('challenge', await stream.next());
  const final = await stream.line.loop.thread(exchange.final(atob(challenge.getText())));
  stream.send(`<response xmlns="${xmlns}">${btoa(final)}</response>`);
  return stream.next();
}

function expect(name: string, element: Element): Element {
  if (element.name !== name) throw new StreamEnded();
  return element;
}
