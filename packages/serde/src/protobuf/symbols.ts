import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'
import {
  type Enum,
  type Field,
  joinName,
  listMessages,
  type Message,
  type ProtoFile,
  SCALARS,
  type Scope,
} from './model.ts'

const FULL_NAME_LENGTH_MAX = 1024

/** The types and extensions of a file and of everything that it imports. */
export class Symbols {
  readonly #types = new Map<string, Message | Enum>()
  readonly #extensions = new Map<string, { readonly field: Field; readonly extendee: string }>()
  readonly #extensionsByExtendee = new Map<string, Map<number, Field>>()
  readonly #isLenient: boolean
  /** The files whose types the file that is being resolved may use. */
  #visible: ReadonlySet<ProtoFile> = new Set()

  constructor(isLenient: boolean) {
    this.#isLenient = isLenient
  }

  /** Gives a file's declarations their full names. */
  declare(file: ProtoFile, budget: StepBudget): void {
    checkLength(file.fullName)
    this.#declare(file, budget)
  }

  /** Finds the types that a file uses. Declare the file and its imports first. */
  resolve(file: ProtoFile, budget: StepBudget): void {
    this.#visible = listVisibleFiles(file, budget)
    const messages = listMessages(file)
    for (const message of messages)
      for (const field of message.fields) this.#resolveField(field, message, budget)
    for (const scope of [file, ...messages]) this.#resolveExtends(scope, budget)
    for (const service of this.#isLenient ? [] : file.services)
      for (const { name, input, output } of service.methods)
        for (const side of [input, output])
          side.target = this.#resolveMessage(
            side.type,
            file,
            `method ${service.name}.${name}`,
            budget,
          )
  }

  listTypes(): (Message | Enum)[] {
    return [...this.#types.values()]
  }

  findType(fullName: string): Message | Enum | undefined {
    return this.#types.get(fullName)
  }

  /** Finds an extension of the message `extendee` by the name that an option in `scope` uses. */
  findExtension(
    extendee: string,
    name: string,
    scope: string,
    budget: StepBudget,
  ): Field | undefined {
    const found = search(this.#extensions, name, scope, budget)
    return found?.extendee === extendee ? found.field : undefined
  }

  extensionsOf(fullName: string): ReadonlyMap<number, Field> {
    return this.#extensionsByExtendee.get(fullName) ?? new Map()
  }

  /** Lists a message's fields and its known extensions. */
  fieldsOf(message: Message): Field[] {
    return [...message.fields, ...this.extensionsOf(message.fullName).values()]
  }

  #declare(scope: Scope, budget: StepBudget): void {
    for (const type of [...scope.messages, ...scope.enums]) {
      type.fullName = checkLength(joinName(scope.fullName, type.name))
      // Some parsers give a map no entry type, so its name must not hide or repeat that of a message.
      if (this.#isLenient && type.kind === 'message' && type.form === 'map') type.fullName += '[]'
      budget.spend(1 + (type.fullName.length >> 4))
      if (this.#types.has(type.fullName))
        throw new InvalidSchemaError(
          `${type.fullName} is declared twice. Rename or remove one declaration.`,
        )
      this.#types.set(type.fullName, type)
      if (type.kind === 'message') this.#declare(type, budget)
    }
  }

  #resolveField(field: Field, scope: Scope, budget: StepBudget): void {
    field.fullName = checkLength(joinName(scope.fullName, field.name))
    if (!SCALARS.has(field.type))
      field.target ??= this.#resolve(field.type, scope, `field ${field.fullName}`, budget)
  }

  #resolveExtends(scope: Scope, budget: StepBudget): void {
    for (const extend of scope.extends) {
      if (this.#isLenient && this.#find(extend.type, scope, budget) === undefined) continue
      extend.target = this.#resolveMessage(extend.type, scope, 'an extend block', budget)
      const extendee = extend.target.fullName
      const byNumber = this.#extensionsByExtendee.get(extendee) ?? new Map<number, Field>()
      this.#extensionsByExtendee.set(extendee, byNumber)
      for (const field of extend.fields) {
        this.#resolveField(field, scope, budget)
        const other = byNumber.get(field.number) ?? this.#extensions.get(field.fullName)?.field
        // Unrelated libraries give their custom options the same numbers, which does not affect records.
        if (other !== undefined && this.#isLenient && extendee.startsWith('google.protobuf.'))
          continue
        if (other !== undefined)
          throw new InvalidSchemaError(
            `extension ${field.fullName} has the name or number of extension ${other.fullName}`,
          )
        byNumber.set(field.number, field)
        this.#extensions.set(field.fullName, { field, extendee })
      }
    }
  }

  /** The first search is protoc's. The others find types in schemas that protoc rejects and that registries store. */
  #find(name: string, { fullName }: Scope, budget: StepBudget): Message | Enum | undefined {
    const found =
      search(this.#types, name, fullName, budget, ({ file }) => this.#visible.has(file)) ??
      search(this.#types, name, fullName, budget)
    if (found !== undefined || !this.#isLenient) return found
    budget.spend(this.#types.size)
    const similar = this.listTypes().filter((type) => type.fullName.endsWith(`.${name}`))
    return similar.length === 1 ? similar[0] : undefined
  }

  #resolve(name: string, scope: Scope, user: string, budget: StepBudget): Message | Enum {
    const type = this.#find(name, scope, budget)
    if (type !== undefined) return type
    throw new InvalidSchemaError(
      `${user} uses the unknown type ${name.slice(0, FULL_NAME_LENGTH_MAX)}. Declare the type, or import its file.`,
    )
  }

  #resolveMessage(name: string, scope: Scope, user: string, budget: StepBudget): Message {
    const type = this.#resolve(name, scope, user, budget)
    if (type.kind === 'message' && type.form !== 'map') return type
    throw new InvalidSchemaError(
      `${user} needs a message, but ${type.fullName} is an enum or the entry of a map`,
    )
  }
}

/** Lists a file, its imports, and the public imports of those. */
function listVisibleFiles(file: ProtoFile, budget: StepBudget): Set<ProtoFile> {
  const visible = new Set([file])
  for (const each of visible) {
    budget.spend(each.imports.length)
    for (const { modifier, file: imported } of each.imports)
      if (imported && (each === file ? modifier !== 'option' : modifier === 'public'))
        visible.add(imported)
  }
  return visible
}

function checkLength(fullName: string): string {
  if (fullName.length <= FULL_NAME_LENGTH_MAX) return fullName
  throw new InvalidSchemaError(
    `the full name ${fullName.slice(0, 40)}… has more than ${FULL_NAME_LENGTH_MAX} characters`,
  )
}

/** Looks a name up in a scope, and then in each scope around it. */
function search<T>(
  table: ReadonlyMap<string, T>,
  name: string,
  scope: string,
  budget: StepBudget,
  isVisible: (found: T) => boolean = () => true,
): T | undefined {
  if (name.startsWith('.')) return table.get(name.slice(1))
  for (let outer = scope; ; outer = outer.slice(0, Math.max(0, outer.lastIndexOf('.')))) {
    budget.spend(1 + ((outer.length + name.length) >> 4))
    const found = table.get(joinName(outer, name))
    if (found !== undefined && isVisible(found)) return found
    if (outer === '') return undefined
  }
}
