/** A client's side of the framings: an XML document over TCP, one element to a WebSocket message, and records for
 *  the half of it that speaks BOSH (bosh.ts). Spec: RFC 6120 §4, RFC 7395 §3, RFC 6455 §5.2. @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { StreamReader } from '../../../src/core/xml/reader.ts';
import type { ReaderEvent } from '../../../src/core/xml/reader.ts';

const limits = { maxStanzaBytes: 1 << 26, maxDepth: 256, maxAttributes: 256 };

/** What the server has said; `reply` is a WebSocket control frame that the client owes, `isLast` for a close frame. */
export type Decoded = ReaderEvent | { readonly type: 'reply'; readonly bytes: Buffer; readonly isLast: boolean };

export interface Framing {
  /** Opens a stream, and expects a new header. */
  open(attributes: string, xmlns: string): Buffer;
  element(xml: string): Buffer;
  readonly close: Buffer;
  /** What keeps the line open and means nothing, and what the framing forbids. */
  readonly keepalive: Buffer;
  readonly garbage: Buffer;
  decode(bytes: Buffer): Decoded[];
}

const isRestart = (event: ReaderEvent): boolean =>
  event.type === 'element' && (event.element.is('proceed', NS.tls) || event.element.is('success', NS.sasl));

export function tcpFraming(): Framing {
  const reader = new StreamReader(limits);
  /** STARTTLS and SASL, which both restart the stream (RFC 6120 §4.3.3). */
  let negotiation: 'none' | 'begun' | 'succeeded' = 'none';
  /** A server that ends the stream right after `<proceed/>` or `<success/>` sends its next header unasked (RFC 6120
   *  §4.9.1.2). It can be in the same packet, since the simulated TLS handshake takes no bytes. */
  function decode(bytes: Buffer): Decoded[] {
    const end = negotiation === 'begun' ? bytes.indexOf('>') + 1 : 0;
    if (end === 0) return reader.push(bytes);
    const events = reader.push(bytes.subarray(0, end));
    if (events.some(isRestart)) {
      negotiation = 'succeeded';
      reader.restart();
    }
    return [...events, ...decode(bytes.subarray(end))];
  }
  return {
    open(attributes, xmlns) {
      if (negotiation === 'succeeded') negotiation = 'none';
      else reader.restart();
      return Buffer.from(`<stream:stream ${attributes} xmlns='${xmlns}' xmlns:stream='${NS.streams}'>`);
    },
    element(xml) {
      if (/^<(auth|starttls) /.test(xml)) negotiation = 'begun';
      return Buffer.from(xml);
    },
    close: Buffer.from('</stream:stream>'),
    keepalive: Buffer.from(' '),
    garbage: Buffer.from([0xff]),
    decode,
  };
}

const opcodes = { text: 1, binary: 2, close: 8, ping: 9, pong: 10 };

/** A client's frame, masked with a key of zeros. */
function frameOf(opcode: number, payload: Buffer): Buffer {
  const { length } = payload;
  const size = length < 126 ? [0x80 | length] : [0x80 | 126, length >> 8, length & 0xff];
  return Buffer.concat([Buffer.from([0x80 | opcode, ...size, 0, 0, 0, 0]), payload]);
}

/** The first frame of the server, if it is complete. */
function firstFrame(bytes: Buffer): { opcode: number; payload: Buffer; length: number } | undefined {
  const [first = 0, size] = bytes;
  const start = size === 127 ? 10 : size === 126 ? 4 : 2;
  if (size === undefined || bytes.length < start) return undefined;
  const length = start + (size < 126 ? size : size === 126 ? bytes.readUInt16BE(2) : bytes.readUInt32BE(6));
  return bytes.length < length ? undefined : { opcode: first & 0xf, payload: bytes.subarray(start, length), length };
}

export function webSocketFraming(): Framing {
  const reader = new StreamReader(limits);
  reader.push(Buffer.from(`<stream:stream xmlns='${NS.client}' xmlns:stream='${NS.streams}'>`));
  let rest: Buffer = Buffer.alloc(0);
  let isUpgraded = false;
  const text = (xml: string): Buffer => frameOf(opcodes.text, Buffer.from(xml));
  const meaningOf = (event: ReaderEvent): Decoded[] => {
    if (event.type !== 'element' || event.element.attrs.xmlns !== NS.framing) return [event];
    return event.element.name === 'close' ? [{ type: 'end' }] : [];
  };
  const eventsOf = (opcode: number, payload: Buffer): Decoded[] => {
    if (opcode === opcodes.text) return reader.push(payload).flatMap(meaningOf);
    if (opcode === opcodes.pong) return [];
    const isLast = opcode === opcodes.close;
    return [{ type: 'reply', bytes: frameOf(isLast ? opcodes.close : opcodes.pong, payload), isLast }];
  };
  return {
    open: (attributes) => text(`<open xmlns='${NS.framing}' ${attributes}/>`),
    element: text,
    close: text(`<close xmlns='${NS.framing}'/>`),
    keepalive: frameOf(opcodes.ping, Buffer.alloc(0)),
    garbage: frameOf(opcodes.binary, Buffer.from('x')),
    decode(bytes) {
      rest = rest.length === 0 ? bytes : Buffer.concat([rest, bytes]);
      if (!isUpgraded) {
        const end = rest.indexOf('\r\n\r\n');
        if (end < 0) return [];
        [rest, isUpgraded] = [rest.subarray(end + 4), true];
      }
      const events: Decoded[] = [];
      for (let frame = firstFrame(rest); frame !== undefined; frame = firstFrame(rest)) {
        rest = rest.subarray(frame.length);
        events.push(...eventsOf(frame.opcode, frame.payload));
      }
      return events;
    },
  };
}

/** What stands for the tags of a stream among the records. Each record ends with a zero byte. */
export const boshRecords = { open: 'open', close: 'close' };

export function boshFraming(): Framing {
  const reader = new StreamReader(limits);
  reader.push(Buffer.from(`<stream:stream xmlns='${NS.client}' xmlns:stream='${NS.streams}'>`));
  const record = (text: string): Buffer => Buffer.from(`${text}\0`);
  return {
    open: (attributes) => record(`${boshRecords.open} ${attributes.replace(' version=', ' xmpp:version=')}`),
    element: record,
    close: record(boshRecords.close),
    keepalive: Buffer.alloc(0),
    garbage: Buffer.from([0xff, 0]),
    decode: (bytes) => reader.push(bytes),
  };
}
