import { basename, dirname } from 'node:path'
import { Script } from 'node:vm'
import { expect, onTestFinished, test, vi } from 'vitest'
import { JsonSchema } from '../src/formats/json-schema.ts'
import { findImports } from '../src/imports/find-imports.ts'
import { withImports } from '../src/schema-source.ts'

function validate(schema: object, value: unknown): void {
  new JsonSchema({ format: 'JSON', text: JSON.stringify(schema) }).validate(JSON.stringify(value))
}

const data = { id: 'a', exclusiveMinimum: false }

test.each([{ enum: [data] }, { const: data }])(
  'the values in %j are not read as keywords',
  (schema) => {
    expect(() => validate(schema, data)).not.toThrow()
    expect(() => validate(schema, { $id: 'a' })).toThrow('must be equal')
  },
)

test("a property that is named like a keyword still has draft 4's limits", () => {
  const schema = { properties: { enum: { allOf: [{ minimum: 1, exclusiveMinimum: true }] } } }
  expect(() => validate(schema, { enum: 2 })).not.toThrow()
  expect(() => validate(schema, { enum: 1 })).toThrow('Field enum must be > 1')
})

const string = { type: 'string' }
const integer = { type: 'integer' }
const DRAFT_2020 = { $schema: 'https://json-schema.org/draft/2020-12/schema' }
const id = (path: string) => ({ $id: `https://shop.invalid/${path}` })
const pair = (a: string, b: string) => ({ properties: { a: { $ref: a }, b: { $ref: b } } })

test.each<[string, object, unknown, unknown]>([
  ['nullable', { ...string, nullable: true }, null, 1],
  ['nullable without a type', { nullable: true, allOf: [string] }, 'a', 1],
  ['a lookahead', { pattern: '^(?!a)' }, 'b', 'a'],
  [
    'the schema of draft 4',
    { $ref: 'http://json-schema.org/draft-04/schema#/definitions/positiveInteger' },
    1,
    -1,
  ],
  [
    'the schema of draft 2020-12',
    { $ref: DRAFT_2020.$schema },
    { items: string },
    { items: { type: 1 } },
  ],
  [
    'text among its properties',
    { properties: { title: 'Order', a: string } },
    { title: 1 },
    { a: 1 },
  ],
])('a schema with %s validates', (_, schema, valid, invalid) => {
  validate(schema, valid)
  expect(() => validate(schema, invalid)).toThrow(/^(The value|Field)/)
})

test('numbers are validated with all their digits', () => {
  const schema = new JsonSchema({
    format: 'JSON',
    text: '{"type":"integer","maximum":9223372036854775807}',
  })
  schema.validate('9223372036854775807')
  expect(() => schema.validate('9223372036854775808')).toThrow('must be <= 9223372036854775807')
  expect(() => schema.validate('1.00000000000000000001')).toThrow('must be integer')
})

test('a broken schema fails only when a value is validated', () => {
  const schema = new JsonSchema({ format: 'JSON', text: '{"items":{"$ref":"missing"}}' })
  expect(() => schema.validate('[]')).toThrow('Invalid JSON schema')
})

test('the error of a union is that of the branch which the value was meant for', () => {
  const variant = (kind: string) => ({
    type: 'object',
    properties: { kind: { const: kind }, [kind]: string },
  })
  expect(() =>
    validate({ oneOf: [{ type: 'null' }, variant('a'), variant('b')] }, { kind: 'b', b: 1 }),
  ).toThrow('Field b must be string.')
})

test('a deep value of a recursive union does not take exponential time', () => {
  const branch = (minItems: number) => ({ items: { $ref: '#' }, allOf: [{ minItems }] })
  expect(() =>
    validate({ oneOf: [branch(0), branch(2)] }, JSON.parse('['.repeat(300) + ']'.repeat(300))),
  ).not.toThrow()
})

