import { fileURLToPath } from 'node:url'
import { parseArgs } from 'node:util'
import { describeMachine, writeSection } from '../compare/markdown.ts'
import { runTool } from '../compare/run-tool.ts'

interface Micro {
  readonly file: string
  readonly title: string
}

const MICROS: readonly Micro[] = [
  {
    file: 'codec',
    title: 'Codecs: frequent requests, then every version compared with other clients',
  },
  { file: 'batch', title: 'Record batches: build, iterate, validate' },
  { file: 'crc', title: 'CRC-32C' },
  { file: 'compression', title: 'Compression' },
  { file: 'log', title: 'Log: start, append, read' },
  { file: 'produce', title: 'Produce through a node, without a network' },
  { file: 'fetch', title: 'Fetch through a node, without a network' },
  { file: 'acl', title: 'Authorizer: one decision among 10,000 ACLs' },
  { file: 'scrape', title: 'Metrics: a scrape of a node with many partitions' },
  { file: 'raft', title: 'Metadata quorum: heartbeats at the leader' },
  { file: 'raft-call', title: 'Metadata quorum: round trip of a heartbeat' },
  { file: 'disk', title: 'Disk door' },
  { file: 'net', title: 'Net door: round trips over loopback' },
]

const USAGE = `usage: pnpm bench micro [NAME…] [--all] [--markdown FILE]
  NAME   ${MICROS.map(({ file }) => file).join(', ')}; all of them by default
  --all  make the codec benchmark list every version, not only the extremes`

/** `pnpm bench micro`: runs the microbenchmarks one at a time, each in its own process. */
export async function micro(args: readonly string[]): Promise<void> {
  const { values, positionals } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      all: { type: 'boolean', default: false },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  const unknown = positionals.filter((name) => !MICROS.some(({ file }) => file === name))
  if (values.help || unknown.length > 0) return void process.stdout.write(`${USAGE}\n`)
  const sections: string[] = []
  for (const { file, title } of MICROS) {
    if (positionals.length > 0 && !positionals.includes(file)) continue
    const program = fileURLToPath(new URL(`${file}.ts`, import.meta.url))
    const more = values.all && file === 'codec' ? ['--all'] : []
    const output = (await runTool(process.execPath, [program, ...more])).trimEnd()
    process.stdout.write(`${title} (bench/micro/${file}.ts)\n\n${output}\n\n`)
    sections.push(`### ${title}\n\n\`\`\`text\n${output}\n\`\`\``)
  }
  if (values.markdown === undefined) return
  writeSection(values.markdown, 'micro', [`${describeMachine()}.`, ...sections].join('\n\n'))
}
