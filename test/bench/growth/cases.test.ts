/** The comparison of a small store with a large one leaves no operation and no standard request out. @module */
import { expect, test } from 'vitest';
import { standardFeatures } from '../../../src/core/modules/features/all.ts';
import { operationsByName } from '../../../src/server/operations/all.ts';
import { operationCases, operationIn } from './operations.ts';
import { iqs } from './requests.ts';

test('growth: each operation has a case, and each case an operation', () => {
  expect(new Set([...operationCases.keys()].map(operationIn))).toEqual(new Set(operationsByName.keys()));
});

test('growth: each namespace in which a standard feature answers has a case', () => {
  const asked = Object.values(iqs).map(([, payload]) => /xmlns='([^']*)/.exec(payload)?.[1]);
  const answered = standardFeatures.flatMap(({ iq = [] }) => iq.map(({ xmlns }) => xmlns));
  expect(answered.filter((xmlns) => !asked.includes(xmlns))).toEqual([]);
});
