/** The ways to keep an open trace: as a file that replays, and as a web page. @module */
import { h } from '../../shared/dom.js';
import { canShare, fileName, save, shareButton } from '../../shared/share.js';

/** The buttons, and the command that replays the trace.
 *  @param {import('./timeline.js').Timeline} timeline
 *  @param {...import('../../shared/dom.js').Child} links stand before the buttons */
export function keepButtons(timeline, ...links) {
  const { title = '', kind, again } = timeline.header ?? {};
  const file = `${fileName(title)}.jsonl`;
  const click = () => save(file, timeline.text, 'application/jsonl');
  const share = shareButton({ text: () => timeline.text, name: () => title });
  const buttons = [h('button', { type: 'button', click }, 'Save the trace'), canShare() && share.button];
  // A watched trace lacks the inputs for a replay.
  const replay = again === undefined ? kind !== 'watched' && 'Replay the saved file: ' : 'Replay: ';
  return h(
    'div.keeping',
    {},
    h('p.take.tools', {}, ...links, ...buttons, share.told),
    replay && h('p.hint', {}, replay, h('code', {}, again ?? `waystate replay ${file}`)),
  );
}
