/** Which offers of another protocol Waystate's HTTP servers take. @module */
import type { IncomingMessage } from 'node:http';

/** The `shouldUpgradeCallback` of a server. A request that offers another protocol than WebSocket, as `curl --http2`
 *  does, is then answered as if it hadn't (RFC 9110 §7.8). */
export const isForWebSocket = ({ headers: { upgrade = '' } }: IncomingMessage): boolean =>
  /(^|,)\s*websocket\s*(,|$)/i.test(upgrade);
