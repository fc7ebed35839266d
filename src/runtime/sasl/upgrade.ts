/** Upgrade tasks: after a login, the client derives the keys that its account lacks, since SCRAM never shows the server
 *  the password. Spec: XEP-0480. Not here: their XML (core/stanzas/sasl-tasks.ts). @module */
import type { KeySet, ScramFamily } from '../../core/store/keys.ts';
import type { SaslExchange, SaslOutcome, UpgradeTask } from '../authenticator.ts';
import { decodeBase64, encodeBase64 } from './base64.ts';
import { hashOf, keysOfSalted } from './credentials.ts';
import { failure } from './exchange.ts';
import { hashLength } from './hash.ts';

type Success = Extract<SaslOutcome, { type: 'success' }>;

/** The name of the task that adds the keys of a hash (XEP-0480 §2.1). */
export const taskOf = (family: ScramFamily): string => `UPGR-${family}`;

/** The task for one hash.
 *  @param keep stores the keys */
export function upgradeTask(
  family: ScramFamily,
  salt: Uint8Array,
  iterations: number,
  keep: (keys: KeySet) => Promise<void>,
): UpgradeTask {
  return {
    name: taskOf(family),
    salt: encodeBase64(salt),
    iterations,
    async finish(saltedPassword) {
      const bytes = decodeBase64(saltedPassword);
      if (bytes?.length !== hashLength[hashOf[family]]) return false;
      await keep({ [family]: keysOfSalted(family, bytes, salt, iterations) });
      return true;
    },
  };
}

/** Runs the requested tasks between the success of an exchange and its announcement (XEP-0480 §2.2). */
export function withUpgrades(exchange: SaslExchange, requested: readonly string[]): SaslExchange {
  let step = async (data: string | undefined): Promise<SaslOutcome> => {
    const outcome = await exchange.respond(data);
    if (outcome.type !== 'success') return outcome;
    const { upgrades = [], ...success } = outcome;
    return proceed(
      success,
      upgrades.filter(({ name }) => requested.includes(name)),
    );
  };

  function proceed(success: Success, [task, ...rest]: readonly UpgradeTask[]): SaslOutcome {
    if (task === undefined) return success;
    // The mechanism's last message goes with the first task: the client checks the server before it sends keys.
    const { data = '', ...later } = success;
    const finish = async (saltedPassword = ''): Promise<SaslOutcome> =>
      (await task.finish(saltedPassword)) ? proceed(later, rest) : failure('malformed-request');
    step = async (chosen) => {
      if (chosen !== task.name) return failure('malformed-request');
      step = finish;
      return { type: 'challenge', data: task.salt, upgrade: { task: task.name, iterations: task.iterations } };
    };
    return { type: 'challenge', data, upgrade: { task: task.name } };
  }

  return { respond: (data) => step(data) };
}
