/** How a client runs commands (XEP-0050), in short. @module */
import type { Element } from 'ltx';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import type { Client } from '../../../../support/world/world.ts';

export const submitted = (
  values: Readonly<Record<string, string | readonly string[]>>,
  formType: string = NS.admin,
): string =>
  `<x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${formType}</value></field>${Object.entries(
    values,
  )
    .map(
      ([name, value]) =>
        `<field var="${name}">${[value]
          .flat()
          .map((each) => `<value>${each}</value>`)
          .join('')}</field>`,
    )
    .join('')}</x>`;

/** What has come of a step of a command. */
export interface Step {
  /** Its status, or the conditions of an error. */
  readonly status: string;
  readonly session: string;
  readonly note: string | undefined;
  /** The fields of the form or the result, with their values. */
  readonly fields: Readonly<Record<string, readonly string[]>>;
  readonly element: Element;
}

/** Sends one `<command/>`. */
export async function step(client: Client, node: string, attributes: string, content = ''): Promise<Step> {
  client.send(
    '<iq id="command" type="set" to="localhost">'
      + `<command xmlns="${NS.commands}" node="${node}" ${attributes}>${content}</command></iq>`,
  );
  const answer = await answerTo(client, 'command');
  const errors =
    answer
      .getChild('error')
      ?.getChildElements()
      .filter(({ name }) => name !== 'text')
      .map(({ name }) => name) ?? [];
  const element = answer.getChild('command') ?? answer;
  const fields = element.getChild('x')?.getChildren('field') ?? [];
  return {
    status: errors.length > 0 ? errors.join(' ') : String(element.attrs.status),
    session: String(element.attrs.sessionid),
    note: element.getChildText('note') ?? answer.getChild('error')?.getChildText('text') ?? undefined,
    fields: Object.fromEntries(
      fields.map((field) => [field.attrs.var, field.getChildren('value').map((value) => value.getText())]),
    ),
    element,
  };
}

/** What comes before it is passed over. */
async function answerTo(client: Client, id: string): Promise<Element> {
  for (;;) {
    const next = await client.next();
    if (next === 'closed') throw new Error('the stream has ended');
    if (next.attrs.id === id) return next;
  }
}

/** Runs a command of the administration, with its form if it has one. */
export async function run(
  client: Client,
  node: string,
  values?: Readonly<Record<string, string | readonly string[]>>,
): Promise<Step> {
  const first = await step(client, `${NS.admin}#${node}`, 'action="execute"');
  return values === undefined || first.status !== 'executing'
    ? first
    : step(client, `${NS.admin}#${node}`, `sessionid="${first.session}"`, submitted(values));
}
