import { keysWithTrailingComment, parseProperties } from '@samsa/base'
import { connectKeys } from '@samsa/connect'
import type { Properties } from '@samsa/connect/api'
import type { MirrorPlan } from '@samsa/mirror/dedicated'
import { CommandError } from '../frame/command-error.ts'
import { UsageError } from '../frame/usage-error.ts'
import { readPropertiesFile } from '../frame/properties-file.ts'
import type { Runtime } from './load-runtime.ts'

export interface MirrorFile {
  /** The name in messages. Undefined if the properties come from options. */
  readonly path: string | undefined
  readonly properties: Properties
  readonly warnings: readonly string[]
}

/** Rejects with `UsageError` or `CommandError`. */
export async function readMirrorFile(path: string): Promise<MirrorFile> {
  const { text } = await readPropertiesFile(path)
  const parsed = parseProperties(text)
  if (!parsed.ok) throw new CommandError(`${path}, ${parsed.failure}.`)
  if (parsed.value.has('connector.class') || text.includes('"connector.class"'))
    throw new CommandError(`${path} is the config of one connector. Run it with samsa connect run.`)
  const warnings = keysWithTrailingComment(text).map(
    (key) =>
      `The value of ${key} includes the # and the text after it. A comment needs a line of its own.`,
  )
  return { path, properties: Object.fromEntries(parsed.value), warnings }
}

/** Parses the values of `-o`. Throws `UsageError`. */
export function parseOverrides(overrides: readonly string[]): Properties {
  return Object.fromEntries(
    overrides.map((text) => {
      const [, key, value] = /^([^\s=]+)=(.*)$/s.exec(text) ?? []
      if (key === undefined)
        throw new UsageError("-o expects KEY=VALUE, such as -o 'A->B.topics=orders'.")
      return [key, value!]
    }),
  )
}

/** Throws `CommandError` with the plan's errors, after the warnings, which often explain them. */
export function planFile(
  { mirror }: Runtime,
  { path, properties, warnings }: MirrorFile,
  targets: readonly string[] = [],
): MirrorPlan {
  const plan = mirror.plan(
    properties,
    connectKeys.map(({ name }) => name),
    targets,
  )
  const locate = (text: string): string => (path === undefined ? text : `${path}: ${text}`)
  const all = [...warnings, ...plan.warnings].map(locate)
  if (plan.errors.length > 0)
    throw new CommandError([...all, ...plan.errors.map(locate)].join('\n'))
  return { ...plan, warnings: all }
}
