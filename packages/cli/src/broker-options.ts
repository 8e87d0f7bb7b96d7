import type { Address } from '@samsa/base'
import { duration } from './frame/duration.ts'
import { type Option, text, valued, type Word, word } from './frame/option.ts'
import { UsageError } from './frame/usage-error.ts'

const PORT = 9092
export const LOCAL_BROKER: Address = { host: 'localhost', port: PORT }

/** `host:port`, with brackets around what has colons of its own, or `host`; several with commas. */
export function addressesOf(list: string, label: string): readonly Address[] {
  // Not repeated: a password may come before the @.
  if (list.includes('@')) {
    throw new UsageError(
      `${label} wants HOST:PORT, without an @. A login goes into the file of --command-config.`,
    )
  }
  const parts = list.split(',')
  return parts.map((address) => {
    const [, host, port] = /^\s*\[?([^\s,/]+?)\]?:(\d{1,5})\s*$/.exec(address) ?? []
    if (host !== undefined && Number(port) <= 65_535) return { host, port: Number(port) }
    const [, alone] = /^\s*([\w.-]*[a-z][\w.-]*)\s*$/i.exec(address) ?? []
    if (alone !== undefined) return { host: alone, port: PORT }
    const where = parts.length === 1 ? '' : ' between commas'
    throw new UsageError(`${label} wants HOST:PORT of one broker${where}, got "${address}".`)
  })
}

/** Options of every command that talks to brokers. */
export const brokerOptions: {
  readonly 'bootstrap-server': Option<readonly Address[] | undefined>
  readonly 'command-config': Option<string | undefined>
  readonly timeout: Option<number>
} = {
  'bootstrap-server': valued(
    {
      short: 'b',
      value: 'HOST:PORT',
      about: `any broker of the cluster, or several with commas; without :PORT it is ${PORT}`,
      environment: ['SAMSA_BOOTSTRAP_SERVERS', 'KAFKA_BOOTSTRAP_SERVERS'],
      without: 'localhost:9092',
      section: 'Connection',
      elsewhere: ['brokers', 'broker-list', 'X'],
    },
    addressesOf,
  ),
  'command-config': text({
    value: 'FILE',
    about:
      "Kafka's client properties: security.protocol, ssl.*, sasl.*, client.id, bootstrap.servers",
    environment: ['SAMSA_COMMAND_CONFIG'],
    completes: 'file',
    section: 'Connection',
    elsewhere: ['producer.config', 'consumer.config', 'tls', 'ssl', 'sasl', 'user', 'password'],
  }),
  timeout: duration({
    value: 'TIME',
    about: 'how long is tried, such as 10s or 500ms',
    fallback: '30s',
    section: 'Connection',
  }),
}

/** The topic that a command is about; `--topic`, as Kafka's own tools say, does as well. */
export const topicWord: Word<string> = word('TOPIC', 'the topic', {
  option: { name: 'topic', short: 't' },
  completes: 'topic',
})

/** The values of `brokerOptions`. */
export interface GivenBroker {
  readonly 'bootstrap-server': readonly Address[] | undefined
  readonly 'command-config': string | undefined
  readonly timeout: number
}
