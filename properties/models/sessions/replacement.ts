/** What becomes of the stanzas that wait when a session is replaced. Spec: RFC 6120 §7.7.2.2,
 *  docs/explanation/connections.md. Not here: who is replaced (places.ts), rooms elsewhere (draining.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { ping } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { FULL_SOCKET, JULIET, ROMEO, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { joinXml } from '../stanzas.ts';
import { bind2Xml, bindXml, enableXml, endedBy } from './connection.ts';
import type { Connection } from './connection.ts';
import { SLOT_MS, Scene, slowRequest } from './scene.ts';

/** How long a binding waits at most. */
const WAIT_MS = 3_000;
const UNSPOKEN = /^(a |asked|enabled|failed|refused .* slow)/;

/** What a client can have sent, whether it must outlast its session, and what romeo reads of it. */
const stanzas = [
  { isLasting: true, xml: `<message to="${ROMEO}/desk" id="m"><body>x</body></message>`, words: ['message m'] },
  { isLasting: true, xml: `<presence to="${ROMEO}" type="unsubscribe"/>`, words: [] },
  { isLasting: false, xml: `<presence to="${ROMEO}/none"/>`, words: [] },
  { isLasting: false, xml: `<r xmlns="${NS.streamManagement}"/>`, words: [] },
];

const JOIN = joinXml(`${ROOM}/juliet`);
const LEAVE = `<presence to="${ROOM}/juliet" type="unavailable"/>`;

/** The former session has sent stanzas that wait behind a slow request. */
async function replaceSender(scene: Scene, random: Random, romeo: Connection): Promise<Connection[]> {
  const [isInline, hasAcks, isOther] = [random.chance(0.4), random.chance(0.2), random.chance(0.2)];
  const former = scene.connect(`binds, ${JSON.stringify({ isInline, hasAcks })}`);
  if (isInline) former.logInWith(bind2Xml('phone'), 1);
  else former.logIn(bindXml('phone'));
  former.due.push('bound');
  await scene.step();
  const sent = Array.from({ length: random.between(1, 2) }, () => random.pick(stanzas));
  scene.run.say(`${former.name} sends, behind a slow request, ${sent.map(({ xml }) => xml).join('')}`);
  scene.holdSlowRequests();
  former.stream.send((hasAcks ? enableXml() : '') + slowRequest + sent.map(({ xml }) => xml).join(''));
  await scene.step(UNSPOKEN);

  const next = scene.connect(`binds as ${isOther ? 'another' : 'the same'} client`);
  if (isInline) next.logInWith(bind2Xml('tablet'), isOther ? 2 : 1);
  else next.logIn(bindXml(isOther ? 'tablet' : 'phone'));
  const slowSlots = random.pick([1, 2, 4, 6]);
  const waits = !isOther && !hasAcks && sent.some(({ isLasting }) => isLasting);
  const boundSlot = waits ? Math.min(slowSlots, Math.floor(WAIT_MS / SLOT_MS)) : 0;
  for (let slot = 0; slot <= slowSlots; slot += 1) {
    if (slot === slowSlots) {
      scene.run.say('the slow request is answered');
      scene.faults.heal();
      if (isOther || boundSlot === slowSlots) romeo.due.push(...sent.flatMap(({ words }) => words));
    }
    if (slot === boundSlot) next.due.push('bound');
    if (slot === boundSlot && !isOther) former.due.push(...endedBy('conflict'));
    await scene.step(UNSPOKEN);
  }
  return isOther ? [former, next] : [next];
}

/** The former session has entered a room, whose answers wait behind stored messages that are being read. */
async function replaceReader(scene: Scene, random: Random, romeo: Connection): Promise<Connection[]> {
  const hasAcks = random.chance(0.4);
  romeo.stream.send(`<message to="${JULIET}" type="chat" id="stored"><body>x</body></message>`);
  const next = scene.connect('logs in').logIn();
  await scene.step();
  scene.faults.hold('inbox.read', { account: JULIET });
  const former = scene.connect(
    `binds and enters a room, while its stored messages are read; ${JSON.stringify({ hasAcks })}`,
  );
  former.logIn(`${bindXml('phone')}${hasAcks ? enableXml() : ''}<presence/>${JOIN}`);
  former.due.push('bound');
  romeo.due.push('available juliet');
  await scene.step(RegExp(`${UNSPOKEN.source}|available phone`));
  const isClosed = random.chance(0.3);
  if (isClosed) former.stream.close();
  scene.run.say(`${isClosed ? 'it closes its stream, and ' : ''}${next.name} binds as the same client`);
  await scene.world.loop.pass(100);
  next.stream.send(bindXml('phone'));
  former.due.push('available romeo', 'available juliet', 'unavailable juliet');
  former.due.push(...(isClosed ? ['closing tag'] : endedBy('conflict')));
  next.due.push('bound');
  romeo.due.push('unavailable juliet');
  await scene.step(RegExp(`${UNSPOKEN.source}|available phone|^message`));
  scene.faults.heal();
  next.stream.send('<presence/>');
  next.due.push('message stored');
  await scene.step(/available phone/);
  return [next];
}

