/** SASL2: a client asks for all that it needs together with its log-in, and hears of it in one answer. Spec: XEP-0388,
 *  and for tokens XEP-0484. Not here: how an exchange goes on and fails (sasl.ts), the order of it all
 *  (machines/streams/stream.ts), mechanisms and tokens (runtime). @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element } from 'ltx';
import type { CoreConfig } from '../config/config.ts';
import type { UserAgent } from '../effect.ts';
import { invariant } from '../support/invariant.ts';
import type { Kernel } from '../kernel/kernel.ts';
import type { Stream } from '../state/resources.ts';
import type { Login } from '../state/login.ts';
import { inlineBindOf } from '../sessions/bind2.ts';
import { beginCounting } from '../sessions/resumption.ts';
import { isTrue } from '../stanzas/acknowledgements.ts';
import { upgradesXml } from '../stanzas/sasl-tasks.ts';
import { childIn, ownChildren, ownText } from '../stanzas/stanza.ts';
import { detached } from '../xml/detached.ts';
import { NS } from '../xml/namespaces.ts';
import { serialize } from '../xml/writer.ts';

/** What can be had with a log-in wherever there is SASL2 (XEP-0386 §3.1, XEP-0198 §9). */
function inlineOf({ streamManagement = true }: CoreConfig, hasCarbons: boolean): string {
  const features = [
    NS.clientState,
    ...(streamManagement ? [NS.streamManagement] : []),
    ...(hasCarbons ? [NS.carbons] : []),
  ];
  const bind =
    `<bind xmlns="${NS.bind2}">`
    + `<inline>${features.map((name) => `<feature var="${name}"/>`).join('')}</inline></bind>`;
  return streamManagement ? `${bind}<sm xmlns="${NS.streamManagement}"/>` : bind;
}

/** What is offered beside the first profile, and only under TLS (XEP-0388 §3). */
export function sasl2Feature(
  { config, features }: Kernel,
  { channel: { secure, mechanisms, tokenMechanisms, upgrades = [] } }: Stream,
): string {
  if (!secure || tokenMechanisms === undefined || mechanisms.length === 0) return '';
  const fast = tokenMechanisms.length === 0 ? '' : `<fast xmlns="${NS.fast}">${mechanismsXml(tokenMechanisms)}</fast>`;
  return `<authentication xmlns="${NS.sasl2}">${mechanismsXml(mechanisms)}<inline>${inlineOf(
    config,
    features.some(({ name }) => name === 'carbons'),
  )}${fast}</inline>${upgradesXml(upgrades)}</authentication>`;
}

/** A list of mechanisms, in whatever it stands. */
export const mechanismsXml = (names: readonly string[]): string =>
  names.map((name) => `<mechanism>${name}</mechanism>`).join('');

const uuid = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;

/** The characters that are kept of a client's software, and of its device. */
const MOST_NAME = 48;

/** What the client calls itself, such as "Conversations (Pixel 7)" (§2.3). */
export function clientNameOf({ request }: Login): string | undefined {
  const [agent] = ownChildren(request, 'user-agent');
  if (agent === undefined) return undefined;
  const [software, device] = ['software', 'device'].map((part) =>
    ownText(agent, part)
      .trim()
      .slice(0, MOST_NAME)
      .replace(/[\s\p{C}]+/gu, ' '),
  );
  const name = software && device ? `${software} (${device})` : software || device;
  return name ? detached(name) : undefined;
}

/** What the client says of itself and of tokens; undefined when it does not name itself, null when it does so in a way
 *  that is not allowed (§2.3). */
export function userAgentOf({ config: { secret = '' } }: Kernel, login: Login): UserAgent | null | undefined {
  const { request } = login;
  const id = ownChildren(request, 'user-agent')[0]?.attrs.id;
  if (id === undefined) return undefined;
  if (!uuid.test(id)) return null;
  const fast = childIn(request, 'fast', NS.fast);
  const tokenFor = childIn(request, 'request-token', NS.fast)?.attrs.mechanism;
  const name = clientNameOf(login);
  return {
    digest: hmac(sha256, utf8ToBytes(secret), utf8ToBytes(`client ${id.toLowerCase()}`))
      .toHex()
      .slice(0, 32),
    ...(fast !== undefined && { fast: { invalidate: isTrue(fast.attrs.invalidate) } }),
    ...(tokenFor !== undefined && { tokenFor }),
    ...(tokenFor !== undefined && name !== undefined && { name }),
  };
}

/** SASL has succeeded: the rest is done next, and a session that the client had comes before any new one
 *  (XEP-0198 §9.2). */
export function complete(kernel: Kernel, stream: Stream, login: Login): void {
  stream.resumeRequest = childIn(login.request, 'resume', NS.streamManagement);
  if (stream.resumeRequest !== undefined) login.steps.push('resume.requested');
  if (inlineBindOf(login.request) !== undefined) login.steps.push('bind.requested');
  login.steps.push('sasl2.completed');
  stream.isBusy = true;
  kernel.wiring.stream(stream, { type: 'sasl2.succeeded' });
  kernel.wiring.whenIdle(stream);
}

/** Does the next thing that a client has asked for with its log-in.
 *  @returns whether it goes on by itself when that is done */
export function takeNextStep(kernel: Kernel, stream: Stream): boolean {
  const step = stream.state.hasTag('completing') ? stream.login?.steps.shift() : undefined;
  if (step !== undefined) kernel.wiring.stream(stream, { type: step });
  return step !== undefined && step !== 'sasl2.completed';
}

/** Answers a client at once or, while it logs in, together with all that has come of it. */
export function answer(kernel: Kernel, stream: Stream, xml: string): void {
  if (stream.login === undefined) kernel.send(stream, xml);
  else stream.login.results.push(xml);
}

/** Tells what has come of the log-in. What is counted is counted behind it (XEP-0198 §9). */
export function sendOutcome(kernel: Kernel, stream: Stream): void {
  const { login, account, resource } = stream;
  invariant(login !== undefined && account !== undefined, 'a log-in ends once');
  const { data, token, results } = login;
  const parts = [serialize(new Element('authorization-identifier').t(resource?.jid ?? account)), ...results];
  if (data !== undefined) parts.unshift(`<additional-data>${data}</additional-data>`);
  if (token !== undefined)
    parts.push(
      serialize(
        new Element('token', { xmlns: NS.fast, expiry: new Date(token.expiry).toISOString(), token: token.token }),
      ),
    );
  stream.login = undefined;
  stream.resumeRequest = undefined;
  kernel.send(stream, `<success xmlns="${NS.sasl2}">${parts.join('')}</success>`);
  kernel.effects.push({ type: 'trust', stream: stream.id });
  if (resource?.outbox?.state.hasTag('off') === true) beginCounting(kernel, resource);
}
