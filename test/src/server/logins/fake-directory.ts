/** A directory on loopback that answers as a test says: in part, slowly, or as Active Directory does. @module */
import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { Attribute, BerReader, BerWriter, PagedResultsControl, PresenceFilter, SearchRequest } from 'ldapts';
import { onTestFinished } from 'vitest';

export type FakeEntry = readonly [dn: string, attributes: Readonly<Record<string, readonly (string | Buffer)[]>>];

/** The answer to one search request. */
export interface Page {
  readonly entries?: readonly FakeEntry[];
  readonly referrals?: readonly string[];
  /** The result code; success unless given. */
  readonly code?: number;
  /** Without it the answer has no control; an empty one is that of the last page. */
  readonly cookie?: string;
  /** What happens after the entries, in place of a result. */
  readonly end?: 'cut' | 'silence';
}

export interface Asked {
  readonly base: string;
  readonly filter: string;
  readonly attributes: readonly string[];
  /** Empty for the first page; undefined for a search without pages, such as that of a login. */
  readonly cookie: string | undefined;
}

export interface Behaviour {
  search(asked: Asked): Page;
  /** The message with which a bind is refused; it succeeds unless given. */
  bind?(dn: string): string | undefined;
}

const tags = { bind: 0x60, bound: 0x61, search: 0x63, entry: 0x64, done: 0x65, reference: 0x73, controls: 0xa0 };
const invalidCredentials = 49;

/** Starts the directory, until the test ends.
 *  @returns its URL */
export async function fakeDirectory(behaviour: Behaviour): Promise<string> {
  const server = createServer((socket) => {
    let bytes = Buffer.alloc(0);
    onTestFinished(() => void socket.destroy());
    socket.setNoDelay().on('error', () => {});
    socket.on('data', (more: Buffer) => {
      bytes = Buffer.concat([bytes, more]);
      const reader = new BerReader(bytes);
      // The client waits for each answer, so a chunk never has two requests.
      if (reader.readSequence() === null || reader.remain < reader.length) return;
      bytes = Buffer.alloc(0);
      answer(socket, reader, behaviour);
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `ldap://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function answer(socket: Socket, reader: BerReader, behaviour: Behaviour): void {
  const messageId = reader.readInt()!;
  const send = (tag: number, content: (writer: BerWriter) => void, cookie?: string) => {
    const writer = new BerWriter();
    writer.startSequence();
    writer.writeInt(messageId);
    within(writer, tag, () => content(writer));
    if (cookie !== undefined) {
      const control = new PagedResultsControl({ value: { size: 0, cookie: Buffer.from(cookie) } });
      within(writer, tags.controls, () => control.write(writer));
    }
    writer.endSequence();
    socket.write(writer.buffer);
  };
  const operation = reader.readSequence();
  if (operation === tags.bind) {
    reader.readInt();
    const refusal = behaviour.bind?.(reader.readString()!);
    return send(tags.bound, result(refusal === undefined ? 0 : invalidCredentials, refusal));
  }
  if (operation !== tags.search) return;
  const request = new SearchRequest({ messageId, filter: new PresenceFilter() });
  request.parse(reader, []);
  const cookie = request.controls?.find((each) => each instanceof PagedResultsControl)?.value?.cookie?.toString();
  const page = behaviour.search({
    base: request.baseDN,
    filter: String(request.filter),
    attributes: request.attributes,
    cookie,
  });
  for (const [dn, attributes] of page.entries ?? [])
    send(tags.entry, (writer) => {
      writer.writeString(dn);
      within(writer, 0x30, () => {
        for (const [type, values] of Object.entries(attributes))
          new Attribute({ type, values: values.map((value) => Buffer.from(value)) }).write(writer);
      });
    });
  for (const uri of page.referrals ?? []) send(tags.reference, (writer) => writer.writeString(uri));
  if (page.end === 'cut') socket.end();
  else if (page.end === undefined) send(tags.done, result(page.code ?? 0), page.cookie);
}

function within(writer: BerWriter, tag: number, content: () => void): void {
  writer.startSequence(tag);
  content();
  writer.endSequence();
}

const result =
  (code: number, message = '') =>
  (writer: BerWriter) => {
    writer.writeEnumeration(code);
    writer.writeString('');
    writer.writeString(message);
  };