/** The former session has acknowledged a message behind a slow request, so no later login gets it. */
async function replaceReceiver(scene: Scene, random: Random, romeo: Connection): Promise<Connection[]> {
  const ignored = RegExp(`${UNSPOKEN.source}|available`);
  scene.holdSlowRequests();
  const former = scene.connect('binds with acknowledgements, and sends presence and a slow request');
  former.logIn(`${bindXml('phone')}${enableXml()}<presence/>${slowRequest}`).due.push('bound');
  await scene.step(ignored);
  romeo.stream.send(`<message to="${JULIET}" type="chat" id="once"><body>x</body></message>`);
  former.due.push('message once');
  await scene.step(ignored);
  former.acknowledge();
  const name = random.pick(['phone', 'tablet']);
  const next = scene.connect(`binds ${name}, and sends presence`).logIn(`${bindXml(name)}<presence/>`);
  next.due.push('bound');
  if (name === 'phone') former.due.push(...endedBy('conflict'));
  await scene.step(ignored);
  scene.faults.heal();
  await scene.step(ignored);
  return name === 'phone' ? [next] : [former, next];
}

/** The former session visits a room, whose answers wait for its full socket. */
async function replaceSlowReader(scene: Scene, random: Random, romeo: Connection): Promise<Connection[]> {
  const ignored = RegExp(`${UNSPOKEN.source}|^message|^result`);
  const former = scene.connect('binds, and stops reading').logIn(bindXml('phone'));
  former.due.push('bound');
  await scene.step();
  former.stream.readAt(0);
  former.stream.send(`<iq type="get" id="${'x'.repeat(FULL_SOCKET)}">${ping}</iq>`);
  await scene.step();
  const hasLeft = random.chance(0.7);
  scene.run.say(`${former.name} enters a room${hasLeft ? ', and leaves it' : ''}`);
  former.stream.send(JOIN + (hasLeft ? LEAVE : ''));
  await scene.pass();
  const next = scene.connect('binds as the same client').logIn(bindXml('phone'));
  await scene.pass();
  former.stream.readAt(Infinity);
  former.due.push('available romeo', 'available juliet', 'unavailable juliet', ...endedBy('conflict'));
  romeo.due.push('available juliet', 'unavailable juliet');
  next.due.push('bound');
  await scene.step(ignored);
  return [next];
}

/** The former session is in a room of another home. Its successor enters at once, and leaves. */
async function replaceOccupant(scene: Scene, random: Random, romeo: Connection): Promise<Connection[]> {
  const ignored = RegExp(`${UNSPOKEN.source}|^message`);
  const entry = ['bound', 'available romeo', 'available juliet'];
  const former = scene.connect('binds and enters a room').logIn(bindXml('phone') + JOIN);
  const next = scene.connect('logs in').logIn();
  former.due.push(...entry);
  romeo.due.push('available juliet');
  await scene.step(ignored);
  const isDetour = random.chance(0.3);
  scene.run.say(`${next.name} binds as the same client, and enters${isDetour ? ' twice' : ''}`);
  next.stream.send(bindXml('phone') + JOIN + (isDetour ? LEAVE + JOIN : '') + LEAVE);
  const visits = <T>(words: T[]): T[] => (isDetour ? [...words, ...words] : words);
  former.due.push('unavailable juliet', ...endedBy('conflict'));
  next.due.push('bound', ...visits([...entry.slice(1), 'unavailable juliet']));
  romeo.due.push('unavailable juliet', ...visits(['available juliet', 'unavailable juliet']));
  await scene.step(ignored);
  return [next];
}

export const replacedInOrder: Model = {
  number: 'T4',
  name: 'a session is replaced only after what it has sent and what it is owed',
  statement:
    'A binding waits up to three seconds for the messages and subscriptions of the session that it replaces, unless '
    + 'that one has acknowledgements; it waits for nothing else. The replaced session reads what a room has said '
    + "before the room's last word. What a session has acknowledged by then goes to no new one.",
  spec: ['RFC 6120 §7.7.2.2', 'XEP-0045 §7.14'],
  histories: 25,
  async play(run) {
    const isSpread = run.random.chance(0.4);
    const config = { 'archive.accounts': run.has('archive') };
    const scene = await new Scene(run).start({ config }, { node: isSpread ? someHomes(run) : undefined });
    const form = `<query xmlns="${NS.mucOwner}"><x xmlns="${NS.dataForms}" type="submit"/></query>`;
    const romeo = scene.connect('binds, and opens a room', ROMEO);
    romeo.logIn(`${bindXml('desk')}${joinXml(`${ROOM}/romeo`)}<iq type="set" id="open" to="${ROOM}">${form}</iq>`);
    await scene.step(/./);
    for (const random of run.steps(4)) {
      // A join at another home would wait for the account's stored messages.
      const others = isSpread ? [replaceOccupant] : [replaceSender, replaceSender, replaceReader];
      const replace = random.pick([replaceSender, replaceReceiver, replaceSlowReader, ...others]);
      for (const { stream, due } of await replace(scene, random, romeo)) {
        stream.close();
        due.push('closing tag');
      }
      await scene.step(/^a |^asked|available (phone|tablet)/);
    }
    await run.rest();
  },
};
