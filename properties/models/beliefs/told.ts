/** T17 beside a domain that is no Waystate, and so makes up for nothing that it has lost. Not here: two Waystates,
 *  which the general simulation judges (T6). @module */
import { bareOf, presenceOf } from '../../../src/judges/presence.ts';
import { bounds } from '../../simulator/bounds.ts';
import type { Session } from '../../simulator/client/session.ts';
import { plainProfile } from '../../simulator/generator/settings.ts';
import type { Random } from '../../random/world/random.ts';
import { JULIET, ROOM } from '../cast.ts';
import type { Model } from '../model.ts';
import type { ModelRun } from '../run.ts';
import { Stage } from '../stage.ts';
import { joinXml } from '../stanzas.ts';
import { OtherDomain } from './other-domain.ts';

const MINUTE = 60_000;
/** After so long without an answer a domain counts as gone, and the routine checks take this long at most. */
const [GONE_MS, ROOMS_MS, CONTACTS_MS] = [17 * MINUTE, 16 * MINUTE, 61 * MINUTE];

const profile = { ...plainProfile, management: 'resumption', presence: 0 } as const;

/** Juliet's two devices, and what each of their sessions believes by the bytes that it has read. */
class Scene extends Stage {
  other!: OtherDomain;
  readonly #beliefs = new Map<Session, Set<string>>();
  /** The messages that the server has acknowledged, and that have not come back. */
  readonly #sent = new Set<string>();

