import { Actors, startInspector } from 'waystate/inspector';
import { createHub } from 'waystate/machines';

const actors = new Actors();
export const hub = createHub({ inspect: actors.inspect });
console.log((await startInspector({ actors })).address);
