import type { Admin } from '@samsa/client'
import { type ConnectionArgs, brokerOptions } from '../connection/broker-options.ts'
import type { Command } from '../frame/command.ts'
import type { BrokerNames, OptionMap } from '../frame/option.ts'
import { parseCommandLine } from '../frame/parse.ts'
import type { Terminal } from '../frame/terminal.ts'

/** The timeout for fetching names from the broker, which is the longest that a user should wait after pressing Tab. */
const COMPLETION_MS_MAX = 700

/** Fetches topic names, group IDs or transactional IDs from the broker on the command line. Returns none if the request fails or times out. */
export async function fetchBrokerNames(
  what: BrokerNames,
  options: OptionMap,
  words: readonly string[],
  environment: Terminal['environment'],
): Promise<readonly string[]> {
  if (!('bootstrap-server' in options)) return []
  const [{ Admin: Client }, { buildClusterOptions }] = await Promise.all([
    import('@samsa/client'),
    import('../connection/connect.ts'),
  ])
  const cluster = await buildClusterOptions({
    ...parseConnectionArgs(words, environment),
    timeout: COMPLETION_MS_MAX,
  })
  const admin = new Client(cluster)
  const timer = cluster.clock.setTimer(COMPLETION_MS_MAX, () => admin.close())
  try {
    const names = await listNames(admin, what)
    // Omit names with control characters, which would break the line-based output or control the terminal.
    return names.filter((value) => !/\p{Cc}/u.test(value))
  } catch {
    return []
  } finally {
    timer.cancel()
    admin.close()
  }
}

async function listNames(admin: Admin, what: BrokerNames): Promise<readonly string[]> {
  if (what === 'group') return (await admin.listGroups()).map(({ groupId }) => groupId)
  if (what === 'transaction')
    return (await admin.listTransactions()).map((it) => it.transactionalId)
  return (await admin.listTopics()).filter((it) => !it.isInternal).map(({ name }) => name)
}

/** Extracts the connection options from the partial command line and ignores everything else. */
function parseConnectionArgs(
  words: readonly string[],
  environment: Terminal['environment'],
): ConnectionArgs {
  const typed = [
    /^(-b|--bootstrap-server)(=|$)/,
    /^--command-config(=|$)/,
    /^--profile(=|$)/,
  ].flatMap((option) => {
    const at = words.findLastIndex((word) => option.test(word))
    return at < 0 ? [] : words.slice(at, words[at]?.includes('=') === true ? at + 1 : at + 2)
  })
  // Expand `~` here, because the shell passes the line to completion unexpanded.
  const given = typed.map((word) => word.replace(/^~(?=\/)/, () => environment['HOME'] ?? '~'))
  const command: Command = { words: {}, options: brokerOptions, run: () => Promise.resolve(0) }
  return parseCommandLine(command, given, environment).options as unknown as ConnectionArgs
}
