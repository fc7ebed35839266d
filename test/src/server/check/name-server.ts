/** A name server on loopback with A and SRV records, which ends with the test. Spec: RFC 1035 §4.1, RFC 2782.
 *  @module */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { onTestFinished } from 'vitest';

/** By name: an IPv4 address, or the port and target of an SRV record. */
export type Zone = Readonly<Record<string, string | readonly [port: number, target: string]>>;

const shorts = (...values: number[]) => Buffer.from(values.flatMap((value) => [value >> 8, value & 0xff]));
const encoded = (name: string) =>
  Buffer.concat(
    [...name.split('.').filter(Boolean), ''].map((label) => Buffer.from([label.length, ...Buffer.from(label)])),
  );

/** @param zone without it, every question fails with SERVFAIL
 *  @returns its address, for `--resolver` */
export async function nameServer(zone?: Zone): Promise<string> {
  const socket = createSocket('udp4').on('message', (query, from) => {
    const labels = [];
    let at = 12;
    for (let length; (length = query.readUInt8(at)) > 0; at += length + 1)
      labels.push(query.toString('latin1', at + 1, at + 1 + length));
    const type = query.readUInt16BE(at + 1);
    const record = zone?.[labels.join('.').toLowerCase()];
    const data =
      typeof record === 'string'
        ? type === 1 && Buffer.from(record.split('.').map(Number))
        : type === 33 && record && Buffer.concat([shorts(0, 0, record[0]), encoded(record[1])]);
    const code = zone === undefined ? 2 : record === undefined ? 3 : 0;
    const header = shorts(query.readUInt16BE(0), 0x8180 | code, 1, data ? 1 : 0, 0, 0);
    const answer = data ? [shorts(0xc00c, type, 1, 0, 0, data.length), data] : [];
    socket.send(Buffer.concat([header, query.subarray(12, at + 5), ...answer]), from.port, from.address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void socket.close());
  return `127.0.0.1:${socket.address().port}`;
}
