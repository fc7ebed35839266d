import { StanzaError, createServer } from 'waystate';

declare function isSpam(text: string): Promise<boolean>;

export const xmpp = await createServer({
  async filter({ body }) {
    if (body !== undefined && (await isSpam(body))) return new StanzaError('policy-violation', 'This looks like spam.');
    return undefined;
  },
  filterTimeoutMs: 2_000,
});
