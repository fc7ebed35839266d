/** Stories of docs/examples/xmpp-server.ts, and its answers to bad input. Not here: random histories
 *  (xmpp-server.long.test.ts, xmpp-server-guarantees.long.test.ts). @module */
import { parse } from 'ltx';
import { expect, test } from 'vitest';
import { bindOf, loginOf, simulated } from './xmpp-server/adapter.ts';
import { source } from './xmpp-server/source.ts';

const SM = 'xmlns="urn:xmpp:sm:3"';
const DAY_MS = 86_400_000;
const JOIN = '<presence to="garden@rooms.localhost/Juliet"/>';
const startServer = simulated();

/** A server at which Romeo is logged in. */
function start() {
  const { advance, open } = startServer();
  function logIn(name: string, ...frames: string[]) {
    const heard: string[] = [];
    const line = open((xml) => /^<(open|stream:features)/.test(xml) || heard.push(xml));
    const send = (...all: string[]): void => all.forEach(line.send);
    send(...loginOf(name), ...frames);
    advance(0); // Its login has taken no time, and so does the wait for its next element.
    const bodies = (): string => heard.map((xml) => parse(xml).getChildText('body') ?? '').join('');
    const resumeXml = (h: number | string): string =>
      `<resume ${SM} previd="${/<enabled .* id="(.*?)"/.exec(heard.join())?.[1]}" h="${h}"/>`;
    return { heard, send, bodies, resumeXml, cut: line.cut };
  }
  const romeo = logIn('romeo', bindOf('orchard'));
  return {
    advance,
    logIn,
    romeo,
    juliet: (resource: string, ...frames: string[]) => logIn('juliet', bindOf(resource), ...frames),
    write: (...texts: (string | number)[]) =>
      romeo.send(...texts.map((text) => `<message type="chat" to="juliet@localhost"><body>${text}</body></message>`)),
  };
}

const resumable = `<enable ${SM} resume="true"/>`;

test('the example imports nothing of ours but the machines', () => {
  expect(new Set(source.match(/(?<=^import .* from ')[^']+/gm))).toEqual(
    new Set(['node:sqlite', 'ltx', 'waystate/accounts', 'ws']),
  );
});

test('a stored message comes before a live one, and only it says since when it has waited', () => {
  const { advance, juliet, write } = start();
  advance(1_000);
  write(1);
  advance(60_000);
  const phone = juliet('phone');
  write(2);
  advance(1);
  expect(phone.bodies()).toBe('12');
  const stamps = phone.heard.slice(-2).map((xml) => parse(xml).getChild('delay', 'urn:xmpp:delay')?.attrs['stamp']);
  expect(stamps).toEqual(['1970-01-01T00:00:01.000Z', undefined]);
});

test.for([
  [29, '12'],
  [31, '1'],
] as const)('of what a script has read, only a live message expires after 30 days: after %i', ([days, bodies]) => {
  const { advance, juliet, write } = start();
  write(1);
  const script = juliet('script');
  advance(3_000);
  write(2);
  script.send('<close/>');
  advance(days * DAY_MS);
  expect([script.bodies(), juliet('phone', '<presence/>').bodies()]).toEqual(['12', bodies]);
});

test('a message waits for a slow login, and comes again if the client then asks for a session', () => {
  const { advance, logIn, write } = start();
  const page = logIn('juliet');
  advance(100);
  page.send(bindOf('page'));
  write(1);
  advance(199);
  expect(page.bodies()).toBe('');
  advance(1);
  page.send('<iq type="set" id="s"><session xmlns="urn:ietf:params:xml:ns:xmpp-session"/></iq>');
  expect([page.bodies(), parse(page.heard.at(-1)!).attrs.type]).toEqual(['1', 'result']);
  page.send('<presence/>');
  expect(page.bodies()).toBe('11');
});

test('what a negative priority has held back comes before the next message, without more presence', () => {
  const { juliet, write } = start();
  const phone = juliet('phone', '<presence><priority>-1</priority></presence>');
  write(1);
  phone.send('<presence type="unavailable"/>');
  write(2);
  expect(phone.bodies()).toBe('12');
});

