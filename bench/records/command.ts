import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { silentLogger } from '@samsa/base'
import { loneNodeConfig } from '@samsa/broker'
import { formatStorage, startRealNode } from '@samsa/broker/server'

const USAGE = `usage: pnpm bench records
Times small records through samsa produce and samsa consume, and through kcat if it is installed.
  --count N   number of records, of 1 to 7 bytes each (1000000)
  --runs N    interleaved runs per tool; the fastest is reported (5)`

const samsa = fileURLToPath(new URL('../../packages/cli/bin/start.mjs', import.meta.url))

interface CliTool {
  readonly name: string
  readonly program: string
  readonly produce: (topic: string) => readonly string[]
  readonly consume: (topic: string) => readonly string[]
}

/** `pnpm bench records`: measures the throughput of `samsa produce` and `samsa consume`. */
export async function records(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      count: { type: 'string', default: '1000000' },
      runs: { type: 'string', default: '5' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const folder = mkdtempSync(join(tmpdir(), 'samsa-records-'))
  const input = join(folder, 'input')
  const count = Number(values.count)
  writeFileSync(input, Array.from({ length: count }, (_, index) => `${index}\n`).join(''))
  const config = loneNodeConfig({ logDir: join(folder, 'data') })
  await formatStorage({ config })
  const node = await startRealNode({ config, logger: silentLogger })
  const { host, port } = node.addresses.get('PLAINTEXT')!
  try {
    for (const way of listTools(`${host}:${port}`)) {
      const times = { produce: Infinity, consume: Infinity }
      for (let run = 0; run < Number(values.runs); run++) {
        const topic = `${way.name}-${run}`
        times.produce = Math.min(times.produce, await timed(way.program, way.produce(topic), input))
        times.consume = Math.min(times.consume, await timed(way.program, way.consume(topic)))
      }
      const [produce, consume] = [times.produce, times.consume].map((ms) => (ms / 1000).toFixed(2))
      process.stdout.write(`${way.name.padEnd(6)} produce ${produce} s, consume ${consume} s\n`)
    }
  } finally {
    await node.stop()
    rmSync(folder, { recursive: true })
  }
}

function listTools(bootstrap: string): readonly CliTool[] {
  const node = process.execPath
  const ours: CliTool = {
    name: 'samsa',
    program: node,
    produce: (topic) => [samsa, 'produce', topic, '-b', bootstrap],
    consume: (topic) => [samsa, 'consume', topic, '-e', '-b', bootstrap],
  }
  const kcat: CliTool = {
    name: 'kcat',
    program: 'kcat',
    produce: (topic) => ['-P', '-t', topic, '-b', bootstrap],
    consume: (topic) => ['-C', '-e', '-q', '-t', topic, '-b', bootstrap],
  }
  return spawnSync('kcat', ['-V']).status === 0 ? [ours, kcat] : [ours]
}

/** Runs a process and returns its duration in milliseconds, including startup. */
async function timed(program: string, args: readonly string[], input?: string): Promise<number> {
  const stdin = input === undefined ? 'ignore' : openSync(input, 'r')
  const begun = performance.now()
  const child = spawn(program, args, { stdio: [stdin, 'ignore', 'inherit'] })
  const [code] = (await once(child, 'exit')) as readonly unknown[]
  if (typeof stdin === 'number') closeSync(stdin)
  if (code !== 0) throw new Error(`${program} ${args.join(' ')}: exit ${String(code)}`)
  return performance.now() - begun
}
