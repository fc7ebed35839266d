/** A link survives what other servers do with their shipped settings: they complain of single stanzas, read slowly,
 *  and announce their limit for strangers (DESIGN D30). @module */
import { describe, expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { answerTo, withMantua } from './scripted.ts';

const MINUTE = 60_000;
const [JULIET, ROMEO] = ['juliet@localhost/balcony', 'romeo@mantua.test/orchard'];
type Scene = Awaited<ReturnType<typeof withMantua>>;
type Mantua = Scene['mantua'];
const chat = (id: string, length = 5) =>
  `<message to='${ROMEO}' type='chat' id='${id}'><body>${'x'.repeat(length)}</body></message>`;
const numbers = (count: number) => [...Array(count).keys()].map(String);
const idsOf = ({ read }: Mantua) => read.filter(({ name }) => name === 'message').map(({ attrs }) => attrs.id);
const errorsIn = ({ text }: { text: string }) =>
  [...text.matchAll(/<message[^>]* id="(\w+)"[^>]*><error[^>]*><([\w-]+)/g)].map(([, id, name]) => `${id} ${name}`);

describe('a complaint over a stream in one direction', () => {
  test('reaches the sender, and costs no other message', async () => {
    const { juliet, mantua, pass } = await withMantua({ hasManagement: true, offers: '' });
    mantua.answer = (stanza) => (stanza.attrs.id === 'odd' ? answerTo(stanza, 'bad-request') : '');
    juliet.send(chat('before') + chat('odd') + chat('after'));
    await pass(5_000);
    expect(idsOf(mantua)).toEqual(['before', 'odd', 'after']);
    expect([errorsIn(juliet), mantua.sockets.size]).toEqual([['odd bad-request'], 1]);
  });

  test.each([`from='padua.test' to='${JULIET}'`, `to='${JULIET}'`, `from='${ROMEO}' to='padua.test'`])(
    'is dropped if it has the addresses %s',
    async (addresses) => {
      const { juliet, mantua, pass } = await withMantua({ hasManagement: true, offers: '' });
      mantua.say(`<message type='error' id='odd' ${addresses}><error><gone xmlns='${NS.stanzas}'/></error></message>`);
      await pass(1_000);
      juliet.send(chat('after'));
      await pass(5_000);
      expect([idsOf(mantua), errorsIn(juliet), mantua.sockets.size]).toEqual([['after'], [], 1]);
    },
  );
});

test.each([
  ['the peer', 'policy-violation', `<stream:error><policy-violation xmlns='${NS.xmppStreams}'/></stream:error>`],
  ['this server', 'unsupported-stanza-type', `<message from='${ROMEO}' to='${JULIET}'/>`],
])('the log says when %s ends a link with %s', async (by, condition, xml) => {
  const { log, mantua, pass } = await withMantua({ hasManagement: true, offers: '' });
  mantua.say(xml);
  await pass(1_000);
  const lines = log.lines.filter(({ sentence }) => sentence === 'a stream between servers ended with an error');
  expect(lines).toMatchObject([{ facts: { domain: 'mantua.test', condition, by } }]);
});

describe.each([true, false])('a server that reads 30 kB a second; stream management: %s', (hasManagement) => {
  async function begin(more = {}) {
    const scene = await withMantua({ hasManagement, silenceMs: MINUTE, ...more });
    scene.mantua.rate = 30_000;
    // Juliet's client answers no ping, and would be given up itself.
    const showLife = () => void (scene.juliet.send(' '), setTimeout(showLife, 20_000));
    showLife();
    return scene;
  }
  async function showPicture({ juliet, pass }: Scene) {
    const photo = `<PHOTO><BINVAL>${'x'.repeat(100_000)}</BINVAL></PHOTO>`;
    juliet.send(`<iq type='set' id='card'><vCard xmlns='${NS.vcardTemp}'>${photo}</vCard></iq>`);
    await pass(1_000);
  }
  const askForCards = (mantua: Mantua, count: number) => {
    const card = `<vCard xmlns='${NS.vcardTemp}'/>`;
    for (const id of numbers(count))
      mantua.say(`<iq type='get' id='${id}' from='${ROMEO}' to='juliet@localhost'>${card}</iq>`);
  };
  const ping = (id: string) =>
    `<iq type='get' id='${id}' from='${ROMEO}' to='localhost'><ping xmlns='${NS.ping}'/></iq>`;
  const longIds = numbers(2_000).map((id) => id.padEnd(500, '.'));
  const answersAt = ({ read }: Mantua) => read.filter(({ name }) => name === 'iq').map(({ attrs }) => attrs);

  test('gets 40 pictures and the message behind them, each once, and soon has an answer itself', async () => {
    const scene = await begin();
    const { juliet, mantua, pass } = scene;
    await showPicture(scene);
    askForCards(mantua, 40);
    await pass(3_000);
    juliet.send(chat('behind'));
    const askedAt = Date.now();
    if (hasManagement) mantua.say(`<r xmlns='${NS.streamManagement}'/>`);
    await pass(4 * MINUTE);
    expect(answersAt(mantua).map(({ id, type }) => `${id} ${type}`)).toEqual(numbers(40).map((id) => `${id} result`));
    expect([idsOf(mantua), errorsIn(juliet), mantua.sockets.size]).toEqual([['behind'], [], 1]);
    // Prosody ends a stream whose answer is 30 seconds late.
    if (hasManagement) expect(mantua.acknowledgedAt[0]! - askedAt).toBeLessThan(15_000);
  });

  test('gets more short stanzas than s2s.queueLimit, in order', async () => {
    const { juliet, mantua, pass } = await begin();
    mantua.say(longIds.map(ping).join(''));
    await pass(3_000);
    juliet.send(chat('behind'));
    await pass(2 * MINUTE);
    expect(answersAt(mantua).map(({ id }) => id)).toEqual(longIds);
    expect([idsOf(mantua), errorsIn(juliet)]).toEqual([['behind'], []]);
  });

  test('keeps its link when too much waits: large stanzas are refused, and chat goes on', async () => {
    const scene = await begin({ unacknowledgedLimit: 1_000_000 });
    const { juliet, mantua, pass } = scene;
    await showPicture(scene);
    askForCards(mantua, 30);
    await pass(1_000);
    juliet.send(chat('long', 20_000) + chat('short'));
    await pass(2 * MINUTE);
    const answers = answersAt(mantua);
    expect(answers.map(({ id }) => id)).toEqual(numbers(30));
    expect(new Set(answers.map(({ type }) => type))).toEqual(new Set(['result', 'error']));
    expect([idsOf(mantua), errorsIn(juliet), mantua.sockets.size]).toEqual([
      ['short'],
      ['long resource-constraint'],
      1,
    ]);
  });

  test('is still given up when it stops reading, and the sender is told', async () => {
    const { juliet, mantua, pass } = await begin();
    mantua.isStalled = true;
    juliet.send(chat('a', 100_000) + chat('b', 100_000) + chat('c', 100_000));
    await pass(10 * MINUTE);
    expect(errorsIn(juliet)).toEqual(['a', 'b', 'c'].map((id) => `${id} remote-server-timeout`));
  });

  test('is written all that waits when this server stops', async () => {
    const { server, mantua, pass } = await begin();
    mantua.say(longIds.map(ping).join(''));
    await pass(900);
    expect(mantua.main?.bytesRead).toBeLessThan(300_000);
    await Promise.all([server.stop(), pass(MINUTE)]);
    expect(mantua.main?.bytesRead).toBeGreaterThan(1_000_000);
  });
});

test.each([
  [10_000, ['long'], []],
  [15_000, [], ['long policy-violation']],
])('a limit of %i bytes before the proof counts only if it is above that for strangers', async (bytes, ...expected) => {
  const offers = `<limits xmlns='${NS.streamLimits}'><max-bytes>${bytes}</max-bytes></limits>`;
  const { juliet, mantua, pass } = await withMantua({ hasManagement: true, offers });
  juliet.send(chat('long', 20_000));
  await pass(1_000);
  expect([idsOf(mantua), errorsIn(juliet)]).toEqual(expected);
});

describe('a stanza that this server cannot read ends no link', () => {
  const XML = 'http://www.w3.org/XML/1998/namespace';
  const attributes = numbers(70)
    .map((each) => ` a${each}=''`)
    .join('');
  const oddities = [
    ['too long', `<x xmlns='urn:x'><y/>${'x'.repeat(600_000)}<y/></x>`, ''],
    ['too deep', `${"<x xmlns='urn:x'>".repeat(70)}<y/>text${'</x>'.repeat(70)}`, ''],
    ['with too many attributes', `<x xmlns='urn:x'${attributes}/>`, ''],
    ["in Prosody's form of <xml:space/>", `<x xmlns='urn:x'><space xmlns='${XML}'><y/></space></x>`, ''],
    ["with Prosody's form of xml:a in its own tag", '', ` xmlns:ns1='${XML}' ns1:a=''`],
  ];
  const head = (id: string, type: string, more = '') => `from='${ROMEO}' to='${JULIET}' id='${id}'${type}${more}`;
  const readBy = ({ text }: { text: string }) =>
    [...text.matchAll(/<body>(\w+)|<status>(\w+)/g)].map((all) => all[1] ?? all[2]);

  test.each(oddities)('%s: a chat goes back, and presence and a line of a room go on', async (_, child, more) => {
    const { juliet, mantua, pass } = await withMantua({ hasManagement: true });
    mantua.say(`<message ${head('odd', " type='chat'", more)}><body>odd</body>${child}</message>`);
    mantua.say(`<presence ${head('p', '', more)}>${child}<status>away</status></presence>`);
    mantua.say(`<message ${head('g', " type='groupchat'", more)}>${child}<body>line</body></message>`);
    mantua.say(`<iq ${head('r', " type='result'", more)}>${child}</iq>`);
    mantua.say(`<message ${head('next', " type='chat'")}><body>next</body></message>`);
    await pass(5_000);
    expect(readBy(juliet).sort()).toEqual(['away', 'line', 'next']);
    expect(juliet.text).toMatch(/<iq[^>]* id="r"[^>]*><error[^>]*><policy-violation/);
    expect(juliet.text).not.toMatch(/urn:x"|truncated/);
    expect(mantua.read.map(String)).toEqual([expect.stringMatching(/id="odd".*<policy-violation/)]);
    expect(mantua.sockets.size).toBe(1);
  });

  test('quotation marks that ejabberd writes in six bytes each arrive', async () => {
    const { juliet, mantua, pass } = await withMantua();
    mantua.say(`<message ${head('odd', " type='chat'")}><body>${'&apos;'.repeat(250_000)}</body></message>`);
    await pass(5_000);
    expect(juliet.text).toContain("'".repeat(250_000));
  });

  test('a nick that is no resourcepart is escaped, since the room would put Juliet out for an error', async () => {
    const { juliet, mantua, pass } = await withMantua();
    mantua.say(`<presence from='inn@mantua.test/ a ' to='${JULIET}'><x xmlns='${NS.mucUser}'/></presence>`);
    mantua.say(`<message from='inn@mantua.test/ ' to='${JULIET}' type='groupchat'><body>line</body></message>`);
    await pass(1_000);
    expect(juliet.text).toMatch(/from="inn@mantua.test\/%20a%20".*from="inn@mantua.test\/%20"/s);
    expect(mantua.read).toEqual([]);
  });
});
