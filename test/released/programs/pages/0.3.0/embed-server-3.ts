import { createServer, passwordAuthenticator } from 'waystate';

declare function isValid(username: string, password: string): Promise<boolean>;

export const xmpp = await createServer({ authenticator: (store) => passwordAuthenticator(isValid, { store }) });
