/** The two implementations of `Secrets`: that of a server, and that of a replay, whose trace has no secrets. Not here:
 *  what a trace leaves out (watching/redaction.ts). @module */
import { ArchiveIds, claimedNumberOf } from '../archive/ids.ts';
import type { CoreConfig } from '../config/config.ts';
import { handshakeOf } from './federation/component.ts';
import { dialbackKey } from './federation/dialback.ts';
import type { Secrets } from '../kernel/secrets.ts';
import { stanzaIdOf, timeOfId } from './rooms/state/identifiers.ts';
import { REDACTED } from '../watching/sealed.ts';

const known: Secrets = {
  dialbackKey,
  handshake: handshakeOf,
  archiveIds: (secret, owner) => new ArchiveIds(secret, owner),
  stanzaId: stanzaIdOf,
};

/** A trace keeps only the number of an archive's id. */
class RedactedArchiveIds extends ArchiveIds {
  override numberOf(id: string): number | undefined {
    return claimedNumberOf(id);
  }
}

const redacted: Secrets = {
  // A request for a sign of life has a wrong key on purpose, which a trace shows like a right one (link-stream.ts).
  dialbackKey: (_secret, _pair, id) => (id.startsWith('alive-') ? `not ${REDACTED}` : REDACTED),
  handshake: () => REDACTED,
  archiveIds: (secret, owner) => new RedactedArchiveIds(secret, owner),
  stanzaId: (_key, at) => timeOfId(at).padEnd(32, '0'),
};

/** The implementation for a core with this configuration. */
export const secretsOf = ({ isRedacted }: Pick<CoreConfig, 'isRedacted'>): Secrets =>
  isRedacted === true ? redacted : known;
