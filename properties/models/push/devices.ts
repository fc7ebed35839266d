/** Which of an account's devices a message wakes. Not here: which messages (contents.ts), and devices that are frozen
 *  (timing.ts). @module */
import type { Element } from 'ltx';
import { NS } from '../../../src/core/xml/namespaces.ts';
import type { Device } from '../../simulator/client/device.ts';
import { messageIn } from '../../world/copies.ts';
import type { Random } from '../../world/random.ts';
import { JULIET } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { CALL, SERVICE, Scene, TEXT, resumingProfile } from './scene.ts';

const NO_STORE = `<no-store xmlns="${NS.hints}"/>`;

/** `isForOthers`: devices that it is not sent to want to know of it, when it is sent to another. */
const kinds = [
  { xml: TEXT, isCall: false, isForOthers: true, isCopied: true, isStored: true },
  { xml: CALL, isCall: true, isForOthers: true, isCopied: true, isStored: true },
  { xml: TEXT + NO_STORE, isCall: false, isForOthers: false, isCopied: true, isStored: false },
  { xml: CALL + NO_STORE, isCall: true, isForOthers: true, isCopied: true, isStored: false },
  // A room sends a private message to each session in it.
  { xml: `${TEXT}<x xmlns="${NS.mucUser}"/>`, isCall: false, isForOthers: false, isCopied: false, isStored: true },
] as const;

/** A privacy list that allows or denies all messages; its name says which. */
type List = 'allow' | 'deny';

interface Arranged {
  readonly device: Device;
  readonly state: 'absent' | 'awake' | 'detached';
  readonly isRegistered: boolean;
  /** By its active list, or else by the default list. */
  readonly admits: boolean;
}

const privacy = (child: string): string => `<query xmlns="${NS.privacy}">${child}</query>`;

async function arrange(run: ModelRun, scene: Scene, device: Device, byDefault: List | undefined): Promise<Arranged> {
  const { random } = run;
  const state = random.pick(['absent', 'awake', 'detached'] as const);
  const isRegistered = random.chance(0.8);
  const session = await scene.online(device);
  if (isRegistered) await scene.register(device);
  const active = byDefault && state !== 'absent' ? random.pick(['allow', 'allow', 'deny'] as const) : undefined;
  if (active) await scene.set(session, privacy(`<active name="${active}"/>`));
  if (state !== 'awake') await scene.leave(device.session, state === 'absent' ? 'close' : 'cut');
  return { device, state, isRegistered, admits: (active ?? byDefault) !== 'deny' };
}

async function makeLists(scene: Scene, byDefault: List): Promise<void> {
  const session = await scene.online(scene.phone);
  const listOf = (name: List): string =>
    `<list name="${name}"><item action="${name}" order="1"><message/></item></list>`;
  for (const child of [listOf('allow'), listOf('deny'), `<default name="${byDefault}"/>`])
    await scene.set(session, privacy(child));
}

async function step(run: ModelRun, scene: Scene, random: Random, all: readonly Arranged[], byDefault?: List) {
  const sessions = all.filter(({ state }) => state !== 'absent');
  const addressee = sessions.length > 0 && random.chance(0.6) ? random.pick(sessions) : undefined;
  const eligible = sessions.filter(({ device }) => (device.profile.presence ?? 0) >= 0);
  const isStored = addressee === undefined && eligible.length === 0;
  // Which session a message for the bare JID goes to is not the subject, so such a one is for all.
  const fits = ({ isForOthers, isStored: mayBe }: (typeof kinds)[number]): boolean =>
    isStored ? mayBe : addressee !== undefined || isForOthers;
  const kind = random.pick(kinds.filter(fits));
  const type = random.pick(['chat', 'chat', 'normal']);
  const id = scene.write(addressee?.device.jid ?? JULIET, type, kind.xml);
  await run.rest();

  const isAccepted = isStored
    ? byDefault !== 'deny'
    : (addressee ? [addressee] : eligible).some(({ admits }) => admits);
  const isForAccount = addressee === undefined || (type === 'chat' && kind.isForOthers);
  const isSent = (stanza: Element): boolean => messageIn(stanza, JULIET)?.message.attrs.id === id;
  const isWoken = (each: Arranged): boolean => {
    const { device, state, admits } = each;
    if (state === 'awake') return kind.isCall && scene.stanzas(device.session, 'message').some(isSent);
    const hasCopy = state === 'detached' && device.profile.carbons && kind.isCopied;
    return isAccepted && admits && (isForAccount || each === addressee || hasCopy);
  };
  const due = all.filter((each) => each.isRegistered && isWoken(each));
  run.expect('woken are', scene.takeNodes(), due.map(({ device }) => device.name).sort());
  const skipped = isStored && isAccepted ? ['push-skipped no-device'] : [];
  run.expect('observers', scene.explanationsOf(id), due.length > 0 ? due.map(() => `push-sent ${SERVICE}`) : skipped);
}

export const addressed: Model = {
  number: 'T16',
  name: 'a message wakes the devices that it is for',
  statement:
    'A device without a connection is woken for what is sent to it or copied to it, and for what is for the account '
    + 'and can be fetched later, if its privacy list admits that. A device that reads is woken only for the calls that '
    + 'it reads.',
  spec: ['XEP-0357 §7', 'XEP-0280 §6', 'XEP-0016 §2.2'],
  histories: 85,
  async play(run) {
    const { random } = run;
    const profiles = [0, 1].map(() => {
      return { ...resumingProfile, presence: random.pick([0, 0, 1, -1, -1]), carbons: random.chance(0.4) };
    });
    const byDefault = random.pick<List | 'none'>(['none', 'none', 'none', 'allow', 'deny', 'deny']);
    const list = byDefault === 'none' ? undefined : byDefault;
    const scene = await new Scene(run).start({ profiles });
    run.say(
      profiles.map(({ presence, carbons }) => `priority ${presence}${carbons ? ' with carbons' : ''}`).join(', '),
    );
    if (list !== undefined) await makeLists(scene, list);
    const all = [await arrange(run, scene, scene.phone, list)];
    if (run.has('desk')) all.push(await arrange(run, scene, scene.desk, list));
    for (const each of run.steps(6)) await step(run, scene, each, all, list);
  },
};
