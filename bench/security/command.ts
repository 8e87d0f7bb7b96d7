import { once } from 'node:events'
import tls, { type EphemeralKeyInfo } from 'node:tls'
import { parseArgs } from 'node:util'
import { tlsClientOptions } from '@samsa/base/node'
import { apiVersionsApi, apiVersionsRequest } from '@samsa/protocol'
import { Measurements } from '../cluster/figures.ts'
import { describeSetup, writeSection } from '../compare/markdown.ts'
import { samsaProgram } from '../compare/samsa-program.ts'
import { parseNumberOption } from '../number-option.ts'
import { encodeFrame } from '../saturate/frame.ts'
import { compareLogin } from './login.ts'
import { type SamsaSide, type SecuredBroker, withSecuredBrokers } from './secured-brokers.ts'
import { compareStorm } from './storm.ts'
import { compareTraffic } from './traffic.ts'

const USAGE = `usage: pnpm bench compare-security [traffic] [login] [storm]
Compares one Samsa and one Apache Kafka node with the same RSA-2048 certificate. All cases take about 7 minutes.
  --side NAME         measure only samsa or only apache
  --rounds N          rounds of traffic and of logins (3)
  --round-seconds N   duration of each traffic round; a login round takes half as long (4)
  --seconds N         duration of the handshake storm; the quiet and control phases take a sixth each (60)
  --rate N            connections per second during the storm (1000)
  --warm-seconds N    traffic warm-up for the JVM; the other warm-ups are fractions of it (60)
  -o KEY=VALUE        a server property for both brokers; repeatable
  --profile DIR       Samsa writes one .cpuprofile per thread to DIR on shutdown
  --markdown FILE     write the tables between the "security" markers in FILE, or create FILE`

/**
 * The benchmark of many simultaneous TLS handshakes runs last. The other cases warm up its code, and it leaves many
 * sockets for the OS to clean up.
 */
const cases = new Map([
  ['traffic', compareTraffic],
  ['login', compareLogin],
  ['storm', compareStorm],
])

/** `pnpm bench compare-security`: prints one table for each selected case. */
export async function compareSecurity(args: readonly string[]): Promise<void> {
  const { positionals, values } = parseArgs({
    args: [...args],
    allowPositionals: true,
    options: {
      side: { type: 'string' },
      rounds: { type: 'string', default: '3' },
      'round-seconds': { type: 'string', default: '4' },
      seconds: { type: 'string', default: '60' },
      rate: { type: 'string', default: '1000' },
      'warm-seconds': { type: 'string', default: '60' },
      override: { type: 'string', short: 'o', multiple: true, default: [] },
      profile: { type: 'string' },
      markdown: { type: 'string' },
      help: { type: 'boolean', default: false },
    },
  })
  if (values.help) return void process.stdout.write(`${USAGE}\n`)
  const kinds = (['apache', 'samsa'] as const).filter((kind) => kind === (values.side ?? kind))
  if (kinds.length === 0 || positionals.some((name) => !cases.has(name))) throw new Error(USAGE)
  const amounts = {
    rounds: parseNumberOption('--rounds', values.rounds, 1),
    roundSeconds: parseNumberOption('--round-seconds', values['round-seconds'], 0.1),
    warmSeconds: parseNumberOption('--warm-seconds', values['warm-seconds'], 0),
    stormSeconds: parseNumberOption('--seconds', values.seconds, 1),
    stormPerSecond: parseNumberOption('--rate', values.rate, 1),
  }
  // Offer only the X25519 key exchange, which Java clients prefer. Otherwise Samsa and Apache Kafka would choose
  // different ones, which would skew the benchmark.
  tls.DEFAULT_ECDH_CURVE = 'X25519'
  const texts: string[] = []
  const report = (text: string): void => {
    texts.push(text)
    process.stdout.write(`${text}\n\n`)
  }
  const setups: ('apache' | SamsaSide)[] = kinds.includes('apache') ? ['apache'] : []
  if (kinds.includes('samsa'))
    setups.push({ name: 'Samsa', program: await samsaProgram(), profileDirectory: values.profile })
  const options = { sides: setups, overrides: values.override }
  await withSecuredBrokers(options, async (sides) => {
    const settings = values.override.map((one) => `With \`${one}\`.`)
    report(
      [
        `${await describeSetup()}.`,
        ...settings,
        ...(await Promise.all(sides.map(negotiatedText))),
      ].join('\n'),
    )
    for (const [name, compare] of cases) {
      if (positionals.length > 0 && !positionals.includes(name)) continue
      const figures = new Measurements()
      const caption = await compare({ ...amounts, sides }, figures)
      report(`${caption}\n\n${figures.table()}`)
    }
  })
  if (values.markdown !== undefined) writeSection(values.markdown, 'security', texts.join('\n\n'))
}

/**
 * Describes the TLS parameters that the broker negotiates with the login benchmark's client. The traffic benchmark
 * uses the same cipher.
 */
async function negotiatedText({ name, ssl }: SecuredBroker): Promise<string> {
  const socket = tls.connect({ host: ssl.host, port: ssl.port, ...tlsClientOptions(ssl.tls!) })
  const signal = AbortSignal.timeout(30_000)
  try {
    await once(socket, 'secureConnect', { signal })
    const group = (socket.getEphemeralKeyInfo() as EphemeralKeyInfo).name
    const parts = [
      socket.getProtocol(),
      socket.getCipher().standardName,
      group ?? 'a key exchange that Node.js does not report',
    ]
    // Wait for a response, so that the server also finishes its handshake and does not log a failure.
    socket.write(encodeFrame(apiVersionsApi, 0, apiVersionsRequest()))
    await once(socket, 'data', { signal })
    return `${name} negotiates ${parts.join(', ')}.`
  } finally {
    socket.destroy()
  }
}
