import { createActor, createMachine } from 'xstate';
import { createReporter } from 'waystate/reporter';

const { inspect } = createReporter({ url: 'ws://localhost:8080' });
createActor(createMachine({ id: 'door' }), { inspect }).start();
