/** The schema of the configuration is JSON Schema, which editors read too: what the server allows is what a complete
 *  validator allows. @module */
import { Ajv2020 } from 'ajv/dist/2020.js';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { configKeys, configSchema, type SchemaNode } from '../../../src/config/config-schema.ts';
import { faultsOf, formats } from '../../../src/config/schema-check.ts';

const validate = new Ajv2020({ formats: { ...formats }, allowUnionTypes: true }).compile(configSchema);

/** What is written somewhere in the schema, and what borders on it. */
const values = [...configKeys.values()].flatMap(
  ({ default: common, examples = [], minimum = 0, maximum = 0, enum: names = [] }) =>
    [common, ...examples, ...names, minimum, minimum - 1, maximum, maximum + 1].filter((value) => value !== undefined),
);
const written = fc.constantFrom(
  ...values,
  null,
  '',
  1.5,
  'a\nb',
  '-',
  [],
  {},
  ['::1', '::1'],
  ['', 5],
  [{}],
  [{ domain: 'a.test', secret: '' }],
  { 'a b': 'c.test' },
  { 'a.test': { host: 'b', port: 0 } },
);

/** Under its own key a value is mostly right, elsewhere mostly wrong; some keys are in a group that has none of the
 *  name. */
const settings = fc.array(
  fc.oneof(
    fc
      .constantFrom(...configKeys)
      .chain(([key, { default: common, examples = [] }]) =>
        fc.tuple(fc.constant(key), fc.constantFrom(common, ...examples)),
      ),
    fc.tuple(
      fc.constantFrom(
        ...configKeys.keys(),
        'tls.keyFile',
        's2s.targets',
        'components',
        'nothing',
        'ports.nothing',
        'ports',
      ),
      written,
    ),
  ),
  { maxLength: 4 },
);

const nested = (given: readonly (readonly [string, unknown])[]): Record<string, unknown> => {
  const config: Record<string, unknown> = {};
  for (const [key, value] of given) {
    const [group = '', name] = key.split('.');
    const inside = config[group];
    config[group] =
      name === undefined
        ? value
        : { ...(typeof inside === 'object' && !Array.isArray(inside) ? inside : {}), [name]: value };
  }
  return structuredClone(config);
};

test('a configuration is allowed exactly when a complete validator of JSON Schema allows it', async () => {
  const seen = { allowed: 0, refused: 0 };
  await fc.assert(
    fc.property(settings, (given) => {
      const config = nested(given);
      const isAllowed = faultsOf(config, configSchema).length === 0;
      seen[isAllowed ? 'allowed' : 'refused'] += 1;
      expect(isAllowed, JSON.stringify(config)).toBe(validate(JSON.parse(JSON.stringify(config))));
    }),
    { seed: 20, numRuns: 5_000 },
  );
  expect(Math.min(seen.allowed, seen.refused)).toBeGreaterThan(1_000);
});

test('the schema has no keyword that is not heeded', () => {
  const words = ['writeOnly', '$schema', '$id', '$defs', 'title', 'description', 'default', 'examples'];
  const heeded = [
    '$ref',
    'type',
    'format',
    'enum',
    'const',
    'minimum',
    'maximum',
    'minLength',
    'minItems',
    'maxItems',
    'uniqueItems',
    'items',
    'anyOf',
    'properties',
    'required',
    'dependentRequired',
    'propertyNames',
    'additionalProperties',
  ];
  const nodesIn = (node: SchemaNode): readonly SchemaNode[] => {
    const { $defs = {} } = node as { readonly $defs?: Readonly<Record<string, SchemaNode>> };
    const { items, anyOf = [], properties = {}, propertyNames, additionalProperties: others } = node;
    const inside = [
      items,
      propertyNames,
      typeof others === 'object' ? others : undefined,
      ...anyOf,
      ...Object.values(properties),
      ...Object.values($defs),
    ];
    return [node, ...inside.filter((each) => each !== undefined).flatMap(nodesIn)];
  };
  const found = new Set(nodesIn(configSchema).flatMap((node) => Object.keys(node)));
  expect([...found].filter((keyword) => !words.includes(keyword) && !heeded.includes(keyword))).toEqual([]);
  // Beside a choice nothing else is looked at.
  for (const node of nodesIn(configSchema))
    if (node.anyOf) expect(Object.keys(node).filter((keyword) => heeded.includes(keyword))).toEqual(['anyOf']);
});
