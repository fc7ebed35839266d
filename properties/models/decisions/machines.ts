/** The step function of each machine. Not here: what each machine must do
 *  (../../checker/machines, ../../checker/subscriptions). @module */
import { withoutRuleLabels } from '../../../src/machine-formats/citations.ts';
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
  run.check(statement && `${name}: ${withoutRuleLabels(check.statements[statement] ?? statement)}`);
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