  get #sessions(): Session[] {
    return this.world.devices.flatMap(({ session }) => session ?? []);
  }

  async comeOnline(count = 2): Promise<void> {
    const absent = this.world.devices
      .slice(0, this.run.has('desk') ? count : 1)
      .filter(({ session }) => session === undefined);
    await this.logInAll(...absent.map((device) => [device] as const));
  }

  /** The other domain's guest enters a room here in which Juliet is. */
  async invite(): Promise<void> {
    for (const session of this.#sessions.slice(0, 1)) await this.enter(session);
    this.other.enterHall();
    await this.run.rest();
  }

  /** One thing that a client or the other domain does. */
  async step(random: Random): Promise<void> {
    const { other } = this;
    const session = this.#sessions.length > 0 ? random.pick(this.#sessions) : undefined;
    const occupant = `${random.pick(['club', 'inn'])}@${other.domain}/${session?.jid.split('/')[1]}`;
    const what = random.pick(['enters', 'enters', 'leaves', 'writes', 'closes', 'sees a contact', 'sees a contact']);
    if ((what === 'enters' && !this.run.has('rooms')) || (what === 'sees a contact' && !this.run.has('contact')))
      return;
    this.run.say(`${session?.name}: ${what} (${occupant})`);
    if (what === 'enters') session?.send(joinXml(occupant));
    else if (what === 'leaves') session?.send(`<presence to="${occupant}" type="unavailable"/>`);
    else if (what === 'writes') this.writeToContact();
    else if (what === 'closes') session?.stream.close();
    else other.toggle(random.pick(['a', 'b']), false);
    await this.run.rest(what === 'closes' ? this.world.config.drainTimeoutMs : 0);
  }

  /** A component acknowledges nothing and is not asked to, so only messages for a server are followed. */
  writeToContact(): void {
    const [session] = this.#sessions;
    const id = `m${this.world.nextNumber()}`;
    session?.send(`<message to="${this.other.contact}" type="chat" id="${id}"><body>x</body></message>`);
    if (session !== undefined && !this.other.isComponent) this.#sent.add(id);
  }

  /** What a session believes to be there in the other domain: the contact's resources, and its own visits. */
  beliefsOf(session: Session): Set<string> {
    const beliefs = this.#beliefs.getOrInsertComputed(session, () => new Set());
    for (const heard of this.run.take(session)) {
      if (typeof heard === 'string') continue;
      const { id = '', from = '', type } = heard.attrs;
      if (heard.name === 'message' && type === 'error') this.#sent.delete(id);
      this.run.check(heard.name === 'iq' && from.includes(this.other.domain) && `${session.name} reads a check`);
      if (heard.name !== 'presence' || type === 'error' || !from.includes(`@${this.other.domain}/`)) continue;
      const belief = presenceOf(heard).codes?.includes('110') ? `${bareOf(from)} ${session.jid}` : from;
      beliefs[type === undefined ? 'add' : 'delete'](belief);
    }
    return beliefs;
  }

  judge(): void {
    const [run, { other }, sessions] = [this.run, this, this.#sessions];
    const visits = sessions.flatMap((session) => [...this.beliefsOf(session)].filter((each) => each.includes(' ')));
    run.expect('the visits that clients believe in', visits.sort(), [...other.occupants].sort());
    for (const session of sessions) {
      const resources = [...this.beliefsOf(session)].filter((each) => !each.includes(' '));
      run.expect(`the resources that ${session.name} sees`, resources.sort(), [...other.resources].sort());
      const hall = session.view.rooms.get(ROOM);
      if (hall?.nick !== undefined) run.expect('the guest is seen', hall.occupants.has('guest'), other.isGuestInside);
    }
    const jids = run.has('contact') ? sessions.map(({ jid }) => jid) : [];
    run.expect('the resources that the other domain sees', [...other.seen].sort(), jids.sort());
    for (const session of this.world.sessions) this.beliefsOf(session);
    const lost = [...this.#sent].filter((id) => !other.read.has(id));
    run.expect('messages that are neither delivered nor returned', lost, []);
  }

  /** A domain that stays away is believed in no more. */
  judgeAbsence(): void {
    for (const session of this.#sessions) this.run.expect(`${session.name} believes`, [...this.beliefsOf(session)], []);
  }
}

/** Something fails, people go on meanwhile, and it heals. */
async function fail(run: ModelRun, scene: Scene, random: Random): Promise<void> {
  const { other } = scene;
  const failure = random.pick([
    'it crashes',
    'it crashes',
    'it is cut off',
    'its line goes dead',
    'SIGTERM',
    'SIGKILL',
  ]);
  const awayMs = random.pick([0, 0, 40_000, 120_000, GONE_MS]);
  run.say(`${failure}, for ${awayMs} ms`);
  // What was written to a component's dead line is remembered in memory only.
  const mayBeDead = failure === 'SIGTERM' || (failure === 'SIGKILL' && !other.isComponent);
  other.disconnect(failure === 'its line goes dead' || (mayBeDead && random.chance(0.5)) ? 'silence' : 'reset');
  if (failure === 'it crashes') other.forget();
  else if (random.chance(0.5)) other.occupants.clear();
  scene.writeToContact();
  await run.rest();
  for (let left = random.below(4); left > 0; left -= 1) await scene.step(random);
  if (failure === 'SIGTERM' || failure === 'SIGKILL') scene.site.restart(failure, () => {});
  await run.rest();
  await scene.comeOnline(failure === 'SIGKILL' ? random.between(1, 2) : 2);
  await run.rest(awayMs + (awayMs === GONE_MS ? 3 * MINUTE : 0));
  if (awayMs === GONE_MS) scene.judgeAbsence();
  if (run.interrupts && awayMs === 0) {
    other.disconnect('reset');
    other.answersLeft = random.below(5);
    run.say(`it is back for ${other.answersLeft} answers`);
    await Promise.all([other.connect(), run.rest(MINUTE)]);
    other.answersLeft = Infinity;
  }
  run.say('it is back');
  other.disconnect('reset');
  const connected = other.connect();
  await run.rest(awayMs === GONE_MS ? ROOMS_MS : bounds.linkRecoveryMs.value);
  await connected;
}

/** The contact shows one resource to Juliet alone, which outlasts a check. Then it goes without a word. */
async function hide(run: ModelRun, scene: Scene, random: Random): Promise<void> {
  const { other } = scene;
  scene.writeToContact();
  await run.rest(MINUTE);
  run.say('the contact sends directed presence');
  other.showHidden();
  await run.rest();
  const isCut = !other.isComponent && random.chance(0.5);
  if (isCut) {
    other.disconnect('reset');
    await other.connect();
  }
  await run.rest(isCut ? bounds.linkRecoveryMs.value : CONTACTS_MS);
  scene.judge();
  run.say('that resource goes without a word');
  other.toggle('hidden', true);
  await run.rest(CONTACTS_MS);
  scene.judge();
}

export const nobodyLeftBelieving: Model = {
  number: 'T17',
  name: 'nobody is left believing',
  statement:
    'Within `linkRecoveryMs` after a gateway or a server without acknowledgements is back from a crash or a broken '
    + 'line, or this server from a stop or a crash, clients believe in exactly their visits to its rooms, its '
    + 'contacts’ resources and its guests; it believes in exactly this server’s resources; and each message to that '
    + 'server is delivered or returned. After an outage of 15 minutes clients believe in nothing of it, and its '
    + 'return is found within 15 minutes. What it forgets in silence is found within 15 minutes for a room, and '
    + 'within an hour for a contact or a guest. A contact who has sent only directed presence stays available.',
  spec: ['XEP-0410 §3.2', 'XEP-0045 §11.1', 'RFC 6121 §4.3', 'XEP-0199 §4.3'],
  histories: 30,
  async play(run) {
    const { random: chance } = run;
    const habits = {
      isComponent: chance.chance(0.4),
      reflectsPings: chance.chance(0.5),
      answersForAbsent: chance.chance(0.5),
      dropsMessages: chance.chance(0.5),
      lacksPings: chance.chance(0.3),
      refusal: chance.pick(['not-acceptable', 'not-allowed', 'recipient-unavailable']),
    };
    const config = { 'resumption.acrossRestarts': chance.chance(0.5) };
    const scene = await new Scene(run).start({
      config,
      sizes: run.sizes('checkBatch', 'roundsPerProbe'),
      latencyMs: chance.pick([0, 2, 30]),
      profiles: [profile, profile],
    });
    run.say(JSON.stringify(habits));
    const other = (scene.other = new OtherDomain(scene.world, habits, chance.fork()));
    if (run.has('contact')) await scene.addContact(JULIET, other.contact, 'both');
    await Promise.all([other.connect(), run.rest()]);
    await scene.comeOnline();
    for (const random of run.steps(4)) {
      scene.writeToContact();
      await run.rest();
      if (random.chance(0.4)) await scene.invite();
      for (let left = random.between(1, 5); left > 0; left -= 1) await scene.step(random);
      await scene.comeOnline(random.between(1, 2));
      if (random.chance(0.8)) await fail(run, scene, random);
      else {
        const isOfRooms = random.chance(0.5);
        run.say(`it forgets ${isOfRooms ? 'its occupants' : 'its guest, and a contact changes,'} without a word`);
        if (isOfRooms) other.occupants.clear();
        else if (run.has('contact')) other.toggle('a', true);
        other.isGuestInside &&= isOfRooms;
        await run.rest(isOfRooms ? ROOMS_MS : CONTACTS_MS);
      }
      scene.judge();
    }
    for (const random of run.steps(1)) if (random.chance(0.4) && run.has('contact')) await hide(run, scene, random);
  },
};
