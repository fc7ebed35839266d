/** Sends a public page: its frame in the inspector's colours, and the header fields that protect it. A page is one
 *  response without scripts, so a proxy has to forward nothing else. @module */
import { createHash } from 'node:crypto';
import type { ServerResponse } from 'node:http';
import { Html, html, type Page } from './html.ts';

const style = `
:root {
  color-scheme: light dark;
  --paper: #fbfaf8; --raised: #ffffff; --ink: #1d2126; --soft: #5b636e; --line: #dcdfe4; --wash: #f1f2f4;
  --focus: #0b62c4; --bad: #b3261e;
  font: 17px/1.45 system-ui, "Segoe UI", "DejaVu Sans", sans-serif;
}
@media (prefers-color-scheme: dark) {
  :root {
    --paper: #14171b; --raised: #1b1f25; --ink: #e6e9ed; --soft: #9aa4b0; --line: #323943; --wash: #222831;
    --focus: #6fb1ff; --bad: #ff8a80;
  }
}
* { box-sizing: border-box; }
body { margin: 0; background: var(--paper); color: var(--ink); overflow-wrap: anywhere; }
header { border-bottom: 1px solid var(--line); background: var(--raised); font-weight: 650; }
header div, main { max-width: 40rem; margin: 0 auto; padding: .6rem 1rem; }
header div { display: flex; align-items: center; gap: .5rem; }
header img { flex: none; }
main { padding-block: 1.4rem 3rem; }
h1, h2 { line-height: 1.2; margin: 0 0 .6rem; }
h1 { font-size: 1.5rem; }
h2 { font-size: 1.1rem; }
p { margin: .5rem 0; }
section {
  margin-top: 1rem; padding: 1rem; background: var(--raised); border: 1px solid var(--line); border-radius: 10px;
}
small, .hint { color: var(--soft); font-size: .88rem; font-weight: 400; }
.address { font-weight: 600; }
:focus-visible { outline: 2px solid var(--focus); outline-offset: 2px; }
.button, button, input {
  min-height: 2.7rem; padding: .55rem .9rem; border: 1px solid var(--soft); border-radius: 6px;
  background: var(--raised); color: inherit; font: inherit;
}
.button, button { display: inline-block; font-weight: 600; text-align: center; text-decoration: none; cursor: pointer; }
.button:hover { background: var(--wash); }
.button.primary, button { border-color: var(--focus); background: var(--focus); color: var(--paper); }
.apps { margin: 0; padding: 0; list-style: none; }
.apps li { display: flex; flex-wrap: wrap; align-items: center; justify-content: space-between; gap: .5rem; }
.apps li { padding: .5rem 0; }
.apps li + li { border-top: 1px solid var(--line); }
.links { display: flex; flex-wrap: wrap; gap: .5rem; }
summary { padding: .6rem 0; color: var(--focus); cursor: pointer; }
.code svg { display: block; width: 13rem; max-width: 100%; border-radius: 6px; }
.field { margin: .9rem 0; }
.field p { margin: 0; }
label, dt { font-weight: 600; }
input { width: 100%; margin-top: .3rem; scroll-margin: 8rem; }
input[readonly] { border-color: var(--line); background: var(--wash); }
input[aria-invalid] { border: 2px solid var(--bad); }
.error { color: var(--bad); font-weight: 600; }
dl { margin: .8rem 0 0; }
dd { margin: .2rem 0 .7rem; }
dd .address { display: block; padding: .55rem .9rem; border-radius: 6px; background: var(--wash); font-size: 1.1rem; }
dd .address { -webkit-user-select: all; user-select: all; }
@media (max-width: 30rem) {
  .button.primary, button, .links { width: 100%; }
  .links .button { flex: 1 1 auto; }
}
`;

const icon = `data:image/svg+xml,${encodeURIComponent(
  '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><circle cx="7" cy="16" r="5" fill="#0072b2"/>'
    + '<circle cx="25" cy="8" r="5" fill="#009e73"/><circle cx="25" cy="24" r="5" fill="#6a35c9"/>'
    + '<path d="M12 14 20 10M12 18l8 4" stroke="#888" stroke-width="2.5"/></svg>',
)}`;

/** The address of a page is a secret, so no cache, search engine or linked site may learn it. */
const headers = {
  'Content-Type': 'text/html; charset=utf-8',
  'Content-Security-Policy':
    `default-src 'none'; style-src 'sha256-${createHash('sha256').update(style).digest('base64')}'; img-src data:; `
    + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'",
  'Cross-Origin-Opener-Policy': 'same-origin',
  'X-Content-Type-Options': 'nosniff',
  'Referrer-Policy': 'no-referrer',
  'Cache-Control': 'no-store',
  'X-Robots-Tag': 'noindex, nofollow',
};

export function sendPage(response: ServerResponse, domain: string, { status, title, body }: Page): void {
  const { source } = html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="referrer" content="no-referrer">
<title>${title}</title>
<link rel="icon" href="${icon}">
<style>${new Html(style)}</style>
</head>
<body>
<header><div><img src="${icon}" alt="" width="24" height="24">${domain}</div></header>
<main>
<h1>${title}</h1>
${body}
</main>
</body>
</html>
`;
  response.writeHead(status, { ...headers, 'Content-Length': Buffer.byteLength(source) }).end(source);
}
