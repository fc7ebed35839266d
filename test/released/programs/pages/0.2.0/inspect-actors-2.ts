import { createActor } from 'xstate';
import { routeMachine, routeStaysOpen, sessionMachine, watch } from 'waystate/machines';

const session = createActor(sessionMachine).start();
const route = createActor(routeMachine).start();
watch({ session, route }, routeStaysOpen, ({ statement, steps }) => console.error(statement, steps));
