/** A link to another domain of the same process: its attempts, and its mark for repetitions (DESIGN D27). @module */
import { afterEach, beforeEach, expect, test } from 'vitest';
import { defaultFederation } from '../../../../../src/core/config/config.ts';
import type { Channel, StreamId } from '../../../../../src/core/input.ts';
import { heard } from '../../../../support/world/heard.ts';
import { InProcess } from '../../../../support/world/in-process.ts';

const pipe: Channel = {
  ...{ secure: true, startTls: false, tlsRequired: false, mechanisms: [], channelBindings: [] },
  certified: ['club.test'],
  isSibling: true,
};
const header =
  '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams" '
  + 'from="club.test" to="verona.test" id="theirs" version="1.0">';
const sasl = 'xmlns="urn:ietf:params:xml:ns:xmpp-sasl"';

let verona: InProcess;
let asked: StreamId[];

beforeEach(async () => {
  const federation = { ...defaultFederation, siblings: { 'club.test': 'club.test' } };
  const config = {
    domain: 'verona.test',
    secret: 'verona'.padEnd(32, '.'),
    federation,
    archive: {},
    pageLength: 1_000,
  };
  verona = new InProcess({ config });
  asked = [];
  verona.onConnect = ({ stream }) => void asked.push(stream);
  await verona.account('juliet');
});

afterEach(() => verona.dispose());

/** The sibling's end of the latest connection, and what it has read. */
function accept(): { readonly stream: StreamId; readonly read: string[] } {
  const read: string[] = [];
  const end = { write: (text: string) => void read.push(text), startTls: () => {}, disconnect: () => {} };
  return { stream: verona.join(end, pipe, 'server', asked.at(-1)), read };
}

function establish(): ReturnType<typeof accept> {
  const link = accept();
  const mechanisms = `<mechanisms ${sasl}><mechanism>EXTERNAL</mechanism></mechanisms>`;
  verona.hear(link.stream, `${header}<stream:features>${mechanisms}</stream:features>`);
  verona.hear(link.stream, `<success ${sasl}/>`);
  verona.hear(link.stream, `${header}<stream:features><sm xmlns="urn:xmpp:sm:3"/></stream:features>`);
  verona.hear(link.stream, '<enabled xmlns="urn:xmpp:sm:3"/>');
  return link;
}

async function write(attributes = '') {
  const juliet = await verona.connect('juliet', 'balcony');
  juliet.send(`<message to="ann@club.test" type="chat" id="1" ${attributes}><body>hark</body></message>`);
  await verona.settle();
  return juliet;
}

/** @returns false if the link makes no further attempt */
function endPause(): boolean {
  const timer = [...verona.timers.keys()].find((name) => name.endsWith(' again'));
  if (timer !== undefined) verona.fire(timer);
  return timer !== undefined;
}

test('a message waits through a connection that is lost before it is up, and the link pauses', async () => {
  await write();
  verona.lose(accept().stream);
  expect(asked).toHaveLength(1);
  endPause();
  expect(establish().read.join('')).toContain('hark');
});

test('it is returned when the pauses add up to the time that stanzas may wait for a link', async () => {
  const juliet = await write();
  do verona.lose(accept().stream);
  while (endPause());
  expect(asked).toHaveLength(1 + 30_000 / 200);
  expect(String(await juliet.next())).toContain('remote-server-timeout');
});

test('it is returned at once when the sibling refuses the stream', async () => {
  const juliet = await write();
  const error = '<stream:error><policy-violation xmlns="urn:ietf:params:xml:ns:xmpp-streams"/></stream:error>';
  verona.hear(accept().stream, header + error);
  expect(String(await juliet.next())).toContain('remote-server-timeout');
});

test('only the server marks a message as sent before, and does so when a stream has lost it', async () => {
  await write('first-sent="1"');
  const first = establish();
  expect(first.read.join('')).toContain('hark');
  expect(first.read.join('')).not.toContain('first-sent');
  verona.lose(first.stream);
  expect(establish().read.join('')).toMatch(/first-sent="(?!1")\d+"/);
});

test('a message is sent again after five lost streams, and returned after the sixth', async () => {
  const juliet = await write();
  for (let losses = 0; losses < 6; losses += 1) {
    expect(await heard(juliet)).toEqual([]);
    const link = establish();
    expect(link.read.join('')).toContain('hark');
    verona.lose(link.stream);
  }
  expect(String(await juliet.next())).toContain('remote-server-timeout');
});

test('a repetition is recognized many pages back in the archive', async () => {
  const ids = Array.from({ length: 40 }, (_, index) => `m${index}`);
  const from = 'from="ann@club.test/desk" to="juliet@verona.test" type="chat"';
  for (const mark of ['', `first-sent="${verona.now}"`]) {
    const { stream } = accept();
    verona.hear(stream, `${header}<auth ${sasl} mechanism="EXTERNAL">=</auth>`);
    verona.hear(stream, header);
    for (const id of ids)
      verona.hear(stream, `<message ${from} id="${id}" ${mark}><body>${'x'.repeat(999)}</body></message>`);
    await verona.settle();
  }
  const juliet = await verona.connect('juliet', 'balcony');
  juliet.send('<presence/>');
  await verona.settle();
  expect(await heard(juliet)).toEqual(ids);
});
