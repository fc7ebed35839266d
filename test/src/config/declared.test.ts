/** What follows from the declaration of a key alone: paths become absolute, and secrets stay out of messages.
 *  @module */
import { resolve } from 'node:path';
import { expect, test } from 'vitest';
import { checkSource } from '../../../src/config/config-check.ts';
import { configKeys, schemaAt } from '../../../src/config/config-schema.ts';
import { fileSource, type ConfigSource } from '../../../src/config/config-source.ts';
import { asMeant } from '../../../src/config/config-typed.ts';

const sourceWith = (key: string, value: unknown): ConfigSource =>
  fileSource(JSON.stringify(key.split('.').reduceRight((inner, name) => ({ [name]: inner }), value)), 'sub/c.json');

/** By their names, so that a key fails here whose declaration lacks `format` or `writeOnly`. */
const named = (pattern: RegExp): string[] => [...configKeys.keys()].filter((key) => pattern.test(key));

test.each(named(/File$|^data$|^groups$|\.ca$|\.directory$/))('%s begins at the file', (key) => {
  expect(asMeant(sourceWith(key, 'name'), () => {})).toHaveProperty(key, resolve('sub/name'));
});

function messageOf(source: ConfigSource): string | undefined {
  try {
    return void checkSource(source);
  } catch (error) {
    return (error as Error).message;
  }
}

const secrets = named(/secret|^store\.(url|password)|^nodes\.(nats|\w+File)|^jwt\.keyFile|^webhooks\.url/i);

test.each(secrets)('no message shows what is written for %s, or for its group', (key) => {
  const [group = '', name = ''] = key.split('.');
  // Without the example's keys, the message would be about one that is missing.
  const example = schemaAt([group])?.examples?.find((each) => typeof each === 'object');
  const needed = schemaAt([group])?.dependentRequired?.[name]?.map((other) => [other, 'other.test']) ?? [];
  const inGroup = sourceWith(group, { ...Object.fromEntries(needed), ...example, [name]: ['hush'] });
  expect(messageOf(inGroup)).toMatch(new RegExp(`${key}\\S* is wrong`));
  expect(messageOf(sourceWith(group, ['hush']))).toContain(`${group} is wrong`);
});

test('a message shows any other value', () => {
  expect(messageOf(sourceWith('jwt.issuer', ['hush']))).toContain('jwt.issuer is ["hush"]');
});
