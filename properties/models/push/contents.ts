/** Which stanzas wake a device that has not acknowledged them, and what its push service learns of them. Not here:
 *  which devices (../../simulator/theorems/push.ts), and when (timing.ts). @module */
import { NS } from '../../../src/core/xml/namespaces.ts';
import { bounds } from '../../simulator/bounds.ts';
import { contents } from '../../simulator/client/stanzas.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { CALL, SERVICE, Scene, resumingProfile } from './scene.ts';

const PUSH_DELAY_MS = 15_000;
const MOST_CHARACTERS = 200;

/** What a child makes of its message. `encrypted` text is text too; a `seal` only says that the body is none. */
type Meaning = 'encrypted' | 'seal' | 'call' | 'invitation' | 'amendment' | 'nothing';

const children: readonly (readonly [Meaning, string])[] = [
  ['encrypted', '<encrypted xmlns="urn:xmpp:omemo:2"/>'],
  ['encrypted', '<openpgp xmlns="urn:xmpp:openpgp:0"/>'],
  ['encrypted', '<x xmlns="jabber:x:encrypted"/>'],
  ['seal', '<encryption xmlns="urn:xmpp:eme:0" namespace="urn:xmpp:otr:0"/>'],
  ['call', CALL],
  ['call', CALL],
  ['invitation', contents.invitation.xml],
  ['invitation', `<x xmlns="${NS.mucUser}"><invite from="nurse@verona.test"/></x>`],
  ['amendment', '<replace xmlns="urn:xmpp:message-correct:0" id="x"/>'],
  ['amendment', '<reactions xmlns="urn:xmpp:reactions:0" id="x"/>'],
  ['nothing', contents.receipt.xml],
  ['nothing', contents['call retracted'].xml],
  ['nothing', '<propose xmlns="urn:example:other"><invite/></propose>'],
  ['nothing', `<x xmlns="${NS.mucUser}"><decline from="nurse@verona.test"/></x>`],
  // Only a room's own stamp marks its history.
  ['nothing', `<delay xmlns="${NS.delay}" from="romeo@verona.test/phone" stamp="2026-01-01T00:00:00Z"/>`],
  ['nothing', `<quote xmlns="urn:example:other" from="${ROOM}"/>`],
];

/** `unregistered` and `absent`: no session. `frozen`: connected, and does not read. `unsent`: its client does not
 *  acknowledge, and its connection is lost while the message is still in the socket. */
type Situation = 'unregistered' | 'absent' | 'detached' | 'frozen' | 'unsent';

interface Sent {
  readonly id: string;
  readonly type: string;
  /** Undefined for Juliet herself. */
  readonly sender: string | undefined;
  readonly body: string | undefined;
  readonly meanings: readonly Meaning[];
}

/** Whether a message that wakes a device counts as unread. */
const counts = ({ type, meanings }: Sent): boolean =>
  type === 'groupchat' || !(meanings.includes('call') || meanings.includes('invitation'));

/** The rule.
 *  @param unread how many messages the device has been woken for, and has not come for
 *  @returns the fields of the notification; undefined where there is none */
function summaryOf(sent: Sent, isOpen: boolean, unread: number): Record<string, string> | undefined {
  const { type, sender, body, meanings } = sent;
  const has = (meaning: Meaning): boolean => meanings.includes(meaning);
  if (sender === undefined || type === 'headline' || type === 'error') return undefined;
  const isPersonal = type !== 'groupchat';
  const isNews = (body !== undefined || has('encrypted')) && !has('amendment');
  if (!isNews && !(isPersonal && (has('call') || has('invitation')))) return undefined;
  const isShown = isOpen && body !== undefined && !has('encrypted') && !has('seal');
  const text = isShown ? Array.from(body).slice(0, MOST_CHARACTERS).join('') : 'New message';
  return {
    FORM_TYPE: 'urn:xmpp:push:summary',
    'message-count': `${Math.max(1, unread + Number(counts(sent)))}`,
    ...(isOpen && { 'last-message-sender': sender }),
    'last-message-body': isPersonal && has('call') ? 'Incoming call' : text,
  };
}

