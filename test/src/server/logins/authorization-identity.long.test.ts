/** A client may name its own account as the identity to act as, in any form. Spec: RFC 6120 §6.3.8. @module */
import { expect, test } from 'vitest';
import { NS } from '../../../../src/core/xml/namespaces.ts';
import { serve } from '../pages/visiting.ts';
import { decode, encode, scramClient } from '../../runtime/sasl/client.ts';
import { stranger, verdict } from './served.ts';

const own = ['juliet@localhost', 'juliet@localhost/site', 'Juliet@LOCALHOST/a,b=c@d/e', 'juliet'];
const foreign = ['romeo@localhost/juliet', 'juliet@verona.test/site', 'localhost/juliet', 'juliet@localhost/', 'romeo'];

test.each([
  ['PLAIN', NS.sasl],
  ['PLAIN', NS.sasl2],
  ['SCRAM-SHA-256', NS.sasl],
  ['SCRAM-SHA-256', NS.sasl2],
])('%s in %s accepts every name of the own account, and no other', async (mechanism, xmlns) => {
  const { server } = await serve();
  const logIn = async (authzid: string): Promise<string> => {
    const { connection } = await stranger(server.addresses.c2sTls!);
    const scram = scramClient({ hash: 'sha256', username: 'juliet', password: 'secret', authzid });
    const data = encode(mechanism === 'PLAIN' ? `${authzid}\0juliet\0secret` : scram.first);
    const [name, content] =
      xmlns === NS.sasl ? ['auth', data] : ['authenticate', `<initial-response>${data}</initial-response>`];
    const answer = await connection.ask(`<${name} xmlns="${xmlns}" mechanism="${mechanism}">${content}</${name}>`);
    if (!answer.is('challenge')) return verdict(answer);
    const proof = encode(scram.final(decode(answer.getText())));
    return verdict(await connection.ask(`<response xmlns="${xmlns}">${proof}</response>`));
  };
  for (const authzid of own) expect(await logIn(authzid), authzid).toBe('success');
  for (const authzid of foreign) expect(await logIn(authzid), authzid).toBe('invalid-authzid');
});
