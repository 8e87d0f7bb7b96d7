import { execFile, execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { parseArgs, promisify } from 'node:util'
import { silentLogger } from '@samsa/base'
import { loneNodeConfig } from '@samsa/broker'
import { formatStorage, startRealNode } from '@samsa/broker/server'

const USAGE = `usage: pnpm bench commands
Measures the run time of CLI commands of the published package, including process start, with an empty Node.js
process as the baseline.
  --runs N   runs per command; the minimum and the median are reported (30)`

const run = promisify(execFile)
const root = fileURLToPath(new URL('../..', import.meta.url))
const program = join(root, 'packages/samsa/dist/samsa.mjs')

const lines: readonly (readonly string[])[] = [
  ['-e', '0'],
  [program, 'version'],
  [program, 'topic', 'list'],
  [program, 'group', 'list'],
  [program, 'status'],
]

/** `pnpm bench commands`: measures the run time of CLI commands. */
export async function commands(args: readonly string[]): Promise<void> {
  const { values } = parseArgs({
    args: [...args],
    options: {
      runs: { type: 'string', default: '30' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  execFileSync(process.execPath, [join(root, 'scripts/package/build.ts')], { cwd: root })
  const folder = mkdtempSync(join(tmpdir(), 'samsa-commands-'))
  const config = loneNodeConfig({ logDir: folder })
  await formatStorage({ config })
  const node = await startRealNode({ config, logger: silentLogger })
  const { host, port } = node.addresses.get('PLAINTEXT')!
  try {
    for (const line of lines) {
      const times = await measureRunTimes(line, `${host}:${port}`, Number(values.runs))
      const [lowest = 0, medianMs = 0] = [times[0], times[times.length >> 1]]
      const name = ['samsa', ...line.slice(1)].join(' ').replace('samsa 0', 'node')
      process.stdout.write(
        `${name.padEnd(18)} ${lowest.toFixed(0).padStart(5)} ms, median ${medianMs.toFixed(0)} ms\n`,
      )
    }
  } finally {
    await node.stop()
    rmSync(folder, { recursive: true })
  }
}

/** Returns the run times in ms, sorted. The first run fills the code cache and is not counted. */
async function measureRunTimes(
  line: readonly string[],
  bootstrap: string,
  runs: number,
): Promise<readonly number[]> {
  const env = { ...process.env, SAMSA_BOOTSTRAP_SERVERS: bootstrap }
  const times: number[] = []
  for (let round = 0; round <= runs; round++) {
    const begun = performance.now()
    // The command must run asynchronously, because the broker that it connects to runs in this process.
    await run(process.execPath, [...line], { env })
    if (round > 0) times.push(performance.now() - begun)
  }
  return times.sort((one, other) => one - other)
}