function send(scene: Scene, random: Random, situation: Situation): Sent {
  const { phone, desk, romeo } = scene;
  const isInRoom = (situation === 'detached' || situation === 'frozen') && scene.run.has('room') && random.chance(0.45);
  const type = isInRoom ? 'groupchat' : random.pick(['chat', 'chat', 'chat', 'normal', 'normal', 'headline', 'error']);
  const isOwn = situation !== 'unregistered' && situation !== 'absent' && scene.run.has('desk') && random.chance(0.12);
  const body = random.chance(0.6) ? random.pick(['Good night', `a\n${'🌹'.repeat(250)}`]) : undefined;
  // A room takes an invitation or its refusal as a request to itself.
  const possible = children.filter(([, xml]) => !isInRoom || !xml.includes(NS.mucUser));
  const chosen = Array.from({ length: body === undefined ? 1 : random.pick([0, 1, 1, 1, 2]) }, () =>
    random.pick(possible),
  );
  const padding = situation === 'unsent' ? `<pad xmlns="urn:example:other">${'x'.repeat(40_000)}</pad>` : '';
  const xml = `${body === undefined ? '' : `<body>${body}</body>`}${chosen.map(([, each]) => each).join('')}${padding}`;
  const hasSession = situation !== 'unregistered' && situation !== 'absent';
  const id = scene.write(isInRoom ? ROOM : hasSession ? phone.jid : JULIET, type, xml, isOwn ? desk : romeo);
  const sender = isOwn ? undefined : isInRoom ? `${ROOM}/romeo` : romeo.jid;
  return { id, type, sender, body, meanings: chosen.map(([meaning]) => meaning) };
}

/** A room's history and subject wake nobody, nor does a room that the device is not in. */
async function enterUnread(run: ModelRun, scene: Scene): Promise<void> {
  const { phone, desk, romeo } = scene;
  await scene.enter(await scene.online(romeo));
  scene.write(ROOM, 'groupchat', '<body>history</body>');
  if (run.has('desk')) await scene.enter(await scene.online(desk));
  else await run.rest();
  phone.session?.stream.readAt(0);
  await scene.enter(await scene.online(phone));
  scene.write(phone.jid, 'groupchat', '<body>from no room</body>', romeo);
  await run.rest(PUSH_DELAY_MS);
  phone.session?.stream.readAt(Infinity);
  await run.rest();
  run.expect('notifications on entering a room', scene.take(), []);
}

export const worthwhile: Model = {
  number: 'T16',
  name: 'text, invitations and calls wake a device, and nothing else',
  statement:
    'Text from somebody else wakes a device, unless it is a headline, an error, an amendment or a room’s history; so '
    + 'does an invitation or a call outside a room. The service learns the sender and 200 characters of unencrypted '
    + 'text only for the accounts of `pushText`, and how many texts the device has not come for. Observers learn why '
    + 'a stored message wakes nobody.',
  spec: ['XEP-0357 §7', 'XEP-0357 §9', 'XEP-0353 §3.1', 'XEP-0045 §7.2.13'],
  histories: 30,
  async play(run) {
    const situation = run.random.weighted<Situation>([
      [1, 'unregistered'],
      [3, 'absent'],
      [4, 'detached'],
      [2, 'frozen'],
      [2, 'unsent'],
    ]);
    const isOpen = run.random.chance(0.7);
    const profile = { ...resumingProfile, management: situation === 'unsent' ? 'none' : 'resumption' } as const;
    const scene = await new Scene(run).start({ profiles: [profile], isPushDiscreet: !isOpen });
    const { phone, desk } = scene;
    const hasSession = situation !== 'unregistered' && situation !== 'absent';
    if (situation !== 'unregistered') await scene.register(phone);
    if (hasSession && run.has('desk')) await scene.online(desk);
    if ((situation === 'detached' || situation === 'frozen') && run.has('room')) await enterUnread(run, scene);
    if (situation === 'absent' || situation === 'detached')
      await scene.leave(phone.session, hasSession ? 'cut' : 'close');
    let unread = 0;
    for (const random of run.steps(situation === 'unsent' || situation === 'frozen' ? 5 : 12)) {
      // No step is part of a burst.
      await run.rest(bounds.pushSpacingMs.value);
      const stream = situation === 'frozen' || situation === 'unsent' ? (await scene.online(phone)).stream : undefined;
      stream?.readAt(0);
      const sent = send(scene, random, situation);
      const worth = summaryOf(sent, isOpen, unread);
      if (worth !== undefined && stream === undefined && counts(sent)) unread += 1;
      await run.rest(situation === 'frozen' ? PUSH_DELAY_MS : 0);
      if (situation === 'unsent') await scene.leave(phone.session, 'cut');
      if (situation === 'frozen') stream?.readAt(Infinity);
      if (situation === 'frozen') await run.rest();
      const summary = situation === 'unregistered' ? undefined : worth;
      const told = scene.take().map((each) => each.summary);
      run.expect('the service is told', told, summary === undefined ? [] : [summary]);
      // Both reasons are true then.
      if (situation === 'unregistered' && worth === undefined) continue;
      const isStored = !hasSession && (sent.type === 'chat' || sent.type === 'normal');
      const skipped = isStored ? [`push-skipped ${situation === 'absent' ? 'not-worthwhile' : 'no-device'}`] : [];
      run.expect('observers', scene.explanationsOf(sent.id), summary ? [`push-sent ${SERVICE}`] : skipped);
    }
  },
};
