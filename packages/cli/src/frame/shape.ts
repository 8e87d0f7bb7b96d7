/**
 * Describes the output of `-o json`. docs/command-line.md is generated from it, the compiler checks commands
 * against it, and tests check their output. Fields may be added, but never removed or given another meaning.
 */
export interface Shape<Value> {
  readonly type: 'string' | 'number' | 'boolean' | 'list' | 'object' | 'map'
  readonly about: string
  readonly example: Value
  readonly isNullable?: boolean
  /** For an object: whether it may have fields besides `fields`. */
  readonly isOpen?: boolean
  readonly fields?: Readonly<Record<string, Shape<unknown>>>
  /** The shape of a list's items or a map's values. */
  readonly item?: Shape<unknown>
}

export function string(about: string, example: string): Shape<string> {
  return { type: 'string', about, example }
}

export function number(about: string, example: number): Shape<number> {
  return { type: 'number', about, example }
}

export function boolean(about: string, example: boolean): Shape<boolean> {
  return { type: 'boolean', about, example }
}

/** Allows `null`. The shape's `about` should say when it occurs. */
export function nullable<Value>(shape: Shape<Value>): Shape<Value | null> {
  return { ...shape, isNullable: true }
}

export function list<Value>(about: string, item: Shape<Value>): Shape<readonly Value[]> {
  return { type: 'list', about, example: [item.example], item }
}

export function map<Value>(
  about: string,
  key: string,
  item: Shape<Value>,
): Shape<Readonly<Record<string, Value>>> {
  return { type: 'map', about, example: { [key]: item.example }, item }
}

type Fields = Readonly<Record<string, Shape<unknown>>>

export function object<const Of extends Fields>(
  about: string,
  fields: Of,
): Shape<{ readonly [Name in keyof Of]: Of[Name]['example'] }> {
  const examples = Object.entries(fields).map(([name, { example }]) => [name, example])
  return {
    type: 'object',
    about,
    example: Object.fromEntries(examples) as { [Name in keyof Of]: Of[Name]['example'] },
    fields,
  }
}
