import { once } from 'node:events'
import tls, { type EphemeralKeyInfo } from 'node:tls'
import { parseArgs } from 'node:util'
import { tlsClientOptions } from '@samsa/base/node'
import { apiVersionsApi, apiVersionsRequest } from '@samsa/protocol'
import { Figures } from '../cluster/figures.ts'
import { machineText, writeSection } from '../compare/markdown.ts'
import { numberOf } from '../number-option.ts'
import { frameOf } from '../saturate/frame.ts'
import { compareLogin } from './login.ts'
import { type SecuredSide, withSecuredSides } from './secured-sides.ts'
import { compareStorm } from './storm.ts'
import { compareTraffic } from './traffic.ts'

const USAGE = `usage: pnpm bench compare-security [traffic] [login] [storm]   (needs SAMSA_PEERS_KIT)
One node of Samsa and of Apache Kafka with the same RSA-2048 certificate; all cases take about 7 minutes.
  --side NAME         only samsa (needs no kit) or only apache
  --rounds N          of traffic and logins (3)
  --round-seconds N   of traffic in each round; logins get half (4)
  --seconds N         of the storm; the quiet phase and the control get a sixth each (60)
  --rate N            connections a second in the storm (1000)
  --warm-seconds N    of traffic for the JVM; the other warm-ups are shares of it (60)
  -o KEY=VALUE        a server property for both sides; repeatable
  --profile DIR       Samsa writes a .cpuprofile for each thread there when it stops
  --markdown FILE     where the tables go: between the markers "security", or as a new file`

/** The storm is last: the others warm up its code, and it leaves the system many sockets to clear away. */
const cases = new Map([
  ['traffic', compareTraffic],
  ['login', compareLogin],
  ['storm', compareStorm],
])

/** `pnpm bench compare-security`: a table for each case. */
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
    rounds: numberOf('--rounds', values.rounds, 1),
    roundSeconds: numberOf('--round-seconds', values['round-seconds'], 0.1),
    warmSeconds: numberOf('--warm-seconds', values['warm-seconds'], 0),
    stormSeconds: numberOf('--seconds', values.seconds, 1),
    stormPerSecond: numberOf('--rate', values.rate, 1),
  }
  // As Java clients prefer. With Node's default offer, each side would choose a key exchange of another cost.
  tls.DEFAULT_ECDH_CURVE = 'X25519'
  const texts: string[] = []
  const report = (text: string): void => {
    texts.push(text)
    process.stdout.write(`${text}\n\n`)
  }
  const options = { kinds, overrides: values.override, profileFolder: values.profile }
  await withSecuredSides(options, async (sides) => {
    const settings = values.override.map((one) => `With \`${one}\`.`)
    report(
      [`${machineText()}.`, ...settings, ...(await Promise.all(sides.map(negotiatedText)))].join(
        '\n',
      ),
    )
    for (const [name, compare] of cases) {
      if (positionals.length > 0 && !positionals.includes(name)) continue
      const figures = new Figures()
      const caption = await compare({ ...amounts, sides }, figures)
      report(`${caption}\n\n${figures.table()}`)
    }
  })
  if (values.markdown !== undefined) writeSection(values.markdown, 'security', texts.join('\n\n'))
}

/** What the side agrees on with the client of the logins; the traffic gets the same cipher. */
async function negotiatedText({ name, ssl }: SecuredSide): Promise<string> {
  const socket = tls.connect({ host: ssl.host, port: ssl.port, ...tlsClientOptions(ssl.tls!) })
  const signal = AbortSignal.timeout(30_000)
  try {
    await once(socket, 'secureConnect', { signal })
    const group = (socket.getEphemeralKeyInfo() as EphemeralKeyInfo).name
    const parts = [
      socket.getProtocol(),
      socket.getCipher().standardName,
      group ?? 'a key exchange that Node does not name',
    ]
    // With an answer the server has finished its handshake too, and logs no failure.
    socket.write(frameOf(apiVersionsApi, 0, apiVersionsRequest()))
    await once(socket, 'data', { signal })
    return `${name} negotiates ${parts.join(', ')}.`
  } finally {
    socket.destroy()
  }
}
