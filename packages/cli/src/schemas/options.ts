/** The options and arguments that the `samsa schema` commands share. */
import { brokerOptions, type ConnectionArgs } from '../connection/broker-options.ts'
import type { GivenRegistry } from '../connection/find-service.ts'
import { oneOf, type Option, type OptionSpec, texts, valued } from '../frame/option.ts'
import { UsageError } from '../frame/usage-error.ts'

export const LEVELS = [
  'BACKWARD',
  'BACKWARD_TRANSITIVE',
  'FORWARD',
  'FORWARD_TRANSITIVE',
  'FULL',
  'FULL_TRANSITIVE',
  'NONE',
] as const

export const LEVEL_NOTES = `BACKWARD means that consumers with the new schema can read earlier records, FORWARD that consumers with the earlier
schema can read new records, and FULL both. A transitive level compares with all earlier schemas, not only the last.`

const POLICIES = ['STRICT', 'LENIENT'] as const
const FORMAT_NAMES = ['avro', 'jsonschema', 'protobuf'] as const
const section = 'Schema files'

export interface SubjectVersion {
  readonly subject: string
  readonly version: number | 'latest'
}

export interface RegistryArgs extends ConnectionArgs {
  readonly 'schema-registry': GivenRegistry | undefined
}

export interface FileArgs {
  readonly format: (typeof FORMAT_NAMES)[number] | undefined
  readonly 'import-path': readonly string[]
  readonly reference: readonly (SubjectVersion & { readonly name: string })[]
}

type OptionsOf<Args> = { readonly [Name in keyof Args]: Option<Args[Name]> }

type Described = Pick<OptionSpec, 'about' | 'elsewhere'>

export function levelOption(spec: Described): Option<(typeof LEVELS)[number] | undefined> {
  return ignoringCase(oneOf(LEVELS, { ...spec, value: 'LEVEL' }))
}

export function policyOption(spec: Described): Option<(typeof POLICIES)[number] | undefined> {
  return ignoringCase(oneOf(POLICIES, { ...spec, value: 'POLICY' }))
}

/** The registry takes its levels in any case, and `backward-transitive` is how other tools write one. */
function ignoringCase<Value>(option: Option<Value>): Option<Value> {
  const spell = (given: string): string =>
    option.choices?.find((each) => each === given.toUpperCase().replace('-', '_')) ?? given
  return { ...option, read: (given, label) => option.read(given.map(spell), label) }
}

export const registryOptions: OptionsOf<RegistryArgs> = {
  'schema-registry': valued(
    {
      value: 'URL',
      about: 'the schema registry; its login and TLS settings come from --command-config',
      environment: ['SAMSA_SCHEMA_REGISTRY_URL'],
      without: "schema.registry.url from --command-config, or the cluster's own registry",
      section: 'Connection',
      elsewhere: ['url', 'registry', 'schema-registry-url', 'schema-registry-endpoint'],
    },
    (urls, label) => {
      // The message does not repeat the URL, which may have a password.
      if (/^https?:\/\//i.test(urls)) return { url: urls, isFromFlag: label.startsWith('-') }
      throw new UsageError(`${label} expects a URL such as http://localhost:8081.`)
    },
  ),
  ...brokerOptions,
}

export const fileOptions: OptionsOf<FileArgs> = {
  format: oneOf(FORMAT_NAMES, {
    value: 'FORMAT',
    about: 'the format of a file whose name does not end in .avsc, .json or .proto',
    section,
    elsewhere: ['type', 'schema-type'],
  }),
  'import-path': texts({
    short: 'I',
    value: 'DIR',
    about: "where to find imported files, after the file's own directory",
    completes: 'folder',
    section,
    elsewhere: ['proto_path', 'proto-path'],
  }),
  reference: {
    ...texts({
      value: 'NAME=SUBJECT[:VERSION]',
      about: 'take an import, a $ref or an Avro type from the registry instead of a file',
      section,
      elsewhere: ['references'],
    }),
    read: (given, label) =>
      given.map((each) => {
        const [, name, target] = /^(.+)=(.+)$/s.exec(each) ?? []
        if (name !== undefined) return { name, ...parseSubjectVersion(target!) }
        throw new UsageError(
          `${label} expects NAME=SUBJECT or NAME=SUBJECT:VERSION, got "${each}".`,
        )
      }),
  },
}

/** Throws `UsageError` for a name that would change the path of a request. */
export function checkSubject(subject: string): string {
  if (!/^\.{0,2}$/.test(subject)) return subject
  throw new UsageError(`"${subject}" is not the name of a subject.`)
}

/** Parses `SUBJECT`, `SUBJECT:3` or `SUBJECT:latest`. A subject in a context has colons too: `:.eu:orders-value`. */
export function parseSubjectVersion(given: string): SubjectVersion {
  const [, subject = given, version = 'latest'] = /^(.+):(\d{1,9}|latest)$/s.exec(given) ?? []
  if (Number(version) === 0) throw new UsageError(`Versions start at 1, got "${given}".`)
  return {
    subject: checkSubject(subject),
    version: version === 'latest' ? version : Number(version),
  }
}
