/** Reads and parses a schema from a file or from the registry, with everything that it references. */
import { existsSync, statSync } from 'node:fs'
import { extname } from 'node:path'
import {
  InvalidSchemaError,
  type ParsedSchema,
  parseSchema,
  SchemaTooComplexError,
  StepBudget,
} from '@samsa/registry/formats'
import { type SchemaFormat, type SchemaImport, type SchemaSource, withImports } from '@samsa/serde'
import { DISK, type FileAccess, findImports } from '@samsa/serde/imports'
import { CommandError } from '../frame/command-error.ts'
import { describeSystemError } from '../frame/system-error.ts'
import { UsageError } from '../frame/usage-error.ts'
import { detectFormat, FORMATS } from './detect-format.ts'
import { type FileArgs, parseSubjectVersion, type SubjectVersion } from './options.ts'
import type { SchemaRegistry } from './schema-registry.ts'

/** The parsers' advice for a missing reference is written for users of the REST API. */
const MISSING_REFERENCE =
  / (Define it, or add a reference|Register that file, and add a reference|The registry fetches no schemas).*/s
const MISSING_REFERENCE_ADVICE =
  ' Put its file beside this one, name its directory with -I, or use --reference NAME=SUBJECT.'

export interface LoadedSchema {
  /** A file's path, or words such as `version 2 of orders-value`. */
  readonly label: string
  readonly source: SchemaSource
  readonly parsed: ParsedSchema
}

/** Runs a parser or a comparison, and reports what it rejects as a `CommandError` that starts with `what`. */
export function explainSchemaErrors<Result>(what: string, run: () => Result): Result {
  try {
    return run()
  } catch (error) {
    if (!(error instanceof InvalidSchemaError || error instanceof SchemaTooComplexError))
      throw error
    const problem = error.message.replace(MISSING_REFERENCE, MISSING_REFERENCE_ADVICE)
    throw new CommandError(`${what}: ${problem.replace(/\.?$/, '.')}`, { cause: error })
  }
}

export function parseWithImports(
  label: string,
  format: SchemaFormat,
  { text, imports }: Pick<SchemaImport, 'text' | 'imports'>,
): LoadedSchema {
  const source = withImports(format, text, imports)
  const parsed = explainSchemaErrors(`${label} is not a valid schema`, () =>
    parseSchema(source, new StepBudget()),
  )
  return { label, source, parsed }
}

interface LoadOptions {
  /** Where the file will be registered. */
  readonly subject?: string | undefined
  /** The format of a file whose name has no known extension. */
  readonly usualFormat?: SchemaFormat
  readonly access?: FileAccess
  readonly label?: string
}

export async function loadFile(
  registry: SchemaRegistry,
  path: string,
  given: FileArgs,
  { subject = '', usualFormat, access = DISK, label = path }: LoadOptions = {},
): Promise<LoadedSchema> {
  const text = await access.readText(path).catch((error: unknown) => {
    throw new UsageError(`cannot read ${label}: ${describeSystemError(error, 'no such file')}.`)
  })
  const format = FORMATS.get(given.format ?? '') ?? detectFormat(path, text) ?? usualFormat
  if (format === undefined)
    throw new UsageError(`Set --format, because the name ${path} does not show the format.`)
  const registered = await registry.resolveReferences(given.reference, subject)
  const folders = given['import-path']
  const imports = await findImports({ path, format, text, folders, registered }, access)
  return parseWithImports(label, format, { text, imports })
}

export async function loadVersion(
  registry: SchemaRegistry,
  wanted: SubjectVersion,
): Promise<LoadedSchema> {
  const { subject, version, format, text, references } = await registry.getVersion(wanted)
  const imports = await registry.resolveReferences(references, subject)
  return parseWithImports(`version ${version} of ${subject}`, format, { text, imports })
}

/** Whether an argument means a file rather than a subject. The subjects of imports look like files, but can have `:latest`. */
export function isFileName(name: string): boolean {
  if (existsSync(name)) return !statSync(name).isDirectory()
  return FORMATS.has(extname(name).toLowerCase())
}

export function loadFileOrVersion(
  registry: SchemaRegistry,
  name: string,
  given: FileArgs,
): Promise<LoadedSchema> {
  if (!isFileName(name)) return loadVersion(registry, parseSubjectVersion(name))
  if (existsSync(name)) return loadFile(registry, name, given)
  throw new UsageError(`cannot read ${name}: no such file. For the subject, write ${name}:latest.`)
}

/** Returns the texts that a registry would store: the schema's under the name '', and then those of its references. */
export function listStoredTexts({ source, parsed }: LoadedSchema): ReadonlyMap<string, string> {
  const texts = new Map([['', parsed.text]])
  const visit = (imported: SchemaImport): void => {
    // Two JSON schemas can have one relative name.
    const isFirst =
      source.format !== 'JSON' || source.references?.get(imported.name) === imported.text
    const name = isFirst ? imported.name : `${imported.name} (${imported.subject})`
    if (texts.has(name)) return
    texts.set(name, parseWithImports(imported.name, source.format, imported).parsed.text)
    imported.imports.forEach(visit)
  }
  source.imports?.forEach(visit)
  return texts
}
