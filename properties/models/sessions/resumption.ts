/** Who gets a session that is asked for, when, and with which counts. Spec: XEP-0198 §3, §5, the keys `resumption.*`
 *  in docs/reference/config.md. Not here: for how long an ended session is remembered (remembered.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { DOMAIN, JULIET, ROMEO } from '../cast.ts';
import type { Model } from '../model.ts';
import { bindXml, enableXml, endedBy, resumeXml } from './connection.ts';
import type { Connection } from './connection.ts';
import { SLOW_ANSWER, Scene, slowRequest } from './scene.ts';

const SECONDS = { usual: 3, longest: 5, push: 9 };
const QUEUE_BYTES = 10_000;

interface Session {
  readonly name: string;
  /** Its first connection, which has read its id. */
  readonly first: Connection;
  readonly seconds: number;
  readonly hasPush: boolean;
  /** `claimed`: its connection has asked for it, and waits. `closed`: ended with its client's knowledge. */
  state: 'connected' | 'away' | 'claimed' | 'ended' | 'closed';
  connection: Connection | undefined;
  /** The answers to the requests that the server has handled; it sends the session nothing else. */
  readonly answers: string[];
  /** How many of them the server has sent, and how many the client has acknowledged. */
  sent: number;
  acknowledged: number;
  /** The count of the waiting claim. */
  claimed: number;
  /** A request of its is at work, and another waits behind that for as long as its stream lasts. */
  isBusy: boolean;
  isOverflowed: boolean;
  expiresAt: number;
}

class Sessions {
  /** The oldest first. */
  readonly all: Session[] = [];
  readonly #awayLimit: number;

  constructor(awayLimit: number) {
    this.#awayLimit = awayLimit;
  }

  get live(): Session[] {
    return this.all.filter(({ state }) => state !== 'ended' && state !== 'closed');
  }

  lose(session: Session, now: number): void {
    session.connection = undefined;
    if (session.state === 'ended') return;
    session.state = 'away';
    session.expiresAt = now + 1_000 * (session.hasPush ? SECONDS.push : session.seconds);
    const away = this.all.filter(({ state }) => state === 'away');
    if (away.length > this.#awayLimit) this.end(away[0] as Session);
  }

  end(session: Session): void {
    if (session.state === 'connected') this.#displace(session);
    session.state = 'ended';
    this.#answer(session);
  }

  claim(session: Session, connection: Connection, h: number): void {
    const isOver = !this.live.includes(session);
    // The count of an ended session is not known while one of its requests is at work.
    const count = session.state === 'ended' && !session.isBusy ? ` ${session.answers.length}` : '';
    if (isOver || h < session.acknowledged || h > session.sent)
      return void connection.due.push(`failed item-not-found${count}`);
    this.#displace(session);
    Object.assign(session, { state: session.isOverflowed ? 'ended' : 'claimed', connection, claimed: h });
    this.#answer(session);
  }

  /** The slow request of a session is done. */
  finish(session: Session): void {
    session.isBusy = false;
    session.answers.push(SLOW_ANSWER);
    if (session.state !== 'connected') return this.#answer(session);
    session.answers.push('result next');
    this.send(session, session.sent);
  }

  send(session: Session, from: number): void {
    session.connection?.due.push(...session.answers.slice(from));
    session.sent = session.answers.length;
  }

  #displace(session: Session): void {
    session.connection?.due.push(...endedBy('conflict'));
    session.connection = undefined;
  }

  #answer(session: Session): void {
    const { connection, answers, claimed } = session;
    if (connection === undefined || session.isBusy) return;
    if (session.state === 'ended') {
      session.connection = undefined;
      return void connection.due.push(`failed item-not-found ${answers.length}`);
    }
    connection.due.push(`resumed ${answers.length}`);
    Object.assign(session, { state: 'connected', acknowledged: claimed });
    this.send(session, claimed);
  }
}

function begin(scene: Scene, model: Sessions, random: Random, replaced?: Session): void {
  const name = replaced?.name ?? `device${model.all.length}`;
  const max = random.pick(['', '', '2', '4', '600', 'x1', '1x', '-1']);
  const seconds = Math.min(Number(max) > 0 ? Number(max) : SECONDS.usual, SECONDS.longest);
  // Push belongs to the device, and so does the longer time.
  const hasPush = replaced?.hasPush ?? random.chance(0.3);
  const connection = scene.connect(`binds ${name}, and asks for "${max}" seconds${hasPush ? ' and push' : ''}`);
  const request = hasPush ? `<enable xmlns="${NS.push}" jid="push.${DOMAIN}" node="${name}"/>` : ping;
  const enable = enableXml(`resume="true"${max && ` max="${max}"`}`);
  connection.logIn(`${bindXml(name)}${enable}<iq type="${hasPush ? 'set' : 'get'}" id="first">${request}</iq>`);
  connection.isMute = true;
  connection.due.push('bound', `enabled ${replaced?.hasPush === true ? SECONDS.push : seconds}`, 'result first');
  if (replaced !== undefined) model.end(replaced);
  const counts = { answers: ['result first'], sent: 1, acknowledged: 0, claimed: 0, expiresAt: 0 };
  const flags = { hasPush, isBusy: false, isOverflowed: false };
  model.all.push({ name, first: connection, seconds, state: 'connected', connection, ...counts, ...flags });
}

