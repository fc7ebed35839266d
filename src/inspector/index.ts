/** `waystate/inspector`: a page that shows a core at work. For Node. @module waystate/inspector */
import { needNode } from '../support/node-version.ts';

export { Recorder, recorderLimits } from './record/recorder.ts';
export type { RecorderLimits } from './record/recorder.ts';
export { Actors } from './record/actors.ts';
export { Reported } from './record/reported.ts';
export { upToSlash } from './record/source.ts';
export type { GroupOf } from './record/source.ts';
export { createInspector, startInspector } from './server.ts';
export type { Monitored } from './http/site.ts';
export type { Inspector, InspectorOptions, SharedInspector, SharedInspectorOptions, TraceSource, TraceSources } from './server.ts';

needNode('waystate/inspector');
