/** The step function of each machine, and the counts of stream management. Not here: what each machine must do
 *  (../../checker/machines, ../../checker/subscriptions). @module */
import { catalogue } from '../../../machines/index.ts';
import type { CatalogueEntry } from '../../../machines/index.ts';
import type { Check } from '../../checker/check.ts';
import { explore } from '../../checker/explore.ts';
import { aloneChecks } from '../../checker/machines/checks.ts';
import { subscriptionChecks } from '../../subscription.property.ts';
import type { ModelRun } from '../run.ts';
import { decision } from './decision.ts';
import type { Machines } from './decision.ts';

/** Three machines have more, and would take a second. `npm run explore` visits them all. */
const MOST_STATES = 300;

/** `directed-presence` is exported as `stepDirectedPresence`. */
const exportOf = ({ name }: CatalogueEntry): keyof Machines =>
  `step-${name}`.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()) as keyof Machines;

function judgeStep(run: ModelRun, { name }: CatalogueEntry, step: CatalogueEntry['step']): void {
  const check = [...aloneChecks, ...subscriptionChecks].find(({ machines }) => machines.includes(name)) as Check;
  const [scope] = check.scopes as [Check['scopes'][number]];
  const [[statement, way] = []] = explore(scope.system({ [name]: step }), {
    until: 'anything',
    limit: MOST_STATES,
  }).broken;
  for (const label of way ?? []) run.say(`${name}: ${label}`);
  run.check(statement && `${name}: ${check.statements[statement] ?? statement}`);
}

export const stepsOfMachines = decision({
  number: 'T12',
  name: 'each exported step function orders what its specification demands',
  statement:
    'Each machine keeps the statements of its check above, in every order of its events, up to 300 states. So does '
    + 'one that `stepOf` makes anew.',
  spec: ['THEOREMS T12'],
  // The one history tries every order.
  histories: 1,
  exports: ['stepOf', ...catalogue.map(exportOf)],
  judge(run, machines) {
    const drawn = run.random.pick(catalogue);
    if (this.exports.includes('stepOf')) judgeStep(run, drawn, machines.stepOf(drawn.step.machine));
    for (const entry of catalogue.filter((each) => this.exports.includes(exportOf(each))))
      judgeStep(run, entry, machines[exportOf(entry)] as CatalogueEntry['step']);
  },
});

export const possibleCounts = decision({
  number: 'T9',
  name: 'a count is possible from the last acknowledgement to the last stanza',
  statement: '`isWithin` accepts exactly the counts that a peer can have reached, also where they begin again at 0.',
  spec: ['XEP-0198 §4'],
  histories: 10,
  exports: ['isWithin'],
  judge(run, { isWithin, stepAcknowledged }) {
    for (const random of run.steps(20)) {
      const modulus = random.pick([8, 2 ** 32]);
      const acked = (modulus - 4 + random.below(8)) % modulus;
      const reached = Array.from({ length: random.between(1, 6) }, (_, index) => (acked + index) % modulus);
      const range = { modulus, window: 6 };
      const counts = { ...stepAcknowledged.initial.context, range, acked, sent: reached.at(-1) as number };
      run.say(JSON.stringify(counts));
      for (const h of [0, modulus].flatMap((base) => [-4, -3, -2, -1, 0, 1, 2, 3, 4].map((more) => base + more)))
        if (h >= 0) run.expect(`h=${h} is possible`, isWithin(counts, h), reached.includes(h));
    }
  },
});
