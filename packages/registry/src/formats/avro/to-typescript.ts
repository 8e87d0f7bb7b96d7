/** Writes TypeScript declarations for the JSON that `samsa consume` prints for an Avro schema. */
import {
  type AvroType,
  branchNameOf,
  type FixedType,
  isNamed,
  type NamedType,
  namesBranches,
  type PrimitiveType,
  printedScaleOf,
  type UnionType,
} from '@samsa/serde/avro-schema'
import { TypeNames, writeDocComment, writePropertyName, writeStringLiteral } from '../typescript.ts'

const FLOAT = "number | 'NaN' | 'Infinity' | '-Infinity'"

export function writeTypeScript(root: AvroType, rootName: string): string {
  return new DeclarationWriter().write(root, rootName)
}

class DeclarationWriter {
  readonly #names = new TypeNames()
  readonly #declared = new Map<NamedType, string>()

  write(root: AvroType, rootName: string): string {
    const declarations: string[] = []
    if (isNamed(root)) this.#writeType(root)
    else
      declarations.push(`export type ${this.#names.claim(rootName)} = ${this.#writeType(root)}\n`)
    // Writing a declaration adds the types that it uses to the map, and the loop reaches them too.
    for (const [type, name] of this.#declared)
      declarations.push(writeDocComment(type.doc) + this.#declare(type, name))
    return declarations.join('\n')
  }

  #declare(type: NamedType, name: string): string {
    if (type.kind === 'fixed') return `export type ${name} = ${writeBytes(type)}\n`
    if (type.kind === 'enum') {
      const symbols = [...type.symbols].map((symbol) => writeStringLiteral(symbol))
      return `export type ${name} = ${symbols.join(' | ') || 'never'}\n`
    }
    if (type.fields.size === 0) return `export type ${name} = Record<string, never>\n`
    const members = [...type.fields.values()].map(
      (field) =>
        `${writeDocComment(field.doc, '  ')}  ${writePropertyName(field.name)}: ${this.#writeType(field.type)}\n`,
    )
    return `export interface ${name} {\n${members.join('')}}\n`
  }

  #writeType(type: AvroType): string {
    switch (type.kind) {
      case 'record':
      case 'enum':
      case 'fixed':
        if (!this.#declared.has(type)) this.#declared.set(type, this.#names.claim(type.name.simple))
        return this.#declared.get(type)!
      case 'union':
        return this.#writeUnion(type)
      case 'array': {
        const element = this.#writeType(type.element)
        return element.includes('|') ? `Array<${element}>` : `${element}[]`
      }
      case 'map':
        return `Record<string, ${this.#writeType(type.element)}>`
      case 'bytes':
        return writeBytes(type)
      case 'int':
      case 'long':
        return 'number'
      case 'float':
      case 'double':
        return FLOAT
      case 'null':
      case 'boolean':
      case 'string':
        return type.kind
    }
  }

  #writeUnion(union: UnionType): string {
    const branches = union.branches.map((branch) => {
      const text = this.#writeType(branch)
      if (branch.kind === 'null' || !namesBranches(union)) return text
      return `{ ${writePropertyName(branchNameOf(branch))}: ${text} }`
    })
    return branches.join(' | ') || 'never'
  }
}

function writeBytes(type: PrimitiveType | FixedType): string {
  return printedScaleOf(type) === undefined ? 'string' : 'number'
}
