import { createActor } from 'xstate';
import { presenceMachine, watch } from 'waystate/machines';

const presence = createActor(presenceMachine).start();
watch({ presence }, {
  statement: 'Every priority is at most 10.',
  holds: ({ after }) => after.context.priority <= 10,
}, ({ statement }) => console.error(statement));
