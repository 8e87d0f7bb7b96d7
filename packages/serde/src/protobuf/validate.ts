/**
 * Rejects declarations that would make data ambiguous or unreadable. Rules of protoc that only protect generated code,
 * such as unique value names across enums, are left out, because Confluent's registry stores such schemas.
 */
import { InvalidSchemaError, type StepBudget } from '../schema-limits.ts'
import { writeDefault } from './literals.ts'
import {
  EDITIONS,
  type Enum,
  ENUM_NUMBER_MAX,
  type Field,
  FIELD_NUMBER_MAX,
  findOption,
  hasVisibility,
  isOpen,
  listMessages,
  literalOf,
  type Message,
  messageOf,
  type ProtoFile,
  type Range,
  type Reserved,
  type Scope,
} from './model.ts'

function fail(problem: string): never {
  throw new InvalidSchemaError(problem)
}

export function validateFile(file: ProtoFile, budget: StepBudget): void {
  if (!hasVisibility(file) && file.imports.some(({ modifier }) => modifier === 'option'))
    fail('import option needs edition 2024')
  checkUnique(
    'the file',
    'import',
    file.imports.map(({ name }) => name),
  )
  for (const { name, methods } of file.services)
    checkUnique(
      `service ${name}`,
      'method',
      methods.map((method) => method.name),
    )
  validateScope(file, 'the file', file.services, budget)
  for (const message of listMessages(file)) {
    validateScope(
      message,
      `message ${message.fullName}`,
      [...message.fields, ...message.oneofs],
      budget,
    )
    validateMessage(message, budget)
  }
}

function checkUnique(
  owner: string,
  what: string,
  values: readonly (string | number)[],
  advice: string = '',
): void {
  const seen = new Set<string | number>()
  for (const value of values) {
    if (seen.has(value)) fail(`${owner} has the ${what} ${value} twice${advice}`)
    seen.add(value)
  }
}

function validateScope(
  scope: Scope,
  owner: string,
  members: readonly { readonly name: string }[],
  budget: StepBudget,
): void {
  const extensions = scope.extends.flatMap(({ fields }) => fields)
  checkUnique(
    owner,
    'name',
    [...members, ...scope.messages, ...scope.enums, ...extensions].map(({ name }) => name),
  )
  for (const type of scope.enums) validateEnum(type, budget)
  for (const { fields, target } of scope.extends) {
    if (fields.length === 0) fail(`the extend block for ${target!.fullName} has no field`)
    const ranges = target!.extensionRanges.flatMap((each) => each.ranges)
    for (const field of fields) {
      validateField(field, budget)
      if (field.form === 'map' || field.label === 'required')
        fail(`extension ${field.fullName} cannot be a map or required`)
      if (!isInRanges(field.number, ranges, budget))
        fail(
          `extension ${field.fullName} has the number ${field.number}, which ${target!.fullName} does not list under extensions`,
        )
    }
  }
}

function isInRanges(number: number, ranges: readonly Range[], budget: StepBudget): boolean {
  budget.spend(1 + (ranges.length >> 4))
  return ranges.some(({ start, end }) => start <= number && number <= end)
}

/** Checks the `reserved` statements of a message or enum, and that its fields or values keep clear of them. */
function validateReserved(
  { kind, fullName, file }: Message | Enum,
  reserved: readonly Reserved[],
  members: readonly { readonly name: string; readonly number: number }[],
  budget: StepBudget,
): void {
  const [min, max] =
    kind === 'enum' ? [-ENUM_NUMBER_MAX - 1, ENUM_NUMBER_MAX] : [1, FIELD_NUMBER_MAX]
  const items = reserved.flat()
  const ranges = items.filter((item) => typeof item !== 'string')
  const names = new Set(items.filter((item) => typeof item === 'string'))
  for (const { start, end } of ranges)
    if (start < min || end > max || start > end)
      fail(
        `${kind} ${fullName} has the invalid range ${start} to ${end}. Use numbers from ${min} to ${max}.`,
      )
  for (const name of names)
    if (EDITIONS.has(file.syntax) && !/^[A-Za-z_]\w*$/.test(name))
      fail(`${kind} ${fullName} reserves an invalid name`)
  for (const { name, number } of members) {
    if (number < min || number > max)
      fail(`${fullName}.${name} has the number ${number}. Use one from ${min} to ${max}.`)
    if (names.has(name)) fail(`${fullName}.${name} has a reserved name`)
    if (isInRanges(number, ranges, budget))
      fail(`${fullName}.${name} has the number ${number}, which is reserved`)
  }
}

