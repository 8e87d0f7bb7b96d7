import {
  entryOf,
  type Enum,
  type Field,
  findOption,
  isOpen,
  isRequired,
  jsonKeyOf,
  listMessages,
  literalOf,
  type LoadedFile,
  localNameOf,
  type Message,
} from '@samsa/serde/protobuf-parser'
import { TypeNames, writeDocComment, writePropertyName, writeStringLiteral } from '../typescript.ts'
import { scalarFormOf, SPECIAL_FORMS } from './json-mapping.ts'

/** Declares the JSON of a file's messages and enums, and of the imported types that they use. */
export function writeTypeScript({ file, symbols }: LoadedFile): string {
  const typeNames = new TypeNames()
  const names = new Map<Message | Enum, string>()
  const nameOf = (type: Message | Enum): string => {
    const name = names.get(type) ?? typeNames.claim(localNameOf(type))
    names.set(type, name)
    return name
  }

  const writeElement = ({ type, target }: Field): string =>
    target === undefined
      ? scalarFormOf(type).typeScript
      : (SPECIAL_FORMS.get(target.fullName)?.typeScript ?? nameOf(target))

  const writeType = (field: Field): string => {
    if (field.form === 'map') return `Record<string, ${writeElement(entryOf(field)[1])}>`
    const element = writeElement(field)
    if (field.label !== 'repeated') return element
    return element.includes('|') ? `(${element})[]` : `${element}[]`
  }

  const writeProperty = (field: Field): string => {
    const notes: string[] = []
    if (field.oneof !== undefined)
      notes.push(`At most one field of the oneof \`${field.oneof.name}\` is set.`)
    if (literalOf(findOption(field.options, 'deprecated')) === 'true') notes.push('@deprecated')
    const name = writePropertyName(jsonKeyOf(field))
    return `${writeDocComment(notes.join('\n'), '  ')}  ${name}${isRequired(field) ? '' : '?'}: ${writeType(field)}\n`
  }

  const writeDeclaration = (type: Message | Enum, name: string): string => {
    if (type.kind === 'enum') {
      const values = type.values.map((value) => writeStringLiteral(value.name))
      return `export type ${name} = ${[...values, ...(isOpen(type) ? ['number'] : [])].join(' | ')}\n`
    }
    // Two fields can have one JSON name in proto2, but an interface cannot have one property twice.
    const fields = new Map(symbols.fieldsOf(type).map((field) => [jsonKeyOf(field), field]))
    if (fields.size === 0) return `export type ${name} = Record<string, never>\n`
    return `export interface ${name} {\n${[...fields.values()].map(writeProperty).join('')}}\n`
  }

  const messages = listMessages(file).filter(({ form }) => form !== 'map')
  for (const type of [...messages, ...[file, ...messages].flatMap(({ enums }) => enums)])
    nameOf(type)
  const declarations: string[] = []
  // The loop also visits the imported types that `nameOf` adds on the way.
  for (const [type, name] of names) declarations.push(writeDeclaration(type, name))
  return declarations.length === 0 ? 'export {}\n' : declarations.join('\n')
}
