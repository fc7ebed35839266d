/** The files of the export that concern several machines together, by format and name. @module */
import { accountVectors } from './account.ts';
import { compositionOf } from './composition.ts';
import { recipientVectors } from './recipients.ts';
import { resourceVectors } from './resource.ts';

export const joinedFiles: Readonly<Partial<Record<string, Readonly<Record<string, () => string>>>>> = {
  composition: { 'resource.composition.json': () => `${JSON.stringify(compositionOf(), null, 1)}\n` },
  golden: {
    'resource.golden.jsonl': resourceVectors,
    'recipients.golden.jsonl': recipientVectors,
    'account.golden.jsonl': accountVectors,
  },
};
