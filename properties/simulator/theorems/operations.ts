/** What the operator and the embedding program are owed. Not here: what each operation does (models/operations).
 *  @module */
import { lostIn } from '../excuses.ts';
import { RESTARTS } from '../failures.ts';
import type { Theorem } from '../theorem.ts';

export const operationsAnswered: Theorem = {
  number: 'T3',
  name: 'every operation is answered',
  statement: 'Each operation and each call of a program ends, with its result or a refusal that is no internal error.',
  excuses: ['in-memory', 'store-refused'],
  spec: ['DESIGN D7'],
  judge: ({ conditions, failures }, ledger) => ({
    rested(phase) {
      for (const { name, domain, at, outcome } of phase === 'empty' ? conditions.operations : []) {
        const isWrong = outcome === undefined || outcome === 'internal-server-error';
        ledger.check(isWrong && `${name} at ${domain} ends with ${outcome ?? 'no answer'}`, () =>
          lostIn(failures.during(outcome === undefined ? RESTARTS : ['store'], [domain], at)),
        );
      }
    },
  }),
};
