/** What Waystate's archives answer, beside what Prosody's do after the same conversation: which messages, in which
 *  order, where the page begins and ends, whether it is the last, and which error. Where the two differ, the XEP
 *  decides, and the difference is a row here (XEP-0313, XEP-0059, XEP-0280). @module */
import type { Element } from 'ltx';
import { setTimeout } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { createAuthority } from './authority.ts';
import { installedPeers } from './installed.ts';
import { loopback } from './loopback.ts';
import { come, messageOf, presenceOf, settle } from './person.ts';
import type { Home, Person } from './person.ts';
import { startProsody } from './prosody.ts';
import { startWaystate } from './waystate.ts';

const { prosody: lacks } = installedPeers();

/** A question, with `#3` for the id of the third message of the archive, and `HALF` for a time between the fourth and
 *  the fifth. */
interface Question {
  readonly title: string;
  /** What Prosody answers instead of that which the XEP asks for, and what that is. */
  readonly prosody?: Partial<Answer>;
  readonly rule?: string;
  readonly fields?: Readonly<Record<string, string>>;
  readonly set?: string;
  readonly more?: string;
}

/** An answer without what each server chooses for itself. */
interface Answer {
  readonly bodies: readonly string[];
  readonly isComplete?: boolean | undefined;
  /** Which messages the ids belong to that the page is said to begin and end with. */
  readonly first?: string | undefined;
  readonly last?: string | undefined;
  readonly count?: number | undefined;
  readonly error?: string | undefined;
}

/** A server, and what was said there. */
interface Side {
  readonly home: Home & { readonly rooms: string; stop(): Promise<void> };
  readonly juliet: Person;
  readonly half: string;
  readonly copies: readonly string[];
}

const all = {
  bodies: ['1', '2', '3', '4', '5', '6', '7', '8'],
  isComplete: true,
  first: '1',
  last: '8',
  count: 8,
  error: undefined,
};
const notFound = {
  prosody: { error: 'modify item-not-found' },
  rule: 'the error is of type cancel (XEP-0313 §4.3.2, RFC 6120 §8.3.3.7)',
};

/** What archives of people and of rooms are asked. */
const questions: readonly Question[] = [
  { title: 'all' },
  { title: 'the first page', set: '<max>3</max>' },
  { title: 'the next page', set: '<max>3</max><after>#3</after>' },
  { title: 'the last page, from the front', set: '<max>3</max><after>#6</after>' },
  { title: 'what comes behind the last', set: '<max>3</max><after>#8</after>' },
  { title: 'the last page', set: '<max>3</max><before/>' },
  { title: 'the page before', set: '<max>3</max><before>#6</before>' },
  { title: 'the first page, from behind', set: '<max>3</max><before>#3</before>' },
  { title: 'what comes before the first', set: '<max>3</max><before>#1</before>' },
  {
    title: 'the last page, with the newest first',
    set: '<max>3</max><before/>',
    more: `<flip-page xmlns="${NS.archive}"/>`,
  },
  { title: 'behind an id that is not there', set: '<max>3</max><after>nowhere</after>', ...notFound },
  { title: 'before an id that is not there', set: '<max>3</max><before>nowhere</before>', ...notFound },
  { title: 'from a time on', fields: { start: 'HALF' } },
  { title: 'up to a time', fields: { end: 'HALF' } },
  { title: 'up to a time, the last page', fields: { end: 'HALF' }, set: '<max>3</max><before/>' },
  { title: 'from a time that is to come', fields: { start: '2999-01-01T00:00:00Z' } },
  { title: 'from what is no time', fields: { start: 'yesterday' } },
  {
    title: 'between two ids',
    fields: { 'after-id': '#2', 'before-id': '#6' },
    prosody: { count: 8 },
    rule:
      'the count is that of the messages that match, '
      + 'and these two fields are part of what is asked (XEP-0059 §2.6, XEP-0313 §4.1.3)',
  },
  { title: 'one id', fields: { ids: '#4' } },
  {
    title: 'an id that is not there',
    fields: { ids: 'nowhere' },
    prosody: { isComplete: true, count: 0, error: undefined },
    rule: 'an id that is not there is an error (XEP-0313 §4.1.3)',
  },
  {
    title: 'by a field that nobody knows',
    fields: { '{urn:example}mood': 'sad' },
    prosody: all,
    rule: 'an unknown field is an error (XEP-0313 §4.1.5)',
  },
];
/** What only archives of people are asked. */
const ofPeople: readonly Question[] = [
  { title: 'with somebody', fields: { with: 'nurse@DOMAIN' } },
  { title: 'with somebody, a page', fields: { with: 'romeo@DOMAIN' }, set: '<max>2</max><before/>' },
  {
    title: 'with one client of somebody',
    fields: { with: 'romeo@DOMAIN/gone' },
    prosody: { bodies: ['1', '2', '4', '5', '6', '8'], first: '1', last: '8', count: 6 },
    rule: 'only a bare JID stands for all clients (XEP-0313 §4.1.1)',
  },
  { title: 'with nobody who has written', fields: { with: 'paris@DOMAIN' } },
  {
    title: 'with what is no address',
    fields: { with: '@' },
    prosody: { error: 'modify bad-request' },
    rule: 'the error says that it is the address (RFC 6120 §8.3.3.8)',
  },
];
const count = { title: 'the count alone', set: '<max>0</max>' };
const cases = [
  {
    archive: 'an account',
    room: undefined,
    questions: [
      ...questions,
      ...ofPeople,
      {
        ...count,
        prosody: { isComplete: true },
        rule: 'a page that its size has limited is not complete (XEP-0313 §4.3.2)',
      },
    ],
  },
  { archive: 'a room', room: 'verona', questions: [...questions, count] },
] satisfies readonly { readonly questions: readonly Question[]; readonly [key: string]: unknown }[];

