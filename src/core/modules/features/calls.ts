/** Announces the STUN and TURN server to clients, with credentials. Spec: XEP-0215. Not here: that server, which is a
 *  program of its own, such as coturn. @module */
import { hmac } from '@noble/hashes/hmac.js';
import { sha1 } from '@noble/hashes/legacy.js';
import { sha256 } from '@noble/hashes/sha2.js';
import { utf8ToBytes } from '@noble/hashes/utils.js';
import { Element } from 'ltx';
import type { CallsConfig } from '../../config/config.ts';
import type { Feature, Host, IqAnswer, IqRequest } from '../../kernel/feature.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { ownChildren } from '../../stanzas/stanza.ts';
import { stampOf } from '../../stanzas/time.ts';
import { NS } from '../../xml/namespaces.ts';

/** Milliseconds for which credentials are good. Some clients ask once, and stay connected for days. */
const VALIDITY = 604_800_000;

type Attributes = Readonly<Record<string, string>>;

/** The extension for calls; a core has it when its configuration has `calls`. */
export function calls(config: CallsConfig): Feature {
  const services = servicesOf(config);
  const answer = ({ at }: Host, { payload, resource }: IqRequest): IqAnswer => {
    // A relay costs bandwidth: it is for accounts of this server, and neither for others nor for anonymous users.
    if (resource?.account.exists !== true) return new StanzaError('forbidden');
    const given = (service: Attributes): Attributes =>
      isRelay(service) && config.secret !== undefined
        ? { ...service, ...credentialsOf(config.secret, resource.account.jid, at) }
        : service;
    return payload.name === 'services'
      ? listOf(payload, services.map(given))
      : credentialsFor(payload, services.filter(isRelay).map(given));
  };
  return {
    name: 'calls',
    serverFeatures: [NS.externalServices],
    iq: ['services', 'credentials'].map((name) => ({
      name,
      xmlns: NS.externalServices,
      types: ['get'],
      to: ['server'],
      answer,
    })),
  };
}

/** The services to announce: STUN, and TURN only if there is a secret for its credentials. */
function servicesOf({ host, port = 3478, tlsPort, secret }: CallsConfig): readonly Attributes[] {
  const service = (type: string, transport: string, at: number): Attributes => ({
    type,
    host,
    port: String(at),
    transport,
  });
  const relays = [
    service('turn', 'udp', port),
    service('turn', 'tcp', port),
    ...(tlsPort === undefined ? [] : [service('turns', 'tcp', tlsPort)]),
  ];
  return [service('stun', 'udp', port), ...(secret === undefined ? [] : relays)];
}

const isRelay = ({ type }: Attributes): boolean => type !== 'stun';

/** Temporary TURN credentials, which the relay verifies with the shared secret. The username has the expiry time and a
 *  pseudonym of the account. */
function credentialsOf(secret: string, account: string, at: number): Attributes {
  const key = utf8ToBytes(secret);
  const pseudonym = hmac(sha256, key, utf8ToBytes(account)).toHex().slice(0, 16);
  const end = Math.floor((at + VALIDITY) / 1000);
  const username = `${end}:${pseudonym}`;
  return {
    username,
    password: hmac(sha1, key, utf8ToBytes(username)).toBase64(),
    expires: stampOf(end * 1000),
  };
}

/** XEP-0215 §3.1, §3.2. */
function listOf({ attrs: { type } }: Element, services: readonly Attributes[]): Element {
  const list = new Element('services', { xmlns: NS.externalServices, ...(type !== undefined && { type }) });
  for (const service of services) if (type === undefined || service.type === type) list.c('service', service);
  return list;
}

/** XEP-0215 §3.3. */
function credentialsFor(payload: Element, relays: readonly Attributes[]): IqAnswer {
  const { host, type, port } = ownChildren(payload, 'service')[0]?.attrs ?? {};
  if (host === undefined || type === undefined) return new StanzaError('bad-request');
  const found = relays.find(
    (relay) => relay.host === host && relay.type === type && (port === undefined || relay.port === port),
  );
  if (found === undefined) return new StanzaError('item-not-found');
  // The credentials hold for every transport. Monal would apply a named one to each service that it asks about.
  const service = Object.fromEntries(Object.entries(found).filter(([name]) => name !== 'transport'));
  const answer = new Element('credentials', { xmlns: NS.externalServices });
  answer.c('service', service);
  return answer;
}
