/** All that `npm run prove` proves, for the pages and the verdict. @module */
import { logTheorems } from './log/theorems.ts';
import { assumptionsOf, provedTheorems } from './theorems.ts';

/** In the order of the theorems' numbers, each with all that its proof takes for granted. */
export const proofs = [...provedTheorems.map((each) => ({ ...each, assumes: assumptionsOf(each) })), ...logTheorems]
  .map(({ name, statement, assumes }) => ({ name, statement, assumes }))
  .sort((one, other) => parseInt(one.name.slice(1)) - parseInt(other.name.slice(1)));
