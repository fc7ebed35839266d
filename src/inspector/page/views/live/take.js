/** What can be taken along of a session: its dialogue as a scenario, and what is kept of it as a trace. @module */
import { h, setText } from '../../shared/dom.js';
import { fileName, shareButton } from '../../shared/share.js';

/** Makes the buttons. */
export function takingAlong() {
  let key = '';
  const copy = h('button', { type: 'button', click: copyScenario }, 'Copy as a scenario');
  const save = h('a.button', { href: '#' }, 'Save as a trace');
  const view = h('a.button', { href: '#' }, 'Open in the viewer');
  const told = h('span.hint', { role: 'status' });
  let name = '';
  const share = shareButton({ text: () => traceOf(key), name: () => name });
  const text = h('textarea.scenario', { readonly: true, rows: 12, hidden: true, spellcheck: 'false', 'aria-label': 'The session as a scenario' });
  const element = h('div.take', {}, h('p.tools', {}, copy, save, share.button, view, told, share.told), text);

  return {
    element,
    /** @param {string | undefined} wanted the key of whoever it is; undefined, who it was
     *  @param {string} called */
    of(wanted, called) {
      name = called;
      if (wanted !== undefined) {
        key = wanted;
        text.hidden = true;
        for (const each of [told, share.told]) setText(each, '');
      }
      // Nobody else has the machines of an actor that is not ours: a trace of it says little.
      element.hidden = name === '' || key.startsWith('actor ');
      copy.hidden = !key.startsWith('session ') || !name.includes('/');
      const id = encodeURIComponent(`session:${key}`);
      save.setAttribute('href', `./traces/${id}`);
      save.setAttribute('download', `${fileName(name)}.jsonl`);
      view.setAttribute('href', `#/traces/${id}`);
    },
  };

  async function copyScenario() {
    const wanted = key;
    const answer = await fetch(`./scenario?${new URLSearchParams({ open: wanted })}`).catch(() => undefined);
    if (wanted !== key) return;
    if (answer?.ok !== true) return setText(told, 'There is no scenario of this session.');
    const scenario = await answer.text();
    const missing = scenario.includes('\n# Missing: ') ? ' It is not complete: the lines that begin with "# Missing" say what to add.' : '';
    try {
      await navigator.clipboard.writeText(scenario);
      text.hidden = true;
      setText(told, `Copied.${missing}`);
    } catch {
      // A browser may forbid it; then it is there to be copied by hand.
      text.value = scenario;
      text.hidden = false;
      text.focus();
      text.select();
      setText(told, `Copy it from here.${missing}`);
    }
  }
}

/** What is kept of somebody, as a trace.
 *  @param {string} key */
async function traceOf(key) {
  const answer = await fetch(`./traces/${encodeURIComponent(`session:${key}`)}`);
  return answer.ok ? answer.text() : undefined;
}
