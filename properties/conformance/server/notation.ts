/** A history as one line of text, such as `juliet/a connect, juliet/a available 0, juliet/a headline juliet`. The text
 *  may come from a stranger's bug report, so it can name nobody but the accounts and rooms of the check. @module */
import { ELSEWHERE, NAMES, VISITED } from '../../random/arbitrary/history.ts';
import type { Act, Deed, History } from '../../random/arbitrary/history.ts';
import { turnsOf } from '../../random/arbitrary/turns.ts';
import type { Turn } from '../../random/arbitrary/turns.ts';
import { BURST } from './burst.ts';

const actors = [...NAMES.flatMap((name) => [`${name}/a`, `${name}/b`]), `${VISITED}/a`];
const addresses = [...NAMES, VISITED, ...actors].map((each) =>
  each.replace(/^\w+/, (name) => `${name}@${name === VISITED ? ELSEWHERE : 'localhost'}`),
);

const shortOf = (jid: string): string => (addresses.includes(jid) ? jid.replace(/@[^/]+/, '') : 'room');

function textOf(deed: Turn['deed']): string {
  if (deed.do === 'message' || deed.do === 'subscription') return `${deed.type} ${shortOf(deed.to)}`;
  if (deed.do === 'directed') return `${deed.isAvailable ? 'available' : 'unavailable'} ${shortOf(deed.to)}`;
  if (deed.do === 'burst') return `burst ${shortOf(deed.to)} ${deed.count}`;
  if (deed.do === 'remove') return `remove ${shortOf(deed.to)}`;
  if (deed.do === 'available') return `available ${deed.priority}`;
  return 'room' in deed ? `${deed.do} ${deed.room}` : deed.do;
}

const directedTo = (to: string): Deed[] => [true, false].map((isAvailable) => ({ do: 'directed', to, isAvailable }));

const deeds: readonly Deed[] = [
  ...(['close', 'cut', 'unavailable', 'roster', 'enable'] as const).map((each) => ({ do: each })),
  ...[-1, 0, 1].map((priority): Deed => ({ do: 'available', priority })),
  ...(['answers', 'silent', 'dies'] as const).flatMap((room) =>
    (['enter', 'leave'] as const).map((each) => ({ do: each, room })),
  ),
  ...addresses.flatMap((to): Deed[] => [
    ...(['chat', 'normal', 'headline', 'groupchat'] as const).map((type): Deed => ({ do: 'message', to, type })),
    ...(['subscribe', 'subscribed', 'unsubscribe', 'unsubscribed'] as const).map((type): Deed => ({
      do: 'subscription',
      to,
      type,
    })),
    ...directedTo(to),
    { do: 'remove', to },
  ]),
  ...NAMES.flatMap((name) =>
    Array.from({ length: BURST }, (_, index): Deed => ({ do: 'burst', to: `${name}@localhost`, count: index + 1 })),
  ),
];

export const writeHistory = (history: History): string =>
  turnsOf(history)
    .map(({ act: { by }, deed }) => `${by.name}/${by.resource} ${textOf(deed)}`)
    .join(', ');

/** @param room the bare JID for which the word `room` stands
 *  @throws SyntaxError that names the first wrong step */
export function readHistory(text: string, room?: string): History {
  const steps = text.split(',').map((step) => step.trim().split(/\s+/));
  const history = steps.map(([actor = '', ...words]): Act => {
    const [name = '', resource = ''] = actor.split('/');
    const does = words.join(' ').replace(/^connect$/, 'roster');
    const known = room === undefined ? deeds : [...deeds, ...directedTo(`${room}/${name}-${resource}`)];
    const deed = known.find((each) => textOf(each) === does);
    if (deed !== undefined && actors.includes(actor)) return { by: { name, resource }, deed };
    const complaint = room === undefined && words[1] === 'room' ? 'needs --room' : 'is no step like "juliet/a connect"';
    throw new SyntaxError(`"${[actor, ...words].join(' ')}" ${complaint}`);
  });
  const early = turnsOf(history).findIndex(({ deed }, at) => deed.do === 'connect' && steps[at]?.[1] !== 'connect');
  if (early >= 0) throw new SyntaxError(`"${steps[early]?.join(' ')}" needs "connect" before it`);
  return history;
}
