/** The way of the latest stanza between Juliet and the other server, as a picture: her client, the two servers, and
 *  the room or Romeo. It is read from what the servers have done. @module */
import { h, svgPart } from '../../shared/dom.js';

/** @import { Frame } from '../../../play/guarantees/compare.ts' */
/** @typedef {typeof import('../../../play/guarantees/compare.ts')} Code */

/** `hops`: those of the three links that the stanza has taken, counted from the client.
 *  @typedef {{ xml: string, fate: keyof typeof fates, hops: readonly number[] }} Journey */

/** For each fate, the link at which the stanza is drawn, and its word. */
const fates = /** @type {const} */ ({
  sent: [1, 'sent'],
  coming: [1, 'under way'],
  arrived: [0, 'arrived'],
  held: [0, 'held back'],
  lost: [0, 'lost'],
});

/** The room owes Juliet a goodbye from its welcome on. It is missed if it has found no way to her. */
const goodbyes = { owed: 'goodbye owed', missed: 'goodbye still owed' };

/** Judged by what her client has read, so that it is true under a wrong rule too.
 *  @type {(frames: readonly Frame[]) => keyof typeof goodbyes | undefined} */
function goodbyeIn(frames) {
  const own = frames.map(({ Juliet }) => Juliet);
  const outside = own.findLastIndex(({ isShownInRoom }) => !isShownInRoom);
  if (outside === own.length - 1) return undefined;
  return own.slice(outside + 1).some(({ broken }) => broken.includes('goodbye')) ? 'missed' : 'owed';
}

/** Outlines in a square of 24 pixels. */
const icons = {
  client: 'M8 2h8q2 0 2 2v16q0 2-2 2H8q-2 0-2-2V4q0-2 2-2zM11 18.5h2',
  server: 'M3 4h18v7H3zM3 13h18v7H3zM6 7.5h2M6 16.5h2',
  room: 'M2 3h14v10H8l-3 3v-3H2zM19 8h3v10h-3v3l-3-3h-6v-2',
  stanza: 'M2 5h20v14H2zM2 5l10 8l10-8',
};

const iconOf = (/** @type {keyof typeof icons} */ name) =>
  svgPart('svg', { viewBox: '0 0 24 24' }, svgPart('path', { d: icons[name] }));

/** @type {(code: Code, frames: readonly Frame[]) => Journey | undefined} */
function journeyIn(code, frames) {
  const [before, now] = frames.slice(-2);
  if (before === undefined || now === undefined) return undefined;
  const { read, missed, broken, underWay } = now.Juliet;
  const lastOf = (/** @type {readonly string[]} */ stanzas) => stanzas.findLast((xml) => code.meaningOf(xml) !== '');
  const delivered = underWay.length === 0 ? lastOf(before.Juliet.underWay) : undefined;
  const arrived = lastOf(read.filter(code.isFromRomeosServer));
  if (arrived) return { xml: arrived, fate: 'arrived', hops: delivered ? [0, 1, 2] : [0] };
  if (delivered && missed.length + broken.length > 0)
    return { xml: delivered, fate: delivered.startsWith('<message') ? 'held' : 'lost', hops: [1, 2] };
  const [coming, sent] = [lastOf(underWay), lastOf(now.Romeo.underWay)];
  if (coming) return { xml: coming, fate: 'coming', hops: [2] };
  if (sent) return { xml: sent, fate: 'sent', hops: [0] };
  const earlier = journeyIn(code, frames.slice(0, -1));
  return earlier?.fate === 'coming' || earlier?.fate === 'sent' ? undefined : earlier;
}

/** @param {Code} code
 *  @param {readonly Frame[]} frames up to the current one
 *  @param {boolean} hasRoute whether Juliet's server can reach her */
export function journeyPicture(code, frames, hasRoute) {
  const { xml, fate, hops = [] } = journeyIn(code, frames) ?? {};
  const [at, word] = fate === undefined ? [] : fates[fate];
  const goodbye = goodbyeIn(frames);
  const isOfRoom = xml?.includes(code.ROOM) ?? frames.at(-1)?.Romeo.isShownInRoom;
  /** @type {(icon: keyof typeof icons, name: string) => HTMLElement} */
  const station = (icon, name) => h('div.journey-station', {}, iconOf(icon), name);
  const link = (/** @type {number} */ index) =>
    h(
      'div.journey-link',
      { 'data-taken': hops.includes(index), 'data-closed': index === 0 && !hasRoute },
      index === at && h('b', {}, iconOf('stanza'), word),
      index === 0 && h('small', {}, hasRoute ? 'route' : 'no route'),
      index === 0 && goodbye && h('em', { 'data-goodbye': goodbye }, goodbyes[goodbye]),
    );
  const stanza = xml === undefined ? 'No stanza is under way' : `${code.meaningOf(xml)}: ${word}`;
  const label = goodbye ? `${stanza}; ${goodbyes[goodbye]}` : stanza;
  return h(
    'div.journey',
    { role: 'img', 'aria-label': label, 'data-fate': fate },
    station('client', 'Juliet'),
    link(0),
    station('server', 'her server'),
    link(1),
    station('server', 'Romeo’s server'),
    link(2),
    isOfRoom ? station('room', 'room') : station('client', 'Romeo'),
  );
}