/** Asks an archive, and waits for the end of the page. */
async function query(
  who: Person,
  inside: string,
  to: string | undefined,
): Promise<{ readonly results: readonly Element[]; readonly answer: Element }> {
  const results: Element[] = [];
  who.send(
    `<iq id="q" type="set"${to === undefined ? '' : ` to="${to}"`}><query xmlns="${NS.archive}">${inside}</query></iq>`,
  );
  const answer = await who.see((stanza) => {
    results.push(...stanza.getChildren('result', NS.archive));
    return stanza.name === 'iq' && stanza.attrs['id'] === 'q';
  });
  return { results, answer };
}

async function ask({ juliet, half, home }: Side, question: Question, to: string | undefined): Promise<Answer> {
  const ids = (await query(juliet, '', to)).results.map(({ attrs }) => attrs['id'] ?? '');
  const fill = (text: string): string =>
    text
      .replaceAll(/#(\d)/g, (_, index) => ids[Number(index) - 1] ?? '')
      .replaceAll('HALF', half)
      .replaceAll('DOMAIN', home.domain);
  const { fields, set, more = '' } = question;
  const form = Object.entries({ FORM_TYPE: NS.archive, ...fields })
    .map(([name, value]) => `<field var="${name}"><value>${fill(value)}</value></field>`)
    .join('');
  const page = set === undefined ? '' : `<set xmlns="${NS.resultSets}">${fill(set)}</set>`;
  const { results, answer } = await query(
    juliet,
    `<x xmlns="${NS.dataForms}" type="submit">${form}</x>${page}${more}`,
    to,
  );
  const bodyOf = (result: Element | undefined): string =>
    result?.getChild('forwarded', NS.forward)?.getChild('message', NS.client)?.getChildText('body') ?? '';
  const bodies = results.map(bodyOf);
  const error = answer.getChild('error');
  if (error !== undefined) return { bodies, error: `${error.attrs['type']} ${error.getChildElements()[0]?.name}` };
  const fin = answer.getChild('fin', NS.archive);
  const inSet = (name: string): string | undefined =>
    fin?.getChild('set', NS.resultSets)?.getChildText(name) ?? undefined;
  const named = (name: string): string | undefined =>
    inSet(name) && bodyOf(results.find(({ attrs }) => attrs['id'] === inSet(name)));
  const [first, last, count] = [named('first'), named('last'), inSet('count')];
  return {
    bodies,
    isComplete: fin?.attrs['complete'] === 'true',
    ...(first !== undefined && { first }),
    ...(last !== undefined && { last }),
    ...(count !== undefined && { count: Number(count) }),
  };
}

/** What is said between Juliet, Romeo and the nurse, and by whom; then the same in a room. */
const conversation = [
  { from: 'romeo', body: '1' },
  { from: 'juliet', body: '2' },
  { from: 'nurse', body: '3' },
  { from: 'juliet', body: '4' },
  { from: 'romeo', body: '5' },
  { from: 'romeo', body: '6' },
  { from: 'nurse', body: '7' },
  { from: 'juliet', body: '8' },
] as const;

/** A time that both servers tell from those before and behind it: Prosody counts seconds. */
async function pause(): Promise<string> {
  const half = Math.ceil((Date.now() + 1) / 1000) * 1000;
  await setTimeout(half - Date.now() + 1_100);
  return new Date(half).toISOString().replace('.000', '');
}

async function converse(home: Side['home']): Promise<Side> {
  const [juliet, romeo, nurse] = await Promise.all([
    settle(home, 'juliet'),
    settle(home, 'romeo'),
    settle(home, 'nurse'),
  ]);
  const tablet = await come(home, 'juliet');
  tablet.send(`<iq id="c" type="set"><enable xmlns="${NS.carbons}"/></iq>`);
  await tablet.see(({ attrs }) => attrs['id'] === 'c');
  const people = { juliet, romeo, nurse };
  const room = `verona@${home.rooms}`;
  juliet.send(`<presence to="${room}/juliet"><x xmlns="${NS.muc}"/></presence>`);
  await juliet.see(presenceOf(`${room}/juliet`));
  const form = Object.entries({ FORM_TYPE: NS.mucRoomConfig, 'muc#roomconfig_persistentroom': '1' })
    .map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`)
    .join('');
  juliet.send(
    `<iq id="keep" to="${room}" type="set"><query xmlns="${NS.mucOwner}">`
      + `<x xmlns="${NS.dataForms}" type="submit">${form}</x></query></iq>`,
  );
  await juliet.see(({ attrs }) => attrs['id'] === 'keep');
  let half = '';
  const copies: string[] = [];
  for (const { from, body } of conversation) {
    if (body === '5') half = await pause();
    const to = from === 'juliet' ? romeo : juliet;
    people[from].send(`<message id="${body}" to="${to.jid}" type="chat"><body>${body}</body></message>`);
    await to.see(messageOf(body));
    const copy = await tablet.see(({ name }) => name === 'message');
    copies.push(
      copy
        .getChildElements()
        .map(({ name }) => name)
        .join(),
    );
    juliet.send(`<message id="${body}" to="${room}" type="groupchat"><body>${body}</body></message>`);
    await juliet.see(messageOf(body));
  }
  return { home, juliet, half, copies };
}

describe.skipIf(lacks)(
  `Waystate and Prosody${lacks === undefined ? '' : ` (not tested, for want of ${lacks})`}`,
  () => {
    let ours: Side;
    let theirs: Side;

    beforeAll(async () => {
      const options = { hosts: {}, auth: 'external', authority: await createAuthority() } as const;
      const homes = await Promise.all([
        startWaystate('waystate.test', { ...options, address: loopback.waystate }),
        startProsody({ ...options, address: loopback.prosody, modules: ['mam', 'carbons', 'muc_mam'] }),
      ]);
      [ours, theirs] = await Promise.all([converse(homes[0]), converse(homes[1])]);
    });
    afterAll(() => Promise.all([ours, theirs].map((side) => side?.home.stop())));

    test('another client of the user has the same copies (XEP-0280 §6, §7)', () => {
      expect(ours.copies).toEqual(conversation.map(({ from }) => (from === 'juliet' ? 'sent' : 'received')));
      expect(theirs.copies).toEqual(ours.copies);
    });

    describe.each(cases.map((each) => [each.archive, each] as const))(
      'the archive of %s',
      (_archive, { room, questions: asked }) => {
        const addressIn = ({ home }: Side): string | undefined => room && `${room}@${home.rooms}`;

        const titled = asked.map(
          (question: Question) =>
            [
              `${question.title}: the same answer`
                + `${question.rule === undefined ? '' : `, but for what Prosody does otherwise: ${question.rule}`}`,
              question,
            ] as const,
        );
        test.each(titled)('%s', async (_title, { prosody, ...question }) => {
          const [answer, other] = await Promise.all([ours, theirs].map((side) => ask(side, question, addressIn(side))));
          expect(other).toEqual({ ...answer, ...prosody });
        });
      },
    );
  },
);
