/** What Strophe.js uses of a browser's `XMLHttpRequest`, for a server on loopback under any name. Where the address
 *  ends with `?mishaps`, every third request is lost, doubled or late, or loses its answer. @module */
import { request } from 'node:https';
import type { LookupFunction } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';

const mishaps = ['lost', 'doubled', 'late', 'answer lost'] as const;
/** Strophe.js sends its next request within 100 ms, which so overtakes this one. */
const lateMs = 150;
const lookup: LookupFunction = (_name, _options, found) => found(null, [{ address: '127.0.0.1', family: 4 }]);
let count = 0;
/** The requests that have had their mishap. */
const hit = new Set<string>();

function post(url: string, body: string, signal: AbortSignal): Promise<readonly [status: number, text: string]> {
  return new Promise((resolve, reject) => {
    const sent = request(url, { method: 'POST', lookup, signal }, (response) => {
      response.toArray().then((parts) => resolve([response.statusCode ?? 0, String(Buffer.concat(parts))]), reject);
    });
    sent.on('error', reject).end(body);
  });
}

export class LoopbackRequest {
  readyState = 0;
  status = 0;
  responseText = '';
  responseXML: unknown;
  onreadystatechange = (): void => {};
  readonly #aborted = new AbortController();
  #url = '';

  open(_method: string, url: string): void {
    this.#url = url;
    this.readyState = 1;
  }

  getAllResponseHeaders(): string {
    return '';
  }

  abort(): void {
    this.#aborted.abort();
  }

  send(body: string): void {
    const { DOMParser } = globalThis as unknown as {
      DOMParser: new () => { parseFromString(...args: string[]): unknown };
    };
    const finish = ([status, text]: readonly [number, string]): void => {
      Object.assign(this, { readyState: 4, status, responseText: text });
      if (status === 200) this.responseXML = new DOMParser().parseFromString(text, 'text/xml');
      this.onreadystatechange();
    };
    this.#exchange(body).then(finish, () => finish([0, '']));
  }

  async #exchange(body: string): ReturnType<typeof post> {
    const { signal } = this.#aborted;
    // Strophe.js waits eight seconds before it sends a request for the third time, so a repetition is left alone.
    const isHit = this.#url.endsWith('?mishaps') && !hit.has(body) && (count += 1) % 3 === 0;
    const mishap = isHit ? mishaps[hit.add(body).size % mishaps.length] : undefined;
    if (mishap === 'lost') throw new Error(mishap);
    if (mishap === 'late') await sleep(lateMs);
    if (mishap === 'doubled') post(this.#url, body, signal).catch(() => {});
    const answer = await post(this.#url, body, signal);
    if (mishap === 'answer lost') throw new Error(mishap);
    return answer;
  }
}
