/** A user tries each way to read a room, while a filter changes its mind about her. Spec: DESIGN D26. @module */
import type { Feature } from '../../../src/core/kernel/feature.ts';
import { StanzaError } from '../../../src/core/stanzas/error.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { JULIET, NURSE, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import { Stage } from '../stage.ts';
import { joinXml } from '../stanzas.ts';

const SECRET = 'what only the room knows';

const field = (name: string, value: string): string => `<field var="${name}"><value>${value}</value></field>`;
const registration = field('FORM_TYPE', `${NS.muc}#register`) + field('muc#register_roomnick', 'nurse');
const messages = '<event node="urn:xmpp:mucsub:nodes:messages"/>';

/** Each request, and the one that undoes it. */
const requests = {
  query: [`<query xmlns="${NS.archive}"/>`],
  subscribe: [
    `<subscribe xmlns="${NS.mucSub}" nick="nurse">${messages}</subscribe>`,
    `<unsubscribe xmlns="${NS.mucSub}"/>`,
  ],
  register: [
    `<query xmlns="${NS.register}"><x xmlns="${NS.dataForms}" type="submit">${registration}</x></query>`,
    `<query xmlns="${NS.register}"><remove/></query>`,
  ],
} as const;

export const filterKeepsOut: Model = {
  number: 'T18',
  name: 'a user whom a filter keeps out of a room reads nothing of it',
  statement:
    'A user enters a room, subscribes to it, registers with it or queries its archive exactly if the filters pass her '
    + 'entry at that time. Otherwise she reads none of its messages.',
  spec: ['XEP-0045 §5', 'XEP-0313 §6.1'],
  histories: 8,
  async play(run) {
    let verdict: 'passes' | 'refuses' | 'drops' = 'passes';
    const filter: Feature = {
      name: 'filter',
      stanza(_host, { stanza, from, to }) {
        if (stanza.name !== 'presence' || from.bare !== NURSE || to?.bare !== ROOM || verdict === 'passes') return;
        return verdict === 'drops' ? null : new StanzaError('not-allowed');
      },
    };
    const stage = await new Stage(run).start({}, { extensions: [filter] });
    await stage.addRoom();
    const desk = stage.device(`${JULIET}/desk`);
    await stage.enter(await stage.logIn(desk));
    const say = (): Promise<void> =>
      stage.act('Juliet speaks', () => stage.write(ROOM, 'groupchat', `<body>${SECRET}</body>`, desk));
    await say();
    const nurse = await stage.logIn(`${NURSE}/phone`, { presence: 0 });
    for (const random of run.steps(8)) {
      verdict = random.pick(['passes', 'refuses', 'drops'] as const);
      const way = random.pick(['enter', 'query', 'subscribe', 'register'] as const);
      const isLetIn = verdict === 'passes';
      run.say(`the filter ${verdict} her entry`);
      const [request, undoing] = way === 'enter' ? [] : requests[way];
      if (request === undefined) await stage.send(nurse, joinXml(`${ROOM}/nurse`));
      const answer = request && stage.request(nurse, ['set', request, ROOM]);
      await stage.settle();
      if (answer) run.expect(`her request to ${way} succeeds`, answer() === 'result', isLetIn);
      await say();
      const hasRead = stage.stanzas(nurse, 'message').some((message) => String(message).includes(SECRET));
      run.expect('she reads the room', hasRead, isLetIn && way !== 'register');
      if (isLetIn && way === 'enter') await stage.send(nurse, `<presence type="unavailable" to="${ROOM}/nurse"/>`);
      if (isLetIn && undoing !== undefined) stage.request(nurse, ['set', undoing, ROOM]);
      await stage.settle();
    }
  },
};
