/** The ledger of one account, alone: when it is saved. Spec: XEP-0198 §4, DESIGN D15, D33. Not here: what a save
 *  contains, which the exploration of an account follows. @module */
import { checkAlone, due, endOf, timesOut } from './alone.ts';

/** `isChanged`: no save, finished or under way, has the last change. `hasFailed`: the last save has failed. */
type Field = 'isChanged' | 'isSaving' | 'hasFailed' | 'saveDelay';

const statements = {
  'saved soon':
    'A timer runs exactly while a change waits for a save and none is under way. No change begins it anew, and a save '
    + 'follows its end (DESIGN D33).',
  'one save at a time':
    'A save that is wanted begins at once, unless nothing has changed, one is under way, or the last one has failed.',
  'T3 failed save': 'After a failed save, what can be neither stored nor delivered is returned (DESIGN D15).',
  'what the core reads': 'The state tells whether the store has the ledger, and whether a further save is due.',
} as const;

/** The ledger of an account, alone. */
export const ledgerCheck = checkAlone<Field, keyof typeof statements>({
  machine: 'ledger',
  about: 'One ledger, while it changes and its saves succeed and fail in any order.',
  statements,
  bounds: 'one account; the store answers only when asked',
  memory: { isChanged: 0, isSaving: 0, hasFailed: 0, saveDelay: 0 },
  occurrences: [
    { label: 'the ledger changes', event: { type: 'ledger.changed' } },
    { label: 'a save is wanted', event: { type: 'save.wanted' } },
    { label: 'the store has it', event: { type: 'save.confirmed' }, may: ({ isSaving }) => isSaving === 1 },
    { label: 'the store fails', event: { type: 'save.failed' }, may: ({ isSaving }) => isSaving === 1 },
    timesOut('saveDelay'),
  ],
  remember(memory, { event: { type } }, orders) {
    if (type === 'ledger.changed') memory.isChanged = 1;
    if (type === 'save.confirmed') memory.isSaving = 0;
    if (type === 'save.failed') Object.assign(memory, { isChanged: 1, isSaving: 0, hasFailed: 1 });
    if (orders.includes('save')) Object.assign(memory, { isChanged: 0, isSaving: 1, hasFailed: 0 });
  },
  due({ event: { type } }, { isChanged, isSaving, hasFailed }) {
    if (type === endOf('saveDelay')) return due('saved soon', 'save');
    if (type === 'save.failed') return due('T3 failed save', 'returnUnsaved');
    const isDue = type === 'save.wanted' && isChanged === 1 && isSaving + hasFailed === 0;
    return due('one save at a time', ...(isDue ? ['save'] : []));
  },
  always: {
    'saved soon': ({ before, after, started }) =>
      after.saveDelay === Number(after.isChanged > after.isSaving)
      && started.includes('saveDelay') === after.saveDelay > before.saveDelay,
  },
  tags: {
    'what the core reads': {
      saved: ({ isChanged, isSaving }) => isChanged + isSaving === 0,
      changed: ({ isChanged }) => isChanged === 1,
    },
  },
});
