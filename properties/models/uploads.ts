/** The requests with which a model uploads and fetches files. Its configuration needs `files.url`. Spec: XEP-0363.
 *  @module */
import { NS } from '../../src/core/xml/namespaces.ts';
import type { Session } from '../simulator/client/session.ts';
import { Line, attach } from '../simulator/environment/line.ts';
import type { Random } from '../random/world/random.ts';
import { DOMAIN } from './cast.ts';
import type { Stage } from './stage.ts';

/** Asks for a slot for one byte.
 *  @returns its address, and the HTTP requests that put and get the file */
export async function slotFor(stage: Stage, session: Session): Promise<Record<'url' | 'put' | 'get', string>> {
  const wanted = `<request xmlns="${NS.upload}" filename="a" size="1"/>`;
  let [url, token] = ['https://refused.test', ''];
  await stage.act(`${session.account} asks for a slot`, () =>
    session.request(['get', wanted, `upload.${DOMAIN}`], (answer) => {
      const put = answer.getChild('slot')?.getChild('put');
      [url, token] = [put?.attrs['url'] ?? url, put?.getChildText('header') ?? token];
    }),
  );
  const head = `${new URL(url).pathname} HTTP/1.1\r\nHost: a\r\nConnection: close\r\n`;
  return { url, put: `PUT ${head}Content-Length: 1\r\nAuthorization: ${token}\r\n\r\nx`, get: `HEAD ${head}\r\n` };
}

/** Sends an HTTP request, and gives the status of the answer. */
export async function statusOf(stage: Stage, words: string, request: string, random: Random) {
  const line = new Line(stage.world.loop, random, { latencyMs: 0, bufferBytes: 65_536 }, true);
  let answer = '';
  attach(line.initiator, { data: (bytes) => void (answer += String(bytes)), end: () => {}, reset: () => {} });
  stage.site.server.acceptHttp(line.acceptor);
  await stage.act(words, () => line.initiator.output.write(Buffer.from(request)));
  return answer.split(' ')[1];
}
