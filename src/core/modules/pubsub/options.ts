/** The options of a node: what there is, how it is written in a form, and whether a publisher's conditions hold. Spec:
 *  XEP-0060 §7.1.5, §8.2, §16.4.3. Not here: what each option leads to (access.ts, events.ts, publish.ts). @module */
import type { Element } from 'ltx';
import type { PubsubLimits } from '../../config/config.ts';
import { StanzaError } from '../../stanzas/error.ts';
import { booleanOf, formElement, readForm } from '../../stanzas/forms.ts';
import type { FormField } from '../../stanzas/forms.ts';
import { NS } from '../../xml/namespaces.ts';
import type { NodeRecord } from '../../store/node-operations.ts';
import { unbounded } from '../../store/server-list.ts';

/** Node options by their names without `pubsub#`, with normalised values: `1` and `0`, and `max` for this server's
 *  limit. */
export type Options = NodeRecord['options'];

/** The limits of one node. */
type NodeLimits = Pick<PubsubLimits, 'items' | 'itemCharacters'>;

interface Option {
  readonly type: 'boolean' | 'text-single' | 'list-single' | 'list-multi';
  readonly label: string;
  readonly usual: readonly string[];
  /** The allowed values with their labels, for an option that has a fixed set. */
  readonly choices?: readonly (readonly [value: string, label: string])[];
  /** The maximum of a numeric option. */
  readonly bound?: (limits: NodeLimits) => number;
  /** A value that the server can't honour. */
  readonly refused?: string;
}

const yes = ['1'];
const no = ['0'];
const MOST_CHARACTERS = 1_023;
const MOST_VALUES = 50;
/** An item that is to last for a hundred years does not expire. */
const MOST_SECONDS = 3_155_760_000;

/** Every option that a client may set, or make a condition of. */
const all: Readonly<Record<string, Option>> = {
  title: { type: 'text-single', label: 'Name of the node', usual: [] },
  description: { type: 'text-single', label: 'What it is about', usual: [] },
  type: { type: 'text-single', label: 'Namespace of its payloads', usual: [] },
  node_type: { type: 'list-single', label: 'Kind of node', usual: ['leaf'], choices: [['leaf', 'A node with items']] },
  access_model: {
    type: 'list-single',
    label: 'Who may read it',
    usual: ['presence'],
    choices: [
      ['open', 'Everybody'],
      ['presence', 'Who sees the owner online'],
      ['roster', 'Contacts in some groups'],
      ['whitelist', 'Members'],
      ['authorize', 'Whom an owner approves'],
    ],
  },
  roster_groups_allowed: { type: 'list-multi', label: 'These groups', usual: [] },
  publish_model: {
    type: 'list-single',
    label: 'Who may publish',
    usual: ['publishers'],
    choices: [
      ['publishers', 'Publishers'],
      ['subscribers', 'Subscribers'],
      ['open', 'Everybody'],
    ],
  },
  persist_items: { type: 'boolean', label: 'Keep items', usual: yes },
  max_items: { type: 'text-single', label: 'How many', usual: yes, bound: ({ items }) => items },
  item_expire: {
    type: 'text-single',
    label: 'For how many seconds',
    usual: ['max'],
    bound: () => MOST_SECONDS,
    refused: '0',
  },
  purge_offline: { type: 'boolean', label: 'Remove items when their author goes offline', usual: no, refused: '1' },
  itemreply: {
    type: 'list-single',
    label: 'Who gets replies to an item',
    usual: ['none'],
    choices: [
      ['none', 'Nobody'],
      ['owner', 'The owner'],
      ['publisher', 'Its author, whom the item names'],
    ],
  },
  max_payload_size: {
    type: 'text-single',
    label: 'Characters of an item',
    usual: ['max'],
    bound: ({ itemCharacters }) => itemCharacters,
  },
  deliver_notifications: { type: 'boolean', label: 'Tell of what is new', usual: yes },
  deliver_payloads: { type: 'boolean', label: 'Send items along', usual: yes },
  notify_config: { type: 'boolean', label: 'Tell when options change', usual: no },
  notify_delete: { type: 'boolean', label: 'Tell when the node is removed', usual: yes },
  notify_retract: { type: 'boolean', label: 'Tell when items are removed', usual: yes },
  notify_sub: { type: 'boolean', label: 'Tell owners when subscribers come and go', usual: no },
  notification_type: {
    type: 'list-single',
    label: 'Type of messages',
    usual: ['headline'],
    choices: [
      ['headline', 'Headline'],
      ['normal', 'Normal'],
    ],
  },
  send_last_published_item: {
    type: 'list-single',
    label: 'When to send the newest item',
    usual: ['on_sub_and_presence'],
    choices: [
      ['never', 'Never'],
      ['on_sub', 'To new subscribers'],
      ['on_sub_and_presence', 'To new subscribers, and to who comes online'],
    ],
  },
};

