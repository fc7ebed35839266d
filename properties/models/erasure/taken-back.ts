/** What is taken back is gone. Not here: who may still read or hold a text (scene.ts). @module */
import type { Store } from '../../../src/core/store/store.ts';
import { NS } from '../../../src/core/xml/namespaces.ts';
import { BackendError } from '../../../src/server/calls/backend-error.ts';
import type { Random } from '../../random/world/random.ts';
import type { Device } from '../../simulator/client/device.ts';
import { PASSWORD } from '../../simulator/client/login.ts';
import { DOMAIN, JULIET, NURSE, ROMEO, ROOM } from '../cast.ts';
import { someHomes } from '../homes/single-node.ts';
import type { Model } from '../model.ts';
import { ask } from '../operations/contract.ts';
import type { ModelRun } from '../run.ts';
import { Scene, wordsOf, type Text } from './scene.ts';

/** The history of the room is so short that messages leave it within a few steps. */
const HISTORY = 2;

/** Juliet owns the room, and Romeo writes. The nurse reads on a page without presence, a phone and a laptop. */
interface Cast {
  readonly owner: Device;
  readonly author: Device;
  readonly authorsPhone: Device;
  readonly page: Device;
  readonly phone: Device;
  readonly laptop: Device;
}

type Step = (scene: Scene, cast: Cast, random: Random) => Promise<void>;

async function configure(scene: Scene, { owner }: Cast, isArchiving: boolean): Promise<void> {
  const options = { persistentroom: 1, changesubject: 1, enablearchiving: Number(isArchiving) };
  const fields = [
    ['FORM_TYPE', NS.mucRoomConfig],
    ['allow_subscription', 1],
    ...Object.entries(options).map(([name, value]) => [`muc#roomconfig_${name}`, value]),
  ].map(([name, value]) => `<field var="${name}"><value>${value}</value></field>`);
  const form = `<x xmlns="${NS.dataForms}" type="submit">${fields.join('')}</x>`;
  await scene.askRoom(await scene.inside(owner), `<query xmlns="${NS.mucOwner}">${form}</query>`);
  scene.isArchiving = isArchiving;
}

async function subscribe(scene: Scene, { page }: Cast, isOn: boolean): Promise<void> {
  const nodes = ['messages', 'subject'].map((node) => `<event node="urn:xmpp:mucsub:nodes:${node}"/>`).join('');
  const name = isOn ? 'subscribe' : 'unsubscribe';
  const [wasOnline, session] = [page.session !== undefined, await scene.online(page)];
  await scene.askRoom(session, `<${name} xmlns="${NS.mucSub}" nick="nurse">${isOn ? nodes : ''}</${name}>`);
  if (!wasOnline) await scene.leave(session);
  scene.isSubscribed = isOn;
}

const isAsleep = ({ session, sessions }: Device): boolean =>
  session === undefined && sessions.length > 0 && sessions.at(-1)?.stream.closedAt === undefined;

/** Romeo writes a new text, or corrects one. Some clients name their last correction instead of the original. */
async function write(scene: Scene, { author, phone }: Cast, random: Random, corrected?: Text): Promise<void> {
  const to = corrected?.to ?? random.pick([ROOM, ROOM, ROOM, NURSE]);
  const session = to === ROOM ? await scene.inside(author) : await scene.online(author);
  const [id, isSubject] = [`t${scene.run.stepCount}`, to === ROOM && corrected === undefined && random.chance(0.15)];
  const corrects = corrected && (random.chance(0.2) ? corrected.id : (corrected.corrects ?? corrected.id));
  const hasHint = to === NURSE && (corrected === undefined ? random.chance(0.4) : !corrected.isArchived);
  const isArchived = to === ROOM ? scene.isArchiving : !hasHint;
  const isOwed = to === ROOM && scene.isSubscribed;
  const text: Text = { id, to, isSubject, corrects, isArchived, stanzaId: '', isOwed };
  text.awaitsPhone = isOwed && isAsleep(phone);
  const name = isSubject ? 'subject' : 'body';
  const children =
    `<${name}>${wordsOf(text)}</${name}>${hasHint ? `<no-permanent-store xmlns="${NS.hints}"/>` : ''}`
    + (corrects === undefined ? '' : `<replace xmlns="${NS.correction}" id="${corrects}"/>`);
  scene.judgeClients();
  scene.texts.push(text);
  const type = to === ROOM ? 'groupchat' : 'chat';
  await scene.send(session, `<message to="${to}" type="${type}" id="${id}">${children}</message>`);
  if (to !== ROOM) return;
  const echo = scene.judgeClients().find(({ attrs }) => attrs.id === id && attrs.type === 'groupchat');
  text.stanzaId = echo?.getChild('stanza-id')?.attrs.id ?? '';
  scene.run.check(text.stanzaId === '' && `nobody reads ${id}, which the model has as sent`);
  if (!isSubject) scene.history = [...scene.history, id].slice(-HISTORY);
  const sleeper = isAsleep(phone) ? phone.sessions.at(-1) : undefined;
  if (sleeper?.view.rooms.get(ROOM)?.nick !== undefined && !scene.hasPhoneLeft && !isOwed) scene.held.add(text);
}

