/** As much of a TURN client as asks for a relay: RFC 8489 §5, §9.2, RFC 8656 §7. @module */
import { createHash, createHmac, randomBytes } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { loopback } from './loopback.ts';

/** Where the server is. */
export const host = loopback.spare;

const cookie = 0x2112a442;
const [binding, allocate] = [0x0001, 0x0003];
const [username, integrity, errorCode, realm, nonce, relayedAddress, requestedTransport] = [
  0x0006, 0x0008, 0x0009, 0x0014, 0x0015, 0x0016, 0x0019,
];

type Attributes = ReadonlyMap<number, Buffer>;

/** Each attribute is filled up to four bytes. */
const written = ([type, value]: readonly [number, Buffer]): Buffer => {
  const head = Buffer.alloc(4);
  head.writeUInt16BE(type);
  head.writeUInt16BE(value.length, 2);
  return Buffer.concat([head, value, Buffer.alloc((4 - (value.length % 4)) % 4)]);
};

/** @param key signs it, where there is one; the length counts the signature */
function message(type: number, attributes: Attributes, key?: Buffer): Buffer {
  const body = Buffer.concat([...attributes].map(written));
  const head = Buffer.alloc(20);
  head.writeUInt16BE(type);
  head.writeUInt16BE(body.length + (key === undefined ? 0 : 24), 2);
  head.writeUInt32BE(cookie, 4);
  randomBytes(12).copy(head, 8);
  const whole = Buffer.concat([head, body]);
  return key === undefined
    ? whole
    : Buffer.concat([whole, written([integrity, createHmac('sha1', key).update(whole).digest()])]);
}

function attributesOf(answer: Buffer): Attributes {
  const found = new Map<number, Buffer>();
  for (let at = 20; at + 4 <= answer.length;) {
    const length = answer.readUInt16BE(at + 2);
    found.set(answer.readUInt16BE(at), answer.subarray(at + 4, at + 4 + length));
    at += 4 + length + ((4 - (length % 4)) % 4);
  }
  return found;
}

/** Asks until there is an answer: UDP promises none, and the server may not have begun. */
function exchange(port: number, ...steps: readonly ((before: Attributes) => Buffer)[]): Promise<Attributes> {
  const socket = createSocket('udp4');
  const ask = (request: Buffer): Promise<Attributes> =>
    new Promise((resolve) => {
      const send = (): void => socket.send(request, port, host);
      const again = setInterval(send, 200);
      const hear = (answer: Buffer): void => {
        if (!answer.subarray(8, 20).equals(request.subarray(8, 20))) return; // of an earlier request
        clearInterval(again);
        socket.off('message', hear);
        resolve(attributesOf(answer));
      };
      socket.on('message', hear);
      socket.on('error', () => {});
      send();
    });
  return steps
    .reduce<Promise<Attributes>>(async (before, step) => ask(step(await before)), Promise.resolve(new Map()))
    .finally(() => socket.close());
}

/** Waits until a STUN server on loopback answers. */
export const isThere = async (port: number): Promise<void> =>
  void (await exchange(port, () => message(binding, new Map())));

/** Asks a TURN server on loopback for a relay.
 *  @returns `relay`, or the code of the error */
export async function relayFrom(port: number, user: string, password: string): Promise<string> {
  const transport: readonly [number, Buffer] = [requestedTransport, Buffer.from([17, 0, 0, 0])];
  const answer = await exchange(
    port,
    () => message(allocate, new Map([transport])),
    (challenge) => {
      const asked = challenge.get(realm) ?? Buffer.alloc(0);
      const key = createHash('md5').update(`${user}:${asked.toString()}:${password}`).digest();
      return message(
        allocate,
        new Map([
          transport,
          [username, Buffer.from(user)],
          [realm, asked],
          [nonce, challenge.get(nonce) ?? Buffer.alloc(0)],
        ]),
        key,
      );
    },
  );
  const error = answer.get(errorCode);
  return error === undefined
    ? answer.has(relayedAddress)
      ? 'relay'
      : 'nothing'
    : String((error[2] ?? 0) * 100 + (error[3] ?? 0));
}
