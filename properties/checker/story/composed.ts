/** The words for a run of the composed system, whose labels have `a1` for the first resource of the first user.
 *  @module */
import { addressOf, userOf } from '../../../src/core/traces/stanza-words.ts';
import type { TraceStep } from '../../../src/core/traces/trace.ts';
import { nameOf } from '../scope.ts';
import type { Scope } from '../scope.ts';
import { TIMER, reworded, wordsOfTimer } from './telling.ts';
import type { Cast, Told, Wording } from './telling.ts';

const USERS = ['juliet', 'romeo', 'nurse'];
const RESOURCES = ['phone', 'desk', 'tablet'];
const RESOURCE = /\b[a-c][1-3]\b/g;

const clientOf = (name: string): string =>
  `${USERS[name.charCodeAt(0) - 'a'.charCodeAt(0)]}@localhost/${RESOURCES[Number(name[1]) - 1]}`;

/** Behind a client's name. `PEER` is the user to whom she writes. */
const acts: readonly Wording[] = [
  [/^connects$/, 'logs in'],
  [/^connects again$/, 'logs in again, with the same resource'],
  [/^is cut off$/, 'loses the connection'],
  [/^available$/, 'becomes available'],
  [/^negative$/, 'becomes available, with a negative priority'],
  [/^(presence\.)?unavailable$/, 'becomes unavailable'],
  [/^presence\.available, /, 'becomes available, with '],
  [/^presence\.invisible, probe false$/, 'becomes invisible'],
  [/^presence\.invisible, probe true$/, 'becomes invisible, and asks who is there'],
  [/^presence\.visible$/, 'becomes visible'],
  [/^(join|leave) (\d)$/, '$1s room $2'],
  [/^enable /, 'enables '],
  [/^<\/stream>$/, 'closes the stream'],
  [/^message to bare JID$/, 'writes a chat message to PEER'],
  [/^message to full JID (\w+)$/, 'writes a chat message to the full JID of $1'],
];

const happenings: readonly Wording[] = [
  [/^room (\d) takes (\w+)'s unavailable$/, "$2's unavailable presence reaches room $1"],
  [/^room (\d) takes (\w+)'s (\w+)$/, "$2's $3 reaches room $1"],
  [/^server takes room (\d)'s (\w+) to (\w+)$/, "room $1's $2 for $3 reaches the server"],
  [/^(\w+)'s drain times out$/, "the server has waited long enough for $1's rooms"],
  [/^(server|remote server) /, 'the $1 '],
];

/** What a client reads. */
const readings: readonly Wording[] = [
  [/^self (\w+)$/, 'You are $1'],
  [/^welcome (\d)$/, 'You have joined room $1'],
  [/^goodbye (\d)$/, 'You have left room $1'],
  [/^refusal (\d)$/, 'Room $1 refuses you'],
  [/^message$/, 'A chat message'],
  [/^error$/, 'A stream error'],
  [/^close$/, 'The stream is closed'],
];

const deeds: readonly Wording[] = [
  [/^message: store$/, 'the message goes to the store'],
  [/^message: (\w+)$/, 'the message reaches nobody ($1)'],
  [/^told (\w+) (\d)$/, 'room $2 is sent $1 presence'],
  [/^ping (\d)$/, 'room $1 is pinged'],
];

/** @param way the labels of the run's moves */
export function castOfComposed(scope: Scope, way: readonly string[]): Cast {
  const all = Array.from({ length: scope.users * scope.resourcesPerUser }, (_, each) => nameOf(scope, each));
  const names = all.filter((name) => way.some((label) => label.match(RESOURCE)?.includes(name)));
  const isAlone = (name: string): boolean => names.filter((other) => other[0] === name[0]).length <= 1;
  const named = (text: string): string =>
    text.replace(RESOURCE, (name) => (isAlone(name) ? userOf : addressOf)(clientOf(name)));

  function tell({ label, shown }: TraceStep): Told {
    const isRead = ({ to, what }: (typeof shown)[number]): boolean => all.includes(to) && !what.startsWith('message:');
    const outputs = {
      read: shown.filter(isRead).map(({ to, what }) => [clientOf(to), reworded(what, readings)] as const),
      unseen: shown.filter((each) => !isRead(each)).map(({ what }) => reworded(what, deeds)),
    };
    const [, actor, act] = /^([a-c]\d):? (.*)/.exec(label) ?? [];
    const [timer] = TIMER.exec(label) ?? [];
    if (timer !== undefined) return { does: named(`for ${label.slice(0, 2)}, ${wordsOfTimer(timer)}`), ...outputs };
    if (actor === undefined || act === undefined) return { does: named(reworded(label, happenings)), ...outputs };
    const peer = USERS[(USERS.indexOf(clientOf(actor).replace(/@.*/, '')) + 1) % scope.users];
    return { by: clientOf(actor), does: named(reworded(act, acts)).replace('PEER', userOf(`${peer}@`)), ...outputs };
  }
  return { clients: new Map(names.map((name) => [name, clientOf(name)])), named, tell };
}
