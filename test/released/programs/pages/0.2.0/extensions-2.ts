import { StanzaError } from 'waystate';
import type { Command, Feature } from 'waystate';

const order: Command = {
  node: 'urn:example:lunch',
  name: 'Order lunch',
  mayRun: ({ config }, from) => from.domain === config.domain, // every user of this server
  form: () => ({ fields: [{ var: 'dish', type: 'text-single', label: 'Dish', isRequired: true }] }),
  run(_host, { from, values }) {
    const [dish = ''] = values.get('dish') ?? [];
    if (dish === 'Dessert') return new StanzaError('not-acceptable', 'First the soup.'); // the form stays open
    return { note: `${dish} for ${from.local}` };
  },
};

export const canteen: Feature = { name: 'canteen', commands: [order] };

// createCore(config, [...standardFeatures, canteen])