async function rename(scene: Scene, { author }: Cast): Promise<void> {
  const session = await scene.inside(author);
  scene.nick = `romeo${scene.run.stepCount}`;
  await scene.send(session, `<presence to="${ROOM}/${scene.nick}"/>`);
}

/** Juliet says so much that Romeo's texts leave the history. */
async function chatter(scene: Scene, { owner }: Cast): Promise<void> {
  const session = await scene.inside(owner);
  await scene.send(session, `<message to="${ROOM}" type="groupchat"><body>So</body></message>`.repeat(HISTORY));
  scene.history = [];
}

/** A text whose room and recipient are still there, and that no request has named. */
function pickText({ texts }: Scene, random: Random, fits: (text: Text) => boolean): Text | undefined {
  const open = texts.filter((text) => !text.isNamed && !text.holders && !text.hasLostRecipient && fits(text));
  return open.length === 0 ? undefined : random.pick(open);
}

const isOfRoom = ({ to }: Text): boolean => to === ROOM;
const retractionOf = ({ stanzaId }: Text): string =>
  `<message to="${ROOM}" type="groupchat" id="r"><retract xmlns="${NS.retraction}" id="${stanzaId}"/></message>`;

/** @param request answers whether it has succeeded */
async function takeBack(scene: Scene, text: Text, request: () => Promise<boolean>): Promise<void> {
  scene.judgeClients();
  const before = await scene.stored();
  if (await request()) scene.takeBack(text, before);
}

/** A backend reaches what is archived, or waits. */
const byBackend =
  (name: string, fits: (text: Text) => boolean): Step =>
  async (scene, _, random) => {
    const text = pickText(scene, random, fits);
    if (text === undefined) return;
    await takeBack(scene, text, async () => {
      const isStored = !text.isSubject && (await scene.stored()).includes(wordsOf(text));
      const input = { from: ROMEO, to: text.to, id: text.id };
      scene.run.say(`${name} ${JSON.stringify(input)}`);
      const answer = await scene.finish(ask(scene.site.server.operated, name, input).catch((error: unknown) => error));
      if (!(answer instanceof Error)) return true;
      const isUnknown = answer instanceof BackendError && answer.condition === 'item-not-found';
      scene.run.check((isStored || !isUnknown) && `${name} fails: ${answer.message}`);
      return false;
    });
  };

const steps = {
  write: (scene, cast, random) => write(scene, cast, random),
  async correct(scene, cast, random) {
    const text = pickText(scene, random, ({ isSubject }) => !isSubject);
    if (text === undefined) return;
    if (random.chance(0.5)) await rename(scene, cast);
    await write(scene, cast, random, text);
    if (random.chance(0.5)) await chatter(scene, cast);
  },
  rename,
  chatter,
  async retract(scene, { author }, random) {
    const text = pickText(scene, random, isOfRoom);
    if (text === undefined) return;
    const session = await scene.inside(author);
    await takeBack(scene, text, () => scene.send(session, retractionOf(text)).then(() => true));
  },
  /** Only its author can retract a message, so the archive keeps it. */
  async retractAnothers(scene, { owner }, random) {
    const text = pickText(scene, random, isOfRoom);
    if (text !== undefined) await scene.send(await scene.inside(owner), retractionOf(text));
  },
  async moderate(scene, { owner }, random) {
    const text = pickText(scene, random, isOfRoom);
    if (text === undefined) return;
    const session = await scene.inside(owner);
    const retract = `<retract xmlns="${NS.retraction}"/>`;
    const request = `<moderate xmlns="${NS.moderation}" id="${text.stanzaId}">${retract}</moderate>`;
    await takeBack(scene, text, () => scene.askRoom(session, request).then(() => true));
  },
  erase: byBackend('messages.erase', () => true),
  retractByBackend: byBackend('messages.retract', (text) => isOfRoom(text) && text.isArchived && !text.isSubject),
  async destroy(scene, cast, random) {
    await scene.askRoom(await scene.inside(cast.owner), `<query xmlns="${NS.mucOwner}"><destroy/></query>`);
    scene.judgeClients();
    for (const text of scene.texts.filter(isOfRoom)) text.holders ??= [...scene.world.sessions];
    [scene.history, scene.isSubscribed, scene.hasPhoneLeft] = [[], false, true];
    await configure(scene, cast, scene.isArchiving);
    if (random.chance(0.5)) await scene.online(cast.laptop);
    if (random.chance(0.5)) await subscribe(scene, cast, true);
  },
  async removeNurse(scene) {
    await scene.operate('accounts.remove', { account: NURSE });
    scene.judgeClients();
    for (const text of scene.texts) Object.assign(text, { hasLostRecipient: true, isOwed: false });
    [scene.isSubscribed, scene.hasPhoneLeft] = [false, true];
    scene.held.clear();
    await scene.operate('accounts.add', { account: NURSE, password: PASSWORD });
  },
  switchArchive: (scene, cast) => configure(scene, cast, !scene.isArchiving),
  switchSubscription: (scene, cast) => subscribe(scene, cast, !scene.isSubscribed),
  async sleep(scene, { phone, authorsPhone }, random) {
    const device = random.pick([phone, phone, phone, authorsPhone]);
    if (device === phone) scene.wakePhone();
    const session = device === phone && random.chance(0.5) ? await scene.inside(phone) : await scene.online(device);
    await scene.leave(session, 'cut');
  },
  async visit(scene, { page, laptop, phone }, random) {
    const device = random.pick([page, page, laptop, phone]);
    if (device === phone) scene.wakePhone();
    const session = await scene.online(device);
    if (random.chance(0.5)) await scene.leave(session);
  },
  async restart(scene, _, random) {
    const signal = random.pick(['SIGTERM', 'SIGKILL'] as const);
    scene.judgeClients();
    await scene.restartSite(signal);
    if (signal === 'SIGKILL' || scene.world.config.resumption?.acrossRestarts !== true) scene.hasPhoneLeft = true;
    // Until the phone's copy is settled, only the memory knows that a client without presence has read the event.
    for (const text of signal === 'SIGKILL' ? scene.texts : [])
      if (text.awaitsPhone === true && text.holders === undefined && !text.hasLostRecipient) text.isOwed = true;
    scene.history = [];
    scene.held.clear();
  },
} satisfies Record<string, Step>;

