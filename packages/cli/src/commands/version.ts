import { KAFKA_VERSION, SAMSA_VERSION } from '@samsa/base'
import { command, ExitCode, type Command } from '../frame/command.ts'
import { outputOption, show } from '../frame/output.ts'
import { object, string } from '../frame/shape.ts'

const json = object('', {
  samsa: string("Samsa's version", SAMSA_VERSION),
  kafka: string('the Apache Kafka version that Samsa is compatible with', KAFKA_VERSION),
  node: string('the Node.js version', '24.21.0'),
})

export const versionCommand: Command = command({
  options: outputOption,
  json,

  async run({ options, terminal }) {
    const versions = { samsa: SAMSA_VERSION, kafka: KAFKA_VERSION, node: process.versions.node }
    await show(
      terminal,
      options.output,
      json,
      versions,
      ({ samsa, kafka, node }) => `samsa ${samsa} (Kafka ${kafka}, Node ${node})\n`,
    )
    return ExitCode.done
  },
})
