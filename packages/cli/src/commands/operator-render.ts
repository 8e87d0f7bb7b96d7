import { createReadStream } from 'node:fs'
import { decodeTextFile, escapeUnprintable } from '@samsa/base'
import { CommandError } from '../frame/command-error.ts'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { valued, words } from '../frame/option.ts'
import type { Input, Terminal } from '../frame/terminal.ts'
import { UsageError } from '../frame/usage-error.ts'
import { imageOption, parseNamespace } from '../services/operator-options.ts'
import { describeSystemError } from '../frame/system-error.ts'

const FILE_BYTES_MAX = 16 * 1024 * 1024

export const operatorRenderCommand: Command = command({
  words: {
    files: words('FILE', 'YAML or JSON manifests; - for stdin', { completes: 'file' }),
  },
  options: {
    namespace: valued(
      {
        short: 'n',
        value: 'NS',
        about: 'the namespace for Kubernetes resources whose manifests specify none',
        fallback: 'default',
      },
      parseNamespace,
    ),
    ...imageOption,
  },
  notes: `Validates each resource that the operator manages against its CRD, and prints the objects that the operator would
create for each Kafka, KafkaBridge, KafkaConnect, KafkaMirrorMaker2, KafkaSchemaRegistry, KafkaConsole,
KafkaBackup and KafkaRestore.
Secrets are empty, and values that require a cluster are placeholders: the output is for review, not for applying. Warnings and errors go to
stderr. Exits with 1 if a resource is rejected.`,
  examples: [
    { line: 'samsa operator render kafka.yaml pools.yaml' },
    { line: 'samsa operator render - --namespace kafka < kafka.yaml' },
  ],

  async run({ words: { files }, options, terminal }) {
    const install = await import('@samsa/operator/install')
    const sources = []
    for (const file of new Set(files)) {
      sources.push({
        name: file === '-' ? 'stdin' : file,
        text: await readManifestText(file, terminal),
      })
    }
    // The connectors take long to load, and most files have none.
    const hasConnect = sources.some(({ text }) => /KafkaConnect|KafkaMirrorMaker2/.test(text))
    const hasPlugin = hasConnect
      ? (await import('../scripts/connectors.ts')).hasBuiltInPlugin
      : undefined
    const { objects, remarks, errors } = install.render(sources, { ...options, hasPlugin })
    const manifests = install.manifestsText(objects)
    // When stdout is piped, print the YAML as bytes so that no characters are escaped. Escaping would change the
    // values that kubectl reads.
    await terminal.print(terminal.columns === undefined ? Buffer.from(manifests) : manifests)
    for (const remark of remarks) terminal.printMessage(escapeUnprintable(remark))
    if (errors.length > 0) throw new CommandError(errors.map(escapeUnprintable).join('\n'))
    return ExitCode.done
  },
})

async function readManifestText(file: string, terminal: Terminal): Promise<string> {
  try {
    const bytes = await readAllBytes(file === '-' ? terminal.input() : createReadStream(file))
    return decodeTextFile(bytes)
  } catch (error) {
    throw new UsageError(`cannot read ${file}: ${describeSystemError(error, 'no such file')}.`)
  }
}

async function readAllBytes(input: Input): Promise<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of input) {
    bytes += chunk.length
    if (bytes > FILE_BYTES_MAX) throw new Error(`the file is larger than ${FILE_BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks)
}
