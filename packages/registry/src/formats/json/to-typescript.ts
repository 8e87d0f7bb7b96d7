/** Writes TypeScript types for a JSON schema. Limits, patterns, `not` and `if` have no counterpart and are left out. */
import { isJsonArray, isJsonObject, type Json, numberTextOf } from '@samsa/serde'
import {
  type Constraints,
  listTypes,
  type SchemaNode,
  selectKind,
  targetOf,
  typeOf,
  VALUE_TYPES,
} from '@samsa/serde/json-schema-parser'
import { TypeNames, writeDocComment, writePropertyName, writeStringLiteral } from '../typescript.ts'

/** A type's text, and its outermost operator, which decides whether it needs parentheses. */
interface TypeText {
  readonly text: string
  readonly operator?: '|' | '&'
}

export function writeTypeScript(root: SchemaNode, name: string): string {
  return new TypeWriter().write(root, name)
}

class TypeWriter {
  readonly #typeNames = new TypeNames()
  /** The root and the targets of references. Grows while the declarations are written. */
  readonly #declared = new Map<SchemaNode, string>()

  write(root: SchemaNode, rootName: string): string {
    this.#declare(root, rootName)
    const declarations: string[] = []
    for (const [node, name] of this.#declared) {
      const { text, operator } = this.#writeDefinition(node, '')
      const isInterface = operator === undefined && text.startsWith('{') && text.endsWith('}')
      const declaration = isInterface ? `interface ${name} ${text}` : `type ${name} = ${text}`
      declarations.push(`${writeDescription(node, '')}export ${declaration}\n`)
    }
    return declarations.join('\n')
  }

  #declare(node: SchemaNode, fallback: string): string {
    const title = node.json['title']
    const name =
      this.#declared.get(node) ??
      this.#typeNames.claim(typeof title === 'string' && /\w/.test(title) ? title : fallback)
    this.#declared.set(node, name)
    return name
  }

  #writeType(node: SchemaNode, indent: string): TypeText {
    if (!node.isReferenced) return this.#writeDefinition(node, indent)
    const lastPart = node.location.split(/[/#]/).findLast((part) => part !== '') ?? ''
    const name = lastPart.replace(/(\.schema)?\.json$/, '')
    return { text: this.#declare(node, name.charAt(0).toUpperCase() + name.slice(1)) }
  }

  #writeDefinition(node: SchemaNode, indent: string): TypeText {
    const write = (child: SchemaNode): TypeText => this.#writeType(child, indent)
    const others = [
      ...node.included.map(write),
      ...selectKind(node.own, 'union').map(({ branches }) => join('|', branches.map(write))),
    ]
    return join('&', [this.#writeOwnKeywords(node.own, indent), ...others])
  }

  #writeOwnKeywords(own: Constraints, indent: string): TypeText {
    const types = listTypes(own)
    const [listed] = selectKind(own, 'enum')
    if (listed !== undefined) {
      const values = [...listed.values.values()].filter((value) => types.includes(typeOf(value)))
      return join(
        '|',
        values.map((value) => ({ text: writeLiteral(value) })),
      )
    }
    let targets = [...new Set(types.map(targetOf))]
    if (types.length === VALUE_TYPES.length) {
      // A schema with `properties` or `items` and no `type` allows any other value too, but is hardly ever meant so.
      const implied = own.flatMap(({ kind }) =>
        kind === 'properties' || kind === 'required' ? 'object' : kind === 'items' ? 'array' : [],
      )
      if (implied.length === 0) return { text: 'unknown' }
      targets = [...new Set(implied)]
    }
    const writeTarget = (target: string): string => {
      if (target === 'object') return this.#writeObject(own, indent)
      return target === 'array' ? this.#writeArray(own, indent) : target
    }
    return join(
      '|',
      targets.map((target) => ({ text: writeTarget(target) })),
    )
  }

  #writeObject(own: Constraints, indent: string): string {
    const [list] = selectKind(own, 'properties')
    const required = new Set(selectKind(own, 'required').flatMap(({ names }) => names))
    const inner = `${indent}  `
    const lines: string[] = []
    for (const name of new Set([...(list?.properties.keys() ?? []), ...required])) {
      const schema = list?.properties.get(name)
      const type = schema === undefined ? 'unknown' : this.#writeType(schema, inner).text
      const comment = schema === undefined ? '' : writeDescription(schema, inner)
      const mark = required.has(name) ? '' : '?'
      lines.push(`${comment}${inner}${writePropertyName(name)}${mark}: ${type}\n`)
    }
    const others =
      list === undefined ? [] : [...list.patterns.map(({ schema }) => schema), list.rest]
    if (lines.length === 0) {
      const types = others.map((schema) => this.#writeType(schema, indent))
      return `{ [key: string]: ${list === undefined ? 'unknown' : join('|', types).text} }`
    }
    // An index signature must also fit the declared properties. A plain open object gets none, so that typos are found.
    if (others.some(({ all }) => all.length > 0 && listTypes(all).length > 0))
      lines.push(`${inner}[key: string]: unknown\n`)
    return `{\n${lines.join('')}${indent}}`
  }

  #writeArray(own: Constraints, indent: string): string {
    const [items] = selectKind(own, 'items')
    if (items === undefined) return 'unknown[]'
    const write = (schema: SchemaNode): string => parenthesize(this.#writeType(schema, indent))
    const rest = `${write(items.rest)}[]`
    if (items.prefix.length === 0) return rest
    const limit = selectKind(own, 'limit').find(({ keyword }) => keyword === 'minItems')
    const minItems = Number(limit?.value.text ?? 0)
    const parts = items.prefix.map((item, index) => `${write(item)}${index < minItems ? '' : '?'}`)
    return `[${(rest === 'never[]' ? parts : [...parts, `...${rest}`]).join(', ')}]`
  }
}

function parenthesize({ text, operator }: TypeText): string {
  return operator === undefined ? text : `(${text})`
}

function join(operator: '|' | '&', types: readonly TypeText[]): TypeText {
  const [neutral, absorbing] = operator === '|' ? ['never', 'unknown'] : ['unknown', 'never']
  const distinct = new Map(types.map((type) => [type.text, type]))
  distinct.delete(neutral)
  if (distinct.has(absorbing)) return { text: absorbing }
  const parts = [...distinct.values()]
  if (parts.length <= 1) return parts[0] ?? { text: neutral }
  const texts = parts.map((part) => (part.operator === operator ? part.text : parenthesize(part)))
  return { text: texts.join(` ${operator} `), operator }
}

function writeLiteral(value: Json): string {
  if (typeof value === 'string') return writeStringLiteral(value)
  if (isJsonArray(value)) return `[${value.map(writeLiteral).join(', ')}]`
  if (!isJsonObject(value)) return numberTextOf(value) ?? JSON.stringify(value)
  const members = Object.entries(value).map(
    ([name, member]) => `${writePropertyName(name)}: ${writeLiteral(member as Json)}`,
  )
  return `{ ${members.length === 0 ? '[key: string]: never' : members.join('; ')} }`
}

function writeDescription({ json }: SchemaNode, indent: string): string {
  const description = typeof json['description'] === 'string' ? json['description'] : ''
  const tag = json['deprecated'] === true ? '\n@deprecated' : ''
  return writeDocComment(description + tag, indent)
}
