/** The bytes that a configured filter sends to the directory. Spec: RFC 4515 §3, §4. @module */
import { BerWriter } from 'ldapts';
import { expect, test } from 'vitest';
import { parseFilter } from '../../../src/runtime/ldap/filter.ts';

function sent(text: string): Buffer {
  const writer = new BerWriter();
  parseFilter(text).write(writer);
  return writer.buffer;
}

/** A value as BER writes it after its tag. */
const withLength = (bytes: Buffer): string => Buffer.of(bytes.length, ...bytes).toString('hex');

const values = [
  ['B\\c3\\bcro', 'Büro'],
  ['Büro', 'Büro'],
  ['Lu\\C4\\8Di\\C4\\87 é', 'Lučić é'],
  ['\\f0\\9f\\8c\\b9🌹', '🌹🌹'],
  ['\\ef\\bb\\bfÃ¼', '\ufeffÃ¼'],
  ['\\28\\2a\\29\\00\\5cc3\\5cbc', '(*)\0\\c3\\bc'],
] as const;

test.each([
  '(ou=#)',
  '(!(ou=#))',
  '(&(cn=*)(|(ou=a)(!(ou=#))))',
  '(ou=#*)',
  '(ou=*#*)',
  '(ou=*#)',
  '(ou>=#)',
  '(ou<=#)',
  '(ou~=#)',
  '(ou:dn:caseExactMatch:=#)',
])('%s has its value in UTF-8', (form) => {
  for (const [written, meant] of values)
    expect(sent(form.replace('#', written)).toString('hex'), written).toContain(withLength(Buffer.from(meant)));
});

test('a binary value is sent as it is in an equality', () => {
  expect(sent('(!(objectGUID=\\ff\\00A\\c3))').toString('hex')).toMatch(/04ff0041c3$/);
  expect(sent('(objectGUID=\\ffA\\c3)').toString('hex')).toContain('03ff41c3');
});

test.each(['(ou=B\\fcro*)', '(!(ou>=B\\fcro))'])('%s is refused, since its escape is no UTF-8', (filter) => {
  expect(() => parseFilter(filter)).toThrow('Write the letter itself');
});

test.each(['2.5.4.11', 'ou;lang-de', '2.5.4.11;binary;x-a', 'my_2e_name'])(
  'the attribute %s is sent as it is written, and so is a value that looks like it (RFC 4512 §2.5)',
  (attribute) => {
    const count = (form: string) =>
      sent(form.replaceAll('#', attribute))
        .toString('hex')
        .split(withLength(Buffer.from(attribute))).length - 1;
    const forms = ['#=#', '(#=#*)', '(!(#>=#))', '(#<=#)', '(#~=#)', '(#:dn:2.5.13.5:=#)', '(&(#=*)(|(#=*)))'];
    expect(forms.map(count)).toEqual(forms.map(() => 2));
  },
);

test.each(['(2.5.=a)', '(ou;=a)', '(o.u=a)', '(ou;lang-de)'])('%s is refused', (filter) => {
  expect(() => parseFilter(filter)).toThrow(filter.slice(1, -1));
});
