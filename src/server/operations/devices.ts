/** Operations on devices: the installations of clients that log in with a token in place of the password.
 *  Spec: XEP-0484. @module */
import { expiryOf } from '../../runtime/sasl/token-records.ts';
import { devicesOf, revokeTokens } from '../../runtime/sasl/tokens.ts';
import { BackendError } from '../calls/backend-error.ts';
import { within } from '../calls/deadline.ts';
import { tokenLifetimeOf } from '../network/start-runtime.ts';
import { accountName, existingAccountIn } from './addresses.ts';
import { gatheredPageOf, timeText } from './nodes.ts';
import { operation } from './operation.ts';
import { cutPage, paging } from '../calls/page.ts';
import { object, text, time } from '../calls/schema.ts';
import { endingMs, gatherSessions } from './sessions.ts';

export const deviceOperations = {
  list: operation({
    title: "List an account's devices",
    description: 'Lists the devices that can log in to an account with a token, without its password.',
    input: object({ account: accountName }, paging),
    output: gatheredPageOf(
      object(
        {
          device: text('The id of the device.'),
          issued: time('When it got its newest token. A device that logs in gets a new one once a day.'),
          expires: time('When that token expires.'),
        },
        {
          client: text('What the client calls itself.'),
          session: text('The full address of its session, if it has one.'),
        },
      ),
    ),
    async run(context, { account: name, ...page }) {
      const account = await existingAccountIn(context, name);
      const { resourceLimit } = context.config().accounts;
      const [devices, { items: sessions, silent }] = await Promise.all([
        devicesOf(context.store, account),
        // Sessions that are ending don't count against the limit.
        gatherSessions(context, { account, limit: 2 * resourceLimit }),
      ]);
      const lifetimeMs = tokenLifetimeOf(context.config());
      const items = devices
        .map((device) => ({ ...device, expiry: expiryOf(device, lifetimeMs, context.jwt?.verifier.graceMs) }))
        .filter(({ expiry }) => expiry > Date.now())
        .map(({ id, name: client, at, expiry }) => {
          const session = sessions.find(({ device }) => device === id)?.jid;
          const times = { issued: timeText(at), expires: timeText(expiry) };
          return { device: id, ...times, ...(client && { client }), ...(session && { session }) };
        });
      return { ...cutPage(items, ({ device }) => device, page), silent };
    },
  }),

  revoke: operation({
    title: "Revoke a device's token",
    description:
      "Revokes one device's token, and ends its session and its push notifications. A device that knows the password "
      + 'can log in again.',
    input: object({ account: accountName, device: text('The id of the device, from devices.list.') }),
    output: object({}),
    audit: { action: 'revoke-device', targets: ({ account, device }) => [account, device] },
    async run(context, { account: name, device }) {
      const account = await existingAccountIn(context, name);
      const none = new BackendError('item-not-found', `${account} has no device '${device}'.`);
      // The core also knows devices by their resourceparts, which are not for this operation.
      if (!/^[\da-f]{32}$/.test(device)) throw none;
      // The token goes first, or the device would be back at once.
      const hadToken = await revokeTokens(context.store, account, device);
      const call = context.calls.make<boolean>({ type: 'device.revoke', address: account, device });
      const late = `The token is revoked, but the node that has ${account} does not answer, so the session may go on.`;
      if (!(await within(endingMs, call, late)) && !hadToken) throw none;
      return {};
    },
  }),
};
