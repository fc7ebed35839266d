/** A configuration file of the release is taken as it was: every key, every value that it allowed, and the same default
 *  where it says nothing. Not here: the server that runs with it, and the options (command-line.long.test.ts).
 *  @module */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'jsonc-parser';
import { expect, test } from 'vitest';
import { parseConfig } from '../../src/config/config.ts';
import today from '../../src/config/config.schema.json' with { type: 'json' };
import { faultsOf } from '../../src/config/schema-check.ts';
import ofFifthManual from './configuration/manual-b6b4fd04.json' with { type: 'json' };
import ofSixthManual from './configuration/manual-bb8e8f81.json' with { type: 'json' };
import ofSeventhManual from './configuration/manual-fe710d23.json' with { type: 'json' };
import ofEighthManual from './configuration/manual-57bea4d0.json' with { type: 'json' };
import ofNinthManual from './configuration/manual-1eae53bf.json' with { type: 'json' };
import ofTenthManual from './configuration/manual-6b3d75a9.json' with { type: 'json' };
import { textAt, withHistory, type Commit } from './history.ts';

interface Node {
  readonly $ref?: string;
  readonly type?: string | readonly string[];
  readonly const?: unknown;
  readonly enum?: readonly unknown[];
  readonly minimum?: number;
  readonly maximum?: number;
  readonly items?: Node;
  readonly anyOf?: readonly Node[];
  readonly properties?: Readonly<Record<string, Node>>;
  readonly default?: unknown;
  readonly examples?: readonly unknown[];
}

/** The keys that hold a value, such as `ports.c2s`. */
function keysOf({ properties }: Node, before = ''): ReadonlyMap<string, Node> {
  return new Map(
    Object.entries(properties ?? {}).flatMap(([name, node]) =>
      node.properties === undefined ? [[`${before}${name}`, node] as const] : [...keysOf(node, `${before}${name}.`)],
    ),
  );
}

const schemaAt = (commit: Commit, file = 'src/config/config.schema.json') =>
  JSON.parse(textAt(commit, file)) as Node & { readonly $defs: { readonly port: Node } };

/** Values at the bounds of what a key allowed.
 *  @param port what a `$ref` stands for */
function valuesOf(node: Node, port: Node): readonly unknown[] {
  const own = [
    ...(node.examples ?? []),
    ...('default' in node ? [node.default] : []),
    ...('const' in node ? [node.const] : []),
    ...(node.enum ?? []),
    ...(node.type === 'boolean' ? [true, false] : []),
  ];
  const bounds = [node.minimum, node.maximum].filter((bound) => bound !== undefined);
  const inList = node.items === undefined ? [] : valuesOf(node.items, port).map((value) => [value]);
  return [
    ...own,
    ...bounds,
    ...inList,
    ...(node.anyOf ?? []).flatMap((each) => valuesOf(each, port)),
    ...(node.$ref === undefined ? [] : valuesOf(port, port)),
  ];
}

/** Beside what a key may have to stand. */
const companions: Readonly<Record<string, object>> = {
  'tls.keyFile': { tls: { certFile: 'a.crt' } },
  'tls.certFile': { tls: { keyFile: 'a.key' } },
  'ports.component': { components: [{ domain: 'gateway.example.org', secret: 'secret' }] },
  components: { ports: { component: 5347 } },
};

const nested = (path: readonly string[], value: unknown): unknown =>
  path.reduceRight((inner, name) => ({ [name]: inner }), value);
function merged(one: unknown, other: unknown): unknown {
  if (
    typeof one !== 'object'
    || one === null
    || Array.isArray(one)
    || typeof other !== 'object'
    || other === null
    || Array.isArray(other)
  )
    return other;
  return {
    ...one,
    ...Object.fromEntries(
      Object.entries(other).map(([name, value]) => [name, merged((one as Record<string, unknown>)[name], value)]),
    ),
  };
}

withHistory('configuration of the release', () => {
  const released = schemaAt('d809cb6', 'src/cli/config.schema.json');
  const keys = keysOf(released);

  test('everything.jsonc has every key, and is taken', () => {
    const text = readFileSync(join(import.meta.dirname, 'configuration/everything.jsonc'), 'utf8');
    const file = parse(text) as unknown;
    const has = (path: readonly string[]): boolean =>
      path.reduce<unknown>((inner, name) => (inner as Record<string, unknown> | undefined)?.[name], file) !== undefined;
    expect([...keys.keys()].filter((key) => !has(key.split('.')))).toEqual([]);
    expect(parseConfig(text, 'everything.jsonc').domain).toBe('localhost');
  });

  test.each([...keys])('%s takes what it took', (key, node) => {
    const isTaken = (value: unknown): boolean =>
      [{}, companions[key] ?? {}].some((beside) => {
        try {
          return (
            parseConfig(JSON.stringify(merged(beside, nested(key.split('.'), value))), 'config.json').domain !== ''
          );
        } catch {
          return false;
        }
      });
    expect(valuesOf(node, released.$defs.port).filter((value) => !isTaken(value))).toEqual([]);
    expect(isTaken([{ never: 'taken' }])).toBe(false);
  });

  test('every default is what it was', () => {
    const now = keysOf(today as Node);
    expect(
      [...keys]
        .filter(([key, node]) => JSON.stringify(node.default) !== JSON.stringify(now.get(key)?.default))
        .map(([key]) => key),
    ).toEqual([]);
  });
});

function testLaterRelease(commit: Commit, ofManual: Readonly<Record<string, object>>): void {
  const then = schemaAt(commit);
  const [keys, now] = [keysOf(then), keysOf(today as Node)];

  test.each(Object.entries(ofManual))('the example in %s is taken', (_place, example) => {
    expect(parseConfig(JSON.stringify(example), 'config.json').domain).not.toBe('');
  });

  test('every key takes the values that it took, and has the default that it had', () => {
    const isTaken = (schema: object, key: string, value: unknown): boolean =>
      faultsOf(nested(key.split('.'), value), schema).length === 0;
    const cases = [...keys].flatMap(([key, node]) =>
      valuesOf(node, then.$defs.port).map((value) => [key, value] as const),
    );
    const taken = cases.filter(([key, value]) => isTaken(then, key, value));
    expect(taken.length).toBeGreaterThan(keys.size);
    expect(taken.filter(([key, value]) => !isTaken(today, key, value))).toEqual([]);
    const defaultsIn = (schema: typeof keys) =>
      [...keys.keys()].map((key) => [key, schema.has(key), schema.get(key)?.default]);
    expect(defaultsIn(now)).toEqual(defaultsIn(keys));
  });
}

withHistory('configuration of 0.4.0', () => testLaterRelease('b6b4fd04', ofFifthManual));
withHistory('configuration of 0.5.0', () => testLaterRelease('bb8e8f81', ofSixthManual));
withHistory('configuration of 0.6.0', () => testLaterRelease('fe710d23', ofSeventhManual));
withHistory('configuration of 0.7.0', () => testLaterRelease('57bea4d0', ofEighthManual));
withHistory('configuration of 0.8.0', () => testLaterRelease('1eae53bf', ofNinthManual));
withHistory('configuration of 0.9.0', () => testLaterRelease('6b3d75a9', ofTenthManual));
