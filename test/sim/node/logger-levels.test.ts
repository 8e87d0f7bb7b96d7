import { type LogLevel, plainLogger } from '@samsa/base'
import { formatNode, startNode } from '@samsa/broker'
import { Simulation } from '@samsa/testkit'
import { expect, test } from 'vitest'
import { simulatedConfig, simulatedTools } from '../support/simulated-node.ts'

async function linesOfStart(loggerLevels: ReadonlyMap<string, LogLevel>): Promise<string[]> {
  const simulation = new Simulation({ seed: 1 })
  const { doors } = simulation.host('node')
  const lines: string[] = []
  const writeLine = (line: string): void => void lines.push(line)
  const logger = plainLogger({ clock: doors.clock, level: 'fatal', writeLine })
  const parts = { config: simulatedConfig(), doors, tools: simulatedTools() }
  await simulation.complete(async () => {
    await formatNode(parts)
    await (await startNode({ ...parts, logger, loggerLevels })).stop()
  })
  return lines
}

test('a logger can start at a different level than the root logger', async () => {
  expect(await linesOfStart(new Map())).toEqual([])
  expect(await linesOfStart(new Map([['kafka', 'debug']]))).not.toEqual([])
})
