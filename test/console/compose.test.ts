import { readFileSync } from 'node:fs'
import { consoleKeys } from '@samsa/console'
import { expect, test } from 'vitest'
import { parse } from 'yaml'

type Services = Record<string, { command: string; ports: string[] }>

test.for(['compose.yaml', 'compose.cluster.yaml', 'compose.separate.yaml'])(
  "%s publishes the console only on loopback, and connects it to the file's brokers",
  (file) => {
    const text = readFileSync(new URL(`../../docker/${file}`, import.meta.url), 'utf8')
    const { command, ports } = (parse(text) as { services: Services }).services['console']!
    expect(ports).toEqual([expect.stringMatching(/^127\.0\.0\.1:.*:9080$/)])
    for (const broker of /-b (\S+)/.exec(command)![1]!.split(','))
      expect(text).toContain(`NETWORK://${broker}`)
    expect(text).toContain(`PLAINTEXT://${/command\.bootstrap\.servers=(\S+)/.exec(command)![1]},`)
    const keys = [...command.matchAll(/-o ([^=]+)/g)].map(([, key]) => key)
    expect(consoleKeys.map(({ name }) => name)).toEqual(expect.arrayContaining(keys))
  },
)
