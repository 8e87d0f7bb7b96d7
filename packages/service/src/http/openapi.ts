import type { Content, JsonSchema, Operation } from './route.ts'

export interface ApiInfo {
  readonly title: string
  readonly version: string
  readonly description: string
}

type Components = Record<string, unknown>

/** Builds the OpenAPI 3.1 document of an API. `loginSchemes` are HTTP authentication schemes, such as `basic`. */
export function buildOpenApi(
  info: ApiInfo,
  operations: readonly Operation[],
  loginSchemes: readonly string[] = [],
): Readonly<Record<string, unknown>> {
  const schemas: Components = {}
  const paths: Record<string, Record<string, unknown>> = {}
  for (const operation of operations) {
    const methods = (paths[operation.path] ??= {})
    methods[operation.method.toLowerCase()] = describeOperation(operation, schemas)
  }
  const tags = [...new Set(operations.flatMap((operation) => operation.tags ?? []))]
  return {
    openapi: '3.1.0',
    info,
    tags: tags.map((name) => ({ name })),
    paths,
    components: {
      schemas,
      ...(loginSchemes.length > 0 && {
        securitySchemes: Object.fromEntries(
          loginSchemes.map((scheme) => [scheme, { type: 'http', scheme }]),
        ),
      }),
    },
    ...(loginSchemes.length > 0 && { security: loginSchemes.map((scheme) => ({ [scheme]: [] })) }),
  }
}

function describeOperation(operation: Operation, schemas: Components): unknown {
  const { operationId, summary, tags, parameters, body, responses } = operation
  const describe = (content: Content | readonly Content[]): unknown =>
    Object.fromEntries(
      [content]
        .flat()
        .flatMap(({ mediaTypes, schema }) =>
          mediaTypes.map((type) => [type, { schema: referTo(schema, schemas) }]),
        ),
    )
  return {
    operationId,
    summary,
    tags,
    security: operation.isPublic === true ? [] : undefined,
    parameters: parameters?.map((parameter) => ({
      ...parameter,
      required: parameter.in === 'path',
    })),
    requestBody: body && { required: body.isRequired, content: describe(body) },
    responses: mapValues(responses, ({ description, content }) => ({
      description,
      content: content && describe(content),
    })),
  }
}

/** Moves every JSON schema that has a title into the OpenAPI components, and replaces it with a `$ref`. */
function referTo(schema: JsonSchema, schemas: Components): unknown {
  const { title, properties, additionalProperties, items, anyOf } = schema
  const refer = (inner: JsonSchema): unknown => referTo(inner, schemas)
  const described = {
    ...schema,
    properties: properties && mapValues(properties, refer),
    additionalProperties: additionalProperties && refer(additionalProperties),
    items: items && refer(items),
    anyOf: anyOf?.map(refer),
  }
  if (title === undefined) return described
  schemas[title] = described
  return { $ref: `#/components/schemas/${title}` }
}

function mapValues<Value>(
  values: Readonly<Record<string | number, Value>>,
  map: (value: Value) => unknown,
): Record<string, unknown> {
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, map(value)]))
}
