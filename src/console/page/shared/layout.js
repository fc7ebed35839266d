/** The parts of which views are made: headings with their buttons, lists of facts, badges and addresses. @module */
import { h } from '/inspector/shared/dom.js';
import { addressOf } from './address.js';

/** @import { Child } from '/inspector/shared/dom.js' */
/** @typedef {'good' | 'warn' | 'bad' | 'plain'} Tone */

/** The top of a view.
 *  @param {Child} title
 *  @param {Child} about what the view is for
 *  @param {...Child} buttons */
export const heading = (title, about, ...buttons) =>
  h('header.heading', {}, h('div', {}, h('h1', {}, title), h('p.hint', {}, about)), h('p.buttons', {}, ...buttons));

/** @param {string} title
 *  @param {Child} content
 *  @param {...Child} buttons */
export const section = (title, content, ...buttons) =>
  h(
    'section',
    { 'aria-label': title },
    h('header.heading', {}, h('h2', {}, title), h('p.buttons', {}, ...buttons)),
    content,
  );

/** @param {string} name
 *  @param {Child} value
 *  @param {Child} [detail]
 *  @param {Tone} [tone] */
export const fact = (name, value, detail, tone = 'plain') =>
  h('div.card', {}, h('dt', {}, name), h('dd', { class: `is-${tone}` }, value), detail && h('dd.hint', {}, detail));

/** @param {...Child} all made by {@link fact} */
export const facts = (...all) => h('dl.facts', {}, ...all);

/** @param {string} text
 *  @param {Tone} [tone] */
export const badge = (text, tone = 'plain') => h('span', { class: `chip is-${tone}` }, h('span', {}, text));

/** A sentence that stands out.
 *  @param {string} text
 *  @param {Tone} tone */
export const callout = (text, tone) => h('p', { class: `callout is-${tone}` }, text);

/** An XMPP address, a domain or an IP address.
 *  @param {string} text */
export const address = (text) => h('span.jid', {}, text);

/** An address that leads to its own view.
 *  @param {'accounts' | 'rooms'} subject
 *  @param {string} jid bare or full */
export const linkTo = (subject, jid) => h('a.jid', { href: addressOf(subject, jid.split('/', 1)[0]) }, jid);
