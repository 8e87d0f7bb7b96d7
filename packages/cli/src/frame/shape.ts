/**
 * Describes the output of `-o json`. docs/command-line.md is generated from it, the compiler checks commands
 * against it, and tests check their output. Fields may be added, but never removed or given another meaning.
 */
export interface JsonShape<Value> {
  readonly type: 'string' | 'number' | 'boolean' | 'list' | 'object' | 'map'
  readonly about: string
  readonly example: Value
  readonly isNullable?: boolean
  /** For a JSON object: whether it may have fields other than the documented ones. */
  readonly isOpen?: boolean
  readonly fields?: Readonly<Record<string, JsonShape<unknown>>>
  /** The JSON shape of an array's elements or a map's values. */
  readonly item?: JsonShape<unknown>
}

export function string(about: string, example: string): JsonShape<string> {
  return { type: 'string', about, example }
}

export function number(about: string, example: number): JsonShape<number> {
  return { type: 'number', about, example }
}

export function boolean(about: string, example: boolean): JsonShape<boolean> {
  return { type: 'boolean', about, example }
}

/** Allows null in a field of the JSON output. The field's description should say when it is null. */
export function nullable<Value>(shape: JsonShape<Value>): JsonShape<Value | null> {
  return { ...shape, isNullable: true }
}

export function list<Value>(about: string, item: JsonShape<Value>): JsonShape<readonly Value[]> {
  return { type: 'list', about, example: [item.example], item }
}

export function map<Value>(
  about: string,
  key: string,
  item: JsonShape<Value>,
): JsonShape<Readonly<Record<string, Value>>> {
  return { type: 'map', about, example: { [key]: item.example }, item }
}

type Fields = Readonly<Record<string, JsonShape<unknown>>>

export function object<const Of extends Fields>(
  about: string,
  fields: Of,
): JsonShape<{ readonly [Name in keyof Of]: Of[Name]['example'] }> {
  const examples = Object.entries(fields).map(([name, { example }]) => [name, example])
  return {
    type: 'object',
    about,
    example: Object.fromEntries(examples) as { [Name in keyof Of]: Of[Name]['example'] },
    fields,
  }
}

/** Copies the fields that an object's shape documents, so that no others reach the output. */
export function keepDocumented<Value>(
  { fields = {} }: JsonShape<Value>,
  value: NoInfer<Value>,
): Value {
  const names = Object.keys(fields) as (keyof Value)[]
  return Object.fromEntries(names.map((name) => [name, value[name]])) as Value
}
