/** All checks of a server's setup, for `waystate check` and for the console. @module */
import type { Config } from '../../config/config.ts';
import type { OpenedStore } from '../data/store.ts';
import { checkCertificate } from './certificate.ts';
import { checkDns, PublicDns } from './dns.ts';
import type { Finding } from './finding.ts';
import { checkHttpProxy } from './http-proxy.ts';
import { checkJwt } from './jwt.ts';
import { checkLdap } from './ldap.ts';
import { checkNamedFiles } from './named-files.ts';
import { checkPorts } from './ports.ts';
import { checkProxy } from './proxy.ts';
import { checkStore } from './store.ts';

export interface CheckOptions {
  readonly isRunning: boolean;
  readonly dns?: PublicDns;
  /** The store of the server in which the checks run. */
  readonly store?: OpenedStore;
  /** All domains of the server. */
  readonly served?: readonly string[];
}

export type SubjectFinding = Finding & { readonly subject: string };

/** Runs the checks side by side, since several may wait for a timeout. */
export async function checkAll(config: Config, options: CheckOptions): Promise<readonly SubjectFinding[]> {
  const { isRunning, dns = new PublicDns(undefined), store, served } = options;
  const checks = {
    Configuration: checkNamedFiles(config),
    Certificate: checkCertificate(config),
    DNS: checkDns(config, dns),
    // A server that asks has opened its ports.
    ...(store === undefined && { Ports: checkPorts(config, isRunning) }),
    Store: checkStore(config, store, served),
    LDAP: checkLdap(config),
    JWT: checkJwt(config),
    Proxy: checkProxy(config, dns, isRunning).then((found) => [...found, ...checkHttpProxy(config)]),
  };
  const found = Object.entries(checks).map(async ([subject, check]) =>
    (await check).map((each) => ({ subject, ...each })),
  );
  return (await Promise.all(found)).flat();
}
