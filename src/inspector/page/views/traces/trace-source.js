/** Where the page has a trace from, by its id: the server, or a file that was opened on the page. Not here: reading it
 *  (trace.js). @module */
import { ask } from '../../shared/answers.js';
import { timelineOf } from './timeline.js';
import { TraceFault } from './trace.js';

/** The example traces. */
export const examples = [
  {
    id: 'example:article',
    title: 'Presence opens and closes nothing',
    question:
      'Why does somebody without presence get messages, '
      + 'and what happens to a route when the stream ends? Played on a real server.',
  },
  {
    id: 'example:openfire-no-route',
    title: 'Openfire: no route before presence',
    question:
      'What goes wrong when only presence opens a route? The shortest '
      + 'way to a message that is stored although its reader is connected.',
  },
  {
    id: 'example:openfire-route-removed',
    title: 'Openfire 4.6.0: the route is removed',
    question:
      'What goes wrong when unavailable presence removes a route '
      + '(OF-2012)? A user leaves a room of another server, and its goodbye never arrives.',
  },
];

/** Files that were opened: the page can't read them again by their address. @type {Map<string, File>} */
const files = new Map();

/** Keeps a file until the page is loaded anew.
 *  @param {File} file
 *  @param {string} [id] under which it replaces another
 *  @returns {string} its id */
export function keep(file, id = `file:${files.size + 1}`) {
  files.set(id, file);
  return id;
}

/** The name of a file that was opened. @param {string} id */
export const fileNameOf = (id) => files.get(id)?.name;

/** What a trace is called in a list. @param {string} id */
export const titleOf = (id) => fileNameOf(id) ?? examples.find((each) => each.id === id)?.title ?? id;

/** Reads a trace.
 *  @param {string} id
 *  @param {(progress: string) => void} told
 *  @throws {TraceFault} when no trace has that id, or the text is no trace */
export async function read(id, told) {
  const { stream, size } = await sourceOf(id);
  return timelineOf(stream, (bytes) =>
    told(`reading: ${size > 0 ? `${Math.round((100 * bytes) / size)} %` : `${Math.round(bytes / 1e6)} MB`}`),
  );
}

/** Where a trace is read from, and how long it is; 0 when that is not known.
 *  @param {string} id */
async function sourceOf(id) {
  if (/^file(:|$)/.test(id)) {
    const file = files.get(id);
    if (file === undefined)
      throw new TraceFault("This trace was a local file. The page can't read it again by itself: open the file again.");
    return { stream: file.stream(), size: file.size };
  }
  const answer = await ask(`/traces/${encodeURIComponent(id)}`);
  if (answer.status === 503) throw new TraceFault(await answer.text());
  if (!answer.ok || answer.body === null) throw new TraceFault(`There is no trace named ${id}.`);
  return { stream: answer.body, size: Number(answer.headers.get('Content-Length') ?? 0) };
}

/** @param {string} id */
export const addressOf = (id) => `#/traces/${encodeURIComponent(id)}`;

/** The address of two traces side by side; one that is not chosen yet is empty.
 *  @param {string} left
 *  @param {string} right */
export const comparisonOf = (left, right) =>
  `#/traces/compare/${encodeURIComponent(left)}/${encodeURIComponent(right)}`;
