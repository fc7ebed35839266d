/** The chat apps that the pages recommend, and how to log in with one. @module */
import { address, html, type Html } from './html.ts';

interface Platform {
  readonly name: string;
  /** Only for phones: matches the `User-Agent` of their browsers. */
  readonly agent?: RegExp;
  readonly app: string;
  /** The addresses, by the texts of their links. */
  readonly sources: Readonly<Record<string, string>>;
}

const platforms: readonly Platform[] = [
  {
    name: 'Android',
    agent: /Android/,
    app: 'Conversations',
    sources: {
      'Google Play': 'https://play.google.com/store/apps/details?id=eu.siacs.conversations',
      'F-Droid (free)': 'https://f-droid.org/packages/eu.siacs.conversations/',
    },
  },
  {
    name: 'iPhone and iPad',
    agent: /iPhone|iPad/,
    app: 'Monal',
    sources: { 'App Store': 'https://apps.apple.com/app/id317711500' },
  },
  {
    name: 'Mac',
    app: 'Monal',
    sources: { 'Mac App Store': 'https://apps.apple.com/app/id1637078500' },
  },
  {
    name: 'Windows and Linux',
    app: 'Gajim',
    sources: { 'gajim.org': 'https://gajim.org/download/' },
  },
];

const phoneOf = (userAgent: string): Platform | undefined => platforms.find(({ agent }) => agent?.test(userAgent));

export const isPhone = (userAgent: string): boolean => phoneOf(userAgent) !== undefined;

/** The apps. A phone is shown its own, and the others on request; a person at a computer may want one for a phone. */
export function appList(userAgent: string): Html {
  const own = phoneOf(userAgent);
  if (own === undefined) return listOf(platforms);
  return html`${listOf([own])}
<details><summary>Apps for other devices</summary>${listOf(platforms.filter((other) => other !== own))}</details>`;
}

function listOf(listed: readonly Platform[]): Html {
  const items = listed.map(({ name, app, sources }) => {
    // A new tab, so that the invitation is still there after the installation.
    const links = Object.entries(sources).map(
      ([store, url]) =>
        html`<a class="button" href="${url}" target="_blank" rel="noreferrer"
 aria-label="${store}: ${app} for ${name}">${store}</a>`,
    );
    return html`<li><span><b>${app}</b> for ${name}</span><span class="links">${links}</span></li>`;
  });
  return html`<ul class="apps">${items}</ul>`;
}

/** What to type into an app. */
export const loginDetails = (account: string, password: string): Html =>
  html`<dl>
<dt>Address <small>(the app may call it XMPP address or Jabber ID)</small></dt><dd>${address(account)}</dd>
<dt>Password</dt><dd>${password}</dd>
</dl>`;
