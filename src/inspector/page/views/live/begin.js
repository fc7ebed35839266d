/** Where to begin: what a newcomer asks first, and where the page answers. Shown while nothing is open. @module */
import { h } from '../../shared/dom.js';

/** What is to be seen, and where. @type {readonly (readonly [question: string, ...links: readonly (readonly [text: string, href: string])[]])[]} */
const questions = [
  ['Why is a message to somebody without presence delivered?', ['Watch it happen', '#/traces/example:article/22'], ['The whole example', '#/traces/example:article']],
  ['What happens to a route when a client closes its stream?', ['Watch a route drain', '#/traces/example:article/33'],
    ['The route\'s machine', '#/machines/route'], ['Closed routes', '#/live/find/session/route:closed']],
  ['What went wrong in Openfire?', ['The bug and its cure', '#/guarantees'],
    ['No route before presence', '#/traces/example:openfire-no-route'],
    ['The route removed on unavailable', '#/traces/example:openfire-route-removed']],
];

/** How a program shows its actors here. */
const ofProgram = `const actors = new Actors();
await startInspector({ actors });
createActor(machine, { inspect: actors.inspect }).start();`;
const ofOthers = () => `import { createReporter } from 'waystate/reporter';

const { inspect } = createReporter({ url: 'ws://localhost:${location.port}' });
createActor(machine, { inspect }).start();`;

/** Makes the panel; on a small screen it is folded.
 *  @param {string} live what the page looks at */
export function beginPanel(live) {
  const panel = h('details.begin', { open: matchMedia('(min-width: 62rem)').matches }, h('summary', {}, h('h2', {}, 'Where to begin')));
  panel.append(live === 'server' ? ofServer() : ofActors(live));
  return panel;
}

/** @param {string} live */
function ofActors(live) {
  return h('dl', {},
    h('dt', {}, 'Show the actors of your program'), h('dd', {}, h('pre', {}, h('code', {}, live === 'reports' ? ofOthers() : ofProgram))),
    h('dt', {}, 'Follow one'), h('dd', {}, 'Open it in the list. You see its states, its steps and its context.'),
    h('dt', {}, 'Show several together'), h('dd', {}, 'Give them ids with the same beginning: ', h('code', {}, 'juliet/session'), ' and ', h('code', {}, 'juliet/route'), ' stand under ', h('code', {}, 'juliet'), '.'));
}

function ofServer() {
  return h('dl', {}, ...questions.flatMap(([question, ...links]) => [h('dt', {}, question), ...links.map(([text, href]) => h('dd', {}, h('a', { href }, text)))]),
      h('dt', {}, 'Why didn’t a message arrive?'), h('dd', {}, h('a', { href: '#/why' }, 'See what has failed')),
      h('dt', {}, 'Why does a contact look offline?'), h('dd', {}, h('a', { href: '#/why' }, 'Ask about two people')),
      h('dt', {}, 'Try it live'), h('dd', {}, 'Log in with a client, and open its session in the list. ',
        'If you have no client, run ', h('code', {}, 'waystate serve --demo'), '.'));
}
