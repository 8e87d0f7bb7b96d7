import { BrokerError, NetError } from '@samsa/base'
import type { StaticConfig } from '@samsa/broker'
import { formatStorage, freePorts } from '@samsa/broker/server'
import { checkDataDirectory } from './data-directory.ts'
import { explainForeignHost, explainStartFailure } from './start-failure.ts'

export interface StartProblem {
  readonly key: string
  readonly message: string
  /**
   * Whether the problem is specific to this machine or user, such as a foreign host address or a missing
   * permission.
   */
  readonly isLocal: boolean
}

/**
 * Finds what `samsa broker start --format` would reject on this machine. Writes nothing and does not bind the
 * configured ports, because the node may be running.
 */
export async function findStartProblems(config: StaticConfig): Promise<StartProblem[]> {
  return [...(await findDirectoryProblems(config)), ...(await findListenerProblems(config))]
}

/**
 * Finds problems with the log directories through a dry run of storage formatting, which is aborted just before the
 * first write.
 */
async function findDirectoryProblems(config: StaticConfig): Promise<StartProblem[]> {
  const dryRunEnd = new Error('end of dry run')
  const prepare = async (paths: readonly string[]): Promise<void> => {
    for (const path of paths) await checkDataDirectory(path, 'log.dirs')
    throw dryRunEnd
  }
  try {
    await formatStorage({ config, ignoreFormatted: true, initialQuorum: 'found', prepare })
    return []
  } catch (error) {
    if (error === dryRunEnd) return []
    const failure = explainStartFailure(error, config, undefined)
    if (!(failure instanceof BrokerError)) throw error
    return [{ key: 'log.dirs', message: failure.message, isLocal: lacksPermission(failure) }]
  }
}

function lacksPermission(error: unknown): boolean {
  if (!(error instanceof Error)) return false
  const { code = '' } = error as NodeJS.ErrnoException
  return ['EACCES', 'EPERM', 'EROFS'].includes(code) || lacksPermission(error.cause)
}

async function findListenerProblems({ listeners }: StaticConfig): Promise<StartProblem[]> {
  const problems: StartProblem[] = []
  for (const listener of listeners) {
    try {
      await freePorts(listener.host, 1)
    } catch (error) {
      if (!(error instanceof NetError)) throw error
      const { message } = explainForeignHost(error, listener)
      problems.push({ key: 'listeners', message, isLocal: true })
    }
  }
  return problems
}
