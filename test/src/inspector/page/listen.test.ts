/** How the page gives up a WebSocket when it changes its view. @module */
import { expect, onTestFinished, test, vi } from 'vitest';

const module: string = '../../../../src/inspector/page/views/live/listen.js';
const { listen } = (await import(module)) as { listen: (params: URLSearchParams, listener: object) => () => void };

test('a socket that is given up during its handshake is closed after it, and tells nothing', () => {
  const sockets: Socket[] = [];
  class Socket {
    static readonly CONNECTING = 0;
    readyState = 0;
    onopen?: () => void;
    readonly close = vi.fn();

    constructor() {
      sockets.push(this);
    }

    open(): void {
      this.readyState = 1;
      this.onopen?.();
    }
  }
  vi.stubGlobal('WebSocket', Socket);
  vi.stubGlobal('location', { href: 'http://127.0.0.1/' });
  onTestFinished(() => void vi.unstubAllGlobals());
  const begun = vi.fn();

  const stop = listen(new URLSearchParams(), { begun });
  sockets[0]?.open();
  stop();
  expect(sockets[0]?.close).toHaveBeenCalledOnce();

  listen(new URLSearchParams(), { begun })();
  expect(sockets[1]?.close).not.toHaveBeenCalled();
  sockets[1]?.open();
  expect(sockets[1]?.close).toHaveBeenCalledOnce();
  expect(begun).toHaveBeenCalledOnce();
});
