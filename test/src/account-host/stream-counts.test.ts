/** What `createStreamManagement` tells a client about its own stanzas, and how much it lets one leave unacknowledged.
 *  @module */
import { expect, test, vi } from 'vitest';
import { SimulatedClock } from 'xstate';
import { createStreamManagement } from '../../../src/account-host/stream-management.ts';

function enabled(options = {}, attributes = { resume: 'true' }) {
  const [clock, written, kept, onOverflow] = [new SimulatedClock(), [] as string[], [] as number[], vi.fn()];
  const stream = createStreamManagement({
    session: 's',
    clock,
    onOverflow,
    write: (xml) => written.push(xml.replace(' xmlns="urn:xmpp:sm:3"', '')),
    send: ({ type }) => (type === 'session.resumed' && stream.perform('deliverQueue'), true),
    keepCount: (h) => kept.push(h),
    ...options,
  });
  stream.receive('enable', attributes);
  /** What is written within so many milliseconds, and was since the last look. */
  const after = (ms = 0) => (clock.increment(ms), written.splice(0));
  return { stream, after, kept, onOverflow, enabledXml: after()[0] };
}

test('a client that never asks gets its count once, a second after its stanzas', () => {
  const { stream, after } = enabled();
  for (let line = 0; line < 3; line += 1) stream.accept()();
  expect([after(999), after(1), after(60_000)]).toEqual([[], ['<a h="3"/>'], []]);
});

test('one that asks gets no further count, nor does any without `volunteersCount`', () => {
  const [asking, silent] = [enabled(), enabled({ volunteersCount: false })];
  for (const { stream } of [asking, silent]) stream.accept()();
  asking.stream.receive('r', {});
  expect([asking.after(60_000), silent.after(60_000)]).toEqual([['<a h="1"/>'], []]);
});

test('a request behind a message that is not safe gets a low count after five seconds, and the right one later', () => {
  const { stream, after } = enabled();
  const onSafe = stream.accept();
  stream.accept()();
  for (let request = 0; request < 2; request += 1) {
    stream.receive('r', {});
    expect([after(4_999), after(1), after(30_000)]).toEqual([[], ['<a h="0"/>'], []]);
  }
  onSafe();
  expect(after(60_000)).toEqual(['<a h="2"/>', '<a h="2"/>']);
});

test('a request is answered in time although an earlier one has been', () => {
  const { stream, after } = enabled();
  const [first] = [1, 2].map(() => [stream.accept(), stream.receive('r', {})][0]);
  first?.();
  expect([after(), after(5_000)]).toEqual([['<a h="1"/>'], ['<a h="1"/>']]);
});

test('close writes the last count, and hands it on with each message that is safe later', () => {
  const { stream, after, kept } = enabled();
  stream.accept()();
  const onSafe = stream.accept();
  stream.close();
  stream.close();
  onSafe();
  expect([after(60_000), kept]).toEqual([['<a h="1"/>'], [1, 2]]);
});

test('no count is kept of a session that could not be resumed, and none written without stream management', () => {
  const { stream, kept } = enabled({}, { resume: 'false' });
  const write = vi.fn();
  for (const each of [stream, createStreamManagement({ session: 's', write, send: vi.fn(), onOverflow() {} })])
    each.close();
  expect([kept, write.mock.calls]).toEqual([[], []]);
});

test('<resumed/> waits for a message that is being saved, and nothing goes before it', () => {
  const { stream, after } = enabled();
  const onSafe = stream.accept();
  stream.receive('r', {});
  expect(stream.resume('0', () => {})).toBe(true);
  stream.write('<presence/>');
  expect(after(2_000)).toEqual([]);
  onSafe();
  expect(after()).toEqual(['<resumed previd="s" h="1"/>', '<presence/>', '<r/>']);
});

test('after five seconds <resumed/> goes without that message, which is never counted', () => {
  const { stream, after } = enabled();
  const onSafe = stream.accept();
  stream.resume('0', () => {});
  expect(after(5_000)).toEqual(['<resumed previd="s" h="0"/>']);
  onSafe();
  stream.receive('r', {});
  expect(after()).toEqual(['<a h="0"/>']);
});

test('presence is asked for after a second, so a dead line is noticed without a message', () => {
  const onSilent = vi.fn();
  const { stream, after } = enabled({ onSilent });
  stream.write('<presence/>');
  expect([after(999), after(1), after(30_000)]).toEqual([['<presence/>'], ['<r/>'], ['<r/>']]);
  after(60_000);
  expect(onSilent).toHaveBeenCalledOnce();
});

test('<enabled/> announces the resumption time, and a count that is too high has its detail', () => {
  const { stream, enabledXml } = enabled({ resumptionMs: 600_000 });
  expect(enabledXml).toBe('<enabled id="s" resume="true" max="600"/>');
  const detail = '<handled-count-too-high xmlns="urn:xmpp:sm:3" h="7" send-count="0"/>';
  expect(() => stream.receive('a', { h: '7' })).toThrow(expect.objectContaining({ name: 'RangeError', detail }));
});

/** Writes a stanza again and again to a client that answers each request with 0, or not at all.
 *  @returns at which one it is ended */
function overflowAt(xml: string, options: object, answers: boolean): number | undefined {
  const { stream, after, onOverflow } = enabled(options);
  for (let count = 1; count <= 3_000; count += 1) {
    stream.write(xml);
    if (onOverflow.mock.calls.length > 0) return count;
    if (after().includes('<r/>') && answers) stream.receive('a', { h: '0' });
  }
  return undefined;
}

const answerOf = (length: number) => '<iq type="result">'.padEnd(length - 5) + '</iq>';

test.for([
  ['answers that a client leaves out of its count', answerOf(100), {}, true, undefined],
  ['answers for a client that acknowledges nothing', answerOf(100), {}, false, 2_000],
  ['presence that a client leaves out', '<presence/>', { limit: 20 }, true, 20],
  ['large answers that a client leaves out', answerOf(2 ** 20), { limit: 10 }, true, 17],
  ['a burst within `queueLength`', '<presence/>', { queueLength: 10_000 }, false, undefined],
  ['a burst beyond four times `queueLength`', answerOf(100), { queueLength: 1_000 }, false, 41],
] as const)('the limit on %s', ([, xml, options, answers, count]) => {
  expect(overflowAt(xml, options, answers)).toBe(count);
});

test('more than `queueLength` ends a client that has acknowledged nothing for a minute', () => {
  const { stream, after, onOverflow } = enabled({ queueLength: 150 });
  for (let count = 0; count < 2; count += 1) stream.write(answerOf(100));
  after(60_001);
  stream.receive('a', { h: '1' });
  stream.write(answerOf(100));
  expect(onOverflow).not.toHaveBeenCalled();
  after(60_001);
  for (let count = 0; count < 2; count += 1) stream.write('<presence/>');
  expect(onOverflow).toHaveBeenCalledOnce();
});

test.for(['queueLength', 'resumptionMs', 'keepCount'])('a wrong `%s` is refused by its name', (name) => {
  expect(() => enabled({ [name]: -1 })).toThrow(name);
});
