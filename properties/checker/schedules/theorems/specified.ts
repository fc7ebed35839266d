/** The statements of the specification that are judged in each schedule. Not here: their log (../log.ts). @module */
import { statements } from '../../../simulator/specification/statements.ts';
import type { Statement } from '../../../simulator/specification/statements.ts';
import { withFates } from './messages.ts';
import type { ScheduleTheorem } from './theorem.ts';

function specified(name: string, ...parts: readonly Statement[]): ScheduleTheorem {
  return {
    name,
    statement: `As in the simulation: ${parts.map((part) => part.name).join('; ')}.`,
    spec: [...new Set(parts.flatMap(({ spec }) => spec))],
    fault({ run }, premise) {
      const verdicts = parts.map((part) => run.verdicts.get(part));
      for (let left = verdicts[0]?.met ?? 0; left > 0; left -= 1) premise();
      return verdicts.find((verdict) => verdict?.fault !== undefined)?.fault;
    },
  };
}

export const reachesEligible = specified('T1.a', statements.reach, statements.choice, statements.causes);
export const storedNeedNoPresence = specified('T1.e', statements.stored);
export const goodbyeFirst = specified('T2', statements.goodbye, statements.echo);
export const nothingLost = withFates(specified('T3', statements.conservation, statements.promptness, statements.once));
export const keptForShown = specified('T3.aside', statements.aside);
export const inOrder = specified('T4', statements.order);
