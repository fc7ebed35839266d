/** A password typed on a terminal: not shown, asked for twice, and given up with Ctrl-C or Ctrl-D.
 *  The other sources are tried in account.long.test.ts. @module */
import { PassThrough, Readable } from 'node:stream';
import { describe, expect, test } from 'vitest';
import { choosePassword, type Password } from '../../../../src/cli/terminal/password.ts';

/** Types on a terminal that is only acted; gives the choice and what the terminal showed. */
async function typed(keys: readonly string[], env: Record<string, string> = {}): Promise<{ chosen: Password; shown: string }> {
  const stdin = Object.assign(new PassThrough(), { isTTY: true });
  const output = new PassThrough({ encoding: 'utf8' });
  let shown = '';
  const questions = [...keys];
  output.on('data', (text: string) => {
    shown += text;
    if (text.endsWith(': ')) stdin.write(questions.shift() ?? '\r');
  });
  const chosen = await choosePassword({}, { stdin, env, terminal: { input: stdin, output } }, 'juliet@localhost');
  return { chosen, shown };
}

describe('password: on a terminal', () => {
  test('it is asked for twice and never shown', async () => {
    const { chosen, shown } = await typed(['sesame\r', 'sesame\r']);
    expect(chosen).toEqual({ password: 'sesame', generated: false });
    expect(shown).toBe('Password for juliet@localhost: \nRepeat the password: \n');
  });

  test('both answers may come at once', async () => {
    expect((await typed(['sesame\rsesame\r'])).chosen).toEqual({ password: 'sesame', generated: false });
  });

  test('a slip can be taken back', async () => {
    expect((await typed(['sesamx\x7fe\r', 'sesame\r'])).chosen).toEqual({ password: 'sesame', generated: false });
  });

  test.each([
    ['two that differ', ['sesame\r', 'sesami\r'], 'The two passwords differ.'],
    ['Ctrl-C', ['ses\x03'], 'No password was given.'],
    ['Ctrl-D', ['\x04'], 'No password was given.'],
    ['Ctrl-C at the second question', ['sesame\r', '\x03'], 'No password was given.'],
  ])('%s', async (_title, keys, complaint) => {
    expect((await typed(keys)).chosen).toEqual({ complaint });
  });

  test('the environment comes before the terminal', async () => {
    expect(await typed([], { WAYSTATE_PASSWORD: 'sesame' })).toEqual({ chosen: { password: 'sesame', generated: false }, shown: '' });
  });
});

describe('password: from a file', () => {
  const terminal = { input: new PassThrough(), output: new PassThrough() };
  const piped = (bytes: string | Buffer): Promise<Password> => choosePassword({ passwordStdin: true }, { stdin: Readable.from([Buffer.from(bytes)]), env: {}, terminal }, 'juliet@localhost');

  test.each([
    ['a line break', 'sésame\n'], ['one of Windows', 'sésame\r\n'], ['a byte-order mark', '\ufeffsésame\r\n'], ['UTF-16', Buffer.from('\ufeffsésame\r\n', 'utf16le')], ['nothing after it', 'sésame'],
  ])('with %s it is the same', async (_title, bytes) => {
    expect(await piped(bytes)).toEqual({ password: 'sésame', generated: false });
  });

  test('a space at its end belongs to it', async () => {
    expect(await piped('sesame \n')).toEqual({
      password: 'sesame ', generated: false, warning: expect.stringContaining('white space') as unknown,
    });
  });

  test('letters that are lost are refused, since nobody could log in', async () => {
    expect(await piped(Buffer.from('sésame', 'latin1'))).toEqual({ complaint: expect.stringContaining('not in UTF-8') as string });
  });

  test('the environment may have it from a file of Windows', async () => {
    expect(await typed([], { WAYSTATE_PASSWORD: 'sesame\r' })).toMatchObject({ chosen: { password: 'sesame' } });
  });
});