function validateMessage(message: Message, budget: StepBudget): void {
  const { fullName, fields, reserved, extensionRanges } = message
  if (message.form === 'map') {
    if (messageOf(fields[1]!)?.form === 'map')
      fail(`the value of ${fullName} cannot be the entry of a map`)
    return
  }
  checkUnique(
    `message ${fullName}`,
    'field number',
    fields.map(({ number }) => number),
  )
  validateReserved(
    message,
    [...reserved, ...extensionRanges.map(({ ranges }) => ranges)],
    fields,
    budget,
  )
  if (extensionRanges.length > 0 && message.file.syntax === 'proto3')
    fail(`message ${fullName} cannot have extensions in proto3`)
  const used = new Set(fields.map(({ oneof }) => oneof))
  for (const oneof of message.oneofs)
    if (!used.has(oneof)) fail(`oneof ${fullName}.${oneof.name} has no field`)
  for (const field of fields) validateField(field, budget)
}

function findLabelProblem({ label, form, oneof, file: { syntax } }: Field): string | undefined {
  if (form === 'group' && syntax !== 'proto2')
    return 'is a group, which only proto2 has. Use a message.'
  if (oneof !== undefined)
    return label === undefined
      ? undefined
      : `is in a oneof, so it cannot be ${form === 'map' ? 'a map' : label}`
  if (syntax === 'proto2')
    return label === undefined
      ? 'needs optional, required or repeated in proto2. For proto3, begin the file with syntax = "proto3";'
      : undefined
  if (syntax === 'proto3') return label === 'required' ? 'cannot be required in proto3' : undefined
  return label === 'optional' || label === 'required'
    ? `cannot be ${label} in an edition. Use features.field_presence.`
    : undefined
}

function validateField(field: Field, budget: StepBudget): void {
  const subject = `field ${field.fullName}`
  const problem = findLabelProblem(field)
  if (problem !== undefined) fail(`${subject} ${problem}`)
  if (field.number >= 19_000 && field.number <= 19_999)
    fail(`${subject} has a number from 19000 to 19999, which Protobuf reserves`)
  if (field.form !== 'map' && messageOf(field)?.form === 'map')
    fail(`${subject} cannot use the entry of a map as its type`)
  const jsonName = findOption(field.options, 'json_name')
  if (jsonName !== undefined && jsonName.kind !== 'string')
    fail(`the json_name of ${subject} must be a string`)
  const value = findOption(field.options, 'default')
  if (value === undefined) return
  if (field.file.syntax === 'proto3') fail(`${subject} cannot have a default in proto3`)
  if (field.label === 'repeated') fail(`${subject} is repeated, so it cannot have a default`)
  if (field.target?.kind === 'enum') budget.spend(field.target.values.length >> 4)
  if (writeDefault(field, value) === undefined)
    fail(`the default of ${subject} is not a value of type ${field.type}`)
}

function validateEnum(type: Enum, budget: StepBudget): void {
  const subject = `enum ${type.fullName}`
  const first = type.values[0] ?? fail(`${subject} has no value`)
  budget.spend(type.file.options.length >> 4)
  if (first.number !== 0 && isOpen(type)) fail(`the first value of ${subject} must be 0`)
  checkUnique(
    subject,
    'name',
    type.values.map(({ name }) => name),
  )
  if (literalOf(findOption(type.options, 'allow_alias')) !== 'true')
    checkUnique(
      subject,
      'number',
      type.values.map(({ number }) => number),
      '. To allow that, add option allow_alias = true;',
    )
  validateReserved(type, type.reserved, type.values, budget)
}
