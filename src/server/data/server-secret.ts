/** Which secret a server has, and that its store is served with no other: login tokens, the ids of archived messages
 *  and those of occupants are derived from it. The store keeps a fingerprint. Not here: the files with secrets
 *  (src/config/secret.ts). @module */
import { createHmac } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Config } from '../../config/config.ts';
import { keptSecret, leastCharacters, readSecret } from '../../config/secret.ts';
import type { NodesSettings } from '../../config/settings.ts';
import { secretNode, ServerList } from '../../core/store/server-list.ts';
import type { Store } from '../../core/store/store.ts';
import type { Log } from '../../runtime/log.ts';
import { peekArchives, peekList } from './peek.ts';

/** A domain's configuration, and whether it is an entry of `domains`. */
export interface SecretOwner {
  readonly config: Config;
  readonly isFurther: boolean;
}

/** @param served all domains of the server, the first domain first */
export const ownerAmong = (config: Config, served: readonly string[]): SecretOwner => ({
  config,
  isFurther: served.indexOf(config.domain) > 0,
});

const dependents = 'login tokens and the ids of archived messages';
const secretFileOf = ({ data }: Config): string => join(data, 'secret');
/** An empty file by which the operator gives up the former secret. Unlike a key, it holds for only one start. */
const consentFileOf = ({ data }: Config): string => join(data, 'accept-new-secret');
const listOf = (store: Store, { domain }: Config): ServerList => new ServerList(store, domain, secretNode, 1);
const fingerprintOf = (secret: string): string =>
  createHmac('sha256', secret).update('waystate store fingerprint').digest('hex');

/** The secret of a domain. That of a single server is created if there is none.
 *  @throws (rejects) when its file can't be read */
export async function secretOf(owner: SecretOwner): Promise<string> {
  const { config, isFurther } = owner;
  if (config.nodes === undefined) return keptSecret(config.data);
  // A further domain that comes from a single server brings its secret along.
  return isFurther && existsSync(secretFileOf(config)) ? keptSecret(config.data) : clusterSecretOf(owner, config.nodes);
}

async function clusterSecretOf({ config, isFurther }: SecretOwner, nodes: NodesSettings): Promise<string> {
  const common = nodes.secretFile === undefined ? (nodes.secret ?? '') : await readClusterSecret(nodes.secretFile);
  // With one secret, what one domain has signed would be good at another.
  return isFurther ? createHmac('sha256', common).update(`domain ${config.domain}`).digest('base64url') : common;
}

async function readClusterSecret(file: string): Promise<string> {
  const secret = await readSecret(file).catch(({ code = 'not UTF-8' }: NodeJS.ErrnoException) => {
    throw new Error(`${file} (nodes.secretFile) can't be read (${code}).`);
  });
  if (secret.length < leastCharacters)
    throw new Error(`The secret in ${file} (nodes.secretFile) is shorter than ${leastCharacters} characters.`);
  return secret;
}

/** Says why a store must not be used with its server's secret, and what to do. It creates nothing.
 *  @param opened the store, if the caller has opened it
 *  @throws (rejects) when the store or a secret can't be read */
export async function refusalOfSecret(owner: SecretOwner, opened?: Store): Promise<string | undefined> {
  const { config, isFurther } = owner;
  const [file, consent] = [secretFileOf(config), consentFileOf(config)];
  const own = existsSync(file) ? await readSecret(file) : undefined;
  const ofCluster = config.nodes && (await clusterSecretOf(owner, config.nodes));
  const hasTwo = own !== undefined && ofCluster !== undefined && own !== ofCluster;
  if (hasTwo && !isFurther)
    return (
      `${file} has another secret than the cluster, and ${dependents} depend on it. `
      + 'Make nodes.secretFile a copy of that file on every node, or delete it to give those up.'
    );
  if (existsSync(consent)) return undefined;

  const secret = own ?? ofCluster;
  const recorded = await peekList(config, secretNode, opened);
  if (recorded.length === 0 && hasTwo)
    return (
      `The store of ${config.domain} doesn't say whether it has the secret in ${file}, or the cluster's. If the `
      + `cluster has served it, delete that file. Otherwise copy it to every node, and create the empty file `
      + `${consent}.`
    );
  // Without a fingerprint, only an archive shows that there has been a secret.
  const isFitting =
    recorded.length === 0
      ? secret !== undefined || !(await peekArchives(config))
      : secret !== undefined && recorded.includes(fingerprintOf(secret));
  if (isFitting) return undefined;
  const ofNodes = isFurther ? `${file} on every node, or restore nodes.secretFile` : 'nodes.secretFile';
  return (
    `The store of ${config.domain} was written with a secret that this server doesn't have, and ${dependents} depend `
    + `on it. Put that secret into ${config.nodes ? ofNodes : file}. `
    + `To give those up, create the empty file ${consent}.`
  );
}

/** The secret for a server, or for an import. The store takes no other from then on.
 *  @throws (rejects) with {@link refusalOfSecret}, and when that fails */
export async function bindSecret(owner: SecretOwner, store: Store, log?: Log): Promise<string> {
  const refusal = await refusalOfSecret(owner, store);
  if (refusal !== undefined) throw new Error(refusal);
  const secret = await secretOf(owner);
  const [list, id] = [listOf(store, owner.config), fingerprintOf(secret)];
  try {
    const recorded = await list.read();
    if (recorded.length !== 1 || recorded[0]?.id !== id) await list.write({ id, at: Date.now(), xml: '' });
    await rm(consentFileOf(owner.config), { force: true });
  } catch (err) {
    // A full disk must not prevent the start.
    log?.warn({ err }, "the secret's fingerprint could not be stored; the next start tries again");
  }
  return secret;
}
