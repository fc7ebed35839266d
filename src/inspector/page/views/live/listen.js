/** How the page hears what happens: by a WebSocket, of which a browser opens one for each tab. Event streams are six for all tabs, and
 *  the seventh would not even load; they are for where a WebSocket doesn't get through. @module */

/** Who listens.
 *  @typedef {object} Listener
 *  @property {() => void} begun
 *  @property {(data: string) => void} told
 *  @property {() => void} failed
 *  @property {() => void} again is called a moment after a failure, to begin anew from what is known by then */

/** Whether a WebSocket has got through, as far as is known. @type {boolean | undefined} */
let isThrough;
const patienceMs = 3000;

/** Ends the listening of {@link keepRecording}. */
let stopKeeping = () => {};

/** Has the server go on recording while the page shows another view, until something listens again. */
export function keepRecording() {
  const nothing = () => {};
  const listener = { begun: nothing, told: nothing, failed: nothing, again: keepRecording };
  stopKeeping = listen(new URLSearchParams({ kind: 'actor', limit: '0' }), listener);
}

/** Whether the last listening is to simulated people. */
let isDemo = false;

/** Asks the server that the page listens to a single question.
 *  @param {string} path
 *  @param {URLSearchParams} params */
export const askBeside = (path, params) => fetch(`./${path}?${params}${isDemo ? '&demo' : ''}`);

/** Begins to listen.
 *  @param {URLSearchParams} params what is asked
 *  @param {Listener} listener
 *  @returns {() => void} ends it */
export function listen(params, listener) {
  stopKeeping();
  stopKeeping = () => {};
  isDemo = params.has('demo');
  return isThrough === false ? byEvents(params, listener) : byWebSocket(params, listener);
}

/** @param {URLSearchParams} params
 *  @param {Listener} listener */
function byWebSocket(params, listener) {
  const address = new URL(`./live?${params}`, location.href);
  address.protocol = address.protocol === 'https:' ? 'wss:' : 'ws:';
  const socket = new WebSocket(address);
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  let waiting;
  let end = () => {
    clearTimeout(waiting);
    socket.onopen = socket.onmessage = socket.onclose = null;
    // A browser reports a socket that is closed during its handshake as a failure.
    if (isThrough === true && socket.readyState === WebSocket.CONNECTING) socket.onopen = () => socket.close();
    else socket.close();
  };
  socket.onopen = () => {
    isThrough = true;
    listener.begun();
  };
  socket.onmessage = ({ data }) => listener.told(data);
  socket.onclose = () => {
    if (isThrough === undefined) {
      isThrough = false;
      end = byEvents(params, listener);
      return;
    }
    listener.failed();
    waiting = setTimeout(listener.again, patienceMs);
  };
  return () => end();
}

/** @param {URLSearchParams} params
 *  @param {Listener} listener */
function byEvents(params, { begun, told, failed }) {
  const source = new EventSource(`./live?${params}`);
  source.onopen = begun;
  source.onerror = failed;
  source.onmessage = ({ data }) => told(data);
  return () => source.close();
}
