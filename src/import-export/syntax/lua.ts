/** Reads Prosody's Lua files as data: `return VALUE`, or calls of `item(VALUE)`. Nothing is run; any other syntax is a
 *  mistake. Not here: what the values mean (../formats/prosody.ts). @module */
import luaparse from 'luaparse';
import type { Expression, Node, Statement } from 'luaparse';
import { limits, linesIn, Malformed, tooDeep, utf8Of } from './input.ts';
import type { Bytes } from './input.ts';

export type LuaValue = Bytes | number | boolean | undefined | LuaTable;

export class LuaTable {
  /** The values at 1, 2, 3 and so on. */
  readonly list: LuaValue[] = [];
  readonly fields = new Map<LuaValue, LuaValue>();

  /** The table under a key; an empty one if there is nothing.
   *  @throws Malformed for a value of another type */
  table(key: LuaValue): LuaTable {
    return tableOf(this.fields.get(key) ?? new LuaTable());
  }

  /** The text under a key; undefined for a value that is no string. */
  text(key: string): string | undefined {
    const value = this.fields.get(key);
    return typeof value === 'string' ? utf8Of(value) : undefined;
  }

  /** The number under a key; undefined for a value that is none. */
  number(key: string): number | undefined {
    const value = this.fields.get(key);
    return typeof value === 'number' ? value : undefined;
  }

  /** The fields whose keys are strings, with the keys as text. */
  named(): [name: string, value: LuaValue][] {
    return [...this.fields].flatMap(([key, value]) => (typeof key === 'string' ? [[utf8Of(key), value]] : []));
  }
}

/** @throws Malformed for a value of another type */
export function tableOf(value: LuaValue): LuaTable {
  if (value instanceof LuaTable) return value;
  throw new Malformed('a table is expected');
}

/** The values of all statements in a source.
 *  @throws Malformed for wrong syntax, for code, and for a value that is nested too deeply */
export function parseLua(source: Bytes): LuaValue[] {
  const parse = (locations: boolean): LuaValue[] =>
    luaparse
      .parse(source, { locations, comments: false, luaVersion: '5.3', encodingMode: 'pseudo-latin1' })
      .body.flatMap(expressionsOf)
      .map((expression) => valueOf(expression, 1));
  try {
    try {
      return parse(false);
    } catch {
      // Locations double the time, and only a mistake needs them.
      return parse(true);
    }
  } catch (error) {
    if (error instanceof Malformed) throw error;
    if (error instanceof RangeError) throw new Malformed(tooDeep);
    // The parser's own message quotes the source, which may be a password.
    const { line = 1 } = error as { line?: number };
    throw new Malformed('this is not valid Lua, or the file is cut short', Math.min(line - 1, linesIn(source)));
  }
}

const faultAt = ({ loc }: Node, reason: string): Malformed => new Malformed(reason, (loc?.start.line ?? 1) - 1);
const notData = (node: Node): Malformed => faultAt(node, 'this is Lua code, not data');

function expressionsOf(statement: Statement): readonly Expression[] {
  if (statement.type === 'ReturnStatement') return statement.arguments;
  const call = statement.type === 'CallStatement' ? statement.expression : undefined;
  if (call?.type !== 'CallExpression' || call.base.type !== 'Identifier' || call.base.name !== 'item')
    throw notData(statement);
  return call.arguments;
}

function valueOf(node: Expression, depth: number): LuaValue {
  if (depth > limits.depth) throw faultAt(node, tooDeep);
  const numberOf = (operand: Expression): number => {
    const value = valueOf(operand, depth + 1);
    if (typeof value !== 'number') throw notData(operand);
    return value;
  };
  if (node.type === 'StringLiteral' || node.type === 'NumericLiteral' || node.type === 'BooleanLiteral')
    return node.value;
  if (node.type === 'NilLiteral') return undefined;
  if (node.type === 'UnaryExpression' && node.operator === '-') return -numberOf(node.argument);
  // Prosody writes infinity as (1/0).
  if (node.type === 'BinaryExpression' && node.operator === '/') return numberOf(node.left) / numberOf(node.right);
  if (node.type !== 'TableConstructorExpression') throw notData(node);
  const table = new LuaTable();
  for (const field of node.fields) {
    const value = valueOf(field.value, depth + 1);
    if (field.type === 'TableValue') table.list.push(value);
    else table.fields.set(field.type === 'TableKey' ? valueOf(field.key, depth + 1) : field.key.name, value);
  }
  for (let index = table.list.length + 1; table.fields.has(index); index += 1) table.list.push(table.fields.get(index));
  return table;
}
