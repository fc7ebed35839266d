/** The parser of the PROXY protocol's headers, by example and with random input. @module */
import { isIP, SocketAddress } from 'node:net';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { maxHeaderBytes, parseProxyHeader } from '../../../../src/runtime/listeners/proxy-header.ts';
import { binary, binaryFrom, line } from './proxy-headers.ts';

const hex = (text: string) => Buffer.from(text, 'hex');
const ones = Array(8).fill('ffff').join(':');
const padding = (bytes: number) => [4, (bytes - 3) >> 8, (bytes - 3) & 0xff, ...Buffer.alloc(bytes - 3)];

test.each([
  ['version 1, IPv4', line('192.0.2.1'), '192.0.2.1'],
  ['version 1, IPv6 in another spelling', line('2001:DB8:0:0:0:0:0:0001'), '2001:db8::1'],
  ['version 1, IPv4 on an IPv6 socket', line('::ffff:c000:201'), '192.0.2.1'],
  ['version 1, UNKNOWN', Buffer.from('PROXY UNKNOWN\r\n'), undefined],
  ['version 1, the longest line', Buffer.from(`PROXY UNKNOWN ${ones} ${ones} 65535 65535\r\n`), undefined],
  ['version 2, IPv4', binaryFrom([192, 0, 2, 1]), '192.0.2.1'],
  ['version 2, IPv6', binaryFrom(hex('20010db8000000000000000000000001')), '2001:db8::1'],
  ['version 2, IPv4 on an IPv6 socket', binaryFrom(hex('00000000000000000000ffffc0000201')), '192.0.2.1'],
  ['version 2, TLVs up to the limit', binaryFrom([192, 0, 2, 1], padding(maxHeaderBytes - 28)), '192.0.2.1'],
  ['version 2, LOCAL', binary(0x20, 0), undefined],
  ['version 2, LOCAL with addresses', binary(0x20, 0x11, Buffer.alloc(12, 1)), undefined],
  ['version 2, no family', binary(0x21, 0), undefined],
  ['version 2, a Unix socket', binary(0x21, 0x31, Buffer.alloc(216)), undefined],
])('%s is read, and not before its last byte', (_, header, address) => {
  const complete = { status: 'complete', length: header.length, address };
  expect(parseProxyHeader(header)).toEqual(complete);
  expect(parseProxyHeader(Buffer.concat([header, line('198.51.100.1')]))).toEqual(complete);
  const early = Array.from(header.keys(), (length) => parseProxyHeader(header.subarray(0, length)).status);
  expect(new Set(early)).toEqual(new Set(['incomplete']));
});

test.each([
  ['<', 'no header'],
  ['POST', 'no header'],
  ['\x16\x03', 'no header'],
  ['proxy ', 'no header'],
  ['PROXY UDP4 192.0.2.1 10.0.0.1 1 2\r\n', 'protocol'],
  ['PROXY TCP0 a b 1 2\r\n', 'protocol'],
  ['PROXY TCP4 ::1 ::1 1 2\r\n', 'address'],
  ['PROXY TCP4 192.0.2.01 10.0.0.1 1 2\r\n', 'address'],
  ['PROXY TCP4 192.0.2.1  10.0.0.1 1 2\r\n', 'address'],
  ['PROXY TCP6 fe80::1%eth0 ::1 1 2\r\n', 'address'],
  ['PROXY TCP4 192.0.2.1 10.0.0.1 1\r\n', 'port'],
  ['PROXY TCP4 192.0.2.1 10.0.0.1 01 2\r\n', 'port'],
  ['PROXY TCP4 192.0.2.1 10.0.0.1 1 65536\r\n', 'port'],
  ['PROXY TCP4 192.0.2.1 10.0.0.1 1 2\nGET /\r\n', 'port'],
  [`PROXY UNKNOWN ${'x'.repeat(92)}\r\n`, 'over 107 bytes'],
  [binary(0x11, 0x11, Buffer.alloc(12)), 'version or command'],
  [binary(0x22, 0x11, Buffer.alloc(12)), 'version or command'],
  [binary(0x21, 0x41), 'protocol'],
  [binary(0x21, 0x13), 'protocol'],
  [binary(0x21, 0x11, Buffer.alloc(11)), 'cut short'],
  [binary(0x21, 0x21, Buffer.alloc(35)), 'cut short'],
  [binary(0x21, 0x11, Buffer.alloc(maxHeaderBytes - 15)).subarray(0, 16), 'over 4096 bytes'],
])('malformed header %# is refused', (bytes, reason) => {
  const header = typeof bytes === 'string' ? Buffer.from(bytes) : bytes;
  expect(parseProxyHeader(header)).toEqual({ status: 'invalid', reason: expect.stringContaining(reason) });
});

const bytesOf = (length: number) => fc.uint8Array({ minLength: length, maxLength: length });

test('both versions give an IPv6 client the same address', async () => {
  const sparse = fc.array(fc.oneof(fc.constant(0), fc.constant(0xffff), fc.nat(0xffff)), {
    minLength: 8,
    maxLength: 8,
  });
  const property = fc.property(sparse, (numbers) => {
    const groups = numbers.map((number) => number.toString(16).padStart(4, '0'));
    const reported = new SocketAddress({ address: groups.join(':'), family: 'ipv6' }).address;
    for (const header of [line(groups.join(':')), line(reported), binaryFrom(hex(groups.join('')))])
      expect(parseProxyHeader(header)).toMatchObject({ address: reported.replace(/^::ffff:(?=\d+\.)/, '') });
  });
  await fc.assert(property, { seed: 48, numRuns: 300 });
});

test('a damaged header never throws, gives only IP addresses, and means the same wherever it is split', async () => {
  const header = fc.oneof(
    fc.oneof(fc.ipV4(), fc.ipV6()).map(line),
    fc.tuple(fc.oneof(bytesOf(4), bytesOf(16)), fc.uint8Array()).map(([source, tlvs]) => binaryFrom(source, tlvs)),
  );
  const byte = fc.oneof(fc.nat(255), fc.constantFrom(...Buffer.from(' \r\n:.0f%')));
  const edits = fc.array(fc.tuple(fc.nat(60), fc.nat(2), fc.array(byte, { maxLength: 2 })), { maxLength: 3 });
  const seen = new Set<string>();
  const property = fc.property(header, edits, fc.uint8Array(), fc.nat(120), (valid, changes, payload, split) => {
    const edited = changes.reduce((all, [at, count, added]) => all.toSpliced(at, count, ...added), [...valid]);
    const bytes = Buffer.from([...edited, ...payload]);
    const [part, whole] = [parseProxyHeader(bytes.subarray(0, split)), parseProxyHeader(bytes)];
    seen.add(whole.status);
    if (part.status !== 'incomplete') expect(whole).toEqual(part);
    if (whole.status !== 'complete') return changes.length > 0;
    return whole.length <= bytes.length && (whole.address === undefined || isIP(whole.address) !== 0);
  });
  await fc.assert(property, { seed: 48, numRuns: 3_000 });
  expect(seen).toEqual(new Set(['complete', 'incomplete', 'invalid']));
});