const weights: Readonly<Record<keyof typeof steps, number>> = {
  write: 7,
  correct: 4,
  rename: 1,
  chatter: 2,
  retract: 3,
  retractAnothers: 1,
  moderate: 2,
  erase: 3,
  retractByBackend: 1,
  destroy: 2,
  removeNurse: 1,
  switchArchive: 1,
  switchSubscription: 1,
  sleep: 3,
  visit: 3,
  restart: 2,
};
const drawn = Object.entries(weights).flatMap(([name, weight]) => Array<string>(weight).fill(name));

/** A store in the place of the simulated ones, with a way to read all that it holds. */
export interface RealStore {
  readonly store: Store;
  readonly dump: () => Promise<string>;
}

export async function playTakenBack(run: ModelRun, real?: RealStore): Promise<void> {
  const config = { 'rooms.limits.history': HISTORY, 'resumption.acrossRestarts': run.random.chance(0.5) };
  const store = run.random.pick(['memory', 'batched', 'sqlite'] as const);
  const node = run.random.chance(0.4) && real === undefined ? someHomes(run) : undefined;
  const stores = real && { stores: new Map([[DOMAIN, real.store]]) };
  const scene = await new Scene(run).start({ config, store }, { node, ...stores });
  scene.dump = real?.dump;
  scene.world.hasDefaultRooms = true;
  const phone = { management: 'resumption', presence: 0, carbons: true } as const;
  const cast: Cast = {
    owner: scene.device(`${JULIET}/desk`),
    author: scene.device(`${ROMEO}/desk`),
    authorsPhone: scene.device(`${ROMEO}/phone`, phone),
    page: scene.device(`${NURSE}/page`),
    phone: scene.device(`${NURSE}/phone`, phone),
    laptop: scene.device(`${NURSE}/laptop`, { presence: 0 }),
  };
  await configure(scene, cast, run.random.chance(0.5));
  if (run.random.chance(0.7)) await subscribe(scene, cast, true);
  if (run.random.chance(0.5)) await scene.online(cast.page);
  if (run.random.chance(0.5)) await scene.leave(await scene.online(cast.phone), 'cut');
  for (const random of run.steps(24)) {
    await steps[random.pick(drawn) as keyof typeof steps](scene, cast, random);
    scene.judgeClients();
    await scene.judgeStore();
  }
  // Each client reads what waits for it, the room's history and subject, and both archives.
  for (const device of [cast.laptop, cast.phone, cast.authorsPhone]) {
    await scene.online(device);
    scene.judgeClients();
  }
  const reader = await scene.inside(cast.page);
  for (const to of [ROOM, NURSE]) scene.request(reader, ['set', `<query xmlns="${NS.archive}"/>`, to]);
  await scene.settle();
  scene.judgeClients();
  await scene.judgeStore();
}

export const takenBack: Model = {
  number: 'T3',
  name: 'what is taken back is gone',
  statement:
    'After a retraction, a moderation, an erasure, or the removal of a room or an account, no client reads the text '
    + 'and no store holds it, beyond what the guide on stored data states. An archive keeps all other texts. That '
    + 'holds with and without an archive, across restarts and new nicks, and beside sleeping phones.',
  spec: ['XEP-0424 §4', 'XEP-0425 §4', 'XEP-0308 §3'],
  histories: 80,
  play: (run) => playTakenBack(run),
};
