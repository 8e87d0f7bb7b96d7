import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Address, silentLogger } from '@samsa/base'
import { createNodeDoors } from '@samsa/base/node'
import { loneNodeConfig } from '@samsa/broker'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { formatStorage, startRealNode } from '@samsa/broker/server'
import type { ProducerOptions } from '@samsa/client'
import { expect } from 'vitest'
import { findCandidates } from '../../src/completion/candidates.ts'
import { findCommand, loadCommand } from '../../src/find-command.ts'
import { type CommandResult, run } from './run.ts'
import { shapeFaults } from './shape-faults.ts'

/** A test node in this process, with helpers that run CLI commands against it. */
export interface CommandNode {
  /** A temporary directory, with the node's log directory in `data`. */
  readonly folder: string
  /** The listeners' addresses, by listener name. */
  readonly addresses: ReadonlyMap<string, Address>
  readonly client: ProducerOptions
  readonly environment: Readonly<Record<string, string>>
  readonly samsa: (line: string, replies?: readonly string[]) => Promise<CommandResult>
  /** Runs a command with `-o json`, and checks its exit code, and its output against the documented shape. */
  readonly json: (line: string, exitCode?: number) => Promise<unknown>
  /** Asserts that shell completion offers exactly these names for the command line. */
  readonly expectCompletions: (line: string, names: readonly string[]) => Promise<void>
  readonly stop: () => Promise<void>
}

/** Starts a node. Each override is a `key=value` config. */
export async function startCommandNode(overrides: readonly string[]): Promise<CommandNode> {
  const folder = await mkdtemp(join(tmpdir(), 'samsa-commands-'))
  const config = loneNodeConfig({ logDir: join(folder, 'data'), overrides })
  await formatStorage({ config })
  const node = await startRealNode({ config, logger: silentLogger })
  const address = node.addresses.get('PLAINTEXT')!
  const environment = { SAMSA_BOOTSTRAP_SERVERS: `${address.host}:${address.port}` }
  const { net, clock, random } = createNodeDoors()
  const tools = createBatchTools(loadNodeAccelerators())
  const samsa: CommandNode['samsa'] = (line, replies) => run(line.split(' '), environment, replies)
  return {
    folder,
    addresses: node.addresses,
    client: { net, clock, random, tools, bootstrap: [address], clientId: 'test' },
    environment,
    samsa,
    json: async (line, exitCode = 0) => {
      const { code, stdout, stderr } = await samsa(`${line} -o json`)
      expect(code, stderr).toBe(exitCode)
      // A command may write to stderr only if it fails or its result is an empty list.
      if (exitCode === 0 && stdout.trim() !== '[]') expect(stderr).toBe('')
      const { json: shape } = await loadCommand(findCommand(line.split(' '))!.entry)
      const value: unknown = JSON.parse(stdout)
      expect(shapeFaults(shape!, value)).toEqual([])
      return value
    },
    // Retry, because shell completion offers nothing if the node is slow to respond, as it may be on a busy
    // machine.
    expectCompletions: (line, names) =>
      expect
        .poll(() => findCandidates(line.split(' '), environment))
        .toEqual(names.map((value) => ({ value, about: '' }))),
    stop: async () => {
      await node.stop()
      await rm(folder, { recursive: true })
    },
  }
}
