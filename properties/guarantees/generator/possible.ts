/** Keeps of a drawn history what its deployment and its clients can do, and notes whose sessions each incident ends.
 *  The judges know only the ends that are steps, so no other step may reach a limit. @module */
import { bareOf } from '../../../src/judges/presence.ts';
import { contents } from '../contents.ts';
import { BACKEND, senders } from '../deployments/backends.ts';
import { isIncident } from '../deployments/incidents.ts';
import type { Incident } from '../deployments/incidents.ts';
import type { Deployment } from '../deployments/parts.ts';
import { MEMBERS_ONLY, affiliationOf, hasVoice, mayWhisper } from '../deployments/room-options.ts';
import { CELL, CLIENTS, PHONE, domainOf, possibleFor } from '../history.ts';
import type { History, MessageStep, Step } from '../history.ts';
import { forStanzaHost } from '../stanza-host/possible.ts';
import { outcomesOf, stateAfter, stepsBySession } from '../status.ts';

const hasSmallQueue = (deployment: Deployment): boolean =>
  deployment.includes('queue') || deployment.includes('waiting');

/** The operation `messages.send` writes to a user, and chooses each message's id itself. */
function asSubmitted(step: MessageStep): MessageStep {
  const { times, id } = contents[step.content];
  return { ...step, to: bareOf(step.to), type: 'chat', content: times || id !== undefined ? 'text' : step.content };
}

function possibleAct(step: Step, history: History): Step[] {
  const { deployment = [], rooms } = history;
  const traits = history.traits[step.by] ?? [];
  if (step.does === 'message') {
    const sent = step.content === 'burst' && hasSmallQueue(deployment) ? { ...step, content: 'text' as const } : step;
    return [step.by === senders['message.submit'] ? asSubmitted(sent) : sent];
  }
  if (step.does === 'speak' && !hasVoice(bareOf(step.by), rooms)) return [];
  if (step.does === 'whisper' && !mayWhisper(bareOf(step.by), rooms)) return [];
  if (step.does === 'speak' && step.content === 'subject' && !deployment.includes('subjects'))
    return [{ by: step.by, does: 'speak', room: step.room }];
  // A new room is locked until its owner has configured it.
  if (step.does === 'join' && step.room === CELL && bareOf(step.by) !== bareOf(PHONE)) return [];
  // A BOSH session outlives its connections.
  if ((step.does === 'disconnect' || step.does === 'reconnect') && traits.includes('bosh')) return [];
  const counts = traits.includes('acknowledges') || traits.includes('resumes');
  if (step.does === 'close' && step.how?.endsWith('count') === true && !counts) return [{ by: step.by, does: 'close' }];
  return possibleFor(step, traits);
}

/** @param done the steps before it
 *  @param next the one behind it in its round */
