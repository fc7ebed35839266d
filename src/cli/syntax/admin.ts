/** The arguments and options of `waystate admin`: a command for each operation, made of its definition. A required
 *  member of the input is an argument, an optional one an option, and a secret neither. Not here: what the commands do
 *  (../commands/admin.ts). @module */
import { Argument, Option, type Command } from 'commander';
import { addConfigOptions, addDomainOption, configArguments } from '../../config/options.ts';
import { operations } from '../../server/operations/all.ts';
import { isEntryList, membersOf, valueOf, type Member } from '../../server/operations/members.ts';
import type { Operation } from '../../server/operations/operation.ts';
import { runOperation, takesConsent, type AdminOptions } from '../commands/admin.ts';
import { chosenOrFirst, loadDomains } from '../domains.ts';
import { report, warn } from '../terminal/output.ts';

const dashed = (name: string): string => name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);

/** `--data` is the data directory. */
const optionNameOf = ({ name }: Member): string => (name === 'data' ? 'messageData' : name);

/** The members whose address says which domain an operation is for. */
const addressMembers = ['account', 'room', 'from', 'to'];

const listFile = 'A JSON file with the list; - is standard input.';

/** Adds a command for each subject and verb. */
export function addOperations(admin: Command): void {
  for (const [subject, verbs] of Object.entries(operations)) {
    const group = admin.command(subject).summary(Object.keys(verbs).map(dashed).join(', ')).helpCommand(false);
    for (const [verb, operation] of Object.entries<Operation>(verbs))
      addOperation(group.command(dashed(verb)), `${subject}.${verb}`, operation);
  }
}

function addOperation(command: Command, name: string, operation: Operation): void {
  const { title, description, input, isDestructive, lastArgument } = operation;
  command.summary(title.replace(/^./, (letter) => letter.toLowerCase())).description(description);
  const members = membersOf(input).filter((member) => member.name !== 'confirm');
  const secret = members.find(({ schema }) => schema.writeOnly === true);
  const positional = members.filter((each) => (each.isRequired || each.name === lastArgument) && each !== secret);
  const optional = members.filter((member) => !positional.includes(member) && member !== secret);
  for (const member of positional) command.addArgument(argumentOf(member));
  for (const option of optional.flatMap(optionsOf)) command.addOption(option);
  if (secret !== undefined) addSources(command, secret);
  if (isDestructive === true || takesConsent(operation)) command.option('--yes', "Don't ask for confirmation.");
  addConfigOptions(command.option('--json', 'Print the result as JSON.'), ['data']);
  addDomainOption(command, "that of the operation's address, or the first").action(() => {
    const options = command.opts<AdminOptions & Readonly<Record<string, unknown>>>();
    const given = Object.fromEntries([
      ...positional.map((member, index) => [member.name, command.processedArgs[index]] as const),
      ...optional.map((member) => [member.name, options[optionNameOf(member)]] as const),
    ]) as Readonly<Record<string, unknown>>;
    const { options: keys, ...args } = configArguments(command);
    // An option of the operation may have the name of another key.
    const own = Object.fromEntries(Object.entries(keys).filter(([key]) => key === 'data' || key === 'domain'));
    const addresses = Object.entries(given).filter(([member]) => addressMembers.includes(member));
    const config = chosenOrFirst(loadDomains({ ...args, options: own }, warn), ...addresses.map(([, value]) => value));
    const terminal = { input: process.stdin, output: process.stderr };
    const sources = { stdin: process.stdin, env: process.env, terminal };
    return report(runOperation({ config, sources }, { name, operation, given, secret }, options));
  });
}

function helpOf({ schema: { description = '', enum: values, default: preset } }: Member): string {
  const facts = [...(values ? [values.join(', ')] : []), ...(preset ? [`default ${JSON.stringify(preset)}`] : [])];
  return facts.length === 0 ? description : `${description} (${facts.join('; ')})`;
}

function argumentOf(member: Member): Argument {
  const { name, schema } = member;
  if (isEntryList(member)) return new Argument(`<${dashed(name)}-file>`, `${helpOf(member)} ${listFile}`);
  if (schema.type === 'array') return new Argument(`<${dashed(name)}...>`, helpOf(member));
  const word = member.isRequired ? `<${dashed(name)}>` : `[${dashed(name)}]`;
  return new Argument(word, helpOf(member)).argParser((text) => valueOf(text, schema));
}

function optionsOf(member: Member): readonly Option[] {
  const { name, schema } = member;
  const [flag, help] = [`--${dashed(optionNameOf(member))}`, helpOf(member)];
  if (schema.type === 'boolean')
    return [new Option(flag, help), new Option(`--no-${dashed(name)}`, `The opposite of ${flag}.`)];
  if (isEntryList(member)) return [new Option(`${flag} <file>`, `${help} ${listFile}`)];
  if (schema.type === 'object') return [new Option(`${flag} <json>`, help).argParser((text) => valueOf(text, schema))];
  if (schema.type === 'array') return [new Option(`${flag} <text...>`, help)];
  const option = new Option(`${flag} <${schema.type === 'integer' ? 'number' : 'text'}>`, help);
  return [option.argParser((text) => valueOf(text, schema))];
}

/** Every user of the machine can read the arguments of a process, so a secret comes from elsewhere. */
function addSources(command: Command, { isRequired, schema }: Member): void {
  command
    .addOption(new Option('--password-stdin', 'Read the password from standard input.').conflicts('generate'))
    .option('--generate', 'Generate a password and print it once.');
  if (!isRequired) command.option('--ask-password', 'Take the password from WAYSTATE_PASSWORD, or ask for it.');
  const otherwise = isRequired ? ' Without an option, it is taken from WAYSTATE_PASSWORD, or asked for.' : '';
  command.addHelpText('after', `\n${schema.description ?? ''}${otherwise}`);
}
