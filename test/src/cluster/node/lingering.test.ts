/** A home that moves counts on a lingering socket, but not on one that is dead. Spec: DESIGN D7. @module */
import { expect, test } from 'vitest';
import type { FromEdge, NodeContext } from '../../../../src/cluster/node/envelope.ts';
import { HostedStreams } from '../../../../src/cluster/node/hosted-streams.ts';

test('a message that the edge has given back is not confirmed', () => {
  const [node, stream, xml] = ['a', 'c1', '<message/>'];
  const fed: string[] = [];
  const streams = new HostedStreams(
    { name: node, send() {} } as unknown as NodeContext,
    { node, shard: 0, epoch: 1 },
    { acceptsStreams: () => true, feed: ({ type }) => void fed.push(type), run() {}, store() {} },
  );
  streams.receive(node, { type: 'newcomer', stream } as FromEdge);
  streams.perform({ type: 'send', stream, xml, sequence: 1 });
  streams.perform({ type: 'close', stream });
  streams.receive(node, { type: 'input', stream, input: { type: 'stream.unsent', stream, stanzas: [xml] } });
  streams.disconnectLingering(false);
  expect(fed).toEqual(['stream.unsent', 'stream.lost']);
});
