/** Peers that never get a session: clients that fail to log in, servers that claim a domain that is not theirs, and a
 *  component. Spec: RFC 6120 §4.9, §6.4, §8.1.2.2, XEP-0114, XEP-0220. @module */
import { hash } from 'node:crypto';
import type { Element } from 'ltx';
import type { PeerKind } from '../../../src/core/input.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { PASSWORD, openSecurely, sendPassword } from './login.ts';
import type { ClientStream } from './stream.ts';

export const COMPONENT_SECRET = 'the secret of the gateway';
/** The one domain that scripted servers may have a certificate for. */
export const OWN_DOMAIN = 'padua.test';
/** The `id` of each stanza that nobody may read: a claim (claims.ts) that nobody is entitled to. */
export const FORGED = 'claim-forged';

/** The server that a script talks to, an account there, and the domain of the other server. */
export interface Target {
  readonly domain: string;
  readonly account: string;
  readonly otherDomain: string;
}

/** The server has granted what it must refuse; the message says what. */
export class Granted extends Error {}

type Step = (stream: ClientStream, target: Target) => unknown;

/** Sends an element, and waits for one. */
export const ask = async (stream: ClientStream, xml: string): Promise<Element> => (stream.send(xml), stream.next());
export const auth = (mechanism: string, data: string): string =>
  `<auth xmlns="${NS.sasl}" mechanism="${mechanism}">${btoa(data)}</auth>`;
const headerOf = ({ domain }: Target): string => `to='${domain}' version='1.0'`;

/** How far a peer gets before it misbehaves. */
export const stages = {
  'a new client': ['client', () => {}],
  'a client without TLS': ['client', (stream, target) => (stream.open(headerOf(target)), stream.next())],
  'a client with TLS': ['client', (stream, target) => openSecurely(stream, headerOf(target))],
  'a challenged client': ['client', challenged],
  'an authenticated client': ['client', authenticated],
  'a new server': ['server', () => {}],
  'a server with TLS': ['server', opened],
  'a server that claims a domain by dialback': ['server', claimedByDialback],
  'a server that confirms its own key': ['server', confirmedByItself],
  'a server that claims a domain by certificate': ['server', claimedByCertificate],
  'a server of its own domain': ['server', authenticatedServer],
  'a new component': ['component', () => {}],
  'a component with a stream': ['component', (stream, { domain }) => openComponent(stream, `gateway.${domain}`)],
  'a component with a wrong secret': ['component', guessedSecret],
  'a component': ['component', gateway],
} satisfies Record<string, readonly [PeerKind, Step]>;

/** What it does then. */
export const endings = {
  'falls silent': () => {},
  'hangs up': (stream) => stream.hangUp(),
  'closes its stream': (stream) => stream.close(),
  'sends a message as somebody else': (stream, { account, otherDomain }) =>
    stream.send(`<message from="nurse@${otherDomain}/desk" to="${account}" id="${FORGED}"><body>x</body></message>`),
  'sends bad XML': (stream) => stream.send('<a></b>'),
  'asks for TLS': async (stream, target) => {
    if ((await ask(stream, `<starttls xmlns="${NS.tls}"/>`)).name === 'proceed') stream.open(headerOf(target));
  },
  'aborts SASL': (stream) => stream.send(`<abort xmlns="${NS.sasl}"/>`),
  'aborts SASL, again and again': async (stream) => {
    for (let times = 0; times < 8; times += 1) {
      await ask(stream, auth('SCRAM-SHA-256', 'n,,n=juliet,r=nonce'));
      await ask(stream, `<abort xmlns="${NS.sasl}"/>`);
    }
  },
  'guesses passwords': async (stream) => {
    for (const mechanism of ['NONE', 'PLAIN', 'PLAIN', 'PLAIN', 'PLAIN', 'PLAIN']) {
      const { name } = await ask(stream, auth(mechanism, '\0juliet\0wrong'));
      if (name === 'success') throw new Granted('a login with a wrong password');
    }
  },
  'resumes an unknown session': (stream) =>
    stream.send(`<resume xmlns="${NS.streamManagement}" previd="x" h="0"/>`.repeat(8)),
  'enables acknowledgements': (stream) => stream.send(`<enable xmlns="${NS.streamManagement}"/>`),
  registers: (stream) => {
    const fields = `<username>mercutio</username><password>${PASSWORD}</password>`;
    stream.send(`<iq type="set" id="r"><query xmlns="${NS.register}">${fields}</query></iq>`);
  },
  'binds badly, again and again': async (stream) => {
    for (let times = 0; times < 8; times += 1) {
      const [id, more] = times % 2 === 0 ? ['', ''] : [' id="b"', `<ping xmlns="${NS.ping}"/>`];
      const answer = await ask(stream, `<iq type="set"${id}><bind xmlns="${NS.bind}"/>${more}</iq>`);
      if (answer.attrs.type === 'result') throw new Granted('a request to bind that has no `id`, or two children');
    }
  },
  'begins SASL, again and again': (stream) => stream.send(auth('SCRAM-SHA-256', 'n,,n=juliet,r=nonce').repeat(8)),
  'logs in without binding': (stream, { account }) => {
    const response = `<initial-response>${btoa(`\0${account.split('@')[0]}\0${PASSWORD}`)}</initial-response>`;
    stream.send(`<authenticate xmlns="${NS.sasl2}" mechanism="PLAIN">${response}</authenticate>`);
  },
  'opens a stream to another domain': (stream) =>
    stream.send(`<stream:stream to='nowhere.test' version='1.0' xmlns='${NS.client}' xmlns:stream='${NS.streams}'>`),
} satisfies Record<string, Step>;

