/** Dead connections are found, also when something is on its way to them. Spec: RFC 6120 §4.6.1, RFC 7395 §3.8. @module */
import { once } from 'node:events';
import { describe, expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { Pulse } from '../../../../machines/streams/pulse.ts';
import type { Watched } from '../../../../machines/streams/pulse.ts';
import type { Effect } from '../../../../src/core/effect.ts';
import type { Input } from '../../../../src/core/input.ts';
import { header, Peer } from '../peer.ts';
import { running } from '../running.ts';
import { alive } from '../scripted-core.ts';

describe('liveness: who is asked when', () => {
  const times = { silenceMs: 60, answerMs: 30, keepOpenMs: 45 };

  /** Plays a time-table of looks every 10 ms; `w` writes and `r` reads at their times. */
  function play(does: Readonly<Record<number, string>>, untilMs: number, isAskable = true): readonly string[] {
    const seen: string[] = [];
    let now = 0;
    const pulse = new Pulse({ ask: () => (seen.push(`${now} asked`), isAskable), giveUp: () => void seen.push(`${now} given up`) }, now);
    for (now = 10; now <= untilMs; now += 10) {
      for (const deed of does[now] ?? '') {
        if (deed === 'w') pulse.spoke();
        else pulse.heard();
      }
      pulse.look(now, times);
    }
    return seen;
  }

  test.each([
    { who: 'nobody writes to it', does: {}, seen: [] },
    { who: 'it has answered', does: { 10: 'wr', 50: 'wr' }, seen: [] },
    { who: 'it is silent after something was written', does: { 10: 'w' }, seen: ['70 asked', '100 given up'] },
    { who: 'more is written to it meanwhile', does: { 10: 'w', 50: 'w', 60: 'w' }, seen: ['70 asked', '100 given up'] },
    { who: 'it answers when it is asked', does: { 10: 'w', 80: 'r' }, seen: ['70 asked'] },
    { who: 'it answers, and then dies', does: { 10: 'w', 80: 'r', 90: 'w' }, seen: ['70 asked', '150 asked'] },
  ])('$who: $seen (RFC 6120 §4.6.1)', ({ does, seen }) => {
    expect(play(does, 170)).toEqual(seen);
  });

  /** When a peer that never answers is given up, with a look every 10 ms. */
  function endOf(watched: Partial<Watched>, between: (pulse: Pulse, now: number) => void): number | undefined {
    let isGivenUp = false;
    const pulse = new Pulse({ ask: () => true, giveUp: () => void (isGivenUp = true), ...watched }, 0);
    for (let now = 10; now <= 500; now += 10) {
      between(pulse, now);
      pulse.look(now, times);
      if (isGivenUp) return now;
    }
    return undefined;
  }

  test('a question that another process sends a moment later counts from when it was called for', () => {
    expect(endOf({ ask: () => false }, (pulse, now) => (now === 80 ? pulse.asked() : pulse.spoke()))).toBe(100);
  });

  test('a peer that spoke last and still owes an answer is given up', () => {
    expect(endOf({ isBehind: () => true }, (pulse, now) => void (now === 20 && pulse.heard()))).toBe(110);
  });

  test('a peer that the server does not read from is not given up for its silence', () => {
    expect(endOf({ isPaused: () => true }, (pulse) => pulse.spoke())).toBeUndefined();
  });

  test('of whom nothing can be asked, nothing follows from its silence', () => {
    expect(play({ 10: 'w' }, 200, false)).toEqual(['70 asked', '130 asked', '190 asked']);
  });
});

describe('liveness: over sockets', () => {
  const limits = { silenceMs: 60, answerMs: 500, webSocketPingMs: 60 };
  const script = (input: Input): readonly Effect[] | undefined => (input.type === 'stream.opened' ? [{ type: 'trust', stream: input.stream }] : undefined);

  test('who answers stays; who does not is lost, once (RFC 6120 §4.6.1)', async () => {
    const { core, port } = await running(script, { limits });
    const [here, gone] = [await Peer.connect(port('c2s')), await Peer.connect(port('c2s'))];
    here.socket.on('data', (bytes) => void (String(bytes).includes(alive) && here.send('<iq type="result"/>')));
    for (const peer of [here, gone]) await peer.send(header).hears('<stream:stream');
    await core.next('stream.lost');
    await gone.ended;
    expect(gone.text).toContain(alive);
    expect(here.socket.destroyed).toBe(false);
    expect(core.all('stream.lost')).toHaveLength(1);
  });

  test('a WebSocket is pinged while it is silent, so that no proxy closes it, and given up when it does not answer (RFC 7395 §3.8)', async () => {
    const { core, port } = await running(script, { limits }, ['http']);
    const open = async (autoPong: boolean): Promise<WebSocket> => {
      const socket = new WebSocket(`ws://127.0.0.1:${port('http')}/xmpp-websocket`, 'xmpp', { autoPong });
      await once(socket, 'open');
      return socket;
    };
    const [here, gone] = [await open(true), await open(false)];
    let pings = 0;
    here.on('ping', () => void (pings += 1));
    await once(gone, 'close');
    expect(here.readyState).toBe(WebSocket.OPEN);
    expect(pings).toBeGreaterThan(0);
    // Nothing of it is told to the core: a browser answers, not the page.
    expect(core.silences).toEqual([]);
    here.terminate();
  });
});