function resume(scene: Scene, model: Sessions, random: Random, session: Session): void {
  const { acknowledged, sent } = session;
  const h = random.weighted<number | string>([
    [12, random.between(acknowledged, sent)],
    [2, random.pick([sent + 1, Math.max(0, acknowledged - 1)])],
    [1, 'many'],
  ]);
  const account = random.chance(0.1) ? ROMEO : JULIET;
  const connection = scene.connect(`resumes ${session.name} of ${session.first.name} with the count ${h}`, account);
  connection[random.chance(0.3) ? 'logInWith' : 'logIn'](resumeXml(session.first.id, h)).isMute = true;
  if (typeof h === 'string') connection.due.push('failed bad-request');
  else if (account !== JULIET) connection.due.push('failed item-not-found');
  else model.claim(session, connection, h);
}

/** What can happen to a session as it is, each with its weight. */
function actsOn(scene: Scene, model: Sessions, random: Random, session: Session, romeo: Connection) {
  const { state, connection, isBusy, name } = session;
  const isIdle = state === 'connected' && !isBusy;
  const act: Scene['choice'] = (weight, words, deed) => scene.choice(weight, words && `${name}: ${words}`, deed);
  return [
    act(isIdle ? 2 : 6, '', () => resume(scene, model, random, session)),
    act(model.live.includes(session) && 1, '', () => begin(scene, model, random, session)),
    act(isIdle && 4, 'sends a slow request, and another', () => {
      scene.holdSlowRequests();
      connection?.stream.send(`${slowRequest}<iq type="get" id="next">${ping}</iq>`);
      session.isBusy = true;
    }),
    act(isIdle && 0.5, 'closes its stream', () => {
      connection?.stream.close();
      connection?.due.push('closing tag');
      Object.assign(session, { state: 'closed', connection: undefined });
    }),
    act((isIdle || (state !== 'connected' && connection !== undefined)) && 4, 'loses its connection', () => {
      connection?.stream.cut('reset');
      model.lose(session, scene.now);
    }),
    act(state === 'away' && (session.hasPush ? 8 : 1), 'is sent a headline that overflows its queue', () => {
      const payload = `<x xmlns="urn:example:x">${'x'.repeat(QUEUE_BYTES)}</x>`;
      romeo.stream.send(`<message to="${JULIET}/${name}" type="headline">${payload}</message>`);
      if (session.hasPush) session.isOverflowed = true;
      else model.end(session);
    }),
    act(isBusy && 2, 'the slow requests are answered', () => {
      scene.faults.heal();
      for (const each of model.all) if (each.isBusy) model.finish(each);
    }),
  ];
}

export const resumedOnce: Model = {
  number: 'T9',
  name: 'a session goes to the last stream that asks for it rightly',
  statement:
    "A request with a wrong count, or of another account, changes nothing. A right one ends the session's stream and "
    + 'any earlier claim, and is answered when the requests at work are done: with the session, or with its count if '
    + 'it has ended by its time, by a limit or by a binding.',
  spec: ['XEP-0198 §5'],
  histories: 50,
  async play(run) {
    const awayLimit = run.random.between(1, 2);
    const scene = await new Scene(run).start({
      config: {
        'resumption.seconds': SECONDS.usual,
        'resumption.longestSeconds': SECONDS.longest,
        'resumption.pushSeconds': SECONDS.push,
        'resumption.sessions': awayLimit,
        'resumption.queueBytes': QUEUE_BYTES,
      },
    });
    const model = new Sessions(awayLimit);
    const romeo = scene.connect('binds', ROMEO).logIn(bindXml('desk'));
    romeo.due.push('bound');
    await scene.step();
    for (const random of run.steps(18)) {
      const { live, all } = model;
      if (random.chance([1, 0.2, 0.05][live.length] ?? 0) && (all.length === 0 || random.chance(0.7)))
        begin(scene, model, random);
      else {
        const session = random.pick(live.length > 0 && random.chance(0.8) ? live : all.slice(-3));
        random.weighted(actsOn(scene, model, random, session, romeo))();
      }
      await scene.pass();
      for (const each of model.live) if (each.state === 'away' && each.expiresAt <= scene.now) model.end(each);
      scene.judge(/^(a |asked)/);
      run.expect("juliet's sessions in memory", scene.census.resources - 1, model.live.length);
    }
    await run.rest();
  },
};
