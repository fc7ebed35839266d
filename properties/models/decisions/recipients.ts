/** Who gets a message, by the tables and by the states of resources. Spec: RFC 6121 §8.5, DESIGN D3. @module */
import type { MessageType } from '../../../machines/index.ts';
import type { Random } from '../../random/world/random.ts';
import { decision } from './decision.ts';
import { Login } from './resource.ts';

const types = ['chat', 'normal', 'headline', 'groupchat', 'error'] as const;
const names = ['phone', 'desk', 'tab', 'script'];

/** What a client has said and done. */
interface Device {
  readonly name: string;
  /** That of its available presence, if it has one. */
  readonly priority: number | undefined;
  readonly phase: Login['phase'];
}

/** The names of those who get a message, or else its fate. */
type Fate = readonly string[] | 'store' | 'bounce' | 'drop';

/** RFC 6121 §8.5.4, table 1, where no resource gets the message; with the choices of D3. */
const otherwise = {
  bare: { chat: 'store', normal: 'store', headline: 'drop', groupchat: 'bounce', error: 'drop' },
  full: { chat: 'store', normal: 'bounce', headline: 'drop', groupchat: 'bounce', error: 'drop' },
} as const;

function fateOf(type: MessageType, resource: string | undefined, devices: readonly Device[]): Fate {
  const connected = devices.filter(({ phase }) => phase === 'open' || phase === 'detached');
  if (connected.some(({ name }) => name === resource)) return [resource as string];
  const isForAny = type === 'chat' || (resource === undefined && (type === 'normal' || type === 'headline'));
  const willing = isForAny ? connected.filter(({ priority = 0 }) => priority >= 0) : [];
  if (willing.length === 0) return otherwise[resource === undefined ? 'bare' : 'full'][type];
  const rankOf = ({ priority }: Device): number => (priority === undefined ? -1 : type === 'headline' ? 0 : priority);
  const isBest = (device: Device, among: readonly Device[]): boolean =>
    among.includes(device) && among.every((other) => rankOf(other) <= rankOf(device));
  // The best of those who can read now get it too, so nobody waits for a device without a network.
  const reading = willing.filter(({ phase }) => phase === 'open');
  return willing.flatMap((each) => (isBest(each, willing) || isBest(each, reading) ? each.name : [])).sort();
}

const addressOf = (random: Random): string | undefined => (random.chance(0.6) ? undefined : random.pick(names));

export const tablesOfDelivery = decision({
  number: 'T1.c',
  name: 'the exported tables choose as RFC 6121 says',
  statement:
    'A message goes to the connected resource that it names. If it may go to any, it goes to the best of those that '
    + 'have not opted out, with presence or without, and to the best of those that can read now. Only without one is '
    + 'it stored, bounced or dropped, as its type demands.',
  spec: ['RFC 6121 §8.5', 'DESIGN D3'],
  histories: 10,
  exports: ['whetherToBare', 'whetherToFull', 'which'],
  judge(run, { whetherToBare, whetherToFull, which }) {
    for (const random of run.steps(200)) {
      const devices = names.slice(random.below(names.length + 1)).map((name): Device => {
        const phase = random.pick(['open', 'open', 'detached', 'draining'] as const);
        return { name, phase, priority: random.chance(0.3) ? undefined : random.pick([-1, 0, 1, 1]) };
      });
      const [type, resource] = [random.pick(types), addressOf(random)];
      run.say(`${type} to ${resource ?? 'the bare JID'}: ${JSON.stringify(devices)}`);
      const routes = devices.map(({ name, phase, priority }) => ({
        name,
        priority: priority ?? 0,
        isAvailable: priority !== undefined,
        hasOptedOut: (priority ?? 0) < 0,
        isDraining: phase === 'draining',
        isDetached: phase === 'detached',
      }));
      const named = routes.find(({ name }) => name === resource);
      const reach = resource === undefined ? whetherToBare(type, routes) : whetherToFull(type, named, routes);
      const chosen =
        reach.reach === 'eligible' ? which(type, reach.routes) : 'route' in reach ? [reach.route] : undefined;
      run.expect<unknown>(
        'the fate',
        chosen?.map(({ name }) => name).sort() ?? reach.reach,
        fateOf(type, resource, devices),
      );
    }
  },
});

export const recipientsOfResources = decision({
  number: 'T1.a',
  name: 'the recipients of a message follow from what the clients have said',
  statement:
    'After any events, `recipientsOf` names those whom the tables choose by the last presence and the connection of '
    + 'each client. A missing or unknown type is `normal`. A resource is available from its available presence until '
    + 'it says otherwise or its session ends. It hears presence while it is available or invisible.',
  spec: ['RFC 6121 §8.5', 'RFC 6121 §5.2.2', 'XEP-0186 §3'],
  histories: 10,
  exports: ['recipientsOf', 'isAvailable', 'hearsPresence'],
  judge(run, machines) {
    const logins = names.slice(1).map((name) => new Login(run, machines, name));
    for (const random of run.steps(150)) {
      random.pick(logins).act(random);
      const states = logins.map(({ name, state }) => [name, state] as const);
      const [type, resource] = [
        random.chance(0.1) ? undefined : random.pick([...types, 'chat', 'letter']),
        addressOf(random),
      ];
      const found = machines.recipientsOf({ type, resource }, random.chance(0.5) ? states : Object.fromEntries(states));
      run.expect(
        `the fate of ${type} to ${resource ?? 'the bare JID'}`,
        found.reach === 'deliver' ? found.resources.toSorted() : found.reach,
        fateOf(types.find((each) => each === type) ?? 'normal', resource, logins),
      );
      for (const { name, state, priority, phase, isInvisible } of logins) {
        const isHidden = isInvisible && (phase === 'open' || phase === 'detached');
        run.expect(`${name} is available`, machines.isAvailable(state), priority !== undefined);
        run.expect(`${name} hears presence`, machines.hearsPresence(state), priority !== undefined || isHidden);
      }
    }
  },
});
