/** The line at the bottom of the window that reports the result of an action. Screen readers announce it. @module */

const shownMs = { good: 5_000, bad: 15_000 };
/** @type {ReturnType<typeof setTimeout> | undefined} */
let timer;

/** @param {string} text empty to remove the notice
 *  @param {keyof typeof shownMs} [tone] */
export function notify(text, tone = 'good') {
  const notice = /** @type {HTMLElement} */ (document.getElementById('notice'));
  notice.textContent = text;
  notice.className = `notice is-${tone}`;
  clearTimeout(timer);
  timer = setTimeout(() => notice.replaceChildren(), shownMs[tone]);
}
