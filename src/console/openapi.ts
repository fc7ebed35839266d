/** The OpenAPI 3.1 description of the HTTP API, generated from the definitions of the operations. @module */
import { version } from '../support/version.ts';
import type { DescribedOperation } from './host.ts';

export const apiRoot = '/api/v1';

/** The path of an operation below {@link apiRoot}: `/accounts/list` for `accounts.list`. */
export const pathOf = (name: string): string => `/${name.replace('.', '/')}`;

const jsonOf = (schema: object): object => ({ content: { 'application/json': { schema } } });

const errorSchema = {
  type: 'object',
  properties: {
    condition: { type: 'string', description: 'A condition of RFC 6120 §8.3.3, such as item-not-found.' },
    message: { type: 'string', description: 'What is wrong, as a sentence for a person.' },
  },
  required: ['condition', 'message'],
};

export function openApiOf(operations: ReadonlyMap<string, DescribedOperation>): object {
  const errorResponse = (description: string): object => ({
    description,
    ...jsonOf({ $ref: '#/components/schemas/Error' }),
  });
  return {
    openapi: '3.1.0',
    info: { title: 'Waystate', version, description: 'The operations with which a server is administered.' },
    servers: [{ url: apiRoot }],
    security: [{ token: [] }],
    tags: [...new Set([...operations.keys()].map(subjectOf))].map((name) => ({ name })),
    paths: Object.fromEntries([...operations].map(([name, each]) => [pathOf(name), { post: describe(name, each) }])),
    components: {
      securitySchemes: { token: { type: 'http', scheme: 'bearer', description: 'A token from tokens.create.' } },
      schemas: { Error: errorSchema },
      responses: {
        Refused: errorResponse('The request was refused: with 401 without a valid token, 403 without its scope.'),
        Failed: errorResponse('The server could not carry out the request.'),
      },
    },
  };
}

const subjectOf = (name: string): string => name.slice(0, name.indexOf('.'));

function describe(name: string, { title, description, scope = 'admin', input, output }: DescribedOperation): object {
  return {
    operationId: name,
    tags: [subjectOf(name)],
    summary: title,
    description,
    security: [{ token: [scope] }],
    requestBody: jsonOf(input),
    responses: {
      200: { description: 'The result.', ...jsonOf(extensible(output)) },
      '4XX': { $ref: '#/components/responses/Refused' },
      '5XX': { $ref: '#/components/responses/Failed' },
    },
  };
}

/** A later release may add members to a result, and a generated client must not reject them. */
function extensible(schema: object): object {
  const open = (key: string, value: unknown): unknown =>
    key === 'additionalProperties' && value === false ? undefined : value;
  return JSON.parse(JSON.stringify(schema, open)) as object;
}
