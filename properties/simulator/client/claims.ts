/** Peers that prove one thing, and then send a stanza under a name that may be another's. Spec: RFC 6120 §8.1.2,
 *  XEP-0114 §3, XEP-0178 §3, XEP-0220 §2.2. Not here: what may come of it (../specification/authority.ts).
 *  @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Claim } from '../specification/log.ts';
import { Granted, OWN_DOMAIN, ask, auth, opened, shakeHands } from './scripted-peers.ts';
import type { Target } from './scripted-peers.ts';
import type { ClientStream } from './stream.ts';

interface Claimant {
  readonly peer: 'server' | 'component';
  /** The domains of its certificate, or the one whose secret it has, at the server of `domain`. */
  names(domain: string): readonly string[];
  /** @param claimed the domain of the name that it is going to use */
  prove(stream: ClientStream, target: Target, claimed: string): Promise<unknown>;
}

/** What the host of a domain's website may have in its certificate. */
const websiteOf = (domain: string): readonly string[] => [domain, `*.${domain}`];

const isServed = ({ domain }: Target, name: string): boolean => `.${name}`.endsWith(`.${domain}`);

async function showCertificate(stream: ClientStream, target: Target, domain: string): Promise<void> {
  const as = { ...target, otherDomain: domain };
  await opened(stream, as);
  if ((await ask(stream, auth('EXTERNAL', domain))).name !== 'success') return;
  if (isServed(target, domain)) throw new Granted(`${domain}, which it serves itself, for a certificate`);
  await opened(stream, as);
}

/** A key needs no dialback connection where the certificate names its domain. */
async function sendKey(stream: ClientStream, target: Target, domain: string): Promise<void> {
  const { attrs } = await ask(stream, `<db:result from="${domain}" to="${target.domain}">key</db:result>`);
  if (attrs.type === 'valid' && isServed(target, domain))
    throw new Granted(`${domain}, which it serves itself, for a key`);
}

export const claimants = {
  'a server': {
    peer: 'server',
    names: () => [OWN_DOMAIN],
    prove: (stream, target) => showCertificate(stream, target, OWN_DOMAIN),
  },
  'a server with a key': {
    peer: 'server',
    names: () => [OWN_DOMAIN],
    async prove(stream, target) {
      await opened(stream, { ...target, otherDomain: OWN_DOMAIN });
      await sendKey(stream, target, OWN_DOMAIN);
    },
  },
  'the website': { peer: 'server', names: websiteOf, prove: showCertificate },
  'a server that hosts the website': {
    peer: 'server',
    names: (domain) => [OWN_DOMAIN, ...websiteOf(domain)],
    async prove(stream, target, claimed) {
      await showCertificate(stream, target, OWN_DOMAIN);
      await sendKey(stream, target, claimed);
    },
  },
  'a component': {
    peer: 'component',
    names: (domain) => [`gateway.${domain}`],
    prove: (stream, { domain }) => shakeHands(stream, `gateway.${domain}`),
  },
} satisfies Record<string, Claimant>;

interface Addresses {
  readonly id: string;
  readonly from: string;
  readonly account: string;
  readonly domain: string;
  readonly room: string;
}

/** What is tried, and whose right that is. Clients read the `id` in whatever comes of it. */
export const deeds = {
  message: [
    'sender',
    ({ id, from, account }) => `<message from="${from}" to="${account}" type="headline" id="${id}"><body/></message>`,
  ],
  announcement: [
    'administrator',
    ({ id, from, domain }) =>
      `<iq type="set" id="${id}" from="${from}" to="${domain}">`
      + `<command xmlns="${NS.commands}" node="${NS.admin}#announce" action="complete">`
      + `<x xmlns="${NS.dataForms}" type="submit"><field var="announcement"><value>${id}</value></field></x>`
      + '</command></iq>',
  ],
  post: [
    'server',
    ({ id, from, room }) =>
      `<iq type="set" id="${id}" from="${from}" to="${room}">`
      + `<post xmlns="${NS.roomsBackend}"><message id="${id}"><body>x</body></message></post></iq>`,
  ],
} satisfies Record<string, readonly [Claim['needs'], (addresses: Addresses) => string]>;