const LOOKAROUNDS = [
  // Zod writes the first two for `z.hostname()` and `z.iso.duration()`.
  /^(?=.{1,253}\.?$)[a-zA-Z0-9](?:[a-zA-Z0-9-]{0,61}[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[-0-9a-zA-Z]{0,61}[0-9a-zA-Z])?)*\.?$/,
  /^P(?:(\d+W)|(?!.*W)(?=\d|T\d)(\d+Y)?(\d+M)?(\d+D)?(T(?=\d)(\d+H)?(\d+M)?(\d+([.,]\d+)?S)?)?)$/,
  /^(?=.*[a-z])(?=.*\d).{3,}$/,
  /^(?!\s*$).+/,
  /^(?!-)[^\s]\S*$/,
  /^(?=.)[\S]+$/,
  /a(?!b)/,
  /(?<!-)1\b/,
  /^(?<first>\w)(?=\u00e9|\/)/,
  /^(?!a).$/u,
]
const TEXTS = ['', ' ', '\u00a0', '\v', '\r', 'a\u2028b', 'a\u3000', '😀', '-1', 'a1', 'ab1', 'ab']
TEXTS.push('aé', 'a/', 'web-1.shop.', '-web', 'P1W', 'P1Y2W', 'PT', 'P1DT1.5S', 'a'.repeat(64))

test.each(LOOKAROUNDS)('%s matches as in JavaScript, without a thread for each record', (regex) => {
  const runs = vi.spyOn(Script.prototype, 'runInContext')
  onTestFinished(() => runs.mockRestore())
  for (const text of TEXTS) {
    const isMatch = new RegExp(regex.source, 'u').test(text)
    validate(isMatch ? { pattern: regex.source } : { not: { pattern: regex.source } }, text)
  }
  expect(runs).not.toHaveBeenCalled()
})

test.each([
  ['^(?!b)(?<c>.)\\k<c>$', 'aa', 'ak<c>'],
  ['^(?!b)(.)\\1$', 'aa', 'ab'],
  ['^(?!b).(?<!c)', 'a', 'c'],
  ['^(?!\\ud83d\\ude00)', 'a', '😀'],
  ['^(?!a)(?s:.)$', '\n', 'a'],
  ['^(?!a)..$', '\udc00\ud800', '\ud800\udc00'],
  ['^(?!a)[!-\\s-~]$', '-', '0'],
])('%s matches %s, and not %s', (pattern, valid, invalid) => {
  validate({ pattern }, valid)
  expect(() => validate({ pattern }, invalid)).toThrow('must match')
})

test.each([/^[\p{L}\s]+$/u, /^\S+$/, /^\s*$/, /^[^\s@]+$/, /^[\s\S]$/, /^[\w\s-]+$/])(
  '%s knows the spaces of JavaScript, without a lookaround too',
  (regex) => {
    for (const text of TEXTS) {
      const schema = { pattern: regex.source }
      const isMatch = new RegExp(regex.source, 'u').test(text)
      expect(() => validate(isMatch ? schema : { not: schema }, text)).not.toThrow()
    }
  },
)

test.each([
  [String.raw`^(?<quote>['"]).*\k<quote>$`, '"a"', `"a'`],
  [String.raw`^\ud83d\ude00$`, '😀', '😁'],
])('%s matches as in JavaScript, although RE2 would compile it', (pattern, valid, invalid) => {
  expect(() => validate({ pattern }, valid)).not.toThrow()
  expect(() => validate({ pattern }, invalid)).toThrow('must match')
})

test('a lookahead does not make a pattern backtrack', () => {
  expect(() => validate({ pattern: '^(?!b)(a+)+$' }, `${'a'.repeat(100)}!`)).toThrow('must match')
})

test('a pattern that backtracks without end is interrupted', { tags: 'slow' }, () => {
  expect(() => validate({ pattern: '^(a+)+\\1$' }, `${'a'.repeat(100)}!`)).toThrow('took over')
})

test('the time limit of backtracking is for a whole record', { tags: 'slow' }, () => {
  const schema = new JsonSchema({
    format: 'JSON',
    text: '{"items":{"pattern":"(?<!b)^(?!(a+)+$)"}}',
  })
  const slow = JSON.stringify(Array(4000).fill(`${'a'.repeat(18)}!`))
  expect(() => schema.validate(slow)).toThrow('took over')
  expect(() => schema.validate('["b","a"]')).toThrow('Field 1 must match')
})

