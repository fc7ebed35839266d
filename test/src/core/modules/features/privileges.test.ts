/** What a component with privileges may do and is told, in one core and across homes (XEP-0356). @module */
import type { Element } from 'ltx';
import { afterEach, describe, expect, test } from 'vitest';
import type { BareJid } from '../../../../../machines/vocabulary.ts';
import { writeDisabled } from '../../../../../src/core/accounts/disabled.ts';
import type { CoreConfig, Privileges } from '../../../../../src/core/config/config.ts';
import { standardFeatures } from '../../../../../src/core/modules/features/all.ts';
import type { Feature } from '../../../../../src/core/kernel/feature.ts';
import type { AuditEntry } from '../../../../../src/core/kernel/observer.ts';
import { StanzaError } from '../../../../../src/core/stanzas/error.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { Clustered } from '../../../../support/world/clustered.ts';
import { Component } from '../../../../support/world/component.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

const [gate, other, secret] = ['gate.localhost', 'other.localhost', 'open sesame'];
const [juliet, romeo, friar] = ['juliet@localhost', 'romeo@localhost', `friar@${gate}`];
const all: Privileges = { roster: 'both', rosterPush: false, message: 'outgoing', iq: { 'urn:example': 'both' } };

let world: InProcess;
let audited: AuditEntry[];
afterEach(() => world.dispose());

const forward = (inner: string, from = gate): string =>
  `<message from="${from}" to="localhost" id="w"><privilege xmlns="${NS.privilege}">`
  + `<forwarded xmlns="${NS.forward}">${inner}</forwarded></privilege></message>`;
const chat = (from: string, to: string, text = 'hello'): string =>
  `<message xmlns="${NS.client}" from="${from}" to="${to}" type="chat" id="${text}"><body>${text}</body></message>`;
const roster = (item?: string, to = juliet, from = gate): string =>
  `<iq type="${item ? 'set' : 'get'}" id="r" from="${from}" to="${to}">`
  + `<query xmlns="${NS.roster}">${item ?? ''}</query></iq>`;
const privileged = (type: string, payload: string, attrs = '', to = juliet): string =>
  `<iq type="${type}" id="outer" from="${gate}" to="${to}"><privileged_iq xmlns="${NS.privilege}">`
  + `<iq xmlns="${NS.client}" type="${type}" id="inner" ${attrs}>${payload}</iq></privileged_iq></iq>`;
const block = (jid: string): string =>
  `<iq type="set" id="b"><block xmlns="${NS.blocking}"><item jid="${jid}"/></block></iq>`;
const example = '<x xmlns="urn:example"/>';

const outcomeOf = (stanza: Element | undefined): string | undefined =>
  stanza?.getChild('error')?.getChildElements()[0]?.name ?? stanza?.attrs.type;
const forwardedIn = (stanza: Element | undefined): Element | undefined =>
  stanza?.getChild('privilege')?.getChild('forwarded')?.getChild('iq');
const presences = (stanzas: Element[]): string[] =>
  stanzas.map((each) => `${each.attrs.from} ${each.attrs.type ?? each.getChildText('show') ?? 'available'}`);

/** What a component has heard since it was last asked. */
async function heardBy(component: Component, ...said: string[]): Promise<Element[]> {
  for (const xml of said) component.say(xml);
  await world.settle();
  return component.heard.splice(0);
}

async function readBy(client: Client, ...sent: string[]): Promise<Element[]> {
  for (const xml of sent) client.send(xml);
  const read: Element[] = [];
  for (let next; (next = await client.next().catch(() => 'closed' as const)) !== 'closed';) read.push(next);
  return read;
}

async function connect(domain = gate): Promise<Component> {
  const component = new Component(world, domain, secret);
  await world.settle();
  return component;
}

