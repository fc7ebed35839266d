/** A played session as text, which is copied, or saved as a file. @module */
import { h, setText } from '../../shared/dom.js';

/** One text: `text` makes it when it is wanted.
 *  @typedef {{ readonly title: string, readonly file: () => string, readonly text: () => string }} SavableText */

/** Makes the buttons.
 *  @param {readonly SavableText[]} savables
 *  @param {...HTMLElement} others */
export function saving(savables, ...others) {
  const told = h('span.hint', { role: 'status' });
  const shown = h('textarea.scenario', {
    readonly: true,
    rows: 14,
    hidden: true,
    spellcheck: 'false',
    'aria-label': 'What was played',
  });
  const buttons = savables.flatMap(({ title, file, text }) => [
    h('button', { type: 'button', click: () => copy(text()) }, `Copy as a ${title}`),
    h('button', { type: 'button', click: () => download(file(), text()) }, `Save as a ${title}`),
  ]);
  const element = h('div.take.play-save', {}, h('p.tools', {}, ...buttons, ...others, told), shown);
  return {
    element,
    /** @param {boolean} hasPlayed whether there is anything to be kept */
    update(hasPlayed) {
      element.hidden = !hasPlayed;
      shown.hidden = true;
      setText(told, '');
    },
  };

  /** @param {string} text */
  async function copy(text) {
    shown.value = text;
    shown.hidden = false;
    try {
      await navigator.clipboard.writeText(text);
      setText(told, 'Copied.');
    } catch {
      // A browser may forbid copying; then the text is shown, to be copied by hand.
      shown.focus();
      shown.select();
      setText(told, 'Copy it from here.');
    }
  }
}

/** Saves a text as a file.
 *  @param {string} name
 *  @param {string} text */
function download(name, text) {
  const address = URL.createObjectURL(new Blob([text], { type: 'text/plain' }));
  h('a', { href: address, download: name }).click();
  // The browser reads the URL after the click.
  setTimeout(() => URL.revokeObjectURL(address), 10_000);
}
