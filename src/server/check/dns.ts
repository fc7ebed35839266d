/** Checks that clients and other servers find this server in the DNS. Spec: RFC 6120 §3.2, XEP-0368 §3. @module */
import { Resolver } from 'node:dns/promises';
import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import { isLoopback } from '../../runtime/address.ts';
import type { Config } from '../../config/config.ts';
import { causeOf, error, ok, orOk, warning, type Finding } from './finding.ts';

/** Asks name servers, and never /etc/hosts: what only this machine knows is of no use to clients. */
export class PublicDns {
  readonly #resolver = new Resolver({ timeout: 2_000, tries: 2 });

  /** @param server a name server in place of the system's
   *  @throws TypeError when that is no IP address */
  constructor(server: string | undefined) {
    if (server !== undefined) this.#resolver.setServers([server]);
  }

  srv(name: string): Promise<readonly { readonly name: string; readonly port: number }[]> {
    return this.#resolver.resolveSrv(name).catch(noneIfAbsent);
  }

  async addresses(name: string): Promise<readonly string[]> {
    const questions = [this.#resolver.resolve4(name), this.#resolver.resolve6(name)];
    return (await Promise.all(questions.map((question) => question.catch(noneIfAbsent)))).flat();
  }
}

function noneIfAbsent(failure: NodeJS.ErrnoException): never[] {
  if (failure.code === 'ENODATA' || failure.code === 'ENOTFOUND') return [];
  throw failure;
}

/** Whether a name is looked up in the DNS at all (RFC 6761 §6.3). */
export const isDnsName = (name: string): boolean => isIP(name) === 0 && !/^\[|(^|\.)localhost$/.test(name);

/** How one kind of peer finds the server. */
interface Service {
  readonly peers: string;
  /** The port that is tried without SRV records. */
  readonly standardPort: number;
  readonly records: readonly { readonly label: string; readonly key: keyof Config['ports'] }[];
}

const forClients: Service = {
  peers: 'Clients',
  standardPort: 5222,
  records: [
    { label: '_xmpp-client', key: 'c2s' },
    { label: '_xmpps-client', key: 'c2sTls' },
  ],
};

const forServers: Service = {
  peers: 'Other servers',
  standardPort: 5269,
  records: [
    { label: '_xmpp-server', key: 's2s' },
    { label: '_xmpps-server', key: 's2sTls' },
  ],
};

export async function checkDns(config: Config, dns: PublicDns): Promise<readonly Finding[]> {
  const { domain, rooms, components, s2s } = config;
  if (!isDnsName(domain)) return [ok(`${domain} needs no records`)];
  const services = [rooms.domain, ...components.map((component) => component.domain)].filter((name) => name !== false);
  const others = s2s.enabled ? services.filter(isDnsName) : [];
  try {
    const found = await Promise.all([
      checkService(config, dns, domain, forClients, error),
      s2s.enabled ? checkService(config, dns, domain, forServers, error) : [],
      // Only users of other servers need to find a service.
      ...others.map((name) => checkService(config, dns, name, forServers, warning)),
    ]);
    return orOk(found.flat(), `${[domain, ...others].join(', ')} can be found`);
  } catch (failure) {
    const fix = "Check the domain's name servers and this machine's, or name another with --resolver.";
    return [error(`The DNS gives no answer for ${domain} (${causeOf(failure)}).`, fix)];
  }
}

/** @param fault makes the finding for a name that can't be found */
async function checkService(
  config: Config,
  dns: PublicDns,
  domain: string,
  { peers, standardPort, records }: Service,
  fault: typeof error,
): Promise<readonly Finding[]> {
  const host = domainToASCII(domain);
  const wanted = await Promise.all(
    records.map(async ({ label, key }) => {
      const name = `${label}._tcp.${host}`;
      // The target "." says that there is no such service (RFC 2782).
      const all = await dns.srv(name);
      const targets = all.filter((target) => !['', '.'].includes(target.name));
      return { name, key, port: config.ports[key], exists: all.length > 0, targets };
    }),
  );
  const open = wanted.find(({ port }) => port !== false);
  if (open === undefined) return [];
  const addRecord = `Publish this record: ${open.name}. IN SRV 0 0 ${open.port} ${domainToASCII(config.domain)}.`;
  const checkHost = async (name: string): Promise<readonly Finding[]> => {
    const addresses = await dns.addresses(name);
    if (addresses.length === 0)
      return [fault(`${peers} can't find ${name}: it has no address.`, `Add an A or AAAA record for ${name}.`)];
    if (addresses.every(isLoopback) || !config.host.every(isLoopback)) return [];
    const text = `${peers} connect to ${addresses.join(', ')}, but the server listens only on loopback.`;
    return [warning(text, 'Remove the key host, unless a proxy forwards these ports.')];
  };

  if (!wanted.some(({ exists }) => exists)) {
    if (wanted[0]?.port === standardPort) return checkHost(host);
    return [fault(`${peers} try port ${standardPort} of ${host}, which is not the server's.`, addRecord)];
  }
  const targets = wanted.flatMap((record) => record.targets.map((target) => ({ record, target })));
  if (targets.length === 0) return [fault(`${peers} are told that ${host} has no XMPP service.`, addRecord)];
  const wrongPorts = targets
    .filter(({ record, target }) => target.port !== record.port)
    .map(({ record, target }) =>
      warning(
        `${record.name} points to port ${target.port}, but ports.${record.key} is ${record.port}.`,
        'Change the record or the key, unless a proxy forwards that port.',
      ),
    );
  const hosts = new Set(targets.map(({ target }) => target.name));
  return [...wrongPorts, ...(await Promise.all([...hosts].map(checkHost))).flat()];
}
