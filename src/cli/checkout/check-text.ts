/** The results of a checkout's checks, for the terminal. @module */
import type {
  CheckStatus,
  CheckoutStatus,
  ExplorationStatus,
  ProofStatus,
  TestStatus,
  TypeStatus,
  Unchecked,
} from '../../inspector/data/checkout.ts';
import { faultText } from './load-fault.ts';

export function checkText({ verdicts, fault, histories, seed }: CheckStatus): string {
  const broken = verdicts.filter(({ isHolding }) => !isHolding);
  if (broken.length === 0 && fault === undefined) return `Both guarantees hold in ${histories} histories each.`;
  return [
    ...broken.map(({ statement, reason, trace }) => `${trace ? 'Broken' : 'Not judged'}: ${statement}.\n  ${reason}`),
    ...(fault === undefined ? [] : [`The guarantees could not be checked: ${fault}`]),
    `To repeat it: npm run guarantees -- --seed ${seed} --runs ${histories}`,
  ].join('\n');
}

export function explorationText({ scopes, verdicts: [refuted], hints, fault }: ExplorationStatus): string {
  if (fault !== undefined) return `The exploration could not end: ${fault}`;
  if (refuted === undefined)
    return [`Nothing is refuted in ${scopes} explored scopes.`, ...hints.map((hint) => `Hint: ${hint}`)].join('\n');
  return [
    `Refuted: ${refuted.statement}. ${refuted.reason ?? ''}`,
    refuted.steps,
    'To repeat it: npm run explore',
  ].join('\n');
}

/** Empty if there is no error. */
export const typesText = (types: TypeStatus | Unchecked): string =>
  'fault' in types ? `The types could not be checked: ${types.fault}` : types.errors.map(faultText).join('\n');

export function testsText(tests: TestStatus | Unchecked, edited: CheckoutStatus['edited']): string {
  if ('fault' in tests) return `The tests could not run: ${tests.fault}`;
  if (tests.verdicts.length === 0) return `All ${tests.passed} scenarios and tests of tags and wires pass.`;
  return [
    ...tests.verdicts.map(({ statement }) => `Failed: ${statement}`),
    `The first: ${tests.verdicts[0]?.reason}`,
    ...(edited === undefined ? [] : [`Last saved: ${edited.file}`]),
    'To repeat it: npm test -- --project=early',
  ].join('\n');
}

export function proofsText(proofs: ProofStatus | Unchecked): string {
  if ('fault' in proofs) return `The proofs could not run: ${proofs.fault}`;
  const failed = proofs.verdicts.filter(({ isHolding }) => !isHolding);
  if (failed.length === 0) return `All ${proofs.verdicts.length} proofs hold.`;
  const lines = failed.flatMap(({ statement, trace, machine, reason = '', values, advice }) => [
    `${trace ? 'Refuted' : 'Not proved'}: ${statement}${machine ? `, in ${machine}` : ''}. ${reason}`,
    ...(trace ? [] : [values, advice].flatMap((text) => (text ? `  ${text}` : []))),
  ]);
  return [...lines, 'To repeat it: npm run prove'].join('\n');
}
