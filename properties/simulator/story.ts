/** Tells a narrator what happens in a history of the simulation: each act, each login, and what each client reads.
 *  @module */
import { CLOSING_TAG, addressOf } from '../../src/core/traces/stanza-words.ts';
import type { Story } from '../../src/core/traces/story.ts';
import { endingOfFault } from '../random/story/fault.ts';
import type { Narrator } from '../random/story/narrator.ts';
import type { Device } from './client/device.ts';
import type { Session } from './client/session.ts';
import type { Act, Kind } from './generator/acts.ts';
import { plainProfile, plainSettings } from './generator/settings.ts';
import type { Settings } from './generator/settings.ts';
import { independence } from './independence.ts';
import type { Violation, Watcher } from './play.ts';
import type { World } from './world.ts';

/** What is done, for the acts whose kind doesn't say it. `#` is the id of the act's message. */
const verbs: Partial<Record<Kind, string>> = {
  relogin: 'logs in over a second connection',
  close: 'closes the stream',
  message: 'writes #',
  burst: 'writes the burst #',
  assortment: 'writes # with each kind of content',
  flood: 'writes the flood #',
  misaddress: 'writes # to a wrong address',
  presence: 'becomes available',
  unavailable: 'becomes unavailable',
  directed: 'sends directed presence',
  subscription: 'sends a subscription stanza',
  retrieve: 'A client asks for its stored messages',
  join: 'asks to join a room',
  leave: 'leaves a room',
  say: 'says # in a room',
  read: 'reads at another speed',
  cut: 'loses the connection',
  abort: 'loses the connection during a login',
  link: 'The link between the servers fails',
  disk: 'The store fails',
  clock: 'The clock jumps',
  restart: 'The server restarts',
};

/** The end that every history has behind its acts. */
const endings = {
  healing: 'Time passes, and what has failed heals',
  'last login': 'Everybody logs out, and each user comes back on a new device',
  archives: 'Each user reads the archive',
  leaving: 'Everybody leaves',
};

/** The entries of an object that differ from those of a plain one. */
function differences(of: object, plain: object): string[] {
  return Object.entries(plain).flatMap(([key, value]) => {
    const text = JSON.stringify(of[key as keyof typeof of] ?? value);
    return text === JSON.stringify(value) ? [] : `${key} ${text.replaceAll('"', '')}`;
  });
}

const clientOf = ({ account, name }: Device): string => `${account}/${name}`;

function wordsOf({ devices }: World, { do: kind, then, ...parameters }: Act, number: number): string {
  const details = Object.entries(parameters as Record<string, unknown>).flatMap(([key, value]) => {
    if (key === 'by' || value === false || (key === 'step' && value === 0)) return key === 'is' ? 'off' : [];
    const device = key === 'to' && typeof value === 'number' ? devices[value] : undefined;
    if (device !== undefined)
      return `to ${addressOf('isFull' in parameters && parameters.isFull ? clientOf(device) : device.account)}`;
    return key === 'isFull' ? [] : value === true ? key : `${key} ${String(value)}`;
  });
  const verb = (verbs[kind] ?? `${'by' in parameters ? 'does' : 'The act'} “${kind}” as #`).replace('#', `m${number}`);
  const pause = typeof then === 'number' ? `; ${then} s pass` : '';
  return `${verb}${details.length > 0 ? ` (${details.join(', ')})` : ''}${pause}`;
}

/** Watches the play of a history that fails.
 *  @returns `finish` gives the story, once the play is over */
export function narrate(narrator: Narrator, settings: Settings, { theorem, fault }: Violation) {
  /** The client of each session, by the name under which judges know it. */
  const clients = new Map<string, string>();
  /** T1.b is judged after the run, and nothing that follows the last login bears on it. */
  let isDone = false;
  let isEnding = false;
  let acts = 0;
  const read = ({ name }: Session, xml: string): void => void (isDone || narrator.read(clients.get(name) ?? name, xml));
  const watch = (world: World): Watcher => ({
    act(act) {
      const device = 'by' in act ? world.devices[act.by] : undefined;
      const words = wordsOf(world, act, (acts += 1));
      if (device !== undefined && device.sessions.length === 0) narrator.meet(clientOf(device));
      if (act.do !== 'login') narrator.begin(words, device && clientOf(device));
    },
    loggingIn({ account, device, resuming }) {
      if (isEnding) return;
      const count = world.devices.find((each) => clientOf(each) === `${account}/${device}`)?.sessions.length ?? 0;
      const does = resuming ? 'asks to resume' : count === 0 ? 'logs in' : `logs in for session #${count + 1}`;
      if (count === 0) narrator.meet(`${account}/${device}`);
      narrator.begin(does, `${account}/${device}`);
    },
    loggedIn({ account, device: name }, session) {
      const client = `${account}/${name}`;
      const device = world.devices.find((each) => clientOf(each) === client);
      if (session === undefined) return narrator.read(client, '', 'The login has failed');
      clients.set(session.name, client);
      const bound = session.jid === client ? [] : [`bound as ${session.jid}`];
      narrator.meet(client, [...(device ? differences(device.profile, plainProfile) : []), ...bound], session.jid);
    },
    notified: ({ node, text }) => void (isDone || narrator.read(node, '', `Woken by push: ${text.slice(0, 16)}`)),
    heard(session, heard) {
      if (heard === 'disconnected') return;
      if (heard === 'closing tag') read(session, CLOSING_TAG);
      else if (!/^(a|r)$/.test(heard.name)) read(session, heard.toString());
    },
    rested(phase) {
      narrator.rest();
      isDone ||= phase === 'last login' && theorem === independence;
      isEnding ||= phase === 'healed';
    },
    ending(part) {
      if (!isDone) narrator.begin(endings[part]);
    },
  });
  const finish = (): Story => {
    const changes = differences(settings, plainSettings);
    const situation = changes.length === 0 ? 'One server with the defaults' : `The settings: ${changes.join(', ')}`;
    return narrator.finish({ situation: () => situation, ending: endingOfFault(fault, clients) });
  };
  return { watch, finish };
}
