/** A trace as one file of HTML, to be given to somebody: the server has the file with everything but the trace, which
 *  is put in here, so that a trace that the page has read itself can be shared too. Not here: what is in the file
 *  (src/inspector/http/bundle.ts). @module */
import { ask } from './answers.js';
import { h, setText } from './dom.js';

/** Whether there is a server that has the file: a page that is one file itself has none. */
export const canShare = () => document.documentElement.dataset['shared'] === undefined;

/** Makes the button, and the status text beside it.
 *  @param {{ readonly text: () => string | undefined | Promise<string | undefined>, readonly name: () => string }}
 *    trace `name`: of the file, without its ending */
export function shareButton({ text, name }) {
  const told = h('span.hint', { role: 'status' });
  const button = h('button', { type: 'button', click: share }, 'Share as a web page');
  return { button, told };

  async function share() {
    const [trace, page] = await Promise.all([text(), pageWithout()]).catch(() => []);
    if (trace === undefined || page === undefined)
      return setText(told, 'The server does not answer, or has dropped the trace.');
    const file = `${fileName(name())}.html`;
    save(
      file,
      page.replace('"TRACE"', () => JSON.stringify(trace).replaceAll('<', '\\u003c')),
    );
    setText(
      told,
      `Saved as ${file}. It opens in any browser, without a network. Everything in the trace can be read in it.`,
    );
  }
}

/** The file without a trace. */
async function pageWithout() {
  const answer = await ask('/shared.html');
  return answer.ok ? answer.text() : undefined;
}

/** Lets the browser save a text as a file.
 *  @param {string} file
 *  @param {string} text */
export function save(file, text, type = 'text/html') {
  const address = URL.createObjectURL(new Blob([text], { type }));
  h('a', { href: address, download: file }).click();
  // The browser must have begun to read the URL.
  setTimeout(() => URL.revokeObjectURL(address), 60_000);
}

/** A name that every file system takes.
 *  @param {string} name */
export const fileName = (name) => name.replace(/[^\w.-]+/g, '-').slice(0, 80) || 'trace';
