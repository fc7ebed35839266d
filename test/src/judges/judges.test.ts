/** Each judge accepts what its theorem allows and names what it forbids. @module */
import { parse } from 'ltx';
import { describe, expect, test } from 'vitest';
import { GoodbyeJudge } from '../../../src/judges/goodbye.ts';
import { Ledger } from '../../../src/judges/ledger.ts';
import { OrderJudge } from '../../../src/judges/order.ts';
import { dueTo, reachFault } from '../../../src/judges/reach.ts';
import { ToldJudge } from '../../../src/judges/told.ts';

const [JULIET, BALCONY, CHAMBER, ROMEO] = ['juliet@x', 'juliet@x/balcony', 'juliet@x/chamber', 'romeo@x/orchard'];

function presence(from: string, to: string, type = '', ...codes: number[]) {
  const statuses = codes.map((code) => `<status code="${code}"/>`).join('');
  const x = `<x xmlns="http://jabber.org/protocol/muc#user">${statuses}</x>`;
  return parse(`<presence from="${from}" to="${to}"${type && ` type="${type}"`}>${x}</presence>`);
}

describe('goodbye', () => {
  const bound = parse(`<iq type="result"><bind><jid>${BALCONY}</jid></bind></iq>`);
  const [shown, gone] = [presence(BALCONY, JULIET), presence(BALCONY, JULIET, 'unavailable')];
  const room = (nick: string, type = '', ...codes: number[]) => presence(`ball@rooms/${nick}`, BALCONY, type, ...codes);
  const entered = room('j', '', 110);

  test.each([
    ['no presence', [], undefined],
    ['its own goodbye', [shown, gone], undefined],
    ['no goodbye', [shown], 'its own goodbye'],
    ['the goodbye of another resource', [shown, presence(CHAMBER, JULIET, 'unavailable')], 'its own goodbye'],
    ['a goodbye that it directed to itself', [shown, presence(BALCONY, BALCONY, 'unavailable')], 'its own goodbye'],
    ['the goodbye of its room', [entered, room('j', 'unavailable', 110)], undefined],
    ['the goodbye of its nick without a code', [entered, room('j', 'unavailable')], undefined],
    ['the goodbye of another occupant', [entered, room('r', 'unavailable')], 'the goodbye of ball@rooms'],
    ['a change of nick', [entered, room('j', 'unavailable', 110, 303)], 'the goodbye of ball@rooms'],
    ['a refused nick', [entered, room('r', 'error')], 'the goodbye of ball@rooms'],
  ])('the closing tag after %s', (_, elements, untold) => {
    const judge = new GoodbyeJudge();
    for (const element of [bound, ...elements]) expect(judge.read(element)).toBeUndefined();
    expect(judge.closed()).toBe(untold && `${BALCONY} is closed without having heard ${untold}`);
    expect(judge.read(gone)).toBe(`${BALCONY} reads something after the closing tag`);
  });

  test('a room that was asked owes a goodbye or a refusal', () => {
    const judge = new GoodbyeJudge(BALCONY);
    judge.asked('ball@rooms');
    expect(judge.rooms).toEqual(['ball@rooms']);
    judge.read(room('j', 'error'));
    expect(judge.closed()).toBeUndefined();
  });

  test('Bind 2 names the session', () => {
    const judge = new GoodbyeJudge();
    judge.read(parse(`<success><authorization-identifier>${BALCONY}</authorization-identifier></success>`));
    expect(judge.jid).toBe(BALCONY);
  });
});

describe('order', () => {
  test('holds for each channel and reader by itself', () => {
    const judge = new OrderJudge();
    for (const id of ['a1', 'a2', 'b1']) judge.sent(id.charAt(0), id);
    expect([judge.read('r', 'b1'), judge.read('r', 'a2'), judge.read('s', 'a1')].filter(Boolean)).toEqual([]);
    expect(judge.read('r', 'a1')).toBe('r reads message a1 after message a2, which was sent later');
  });

  test.each([
    ['used again', Infinity, ['1', '2', '1']],
    ['beyond the limit', 2, ['1', '2', '3']],
  ])('an id that is %s is not judged', (_, limit, ids) => {
    const judge = new OrderJudge(limit);
    for (const id of ids) judge.sent('a', id);
    expect([judge.read('r', '2'), judge.read('r', '1')]).toEqual([undefined, undefined]);
  });
});

