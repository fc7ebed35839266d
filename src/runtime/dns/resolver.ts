/** What is asked of the DNS, and of the machine. Spec: RFC 2782, RFC 6120 §3.2. Not here: what is made of the answers
 *  (locate.ts). @module */
import { lookup, Resolver as DnsResolver } from 'node:dns/promises';
import { HostsFile } from './hosts-file.ts';

/** One SRV record; the name is empty where the service is decidedly not there (RFC 2782, "Target").
 *  @public */
export interface SrvRecord {
  readonly name: string;
  readonly port: number;
  readonly priority: number;
  readonly weight: number;
}

/** Asks the DNS. Each question is answered with what there is, nothing included, and rejects where there was no
 *  answer.
 *  @public */
export interface Resolver {
  /** The SRV records of a name such as `_xmpp-server._tcp.example.org`. */
  srv(name: string): Promise<readonly SrvRecord[]>;
  /** The IP addresses of a name that somebody else has chosen, in the order to try. */
  addresses(name: string): Promise<readonly string[]>;
  /** The IP addresses of a name that the operator has chosen: what this machine knows by itself counts, too. */
  local(name: string): Promise<readonly string[]>;
  /** The IP addresses that the operator has written down for a name, such as in `/etc/hosts`; nothing is asked of others for it. */
  written?(name: string): Promise<readonly string[]>;
}

/** To one server, and how often. */
const timeoutMs = 2_000;
const tries = 2;

/** The resolver of the system, or one that asks these servers. The name servers are those that the system has at the moment: a laptop
 *  goes to another network, a container starts before its own is up. Names that strangers choose don't go through `getaddrinfo`: it keeps
 *  a thread of a pool that is shared with files and passwords for as long as it pleases whoever answers.
 *  @example
 *  const { local } = systemResolver();
 *  (await local('localhost')).includes('127.0.0.1'); // true */
export function systemResolver(servers?: readonly string[]): Resolver {
  const hosts = new HostsFile();
  // Each reads the system's configuration when it is made, which takes less than a question to the nearest server.
  const dns = (): DnsResolver => {
    const one = new DnsResolver({ timeout: timeoutMs, tries });
    if (servers !== undefined) one.setServers(servers);
    return one;
  };
  const written = (name: string): Promise<readonly string[]> => hosts.addressesOf(name.toLowerCase());
  return {
    srv: (name) => answered(dns().resolveSrv(name)),
    async addresses(name) {
      const known = await written(name);
      if (known.length > 0) return known;
      const asked = dns();
      const [six, four] = await Promise.allSettled([answered(asked.resolve6(name)), answered(asked.resolve4(name))]);
      const found = inTurn(six.status === 'fulfilled' ? six.value : [], four.status === 'fulfilled' ? four.value : []);
      // That a name has no address is known only when both families have answered.
      const failed = [six, four].find((answer) => answer.status === 'rejected');
      if (found.length === 0 && failed !== undefined) throw failed.reason;
      return found;
    },
    written,
    async local(name) {
      const known = await written(name);
      return known.length > 0 ? known : await askSystem(name);
    },
  };
}

/** What the system is being asked, by name; one after the other, so that name servers that are silent keep one thread and no more. */
const asking = new Map<string, Promise<readonly string[]>>();
let lastAsked: Promise<unknown> = Promise.resolve();

function askSystem(name: string): Promise<readonly string[]> {
  const already = asking.get(name);
  if (already !== undefined) return already;
  const answer = lastAsked.then(() => systemAddresses(name)).finally(() => asking.delete(name));
  asking.set(name, answer);
  lastAsked = answer.catch(() => {});
  return answer;
}

/** The system finds more than the DNS: names without a dot, and those of the house (`.local`, RFC 6762). */
async function systemAddresses(name: string): Promise<readonly string[]> {
  const found = await answered(lookup(name, { all: true }));
  const of = (family: number): string[] => found.filter((one) => one.family === family).map(({ address }) => address);
  return inTurn(of(6), of(4));
}

/** That there is nothing is an answer. */
async function answered<T>(question: Promise<readonly T[]>): Promise<readonly T[]> {
  try {
    return await question;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENODATA' || code === 'ENOTFOUND') return [];
    throw error;
  }
}

/** The families take turns, IPv6 first (RFC 8305 §4). */
function inTurn(six: readonly string[], four: readonly string[]): readonly string[] {
  const rounds = Array.from({ length: Math.max(six.length, four.length) }, (_, n) => [six[n], four[n]]);
  return rounds.flat().filter((address) => address !== undefined);
}
