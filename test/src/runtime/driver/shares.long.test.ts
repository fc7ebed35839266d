/** Who works when much has come in at once. Spec: RFC 6120 §13.12. @module */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { Element } from 'ltx';
import { expect, test } from 'vitest';
import { Intake } from '../../../../src/runtime/connection/intake.ts';
import type { Taker } from '../../../../src/runtime/connection/intake.ts';
import { Shares } from '../../../../src/runtime/driver/shares.ts';
import type { Loop, Sharer } from '../../../../src/runtime/driver/shares.ts';

const loopAt = (now: () => number): Loop => ({ now, afterReading: (run) => void setImmediate(run) });
const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

test('shares: a little is done at once, and who has much works in turn with others', async () => {
  let now = 0;
  const did: string[] = [];
  const shares = new Shares(loopAt(() => now));
  /** Each piece takes a quarter of a millisecond. */
  const sharer = (name: string, pieces: number): Sharer => ({
    paidUntil: 0,
    work(until) {
      did.push(name);
      do {
        now += 0.25;
        pieces -= 1;
      } while (pieces > 0 && now < until);
      return pieces > 0;
    },
  });
  shares.take(sharer('flood', 8));
  shares.take(sharer('other flood', 4));
  shares.take(sharer('question', 1));
  expect(did).toEqual(['flood', 'other flood', 'question']);
  await turn();
  expect(did.slice(3)).toEqual(['flood', 'other flood', 'flood', 'flood']);
});

test('shares: the rest of a burst comes before the commit that its beginning has asked for', async () => {
  const shares = new Shares(loopAt(() => 0));
  const did: string[] = [];
  shares.take({
    paidUntil: 0,
    work() {
      if (did.length === 0) setImmediate(() => did.push('commit'));
      return did.push('piece') < 3;
    },
  });
  await turn();
  expect(did).toEqual(['piece', 'piece', 'piece', 'commit']);
});

test('shares: a turn ends though more could be done, and nobody is forgotten', async () => {
  let now = 0;
  const shares = new Shares(loopAt(() => now));
  const done = new Set<number>();
  for (let n = 0; n < 100; n += 1) {
    shares.take({
      paidUntil: 0,
      work() {
        now += 1;
        done.add(n);
        return false;
      },
    });
  }
  expect(done.size).toBe(5);
  await turn();
  expect(done.size).toBeLessThanOrEqual(11);
  while (done.size < 100) await turn();
  expect([...done]).toEqual([...done].toSorted((a, b) => a - b));
});

test('shares: a question that comes while many wait is answered at once, however long it took to write', async () => {
  let now = 0;
  const shares = new Shares(loopAt(() => now));
  const did: string[] = [];
  const sharer = (name: string): Sharer => ({
    paidUntil: 0,
    work() {
      now += 1;
      did.push(name);
      return false;
    },
  });
  for (let n = 0; n < 50; n += 1) shares.take(sharer('many'));
  await turn();
  now += 20;
  shares.take(sharer('question'));
  expect(did.slice(-2)).toEqual(['many', 'question']);
});

test('shares: who has had little time waits for nobody who had much, nor for those who are gone', async () => {
  let now = 0;
  const shares = new Shares(loopAt(() => now));
  const did: string[] = [];
  const sharer = (name: string, paidUntil: number): Sharer => ({
    paidUntil,
    work() {
      now += 2;
      did.push(name);
      return false;
    },
  });
  for (const [name, paidUntil] of [
    ['a', 0],
    ['b', 0],
    ['c', 0],
    ['flood', 1e6],
    ['gone', Infinity],
    ['question', 0],
  ] as const)
    shares.take(sharer(name, paidUntil));
  while (did.length < 6) await turn();
  expect(did).toEqual(['a', 'b', 'c', 'question', 'flood', 'gone']);
});

test('intake: all comes in its order, whoever holds it back and when; then it is idle', async () => {
  const events: string[] = [];
  const taker: Taker = {
    parse: (bytes) =>
      [...bytes.toString()].map((letter) => ({ type: 'error', condition: 'bad-format', text: letter }) as const),
    receive(event) {
      events.push(event.type === 'error' ? (event.text ?? '') : '');
      if (events.length === 3) intake.hold();
      // What is held back while it works, and let go again, goes on.
      if (events.length === 5) {
        intake.hold();
        intake.go();
      }
    },
    spent: () => {},
    idle: () => void events.push('idle'),
  };
  const intake = new Intake(taker, new Shares(loopAt(() => 0)));
  intake.push(Buffer.from('abcd'));
  intake.push(Buffer.from('ef'));
  await turn();
  expect([events.join(''), intake.isBusy]).toEqual(['abc', true]);
  intake.go();
  await turn();
  expect([events.join(''), intake.isBusy]).toEqual(['abcdefidle', false]);
});

test('intake: a connection that is silent does not keep its last stanza in memory', async () => {
  // Not `queryObjects`: it takes seconds to walk the heap of all earlier tests.
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const made: WeakRef<Element>[] = [];
  const stanza = (): Element => {
    const element = new Element('message');
    made.push(new WeakRef(element));
    return element;
  };
  const alive: number[] = [];
  const count = (): void => {
    collect();
    alive.push(made.filter((each) => each.deref() !== undefined).length);
  };
  const parse: Taker['parse'] = () => [{ type: 'element', element: stanza() }];
  const intake = new Intake({ parse, receive: count, spent: () => {}, idle: () => {} }, new Shares());
  intake.push(Buffer.from('<message/>'));
  await turn();
  count();
  expect([alive, intake.isBusy]).toEqual([[1, 0], false]);
});

test('shares: a session goes before the logins that wait, and each of them has its turn', async () => {
  let now = 0;
  const shares = new Shares(loopAt(() => now));
  const did: string[] = [];
  const sharer = (name: string): Sharer => ({
    paidUntil: 0,
    isLoggingIn: name === 'login',
    work() {
      now += 1;
      did.push(name);
      return false;
    },
  });
  for (let n = 0; n < 100; n += 1) shares.take(sharer('login'));
  const atOnce = did.length;
  shares.take(sharer('session'));
  while (did.length < 101) await turn();
  expect(did.indexOf('session')).toBe(atOnce);
});
