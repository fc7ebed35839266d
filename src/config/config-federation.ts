/** The part of the configuration that is about other domains: rooms, components, other servers. What follows
 *  from what was left out, and what contradicts what. @module */
import { isIP } from 'node:net';
import { prepareDomainpart } from '../core/stanzas/jid.ts';
import { isLoopback } from '../runtime/address.ts';
import { conflict } from './config-check.ts';
import type { ConfigSource, JsonObject } from './config-source.ts';
import { readTarget, type WrittenTarget } from './target.ts';
import type { ComponentSettings, FilesSettings, OtherDomains, PubsubSettings, S2sConfig } from './settings.ts';

/** What the sources have of it, each checked and laid one over the other, before anything follows of it. */
export interface WrittenDomains {
  readonly domain: string;
  readonly rooms: Omit<OtherDomains['rooms'], 'domain'> & { readonly domain?: string | false };
  readonly ports: { readonly s2s: number | false; readonly s2sTls: number | false; readonly component: number | false };
  readonly s2s: Omit<S2sConfig, 'targets' | 'enabled'> & { readonly enabled?: boolean; readonly targets: Readonly<Record<string, WrittenTarget>> };
  readonly components: readonly ComponentSettings[];
  readonly pubsub: PubsubSettings;
  readonly files: FilesSettings;
}

/** Completes it.
 *  @param written everything laid together, the domain prepared
 *  @throws ConfigError `config-conflict` */
export function otherDomains(written: WrittenDomains, sources: readonly ConfigSource[]): OtherDomains {
  const rooms = { ...written.rooms, domain: roomsDomain(written) };
  const components = written.components.map((component) => ({ ...component, domain: prepared(component.domain) }));
  const { s2s } = written;
  const targets = new Map(Object.entries(s2s.targets).flatMap(([domain, target]) => {
    const endpoint = readTarget(target);
    return endpoint === undefined ? [] : [[prepared(domain), endpoint] as const];
  }));
  refuseSharedDomains(written.domain, rooms.domain, components, sources);
  const taken = [written.domain, rooms.domain, ...components.map(({ domain }) => domain)];
  const pubsub = { ...written.pubsub, domain: serviceDomain(written, { key: 'pubsub', usual: 'pubsub', taken }, sources) };
  const files = { ...written.files, domain: serviceDomain(written, { key: 'files', usual: 'upload', taken: [...taken, pubsub.domain] }, sources) };
  refuseLonelyComponents(written, sources);
  return {
    rooms,
    pubsub,
    files,
    components,
    s2s: {
      ...s2s,
      enabled: s2s.enabled ?? isAskedFor(written, targets.size, sources),
      targets,
      deny: s2s.deny.map(prepared),
      ...(s2s.allow && { allow: s2s.allow.map(prepared) }),
    },
  };
}

/** What passed the check is a domainpart. */
export const prepared = (domain: string): string => prepareDomainpart(domain) ?? domain;

/** There is nothing below a domain that is an address. */
function roomsDomain({ domain, rooms }: WrittenDomains): string | false {
  const given = rooms.domain ?? (isIP(domain) || domain.startsWith('[') ? false : `rooms.${domain}`);
  return given !== false && (prepareDomainpart(given) ?? false);
}

interface ServicePlace {
  /** Its part of the configuration. */
  readonly key: 'pubsub' | 'files';
  /** What its domain is called below the accounts'. */
  readonly usual: string;
  /** Domains that are served. */
  readonly taken: readonly (string | false)[];
}

/** A service has a domain below the accounts', unless somebody else answers there already. */
function serviceDomain(written: WrittenDomains, { key, usual, taken }: ServicePlace, sources: readonly ConfigSource[]): string | false {
  const { domain, [key]: { domain: wanted } } = written;
  const given = wanted === undefined || wanted === false ? wanted : prepared(wanted);
  const source = sources.findLast(({ value }) => (value[key] as JsonObject | undefined)?.['domain'] !== undefined);
  if (given !== undefined && given !== false && taken.includes(given) && source !== undefined) conflict(source, [key, 'domain'], 'is the domain of the accounts, of a component or of another service', 'Choose another domain, or remove the key.');
  const below = isIP(domain) || domain.startsWith('[') ? false : `${usual}.${domain}`;
  return given ?? (taken.includes(below) ? false : below);
}

/** A domain that no other server can find has none to deal with, unless something is said of them. */
function isAskedFor({ domain, ports }: WrittenDomains, targets: number, sources: readonly ConfigSource[]): boolean {
  if (targets > 0) return true;
  if (!isLoopback(domain.replace(/^\[(.*)\]$/, '$1'))) return ports.s2s !== false || ports.s2sTls !== false;
  const isGiven = (key: string): boolean => sources.some(({ value }) => typeof (value['ports'] as JsonObject | undefined)?.[key] === 'number');
  return (ports.s2s !== false && isGiven('s2s')) || (ports.s2sTls !== false && isGiven('s2sTls'));
}

/** One domain, one who answers for it (XEP-0114 §3, XEP-0045 §3). */
function refuseSharedDomains(domain: string, rooms: string | false, components: readonly ComponentSettings[], sources: readonly ConfigSource[]): void {
  const roomsSource = sources.findLast(({ value }) => (value['rooms'] as JsonObject | undefined)?.['domain'] !== undefined);
  if (rooms === domain && roomsSource) conflict(roomsSource, ['rooms', 'domain'], 'is the domain of the accounts', 'Choose another domain, or remove the key.');
  const source = sources.findLast(({ value }) => value['components'] !== undefined);
  for (const [index, component] of source === undefined ? [] : components.entries()) {
    const at = ['components', index, 'domain'];
    if (component.domain === domain) conflict(source!, at, 'is the domain of the accounts', 'Choose another domain.');
    if (component.domain === rooms) conflict(source!, at, 'is the domain of the rooms', 'Choose another domain, or change rooms.domain.');
    if (components.findIndex((other) => other.domain === component.domain) < index) conflict(source!, at, 'appears twice', 'Remove one of the two.');
  }
}

/** A component needs a port to come in by, and a secret. */
function refuseLonelyComponents({ components, ports }: WrittenDomains, sources: readonly ConfigSource[]): void {
  const source = sources.findLast(({ value }) => value['components'] !== undefined);
  if (source === undefined) return;
  if (ports.component === false && components.length > 0) conflict(source, ['components'], 'needs ports.component too', 'Set the port to which the components connect.');
  for (const [index, { secret, secretFile }] of components.entries()) {
    if ((secret === undefined) !== (secretFile === undefined)) continue;
    const problem = secret === undefined ? 'has no secret' : 'has both secret and secretFile';
    conflict(source, ['components', index, 'domain'], problem, secret === undefined ? 'Add secret or secretFile.' : 'Keep one of them.');
  }
}
