import { CommandError } from '../frame/command-error.ts'
import type * as runtime from './runtime.ts'

export type Runtime = Omit<typeof runtime, 'MirrorRuntime'> & {
  readonly mirror: runtime.MirrorRuntime
}

/** Runs `use` with the mirror's code. Its expected errors, whose classes this script does not know, become `CommandError`. */
export async function withRuntime<Value>(
  use: (runtime: Runtime) => Promise<Value>,
): Promise<Value> {
  const loaded = (await import('../scripts/connectors.ts')).mirrorRuntime
  try {
    return await use({ ...loaded, mirror: new loaded.MirrorRuntime() })
  } catch (cause) {
    const isForeign =
      cause instanceof Error &&
      /^(Client|ClientProperty|Config|Net|SecurityConfig)Error$/.test(cause.name)
    throw isForeign ? new CommandError(cause.message, { cause }) : cause
  }
}
