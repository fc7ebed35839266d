/** The thread that lays out and draws models for renderer.ts. Only this thread loads `elkjs`. @module */
import { parentPort } from 'node:worker_threads';
import type { MachineModel } from '../model.ts';
import { draw } from './draw.ts';
import { layoutOf } from './layout.ts';

// A failure is an unhandled rejection, which ends the thread with an `error` event.
parentPort?.on('message', (model: MachineModel) => {
  void layoutOf(model).then((layout) => parentPort?.postMessage(draw(layout)));
});