/** The access models of an account's nodes (XEP-0163 §5). */
const personalModels: readonly string[] = ['open', 'presence', 'roster', 'whitelist'];

/** The options that a new node has. */
export const usualOptions: Options = Object.fromEntries(Object.entries(all).map(([name, { usual }]) => [name, usual]));

/** Whether a yes-or-no option says yes. */
export const isOn = (options: Options, name: string): boolean => options[name]?.[0] === '1';

/** The first value of an option; empty if it has none. */
export const optionOf = (options: Options, name: string): string => options[name]?.[0] ?? '';

/** The number of items beyond which a node drops its oldest. With `max` it drops none, and refuses a new item when it
 *  is full (lists.ts). */
export function mostItems(options: Options): number {
  if (!isOn(options, 'persist_items')) return 0;
  const most = optionOf(options, 'max_items');
  return most === 'max' ? unbounded : Number(most);
}

/** Reads a form; what it leaves out stays as it is.
 *  @param formType what its FORM_TYPE must be */
export function readOptions(
  form: Element,
  formType: string,
  { limits, models = personalModels }: { readonly limits: NodeLimits; readonly models?: readonly string[] },
): Options | StanzaError {
  const fields = readForm(form, formType, { fields: 64, affiliations: MOST_VALUES, fieldCharacters: MOST_CHARACTERS });
  if (fields instanceof StanzaError) return fields;
  const options: Record<string, readonly string[]> = {};
  for (const [field, values] of fields) {
    if (field === 'FORM_TYPE') continue;
    const name = field.startsWith('pubsub#') ? field.slice('pubsub#'.length) : '';
    const option = Object.hasOwn(all, name) ? all[name] : undefined;
    if (option === undefined) return new StanzaError('not-acceptable', `A node has no option ${field}.`); // §7.1.5
    // An empty `max_items` is ignored. Taken as the default of 1, it would remove all items but the newest.
    if (name === 'max_items' && values.join('') === '') continue;
    const read = valuesOf(option, values, limits);
    const isRefused = option.refused !== undefined && read?.[0] === option.refused;
    if (read === undefined || isRefused || (name === 'access_model' && !models.includes(read[0] ?? '')))
      return new StanzaError('not-acceptable', `'${values.join(' ')}' is no value of ${field}.`); // §8.2.5.2
    options[name] = read;
  }
  return options;
}

function valuesOf(
  { type, usual, choices, bound }: Option,
  values: readonly string[],
  limits: NodeLimits,
): readonly string[] | undefined {
  if (type === 'list-multi') return values;
  const [value = ''] = values;
  if (values.length > 1) return undefined;
  if (type === 'boolean') {
    const is = booleanOf(value);
    return is === undefined ? undefined : is ? yes : no;
  }
  if (choices !== undefined) return choices.some(([choice]) => choice === value) ? [value] : undefined;
  if (bound === undefined) return value === '' ? [] : [value];
  if (value === '') return usual;
  if (value === 'max') return [value];
  if (!/^\d{1,15}$/.test(value)) return undefined;
  return Number(value) > bound(limits) ? ['max'] : [String(Number(value))];
}

/** The first condition that a node doesn't meet (§7.1.5). A number at the server's limit is the same as `max`. */
export function unmetIn(options: Options, conditions: Options, limits: NodeLimits): string | undefined {
  const textOf = (of: Options, name: string): string => {
    const text = (of[name] ?? []).join('\n');
    return text === all[name]?.bound?.(limits).toString() ? 'max' : text;
  };
  return Object.keys(conditions).find((name) => textOf(options, name) !== textOf(conditions, name));
}

/** The option that only owners may learn: it has the names of roster groups. */
export const PRIVATE_OPTION = 'roster_groups_allowed';

/** Writes the form in which an owner configures a node.
 *  @param groups the owner's roster groups */
export function optionsForm(options: Options, models = personalModels, groups: readonly string[] = []): Element {
  const fields = Object.entries(all).map(([name, { type, label, choices = [] }]): FormField => {
    const values = options[name] ?? [];
    const offered =
      name === PRIVATE_OPTION
        ? [...new Set([...groups, ...values])].map((group) => [group, group] as const)
        : choices.filter(([choice]) => name !== 'access_model' || models.includes(choice));
    return { var: `pubsub#${name}`, type, label, values, options: offered };
  });
  return formElement('form', NS.pubsubNodeConfig, fields);
}

/** Writes the options of a node as its subscribers are told of them (§8.2.5.3). */
export function optionsResult(options: Options): Element {
  const fields = Object.entries(all)
    .filter(([name]) => name !== PRIVATE_OPTION)
    .map(([name, { type }]) => ({ var: `pubsub#${name}`, type, values: options[name] ?? [] }));
  return formElement('result', NS.pubsubNodeConfig, fields, { isTyped: true });
}