test('a phone is cut and logs in anew, and the desk has each message once', () => {
  const { juliet, write } = start();
  const desk = juliet('desk', '<presence/>');
  juliet('phone', resumable, '<presence/>').cut();
  write(1, 2);
  juliet('phone');
  expect(desk.bodies()).toBe('12');
});

test('h counts presence too: only the messages behind it go to the next session', () => {
  const { juliet, write } = start();
  const phone = juliet('phone', `<enable ${SM}/>`, '<presence/>');
  write(1, 2, 3);
  phone.send(`<a ${SM} h="3"/>`);
  phone.cut();
  expect(juliet('desk', '<presence/>').bodies()).toBe('3');
});

test('a session resumes over an open socket, whose end then means nothing', () => {
  const { juliet, logIn, write } = start();
  const phone = juliet('phone', resumable, '<presence/>');
  write(1, 2);
  const again = logIn('juliet', phone.resumeXml(2));
  phone.cut();
  write(3);
  expect(phone.heard.at(-2)).toContain('<conflict ');
  expect(again.heard[1]).toMatch(/^<resumed .* h="1"/);
  expect(again.bodies()).toBe('23');
});

test.for([
  ['by another user', 'nurse', 0],
  ['too late', 'juliet', 600_000],
] as const)('a session is not resumed %s, and its message is not lost', ([, name, afterMs]) => {
  const { advance, juliet, logIn, write } = start();
  const phone = juliet('phone', resumable);
  phone.cut();
  write(1);
  advance(afterMs);
  expect(logIn(name, phone.resumeXml(0)).heard.slice(1)).toEqual([expect.stringMatching(/^<failed .*item-not-found/)]);
  expect(juliet('desk', '<presence/>').bodies()).toBe('1');
});

test('an invisible client that has probed hears that another has gone', () => {
  const { juliet } = start();
  const desk = juliet('desk', '<presence/>');
  const phone = juliet('phone', '<iq type="set" id="i"><invisible xmlns="urn:xmpp:invisible:1" probe="true"/></iq>');
  desk.send('<close/>');
  const presence = phone.heard.filter((xml) => xml.startsWith('<presence')).map((xml) => parse(xml).attrs.type);
  expect(presence).toEqual([undefined, 'unavailable']);
  expect(desk.heard.join()).not.toContain('/phone');
});

test('text in and behind CDATA arrives whole', () => {
  const { juliet, write } = start();
  const phone = juliet('phone', '<presence/>');
  write('a<![CDATA[<&amp;]]>b');
  expect(phone.bodies()).toBe('a<&amp;b');
});

test('a message that finds the store full is returned', () => {
  const { romeo, write } = start();
  write(...Array.from({ length: 1_001 }, (_, index) => index));
  expect(romeo.heard.slice(2)).toEqual([expect.stringMatching(/type="error".*service-unavailable/)]);
});

test('a client that never acknowledges its presence is asked to, and then ended', () => {
  const { advance, juliet } = start();
  const phone = juliet('phone', `<enable ${SM}/>`);
  const presence = `<presence to="juliet@localhost/phone"><status>${'x'.repeat(60_000)}</status></presence>`;
  for (let count = 0; count < 70; count += 1) phone.send(presence);
  advance(60_001);
  phone.send(presence);
  expect(phone.heard).toContain(`<r ${SM}/>`);
  expect(phone.heard.at(-2)).toContain('<resource-constraint ');
});

test.for([
  ['conflict', 'Another login', undefined],
  ['bad-format', '', '<message><body>'],
  ['policy-violation', 'may have 64 levels', `<message>${'<a>'.repeat(9_000)}${'</a>'.repeat(9_000)}</message>`],
  ['undefined-condition', 'h must be from 0 to 1', `<a ${SM} h="2"/>`],
  ['undefined-condition', 'h must be from 0 to 1', `<a ${SM} h="many"/>`],
  ['unsupported-stanza-type', 'is not a stanza', '<letter/>'],
] as const)(
  'a client that the server ends with %s (%s) hears first that it has left its room',
  ([error, text, xml]) => {
    const { advance, juliet } = start();
    const phone = juliet('phone', resumable, JOIN);
    advance(200);
    if (xml === undefined) juliet('phone');
    else phone.send(xml);
    advance(200);
    expect(phone.heard.slice(-4).join('\n')).toMatch(
      new RegExp(`"unavailable".*"110".*\n<a .*\n.*<${error} .*${text}.*\n<close `),
    );
  },
);