describe('told', () => {
  const [there, gone] = [presence(ROMEO, JULIET), presence(ROMEO, JULIET, 'unavailable')];

  test('a second goodbye is a fault, unless the resource came back or the reader may have missed that', () => {
    const judge = new ToldJudge(BALCONY);
    const elements = [gone, there, gone, presence(BALCONY, JULIET), gone];
    expect(elements.map((each) => judge.read(each)).filter(Boolean)).toEqual([]);
    expect(judge.read(gone)).toBe(`${BALCONY} is told again that ${ROMEO} has gone`);
  });

  test('a strict judge wants available presence first', () => {
    expect(new ToldJudge(BALCONY, { isStrict: true }).read(gone)).toContain('needlessly');
  });

  test('a reader that becomes unavailable believes only what it was told at its full JID', () => {
    const judge = new ToldJudge(BALCONY);
    for (const each of [there, presence(CHAMBER, BALCONY)]) judge.read(each);
    expect(judge.believed).toEqual([ROMEO, CHAMBER]);
    judge.read(presence(BALCONY, JULIET, 'unavailable'));
    expect(judge.believed).toEqual([CHAMBER]);
  });
});

describe('reach', () => {
  const connected = [BALCONY, CHAMBER, ROMEO].map((jid) => ({ jid, hasOptedOut: jid === CHAMBER }));

  test.each([
    [JULIET, 'chat', [BALCONY]],
    [JULIET, undefined, [BALCONY]],
    [JULIET, 'headline', [BALCONY]],
    [JULIET, 'groupchat', []],
    [JULIET, 'error', []],
    [CHAMBER, 'groupchat', [CHAMBER]],
    [`${JULIET}/gone`, 'chat', [BALCONY]],
    [`${JULIET}/gone`, 'normal', []],
    ['nurse@x', 'chat', []],
  ])('a message to %s of type %s is due to %j', (to, type, due) => {
    expect(dueTo({ to, type }, connected)).toEqual(due);
  });

  test.each([
    [JULIET, [], 'by nobody'],
    [JULIET, [CHAMBER], 'opted out'],
    [CHAMBER, [CHAMBER, BALCONY], `by ${BALCONY}`],
  ])('a chat to %s must not be read by %j', (to, readers, fault) => {
    expect(reachFault({ id: '1', to, type: 'chat' }, connected, readers)).toContain(fault);
    expect(reachFault({ id: '1', to, type: 'chat' }, connected, [to === JULIET ? BALCONY : to])).toBeUndefined();
  });
});

describe('ledger', () => {
  test('a message is read or bounced, not both and not twice', () => {
    const ledger = new Ledger();
    for (const id of ['1', '2', '3']) ledger.accepted(id);
    expect([ledger.read('r', '1'), ledger.read('s', '1'), ledger.bounced('2')].filter(Boolean)).toEqual([]);
    expect(ledger.read('r', '1')).toBe('message 1 is read twice by r');
    expect(ledger.bounced('1')).toBe('message 1 is bounced, and read by r');
    expect(ledger.bounced('2')).toBe('message 2 is bounced twice');
    expect(ledger.ended()).toBe('message 3 is neither read nor bounced');
    ledger.excuse('3');
    expect(ledger.ended()).toBeUndefined();
  });

  test('what did not arrive may be bounced, and an id that is used again has another fate', () => {
    const ledger = new Ledger();
    ledger.accepted('1');
    ledger.read('r', '1');
    ledger.unread('r', '1');
    expect(ledger.bounced('1')).toBeUndefined();
    ledger.accepted('1');
    expect(ledger.read('r', '1')).toBeUndefined();
  });
});

test('OrderJudge: an id that is used a third time still names no message', () => {
  const judge = new OrderJudge();
  for (const id of ['a', 'a', 'a', 'b']) judge.sent('channel', id);
  expect([judge.read('reader', 'b'), judge.read('reader', 'a')]).toEqual([undefined, undefined]);
});