function possibleIncident(drawn: Incident, done: readonly Step[], next: Step | undefined, history: History): Step[] {
  const { traits, deployment = [] } = history;
  const incident = { ...drawn, ends: undefined, detaches: undefined };
  const latestOf = (client: string) => stepsBySession(done, client).at(-1) ?? [];
  const inState = (state: string): string[] => CLIENTS.filter((client) => stateAfter(latestOf(client)) === state);
  const [connected, detached] = [inState('connected'), inState('detached')];
  const open = [...connected, ...detached];
  const resumes = (client: string): boolean => traits[client]?.includes('resumes') === true;
  const cutting = (clients: readonly string[]): Step[] => [
    { ...incident, ends: clients.filter((each) => !resumes(each)), detaches: clients.filter(resumes) },
  ];
  const endingOne = (client: string): Step[] => [{ ...incident, ends: [client] }];
  const endingAllOf = (jid: string): Step[] => [
    { ...incident, ends: open.filter((each) => bareOf(each) === bareOf(jid)) },
  ];
  // With small pages the excess waits in the account's backlog, which may end any of her detached sessions.
  const overflowsAlone = (client: string): boolean =>
    !deployment.includes('pages') || detached.every((each) => each === client || bareOf(each) !== bareOf(client));
  switch (incident.does) {
    case 'stop': {
      const areSiblings = deployment.includes('siblings');
      const hit = open.filter((each) => areSiblings || domainOf(each) === incident.by);
      return deployment.includes('restarts') ? cutting(hit) : [{ ...incident, ...(areSiblings && { ends: hit }) }];
    }
    case 'wait':
      return [{ ...incident, ends: deployment.includes('jwt') ? open : detached }];
    case 'revoke':
    case 'remove':
      return endingAllOf(incident.of);
    case 'delete':
      return deployment.includes('administrator') ? endingAllOf(incident.of) : [];
    case 'cancel':
      return deployment.includes('registration') && connected.includes(incident.of) ? endingAllOf(incident.of) : [];
    case 'dismiss':
      return deployment.includes('administrator') && open.includes(incident.of) ? endingOne(incident.of) : [];
    case 'announce':
      return deployment.includes('administrator') ? [incident] : [];
    case 'outdate': {
      // The session ends with that login. With workers, the login could overtake the incident.
      const isBeforeLogin = next?.does === 'logIn' && next.by === incident.of && !deployment.includes('workers');
      const isAsleep = detached.includes(incident.of) && traits[incident.of]?.includes('push') === true;
      const isSure = !deployment.includes('waiting') && overflowsAlone(incident.of);
      return isBeforeLogin && isAsleep && isSure ? endingOne(incident.of) : [];
    }
    case 'forget': {
      // Only a login by SASL2 names its device, and only a single process lists the devices of its sessions.
      const isKnown = traits[incident.of]?.includes('sasl2') === true && !deployment.includes('workers');
      return isKnown && open.includes(incident.of) ? endingOne(incident.of) : [];
    }
    case 'reset':
    case 'silence':
      // Amid traffic, a client that doesn't resume may lose a message with its connection.
      if (next !== undefined && !resumes(incident.of)) return [];
      return connected.includes(incident.of) && !traits[incident.of]?.includes('bosh') ? cutting([incident.of]) : [];
    case 'overflow': {
      // A client that counts has a queue while it is connected too.
      const counts = resumes(incident.of) || traits[incident.of]?.includes('acknowledges') === true;
      if (connected.includes(incident.of)) return counts && deployment.includes('queue') ? endingOne(incident.of) : [];
      // The limit for all detached sessions would end the others first, in an order that the steps don't tell.
      const isFirst = !deployment.includes('waiting') || detached.length === 1;
      const isPossible =
        hasSmallQueue(deployment) && isFirst && detached.includes(incident.of) && overflowsAlone(incident.of);
      return isPossible ? endingOne(incident.of) : [];
    }
    case 'ban':
      return [{ ...incident, ...(history.rooms && { had: affiliationOf(incident.of, history.rooms) }) }];
    case 'load':
      return [incident];
  }
}

/** A session that has been detached for so many rounds is resumed, or its time would run out between two steps. */
const MOST_DETACHED_ROUNDS = 12;

const isRemoval = (step?: Step): boolean => ['remove', 'delete', 'cancel'].includes(step?.does ?? '');

/** Some incidents take as long as several rounds. */
const lengthOf = ([step]: readonly Step[]): number => (step?.does === 'silence' || isRemoval(step) ? 5 : 1);

/** An account that is made anew is no member of any room. */
function withOpenRooms(history: History): History {
  const { rooms, rounds } = history;
  if (rooms?.options === undefined || !rounds.flat().some(isRemoval)) return history;
  const options = Object.fromEntries(Object.entries(rooms.options).filter(([name]) => name !== MEMBERS_ONLY));
  return { ...history, rooms: { ...rooms, options } };
}

/** The history as it can be played. A round that has become empty is left out. */
export function possibleIn(drawn: History): History {
  const history = drawn.deployment?.includes('stanzaHost') ? forStanzaHost(drawn) : withOpenRooms(drawn);
  const rounds: Step[][] = [];
  const detachedFor = new Map<string, number>();
  for (const round of history.rounds) {
    const overdue = CLIENTS.filter((client) => (detachedFor.get(client) ?? 0) >= MOST_DETACHED_ROUNDS);
    if (overdue.length > 0) rounds.push(overdue.map((by) => ({ by, does: 'logIn' })));
    const steps: Step[] = [];
    for (const [index, step] of round.entries())
      if (isIncident(step))
        steps.push(...possibleIncident(step, [...rounds.flat(), ...steps], round[index + 1], history));
      // The steps would not tell whether a client's act comes before a stop.
      else if (step.by === BACKEND || round.every(({ does }) => does !== 'stop'))
        steps.push(...possibleAct(step, history));
    if (steps.length > 0) rounds.push(steps);
    for (const client of CLIENTS) {
      const isDetached = outcomesOf(rounds.flat(), client).at(-1)?.isDetached === true;
      const before = overdue.includes(client) ? 0 : (detachedFor.get(client) ?? 0);
      detachedFor.set(client, isDetached ? before + (steps.length > 0 ? lengthOf(steps) : 0) : 0);
    }
  }
  return { ...history, rounds };
}
