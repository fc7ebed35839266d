/** The content of a message, in the input and the output of operations. Not here: how a stanza carries it
 *  (src/core/messages/meaning.ts). @module */
import type { ChatContent } from '../../core/application/chat-event.ts';
import { deepestData, isNestedAtMost, isWebAddress } from '../../core/messages/meaning.ts';
import { BackendError } from '../calls/backend-error.ts';
import { anyObject, integer, listOf, object, text } from '../calls/schema.ts';

/** The most characters of `attachments`, and of `data`, as JSON. Other servers limit the size of stanzas. */
const mostCharacters = 10_000;
const mostAttachments = 20;

const filled = (description: string) => text(description, { minLength: 1 });

const attachment = object(
  { url: filled('The http or https address of the file.') },
  {
    name: filled('The name of the file.'),
    mediaType: filled('Its type, such as image/jpeg.'),
    size: integer('Its size in bytes.', { minimum: 0, maximum: 10 ** 15 - 1 }),
    description: filled('What it shows or contains.'),
  },
);

const attachments = 'The files that it links to.';

const others = {
  data: anyObject("The application's own JSON object."),
  dataType: filled('The name that the application has for this kind of "data".'),
  replyTo: filled('The id of the message that it answers; in a room, its archiveId.'),
};

/** The members of an input. */
export const givenContent = {
  body: filled('The text. It may be left out with "attachments" or "data".'),
  attachments: listOf(attachments, attachment, { maxItems: mostAttachments }),
  ...others,
};

/** The members of an output. */
export const shownContent = {
  body: text('Its text. That of an encrypted message is missing, or a placeholder.'),
  attachments: listOf(attachments, attachment),
  ...others,
};

/** The content of an input, without its other members.
 *  @throws BackendError for what its schema can't refuse */
export function contentIn({ body, attachments = [], data, dataType, replyTo }: ChatContent): ChatContent {
  const content = { body, attachments: attachments.length > 0 ? attachments : undefined, data, dataType, replyTo };
  const complaint = complaintAbout(content);
  if (complaint !== undefined) throw new BackendError('bad-request', complaint);
  return content;
}

function complaintAbout({ body, attachments, data, dataType }: ChatContent): string | undefined {
  if ((body ?? attachments ?? data) === undefined) return '"body" is missing.';
  if (dataType !== undefined && data === undefined) return '"dataType" needs "data".';
  if (!isNestedAtMost(data, deepestData)) return `"data" is nested deeper than ${deepestData} levels.`;
  const index = attachments?.findIndex(({ url }) => !isWebAddress(url)) ?? -1;
  if (index >= 0) return `Entry ${index + 1} of "attachments": "url" must be an http or https address without spaces.`;
  for (const [name, value] of Object.entries({ attachments, data })) {
    const json = jsonOf(value ?? null);
    if (name === 'data' && data !== undefined && json?.startsWith('{') !== true) return '"data" must be a JSON object.';
    if ((json?.length ?? 0) > mostCharacters) return `"${name}" has more than ${mostCharacters} characters as JSON.`;
  }
  return undefined;
}

/** A program can pass what JSON can't write, such as a BigInt. */
function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}
