/** Entity time. Spec: XEP-0202. @module */
import { Element } from 'ltx';
import type { Feature } from '../../kernel/feature.ts';
import { stampOf } from '../../stanzas/time.ts';
import { NS } from '../../xml/namespaces.ts';

/** XEP-0202 §2. The server reports UTC, so that it doesn't reveal its location (§6). */
export const time: Feature = {
  name: 'time',
  serverFeatures: [NS.time],
  iq: [
    {
      name: 'time',
      xmlns: NS.time,
      types: ['get'],
      to: ['server'],
      answer: ({ at }) => {
        const answer = new Element('time', { xmlns: NS.time });
        answer.c('tzo').t('+00:00');
        answer.c('utc').t(stampOf(at));
        return answer;
      },
    },
  ],
};
