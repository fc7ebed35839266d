/** What the reader keeps of another server's stanza that breaks a limit, however its bytes are cut. @module */
import { expect, test } from 'vitest';
import { StreamReader } from '../../../../src/core/xml/reader.ts';

const header = '<stream:stream xmlns="jabber:server" xmlns:stream="http://etherx.jabber.org/streams">';
const limits = { maxStanzaBytes: 100, maxDepth: 3, maxAttributes: 3, truncates: true };
const marked = (children: string): string => `<message id="1" waystate-truncated="true">${children}</message>`;

function read(xml: string, size: number): string[] {
  const [reader, bytes] = [new StreamReader(limits), Buffer.from(`${header}${xml}<presence/>`)];
  const events = [...bytes.keys()].flatMap((at) => (at % size === 0 ? reader.push(bytes.subarray(at, at + size)) : []));
  return events.slice(1).map((event) => (event.type === 'element' ? String(event.element) : event.type));
}

test.each([
  ['a long text', `<a/><b><c>${'é'.repeat(50)}</c><c/></b><d/>`, marked('<a/><d/>')],
  ['a long section', `<b><![CDATA[${'<'.repeat(100)}]]></b><d/>`, marked('<d/>')],
  ['a long text of the stanza itself', `<a/>${'x'.repeat(100)}<d/>`, marked('<a/><d/>')],
  ['a deep child', '<a/><b><c><e><f/></e>text</c></b><d/>', marked('<a/><d/>')],
  ['an undeclared prefix', '<a/><p:b/><d/>', marked('<a/><d/>')],
  ['all after the fourth fault', `<a/>${'<p:b/>'.repeat(4)}<d><e/></d>`, marked('<a/>')],
  ['nothing for references', `<a>${'&apos;'.repeat(60)}</a>`, `<message id="1"><a>${"'".repeat(60)}</a></message>`],
])('it leaves out %s', (_, children, expected) => {
  for (const size of [1, 7, 10_000])
    expect(read(`<message id="1">${children}</message>`, size)).toEqual([expected, '<presence/>']);
});

test.each([
  ['eight times the limit', `<message><a>${'x'.repeat(800)}</a></message>`],
  ['a wrong end tag', '<message><a></b></message>'],
  ['a fault in an element that is no stanza', '<p:other/>'],
])('the stream ends at %s', (_, xml) => {
  for (const size of [1, 10_000]) expect(read(xml, size)).toEqual(['error']);
});