describe.each(['one core', 'several homes'])('in %s', (kind) => {
  async function start(privileges?: Privileges, more: Partial<CoreConfig> = {}, extension?: Feature) {
    const components = [
      { domain: gate, secret, ...(privileges && { privileges }) },
      { domain: other, secret },
    ];
    const features = [...standardFeatures, ...(extension ? [extension] : [])];
    const options = { config: { components, archive: {}, ...more }, features };
    world = kind === 'one core' ? new InProcess(options) : new Clustered(options);
    audited = [];
    for (const core of world instanceof Clustered ? world.nodes.values() : [world.core])
      core.observe({ onAudit: (entry) => audited.push(entry) });
    for (const name of ['juliet', 'romeo']) await world.account(name);
    const gateway = await connect();
    return { gateway, advertised: gateway.heard.splice(0) };
  }

  test.each([undefined, {}, { roster: 'none', iq: { a: 'none' } } as const])(
    'a component with the grant %j gets nothing new',
    async (privileges) => {
      const { gateway, advertised } = await start(privileges);
      const desk = await world.connect('juliet', 'desk');
      await readBy(desk, '<presence/>', roster(`<item jid="${friar}"/>`).replace(/ from=.*?>/, '>'));
      const tried = [roster(), roster(`<item jid="a@${gate}"/>`), forward(chat(juliet, juliet))];
      const answers = await heardBy(gateway, ...tried, privileged('get', example));
      expect(advertised).toEqual([]);
      expect(answers.map(outcomeOf).sort()).toEqual([
        'forbidden',
        'forbidden',
        ...Array(2).fill('service-unavailable'),
      ]);
      expect(await readBy(desk)).toEqual([]);
    },
  );

  test('a component is told its privileges, and no other has them (§4.2)', async () => {
    const { advertised } = await start({ ...all, rosterPush: true, presence: 'roster' });
    expect(advertised.map(String)).toEqual([
      `<message from="localhost" to="${gate}"><privilege xmlns="${NS.privilege}">`
        + '<perm access="roster" type="both" push="true"/><perm access="message" type="outgoing"/>'
        + '<perm access="iq"><namespace ns="urn:example" type="both"/></perm>'
        + '<perm access="presence" type="roster"/></privilege></message>',
    ]);
    expect((await heardBy(await connect(other), roster(undefined, juliet, other))).map(outcomeOf)).toEqual([
      'forbidden',
    ]);
  });

  test.each<[string, Privileges, string]>([
    ['a roster set with get', { roster: 'get' }, roster(`<item jid="${friar}"/>`)],
    ['a roster get with set', { roster: 'set' }, roster()],
    ['the roster of nobody', all, roster(undefined, 'nobody@localhost')],
    ['the roster of the server', all, roster(undefined, 'localhost')],
    ['a roster push to a session', all, roster(`<item jid="${friar}"/>`, `${juliet}/desk`)],
    ['a roster get that a contact of the gateway relays', all, roster(undefined, juliet, friar)],
    ['a message without that privilege', { roster: 'both' }, forward(chat(juliet, romeo))],
    ['a message that a contact of the gateway relays', all, forward(chat(juliet, romeo), friar)],
    ['a message from a full JID', all, forward(chat(`${juliet}/desk`, romeo))],
    ['a message from another domain', all, forward(chat('juliet@mantua.test', romeo))],
    ['a message from a room', all, forward(chat('hall@rooms.localhost', romeo))],
    ['a message from nobody', all, forward(chat('nobody@localhost', romeo))],
    ['another namespace', all, privileged('get', `<vCard xmlns="${NS.vcardTemp}"/>`)],
    ['a namespace that every object has', all, privileged('get', '<x xmlns="constructor"/>')],
    ['another type', { iq: { 'urn:example': 'get' } }, privileged('set', example)],
    ['two types', all, privileged('set', example).replace('type="set"', 'type="get"')],
    ['a request from somebody else', all, privileged('get', example, `from="${romeo}"`)],
    ['a request of another namespace', all, privileged('get', example).replace(NS.client, NS.server)],
    ['a request for a session', all, privileged('get', example, '', `${juliet}/desk`)],
  ])('%s is forbidden', async (_, privileges, xml) => {
    const { gateway } = await start(privileges);
    const clients = [await world.connect('juliet', 'desk'), await world.connect('romeo', 'desk')];
    expect((await heardBy(gateway, xml)).map(outcomeOf)).toEqual(['forbidden']);
    for (const client of clients) expect(await readBy(client)).toEqual([]);
    expect(audited).toEqual([]);
  });

  test.each([
    [forward(''), 'bad-request'],
    [forward(chat(juliet, '@@')), 'jid-malformed'],
    [privileged('get', example + example), 'bad-request'],
    [privileged('get', example, 'to="@@"'), 'jid-malformed'],
    [roster('<item/>'), 'bad-request'],
  ])('malformed input %# gets an error, and the stream goes on', async (xml, condition) => {
    const { gateway } = await start(all);
    expect((await heardBy(gateway, xml, roster())).map(outcomeOf)).toEqual([condition, 'result']);
  });

  test('it acts for no user who is disabled or has blocked it, and to nobody whom she has blocked', async () => {
    const { gateway } = await start({ ...all, presence: 'managed_entity' });
    await world.store.perform(writeDisabled(romeo as BareJid, true));
    const desk = await world.connect('juliet', 'desk');
    await readBy(desk, block('tybalt@localhost'));
    const toTybalt = [forward(chat(juliet, 'tybalt@localhost')), privileged('get', example, 'to="tybalt@localhost"')];
    expect((await heardBy(gateway, ...toTybalt)).map(outcomeOf)).toEqual(['not-acceptable', 'not-acceptable']);
    await readBy(desk, block(gate), '<presence/>');
    const answers = await heardBy(gateway, roster(), forward(chat(juliet, friar)), roster(undefined, romeo));
    expect(answers.map(outcomeOf)).toEqual(['forbidden', 'forbidden', 'forbidden']);
  });

  test('it gives subscriptions to its own contacts alone, and each change is audited once (§4.3)', async () => {
    const { gateway } = await start(all);
    const desk = await world.connect('juliet', 'desk');
    await readBy(desk, `<iq type="get" id="r"><query xmlns="${NS.roster}"/></iq>`, '<presence/>');
    const both = (jid: string): string => roster(`<item jid="${jid}" name="N" subscription="both"/>`);
    const heard = await heardBy(gateway, both(friar), both(friar), both(romeo), roster());
    expect(presences(heard.filter(({ name }) => name === 'presence'))).toEqual([`${desk.jid} available`]);
    const items = [
      `<item jid="${friar}" name="N" subscription="both"/>`,
      `<item jid="${romeo}" name="N" subscription="none"/>`,
    ];
    expect(heard.at(-1)?.getChild('query')?.children.map(String)).toEqual(items);
    expect((await readBy(desk)).slice(-2).map((push) => push.getChild('query')?.children.join(''))).toEqual(items);
    const ended = await heardBy(gateway, roster(`<item jid="${friar}" subscription="to"/>`));
    expect(presences(ended.filter(({ name }) => name === 'presence'))).toEqual([`${desk.jid} unavailable`]);
    await heardBy(gateway, roster(`<item jid="${romeo}" subscription="remove"/>`));
    expect(audited.map(({ by, action, targets, details }) => [by, action, ...targets, details?.subscription])).toEqual(
      [
        [friar, 'both'],
        [romeo, 'none'],
        [friar, 'to'],
        [romeo, 'remove'],
      ].map((rest) => [gate, 'privileged-roster-set', juliet, ...rest]),
    );
  });

  test.each([true, false])('with rosterPush %s it hears of changes, or not (§4.4)', async (rosterPush) => {
    const { gateway } = await start({ roster: 'get', rosterPush });
    const desk = await world.connect('juliet', 'desk');
    const add = `<iq type="set" id="s"><query xmlns="${NS.roster}"><item jid="${romeo}"/></query></iq>`;
    await readBy(desk, add);
    const pushes = (await heardBy(gateway)).map((iq) => [
      iq.attrs.from,
      iq.getChild('query')?.getChild('item')?.attrs.jid,
    ]);
    expect(pushes).toEqual(rosterPush ? [[juliet, romeo]] : []);
    gateway.drop();
    expect((await readBy(desk, add)).map(outcomeOf)).toEqual(['result']);
  });

  test("its message is the user's own: copied, archived, and delivered without presence (§5.3)", async () => {
    const { gateway } = await start(all);
    const [desk, phone] = [await world.connect('juliet', 'desk'), await world.connect('romeo', 'phone')];
    await readBy(desk, `<iq type="set" id="c"><enable xmlns="${NS.carbons}"/></iq>`);
    const heard = await heardBy(gateway, forward(chat(juliet, friar, 'one')), forward(chat(juliet, romeo, 'two')));
    expect(heard.map(({ attrs }) => [attrs.from, attrs.to, attrs.id])).toEqual([[juliet, friar, 'one']]);
    const texts = (stanzas: Element[]) => stanzas.flatMap((each) => /<body>(\w+)/.exec(String(each))?.[1] ?? []);
    expect(texts((await readBy(desk)).filter((each) => each.getChild('sent')))).toEqual(['one', 'two']);
    await heardBy(gateway, forward(chat('localhost', romeo, 'three')));
    expect(texts(await readBy(phone))).toEqual(['two', 'three']);
    expect(texts(await readBy(desk, `<iq type="set" id="a"><query xmlns="${NS.archive}"/></iq>`))).toEqual([
      'one',
      'two',
    ]);
  });

  test('its messages wait for an absent user, in order with its ordinary ones', async () => {
    const { gateway } = await start(all);
    const ordinary = (text: string): string => chat(friar, romeo, text).replace(/ xmlns="[^"]*"/, '');
    await heardBy(
      gateway,
      ordinary('a'),
      forward(chat(juliet, romeo, 'b')),
      ordinary('c'),
      forward(chat(juliet, romeo, 'd')),
    );
    const read = await readBy(await world.connect('romeo', 'phone'), '<presence/>');
    expect(read.flatMap((each) => each.getChildText('body') ?? [])).toEqual(['a', 'b', 'c', 'd']);
  });

  // Only a core with notes keeps errors.
  test.runIf(kind === 'several homes')(
    'a message that fails is returned to the user, even if she is away',
    async () => {
      const { gateway } = await start(all);
      await heardBy(gateway, forward(chat(juliet, 'nobody@localhost', 'one')), forward(chat(juliet, other, 'two')));
      const read = await readBy(await world.connect('juliet', 'desk'), '<presence/>');
      expect(read.filter(({ name }) => name === 'message').map((each) => [each.attrs.id, outcomeOf(each)])).toEqual([
        ['one', 'service-unavailable'],
        ['two', 'service-unavailable'],
      ]);
    },
  );

  test('the filters of extensions see its messages', async () => {
    const seen: unknown[] = [];
    const stanza: Feature['stanza'] = (_, { from, source }) => (
      seen.push([from.bare, source]),
      new StanzaError('policy-violation')
    );
    const { gateway } = await start(all, {}, { name: 'filter', stanza });
    const desk = await world.connect('juliet', 'desk');
    expect(await heardBy(gateway, forward(chat(juliet, friar)))).toEqual([]);
    expect((await readBy(desk)).map(outcomeOf)).toEqual(kind === 'one core' ? [] : ['policy-violation']);
    expect(seen).toEqual([[juliet, 'component']]);
  });

  test('its request goes out from the bare JID, even to itself, and the answer comes back (§6.3)', async () => {
    const { gateway } = await start(all);
    const [asked, next] = await heardBy(gateway, privileged('set', example, `to="${friar}"`), roster());
    expect([asked?.attrs.from, outcomeOf(next)]).toEqual([juliet, 'result']);
    const answer = `<iq type="result" id="${asked?.attrs.id}" from="${friar}" to="${juliet}">${example}</iq>`;
    const [reply] = await heardBy(gateway, answer);
    expect(reply?.attrs).toEqual({ type: 'result', id: 'outer', from: juliet, to: gate });
    expect(forwardedIn(reply)?.attrs).toEqual({
      xmlns: NS.client,
      type: 'result',
      id: 'inner',
      from: friar,
      to: juliet,
    });
    expect(forwardedIn(reply)?.children.join('')).toBe(example);
    expect(audited).toMatchObject([
      { by: gate, action: 'privileged-iq', targets: [juliet, friar], details: { namespace: 'urn:example' } },
    ]);
  });

  test('an error is in both answers and is no change; silence ends with a timeout', async () => {
    const { gateway } = await start(all);
    const [reply] = await heardBy(gateway, privileged('set', example));
    expect([outcomeOf(reply), outcomeOf(forwardedIn(reply))]).toEqual(['service-unavailable', 'service-unavailable']);
    expect(audited).toEqual([]);
    await heardBy(gateway, privileged('get', example, `to="${friar}"`));
    for (const timer of [...world.timers.keys()]) if (timer.includes(`question ${friar}`)) world.fire(timer);
    expect((await heardBy(gateway)).map(outcomeOf)).toEqual(['remote-server-timeout']);
  });

  test.each([
    [NS.vcardTemp, `<vCard xmlns="${NS.vcardTemp}"><FN>kept</FN></vCard>`, `<vCard xmlns="${NS.vcardTemp}"/>`],
    [
      NS.private,
      `<query xmlns="${NS.private}"><x xmlns="urn:example">kept</x></query>`,
      `<query xmlns="${NS.private}">${example}</query>`,
    ],
    [NS.roster, `<query xmlns="${NS.roster}"><item jid="kept@localhost"/></query>`, `<query xmlns="${NS.roster}"/>`],
  ])('it writes and reads %s of an absent user', async (namespace, set, get) => {
    const { gateway } = await start({ iq: { [namespace]: 'both' } });
    const [written, read] = await heardBy(gateway, privileged('set', set), privileged('get', get));
    expect(outcomeOf(written)).toBe('result');
    expect(String(forwardedIn(read))).toContain('kept');
    expect(audited).toHaveLength(1);
  });

  test("it has none of an administrator's rights", async () => {
    const { gateway } = await start({ iq: { [NS.commands]: 'set' } }, { admins: [juliet] });
    const command = `<command xmlns="${NS.commands}" node="${NS.admin}#announce"/>`;
    expect((await heardBy(gateway, privileged('set', command, 'to="localhost"'))).map(outcomeOf)).toEqual([
      'forbidden',
    ]);
    const desk = await world.connect('juliet', 'desk');
    expect((await readBy(desk, `<iq type="set" id="c" to="localhost">${command}</iq>`)).map(outcomeOf)).toEqual([
      'result',
    ]);
  });

  test('it follows the presence of visible accounts, also after a new connection (§7.1, §8)', async () => {
    const { gateway } = await start({ presence: 'managed_entity' });
    const [desk, phone] = [await world.connect('juliet', 'desk'), await world.connect('romeo', 'phone')];
    await readBy(desk, '<presence/>', '<presence><show>away</show></presence>');
    await readBy(phone, `<iq type="set" id="i"><invisible xmlns="${NS.invisible}"/></iq>`, '<presence/>');
    expect(presences(await heardBy(gateway))).toEqual([`${desk.jid} available`, `${desk.jid} away`]);
    gateway.drop();
    expect((await readBy(desk, '<presence><show>dnd</show></presence>')).map(outcomeOf)).toEqual([undefined]);
    const again = await connect();
    expect(presences(again.heard.splice(0).slice(1))).toEqual([`${desk.jid} dnd`]);
    for (const client of [phone, desk]) client.drop();
    expect(presences(await heardBy(again))).toEqual([`${desk.jid} unavailable`]);
  });

  test.each([
    ['roster', 1],
    ['managed_entity', 0],
  ] as const)(
    'with %s it hears of a contact %i times, while the users are away (§7.4, §8)',
    async (presence, times) => {
      const { gateway } = await start({ roster: 'get', presence });
      const [contact, stranger] = [`nurse@${other}`, `tybalt@${other}`];
      for (const account of [juliet, romeo] as BareJid[]) {
        const record = {
          jid: contact as BareJid,
          groups: [],
          subscription: 'to',
          approved: false,
          listed: true,
        } as const;
        await world.store.perform({ op: 'roster.write', account, record, at: 0 });
      }
      const elsewhere = await connect(other);
      const tell = (type: string): string[] =>
        [contact, stranger].flatMap((from) =>
          [juliet, romeo].map((to) => `<presence from="${from}/a" to="${to}" ${type}/>`),
        );
      await heardBy(elsewhere, ...tell(''));
      expect(presences(await heardBy(gateway))).toEqual(Array(times).fill(`${contact}/a available`));
      const again = await connect();
      expect(presences(again.heard.splice(0).slice(1))).toEqual(Array(times).fill(`${contact}/a available`));
      await heardBy(elsewhere, ...tell('type="unavailable"'));
      expect(presences(await heardBy(again))).toEqual(Array(times).fill(`${contact}/a unavailable`));
    },
  );
});

test('a component is told of the sessions that have died with their node', async () => {
  const cluster = new Clustered({
    config: { components: [{ domain: gate, secret, privileges: { presence: 'managed_entity' } }] },
  });
  world = cluster;
  const name = ['juliet', 'romeo', 'nurse'].find((each) => cluster.nodeOf(`${each}@localhost`) !== 'n0')!;
  await world.account(name);
  cluster.edge = 'n0';
  const gateway = await connect();
  cluster.edge = cluster.nodeOf(`${name}@localhost`);
  const desk = await world.connect(name, 'desk');
  await readBy(desk, '<presence/>');
  await cluster.kill(cluster.edge);
  expect(presences((await heardBy(gateway)).slice(1))).toEqual([`${desk.jid} available`, `${desk.jid} unavailable`]);
});
