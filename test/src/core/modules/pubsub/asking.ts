/** How clients meet, ask for nodes, and what they hear, in short. @module */
import { parse } from 'ltx';
import type { Element } from 'ltx';
import { verificationOf } from '../../../../../src/core/modules/caps/hash.ts';
import type { CoreConfig } from '../../../../../src/core/config/config.ts';
import { NS } from '../../../../../src/core/xml/namespaces.ts';
import { all } from '../../../../support/world/all.ts';
import { InProcess } from '../../../../support/world/in-process.ts';
import type { Client } from '../../../../support/world/world.ts';

export { all };

/** Juliet and Romeo are connected; the nurse has an account. */
export async function meet(
  pubsub: NonNullable<CoreConfig['pubsub']> = {},
): Promise<{ readonly world: InProcess; readonly juliet: Client; readonly romeo: Client }> {
  const world = new InProcess({ config: { pubsub } });
  for (const name of ['juliet', 'romeo', 'nurse']) await world.account(name);
  return { world, juliet: await world.connect('juliet', 'balcony'), romeo: await world.connect('romeo', 'orchard') };
}

/** Romeo sees Juliet online. */
export async function approve({ world, juliet, romeo }: Awaited<ReturnType<typeof meet>>): Promise<void> {
  romeo.send('<presence to="juliet@localhost" type="subscribe"/>');
  await world.settle();
  juliet.send('<presence to="romeo@localhost" type="subscribed"/>');
  await world.settle();
}

/** What a client says of itself when it is asked. */
export const infoOf = (...nodes: string[]): string =>
  `<query xmlns="${NS.discoInfo}"><identity category="client" type="pc" name="Test"/>`
  + `${nodes.map((node) => `<feature var="${node}+notify"/>`).join('')}</query>`;

/** Comes online, and answers what the server asks: it wants to hear of some nodes.
 *  @returns what it has heard but for that question */
export async function show(client: Client, ...nodes: string[]): Promise<Element[]> {
  const info = infoOf(...nodes);
  client.send(
    `<presence><c xmlns="${NS.caps}" hash="sha-1" node="http://test" `
      + `ver="${verificationOf(parse(info), 'sha-1')}"/></presence>`,
  );
  const heard = await all(client);
  const question = heard.find((stanza) => stanza.name === 'iq' && stanza.attrs.type === 'get');
  if (question === undefined) return heard;
  client.send(`<iq type="result" id="${question.attrs.id}" to="${question.attrs.from}">${info}</iq>`);
  return [...heard.filter((each) => each !== question), ...(await all(client))];
}

/** Asks, and gives the answer as `result` or the conditions of its error, and what else came. */
export async function ask(
  client: Client,
  type: 'get' | 'set',
  payload: string,
  to?: string,
): Promise<{ readonly answer: Element; readonly errors: string[]; readonly others: Element[] }> {
  client.send(`<iq id="q" type="${type}"${to === undefined ? '' : ` to="${to}"`}>${payload}</iq>`);
  const heard = await all(client);
  const answer = heard.find(({ name, attrs: { id } }) => name === 'iq' && id === 'q');
  if (answer === undefined) throw new Error(`no answer among ${heard.join('')}`);
  return {
    answer,
    errors:
      answer
        .getChild('error')
        ?.getChildElements()
        .filter(({ name }) => name !== 'text')
        .map(({ name }) => name) ?? [],
    others: heard.filter((each) => each !== answer),
  };
}

export const options = (fields: Readonly<Record<string, string>>, type = 'publish-options'): string =>
  `<x xmlns="jabber:x:data" type="submit"><field var="FORM_TYPE"><value>${NS.pubsub}#${type}</value></field>`
  + `${Object.entries(fields)
    .map(([name, value]) => `<field var="pubsub#${name}"><value>${value}</value></field>`)
    .join('')}</x>`;
export const pubsub = (content: string): string => `<pubsub xmlns="${NS.pubsub}">${content}</pubsub>`;
export const publishing = (
  node: string,
  id: string,
  text: string,
  conditions?: Readonly<Record<string, string>>,
): string =>
  pubsub(
    `<publish node="${node}"><item id="${id}"><list xmlns="urn:example">${text}</list></item>`
      + `</publish>${conditions === undefined ? '' : `<publish-options>${options(conditions)}</publish-options>`}`,
  );
export const reading = (node: string, rest = ''): string => pubsub(`<items node="${node}"${rest}/>`);

export const itemsIn = (answer: Element): string[] =>
  answer
    .getChild('pubsub')
    ?.getChild('items')
    ?.getChildren('item')
    .map((item) => `${item.attrs.id}:${item.getChildText('list')}`) ?? [];
export const eventsIn = (heard: readonly Element[]): string[] =>
  heard.flatMap((message) => {
    const event = message.getChild('event', NS.pubsubEvent)?.getChildElements()[0];
    return event === undefined
      ? []
      : [
          [
            message.attrs.from,
            event.attrs.node,
            ...event
              .getChildElements()
              .map(
                (item) =>
                  `${item.name === 'item' ? '' : `${item.name} `}${item.attrs.id}:${item.getChildText('list') ?? ''}`,
              ),
          ].join(' '),
        ];
  });