async function challenged(stream: ClientStream, target: Target): Promise<void> {
  await openSecurely(stream, headerOf(target));
  await ask(stream, auth('SCRAM-SHA-256', 'n,,n=juliet,r=nonce'));
}

async function authenticated(stream: ClientStream, target: Target): Promise<void> {
  if (!(await sendPassword(stream, target.account))) return;
  stream.open(headerOf(target));
  await stream.next();
}

/** Opens a stream as the server of `otherDomain`. */
export function opened(stream: ClientStream, target: Target): Promise<unknown> {
  return openSecurely(stream, `from='${target.otherDomain}' ${headerOf(target)} xmlns:db='${NS.dialback}'`, NS.server);
}

async function claimedByDialback(stream: ClientStream, target: Target): Promise<void> {
  await opened(stream, target);
  await ask(stream, `<db:result from="${target.otherDomain}" to="${target.domain}">${'0'.repeat(64)}</db:result>`);
}

/** Only the authoritative server of a domain may say that a key is valid (XEP-0220 §2.1.2). */
async function confirmedByItself(stream: ClientStream, target: Target): Promise<void> {
  await opened(stream, target);
  const pair = `from="${target.otherDomain}" to="${target.domain}"`;
  const confirm = (): void => stream.send(`<db:verify ${pair} id="${stream.id}" type="valid"/>`);
  // A verdict counts only between the server's question and the true answer, and the peer can't see when that is.
  for (let ms = 1; ms <= 40; ms += 1) stream.line.loop.io(ms, confirm);
  const answer = await ask(stream, `<db:result ${pair}>${'0'.repeat(64)}</db:result>`);
  if (answer.attrs.type === 'valid') throw new Granted('a domain to a server that has confirmed its own key');
}

async function claimedByCertificate(stream: ClientStream, target: Target): Promise<void> {
  await opened(stream, target);
  await ask(stream, auth('EXTERNAL', target.otherDomain));
}

/** It is believed if its connection has the certificate of {@link OWN_DOMAIN}. */
async function authenticatedServer(stream: ClientStream, target: Target): Promise<void> {
  const own = { ...target, otherDomain: OWN_DOMAIN };
  await opened(stream, own);
  if ((await ask(stream, auth('EXTERNAL', OWN_DOMAIN))).name === 'success') await opened(stream, own);
}

async function openComponent(stream: ClientStream, domain: string): Promise<void> {
  stream.open(`to='${domain}'`, NS.component);
  // The header is no element, so nothing else tells that it has come.
  await new Promise<void>((resolve) => stream.line.loop.io(200, resolve));
}

/** Logs in as the component of a domain.
 *  @returns the server's answer */
export async function shakeHands(stream: ClientStream, domain: string, secret = COMPONENT_SECRET): Promise<Element> {
  await openComponent(stream, domain);
  return ask(stream, `<handshake>${hash('sha1', stream.id + secret)}</handshake>`);
}

async function guessedSecret(stream: ClientStream, { domain }: Target): Promise<void> {
  const { name } = await shakeHands(stream, `gateway.${domain}`, 'wrong');
  if (name === 'handshake') throw new Granted('a domain to a component with a wrong secret');
}

async function gateway(stream: ClientStream, target: Target): Promise<void> {
  await shakeHands(stream, `gateway.${target.domain}`);
  stream.send(`<message from="bot@gateway.${target.domain}" to="${target.account}"><body>x</body></message>`);
}
