/** Headers of the PROXY protocol, as a proxy writes them. @module */

/** Version 1. */
export const line = (source: string): Buffer =>
  Buffer.from(
    source.includes(':') ? `PROXY TCP6 ${source} ::1 4711 5222\r\n` : `PROXY TCP4 ${source} 10.0.0.1 4711 5222\r\n`,
  );

/** Version 2.
 *  @param command the 13th byte, with the version
 *  @param family the 14th byte, with the transport */
export function binary(command: number, family: number, rest: Iterable<number> = []): Buffer {
  const body = [...rest];
  const signature = Buffer.from('0d0a0d0a000d0a515549540a', 'hex');
  return Buffer.from([...signature, command, family, body.length >> 8, body.length & 0xff, ...body]);
}

/** Version 2 for a TCP client with an address of 4 or 16 bytes. */
export function binaryFrom(source: Iterable<number>, tlvs: Iterable<number> = []): Buffer {
  const address = [...source];
  const rest = [...address, ...address.map(() => 1), 0x12, 0x67, 0x14, 0x66, ...tlvs];
  return binary(0x21, address.length === 4 ? 0x11 : 0x21, rest);
}
