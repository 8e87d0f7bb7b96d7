/**
 * `node scripts/pack-definitions.ts DIR [--check]`: generates the operator's CRD table from Strimzi's CRDs in
 * DIR/RELEASE/install/cluster-operator.
 *
 * Each kind gets one schema, which has the fields of all releases and API versions and accepts what any of them
 * accepts. `--check` writes nothing and fails if the table is stale.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parse } from 'yaml'

/**
 * Strimzi releases, oldest first. Each CRD's names, printer columns and subresources are taken from the newest
 * release.
 */
const releases = ['0.45.2', '0.51.0', '1.2.0']
const plurals = [
  'kafkas',
  'kafkanodepools',
  'kafkatopics',
  'kafkausers',
  'strimzipodsets',
  'kafkabridges',
  'kafkaconnects',
  'kafkaconnectors',
  'kafkamirrormaker2s',
  'kafkarebalances',
]

interface Schema {
  readonly type?: string
  readonly properties?: Readonly<Record<string, Schema>>
  readonly items?: Schema
  readonly additionalProperties?: Schema
  readonly required?: readonly string[]
  readonly enum?: readonly string[]
  readonly oneOf?: readonly Schema[]
  readonly [keyword: string]: unknown
}

interface Definition {
  readonly names: object
  readonly versions: readonly {
    readonly name: string
    readonly subresources: object
    readonly additionalPrinterColumns: readonly object[]
    readonly schema: { readonly openAPIV3Schema: Schema }
  }[]
}

const OPEN = 'x-kubernetes-preserve-unknown-fields'
const RULES = 'x-kubernetes-validations'
const merged = ['properties', 'items', 'additionalProperties', 'required', 'enum', 'oneOf', RULES]
const dropped = ['description', 'example']

/** Deduplicated schemas (as JSON) and their indexes. A schema comes after the schemas that it references. */
const shapes = new Map<string, number>()

/**
 * Merges several versions of a CRD schema. Returns the merged schema's index in the table of deduplicated schemas.
 * A schema that only specifies a type is returned as that type's name instead.
 */
function pack(schemas: readonly Schema[]): string | number {
  const isOneType = schemas.every(({ type }) => type === schemas[0]!.type)
  const shape = isOneType ? mergeSchemas(schemas) : { [OPEN]: true }
  const text = JSON.stringify(shape)
  const [, type] = /^\{"type":"(\w+)"\}$/.exec(text) ?? []
  if (type !== undefined) return type
  if (!shapes.has(text)) shapes.set(text, shapes.size)
  return shapes.get(text)!
}

function mergeSchemas(schemas: readonly Schema[]): object {
  const newest = schemas.at(-1)!
  const packed = (part: (schema: Schema) => Schema | undefined): string | number | undefined => {
    const parts = schemas.map(part).filter((one) => one !== undefined)
    return parts.length === 0 ? undefined : pack(parts)
  }
  const all = (part: (schema: Schema) => readonly string[]): string[] => [
    ...new Set(schemas.toReversed().flatMap(part)),
  ]
  const fields = all(({ properties = {} }) => Object.keys(properties))
  const required = newest.required?.filter((field) =>
    schemas.every((schema) => schema.required?.includes(field)),
  )
  const agreed = Object.entries(newest).filter(
    ([keyword, value]) =>
      ![...merged, ...dropped].includes(keyword) &&
      schemas.every((schema) => JSON.stringify(schema[keyword]) === JSON.stringify(value)),
  )
  return {
    ...Object.fromEntries(agreed),
    enum: schemas.every((one) => one.enum) ? all((one) => one.enum ?? []) : undefined,
    required: required?.length === 0 ? undefined : required,
    // Drop a `oneOf` in which no choice has required fields: it does not constrain the value.
    oneOf: newest.oneOf?.some((choice) => choice.required) === true ? newest.oneOf : undefined,
    // Take the validation rules from the newest Strimzi release. Its rules check fields that older releases lack,
    // or replace their `required` lists.
    [RULES]: newest[RULES],
    items: packed((one) => one.items),
    additionalProperties: packed((one) => one.additionalProperties),
    properties:
      fields.length === 0
        ? undefined
        : Object.fromEntries(fields.map((name) => [name, packed((one) => one.properties?.[name])])),
  }
}

function readDefinition(directory: string, release: string, plural: string): Definition {
  const install = join(directory, release, 'install/cluster-operator')
  const file = readdirSync(install).find((name) => name.endsWith(`Crd-${plural.slice(0, -1)}.yaml`))
  if (file === undefined) throw new Error(`${install} has no CRD for ${plural}`)
  return (parse(readFileSync(join(install, file), 'utf8')) as { spec: Definition }).spec
}

function packResource(directory: string, plural: string): string {
  const definitions = releases.map((release) => readDefinition(directory, release, plural))
  const versions = definitions.flatMap((definition) => definition.versions)
  const { subresources, additionalPrinterColumns: columns } = versions.at(-1)!
  const resource = {
    names: definitions.at(-1)!.names,
    versions: [...new Set(['v1', ...versions.map(({ name }) => name)])],
    subresources,
    columns: columns.map((column) => ({ ...column, description: undefined })),
    shape: pack(versions.map(({ schema }) => schema.openAPIV3Schema)),
  }
  return JSON.stringify(resource)
}

function renderTable(directory: string): string {
  const resources = plurals.map((plural) => packResource(directory, plural))
  const json = `{"resources":[\n${resources.join(',\n')}\n],"shapes":[\n${[...shapes.keys()].join(',\n')}\n]}`
  return `/**
 * Generated by scripts/pack-definitions.ts: do not edit. The shapes are Strimzi's API (copyright Strimzi authors,
 * Apache-2.0): the union of its CRDs in ${releases.join(', ')}, without their descriptions. A nested schema is given as
 * a type name or the index of an earlier shape. The table is a JSON string, so that it is parsed only when needed.
 */
export const packedDefinitions: string = \`${json.replaceAll(/\\|`|\$\{/g, '\\$&')}\`
`
}

const [directory, option] = process.argv.slice(2)
if (directory === undefined || (option ?? '--check') !== '--check') {
  process.stderr.write(
    'Missing or invalid arguments. Usage: node scripts/pack-definitions.ts DIR [--check]\n',
  )
  process.exit(2)
}
const target = new URL('../packages/operator/src/install/definitions.table.ts', import.meta.url)
const table = renderTable(directory)
if (option === undefined) writeFileSync(target, table)
else if (readFileSync(target, 'utf8') !== table) {
  process.stderr.write(
    `The CRD table is stale. Run: node scripts/pack-definitions.ts ${directory}\n`,
  )
  process.exitCode = 1
}