// In the first file of each case, the property a is a string and b is an integer.
test.each<[string, Record<string, object>]>([
  [
    'one file by two paths',
    {
      'x/main.json': { ...id('x/main.json'), ...pair('../y/a.json', '../y/b.json#/$defs/b') },
      'y/a.json': { ...id('y/a.json'), allOf: [{ $ref: 'b.json' }] },
      'y/b.json': { ...id('y/b.json'), ...string, $defs: { b: integer } },
    },
  ],
  [
    'two files by one name',
    {
      'x/main.json': pair('t.json', '../b.json'),
      'x/t.json': string,
      'b.json': { $ref: 't.json' },
      't.json': integer,
    },
  ],
  [
    'an $id that is not the name of its file',
    {
      'x/main.json': { ...id('x/main'), ...pair('a', id('y/b').$id) },
      'x/a.json': { ...id('x/a'), ...string },
      'y/other.json': { ...id('y/b'), ...integer },
    },
  ],
  [
    'the same name below another $id',
    {
      'main.json': {
        ...id('main'),
        properties: { a: { $ref: 't.json' }, b: { $id: 'y/', allOf: [{ $ref: 't.json' }] } },
      },
      't.json': string,
      'y/t.json': integer,
    },
  ],
  [
    'a name below another $id',
    {
      'main.json': {
        ...id('main'),
        properties: { a: string, b: { $id: 'y/', allOf: [{ $ref: 't.json' }] } },
      },
      't.json': string,
      'y/t.json': integer,
    },
  ],
  [
    'the dynamic anchors of two files',
    {
      'main.json': { ...DRAFT_2020, ...pair('a.json', 'b%20c.json') },
      'a.json': { $ref: 'any.json', $defs: { t: { $dynamicAnchor: 't', ...string } } },
      'b c.json': { $ref: 'any.json', $defs: { t: { $dynamicAnchor: 't', ...integer } } },
      'any.json': { $dynamicRef: '#t', $defs: { t: { $dynamicAnchor: 't' } } },
    },
  ],
  [
    'their own file',
    {
      'main.json': {
        ...pair('main.json#/$defs/a', 'main.json#/$defs/b'),
        $defs: { a: string, b: integer },
      },
    },
  ],
  [
    'files in a cycle',
    {
      'main.json': {
        ...pair('y/t.json#/$defs/a', 'y/t.json#/$defs/b'),
        $defs: { a: string, b: { $ref: 'y/t.json' }, c: string },
      },
      'y/t.json': {
        $schema: 'http://json-schema.org/draft-07/schema#',
        $ref: '#/$defs/c',
        $defs: {
          a: { $ref: '../main.json#/$defs/a' },
          b: { $ref: '../main.json#/$defs/b' },
          c: integer,
        },
      },
    },
  ],
  [
    'a downloaded file in an import path',
    {
      'main.json': { properties: { a: string, b: { $ref: id('v1/t.json').$id } } },
      't.json': string,
      'vendor/t.json': integer,
    },
  ],
])('references reach %s', async (_, files) => {
  const paths = Object.keys(files)
  const text = JSON.stringify(files[paths[0]!])
  const imports = await findImports(
    { path: paths[0]!, format: 'JSON', text, folders: ['vendor'] },
    {
      readText: async (path) => JSON.stringify(files[path]),
      isFile: async (path) => path in files,
      listFolder: async (folder) =>
        paths.filter((path) => dirname(path) === folder).map((path) => basename(path)),
    },
  )
  const schema = new JsonSchema(withImports('JSON', text, imports))
  schema.validate('{"a":"x","b":1}')
  expect(() => schema.validate('{"a":1}')).toThrow('Field a must be string')
  expect(() => schema.validate('{"b":"x"}')).toThrow('Field b must be integer')
})
