/** Downloads: gives a file, or the part of it that is asked for. Spec: XEP-0363 §8, §9.1, RFC 9110 §13, §14. @module */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { shownTypeOf } from '../../core/modules/features/upload/upload-token.ts';
import { securityHeaders, corsHeaders, refuse, written } from './answers.ts';
import { Pace } from './pace.ts';
import { partOf } from './range.ts';
import type { KeptFile } from './storage.ts';

/** The period in which a download must make progress (pace.ts). Sent data waits in the system's buffers, and goes on in
 *  jumps. */
const paceMs = 300_000;

/** The details of a download, beside the file. */
interface Download {
  readonly id: string;
  /** How much longer the file is kept. */
  readonly leftMs: number;
  /** Called with the number of bytes sent, piece by piece. */
  readonly moved: (bytes: number) => void;
}

/** Answers with a file.
 *  @throws (rejects) when the client has gone, or the file can't be read */
export async function sendFile(
  request: IncomingMessage,
  response: ServerResponse,
  file: KeptFile,
  { id, leftMs, moved }: Download,
): Promise<void> {
  const { size } = file;
  const { range, 'if-range': only, 'if-none-match': known } = request.headers;
  const tag = `"${id}"`;
  const facts = {
    ...corsHeaders,
    ETag: tag,
    'Cache-Control': `public, max-age=${Math.max(0, Math.floor(leftMs / 1_000))}, immutable`,
    'Accept-Ranges': 'bytes',
  };
  if (known !== undefined && (known === '*' || known.includes(tag))) return void response.writeHead(304, facts).end();
  const part = request.method === 'GET' && (only === undefined || only === tag) ? partOf(range, size) : undefined;
  if (part === 'none')
    return refuse(request, response, 416, 'The file has no such part.', false, { 'Content-Range': `bytes */${size}` });
  const { first, last } = part ?? { first: 0, last: size - 1 };
  const type = shownTypeOf(id);
  response.writeHead(part === undefined ? 200 : 206, {
    ...facts,
    ...securityHeaders,
    'Content-Type': type === 'text/plain' ? `${type}; charset=utf-8` : type,
    'Content-Length': last - first + 1,
    'Content-Disposition': type === 'application/octet-stream' ? 'attachment' : 'inline',
    ...(part !== undefined && { 'Content-Range': `bytes ${first}-${last}/${size}` }),
  });
  if (request.method === 'HEAD') return void response.end();
  const pace = new Pace(paceMs, () => response.destroy());
  try {
    for await (const piece of file.read(first, last)) {
      await written(response, piece);
      pace.moved(piece.length);
      moved(piece.length);
    }
    response.end();
  } finally {
    pace.stop();
  }
}
