import type { LogDirectory, LogManager } from '@samsa/log'
import type { NodeConfig } from '@samsa/config'
import { misreadPath } from './locate-directories.ts'

const KEY = 'cordoned.log.dirs'

/** The cordoned log directories, which get no new partitions (KIP-1066). */
export function cordonedDirectories(
  config: NodeConfig,
  { directories }: Pick<LogManager, 'directories'>,
): readonly LogDirectory[] {
  const named = config.list(KEY)
  return directories.filter(
    ({ path }) =>
      named.includes('*') || named.some((it) => it === path || misreadPath(it) === path),
  )
}

/**
 * Keeps new partitions out of the directories in `cordoned.log.dirs`, following changes to that config. Runs the
 * callback after each change, so that a heartbeat can report it to the controller.
 */
export function followCordoned(config: NodeConfig, logs: LogManager, onChange: () => void): void {
  const apply = (): void =>
    logs.cordon(new Set(cordonedDirectories(config, logs).map(({ path }) => path)))
  apply()
  config.onChange([KEY], () => {
    apply()
    onChange()
  })
}