test('a second <enable/> fails, and a stanza before the binding ends the stream', () => {
  const { juliet, logIn } = start();
  expect(juliet('phone', resumable, resumable).heard.at(-1)).toMatch(/^<failed .*unexpected-request/);
  expect(logIn('juliet', '<presence/>').heard.at(-2)).toMatch(/<not-authorized .*Bind a resource first/);
});

const ROSTER = '<iq type="get" id="roster"><query xmlns="jabber:iq:roster"/></iq>';

test.for([
  ['leaves out one answer', 1, false],
  ['leaves out 40 answers', 40, false],
  ['withholds its count', 0, true],
  ['withholds its count of 40 answers too', 40, true],
] as const)('a client that %s reads all pages and windows', ([, requests, withholds]) => {
  const { advance, juliet, write } = start();
  const texts = Array.from({ length: 400 }, (_, index) => `${index} `);
  write(...texts.slice(0, 250));
  const worker = juliet('worker', `<enable ${SM}/>`, ...Array<string>(requests).fill(ROSTER), '<presence/>');
  write(...texts.slice(250));
  let [next, h] = [worker.heard.findIndex((xml) => xml.startsWith('<enabled')) + 1, 0];
  for (let seconds = 0; seconds < 120; seconds += 1) {
    for (; next < worker.heard.length; next += 1) {
      const { name, attrs } = parse(worker.heard[next]!);
      if (name === 'r') worker.send(`<a ${SM} h="${h}"/>`);
      else if (!withholds && name !== 'a' && attrs.id !== 'roster') h += 1;
      if (attrs.type === 'get') worker.send(`<iq type="result" id="${attrs.id}"/>`);
    }
    advance(1_000);
  }
  worker.send('<close/>');
  expect([worker.bodies(), worker.heard.at(-1)]).toEqual([texts.join(''), expect.stringMatching(/^<close/)]);
  expect(juliet('desk', '<presence/>').bodies()).toBe(withholds ? texts.join('') : '');
});

test('a first count that includes a message from before <enabled/>, or one that goes back, ends no stream', () => {
  const { juliet, write } = start();
  const phone = juliet('phone');
  write(1);
  phone.send(resumable, `<a ${SM} h="1"/>`);
  write(2);
  phone.send(`<a ${SM} h="1"/>`, `<a ${SM} h="0"/>`);
  write(3);
  expect(phone.bodies()).toBe('123');
});

test.for([
  ['says nothing', [], '1'],
  ['answers only the request before it', [`<a ${SM} h="1"/>`], '1'],
  ['acknowledges it', [`<a ${SM} h="2"/>`], ''],
] as const)('the desk gets a message after 90 seconds unless the phone has it: it %s', ([, frames, bodies]) => {
  const { advance, juliet, write } = start();
  const [desk, phone] = [juliet('desk'), juliet('phone', resumable, '<presence/>')];
  write(1);
  phone.send(...frames);
  for (let seconds = 0; seconds < 89; seconds += 1) {
    advance(1_000);
    // The desk is asked for a sign of life too.
    if (seconds === 60) desk.send('<iq type="result" id="alive" to="localhost"/>');
  }
  expect(desk.bodies()).toBe('');
  advance(1_000);
  expect(desk.bodies()).toBe(bodies);
});

test('after a resumption each late message has its time, also one that has waited for the window', () => {
  const { advance, juliet, logIn, write } = start();
  const phone = juliet('phone', resumable, '<presence/>');
  phone.cut();
  write(...Array<string>(101).fill('late'));
  advance(300_000);
  write('new');
  const back = logIn('juliet', phone.resumeXml(1), `<a ${SM} h="101"/>`);
  const messages = back.heard.filter((xml) => xml.startsWith('<message')).map((xml) => parse(xml));
  const stamps = messages.map((message) => message.getChildren('delay').map(({ attrs }) => attrs['stamp']));
  expect(stamps).toEqual([...Array(101).fill(['1970-01-01T00:00:00.000Z']), []]);
});
