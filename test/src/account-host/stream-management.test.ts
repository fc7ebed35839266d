/** The options of `createStreamManagement`. Not here: what clients read (test/system/examples). @module */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createStreamManagement } from '../../../src/account-host/stream-management.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function enabled(options = {}) {
  const written: string[] = [];
  const write = (xml: string) => written.push(xml);
  const stream = createStreamManagement({ session: 's', write, send: () => true, onOverflow() {}, ...options });
  stream.receive('enable', {});
  return { stream, written };
}

test.for([
  ['<iq id="a" type="result"/>', true],
  [`<iq id=" type='result'" type="get"/>`, false],
  ['<iq type="set"><x type="result"/></iq>', false],
] as const)('without a clock no timer starts, and a count that lacks %s is padded: %s', ([iq, isPadded]) => {
  const { stream, written } = enabled();
  stream.write(iq);
  stream.write('<message/>', 1);
  stream.perform('requestAck');
  stream.receive('a', { h: '1' });
  expect([written.join().includes('waystate-padding'), vi.getTimerCount()]).toEqual([isPadded, 0]);
});

test('without a clock, a request that the store holds up is answered when the client asks again', () => {
  const { stream, written } = enabled();
  stream.accept();
  const counts = [0, 4_000, 1_000].map((ms) => {
    vi.advanceTimersByTime(ms);
    stream.receive('r', {});
    return written.filter((xml) => xml.endsWith('h="0"/>')).length;
  });
  expect([counts, vi.getTimerCount()]).toEqual([[0, 0, 1], 0]);
});

test('close ends all timers, and none starts later', () => {
  const { stream } = enabled({ onSilent() {} });
  stream.write('<message/>', 1);
  stream.perform('requestAck');
  stream.receive('a', { h: '0' });
  expect(vi.getTimerCount()).toBe(2);
  stream.close();
  stream.receive('r', {});
  expect(vi.getTimerCount()).toBe(0);
});

test('a client that miscounts gets its padding also if it was far behind, and has answered a ping since', () => {
  const { stream, written } = enabled({ onSilent() {} });
  for (let count = 0; count < 2; count += 1) stream.write('<iq id="a" type="result"/>');
  for (let count = 1; count <= 100; count += 1) stream.write('<message/>', count);
  stream.perform('requestAck');
  stream.receive('a', { h: '10' });
  vi.advanceTimersByTime(3_000);
  const [, id = ''] = /id="([^"]+)"><ping/.exec(written.join()) ?? [];
  expect([id === '', written.join().includes('waystate-padding')]).toEqual([false, false]);
  // It counts the messages and the ping, and so lacks the last message.
  stream.receiveAnswer(id);
  stream.receive('a', { h: '101' });
  vi.advanceTimersByTime(3_000);
  expect(written.join()).toContain('waystate-padding');
});

test('an empty message gets its stamp, and the domain stays text', () => {
  const { stream, written } = enabled({ domain: '"' });
  stream.write('<message/>', 1, 0);
  const delay = '<delay xmlns="urn:xmpp:delay" from="&#34;" stamp="1970-01-01T00:00:00.000Z"/>';
  expect(written.at(-1)).toBe(`<message>${delay}</message>`);
  expect(() => stream.write('<message/>', 2, NaN)).toThrow('acceptedAt');
});

test.for(['clock', 'onSilent', 'silenceMs'])('a wrong `%s` is refused by its name', (name) => {
  expect(() => enabled({ [name]: 0 })).toThrow(name);
});
