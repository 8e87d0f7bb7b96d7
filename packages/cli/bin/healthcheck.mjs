// The container health check: `node healthcheck.mjs READY_FILE` exits with 0 if the node or service responds. This is a
// separate script because it runs every few seconds and loading the whole program would cost three times as much.
import { existsSync, readFileSync } from 'node:fs'
import { connect } from 'node:net'

const responseMsMax = 4000
/** An ApiVersions request: size 10, API key 18, version 0, correlation ID 1, no client ID. */
const request = Buffer.from('0000000a0012000000000001ffff', 'hex')
/** The expected response after the size prefix: correlation ID 1, no error. */
const success = '000000010000'

function end(exitCode, what) {
  console.log(what)
  process.exit(exitCode)
}

/** Reads the first listener's address from the ready file. Returns undefined until the node has written that file. */
function readAddress(readyFile) {
  try {
    const fields = JSON.parse(readFileSync(readyFile, 'utf8'))
    const { listeners, service, url, tlsListeners = [] } = fields
    const [[name, first]] = Object.entries(listeners)
    const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(first)
    return {
      host: ['', '::', '0.0.0.0'].includes(host) ? 'localhost' : host,
      port: Number(port),
      service,
      isSecure: url?.startsWith('https:'),
      speaksKafka: service === undefined && !tlsListeners.includes(name),
    }
  } catch {
    return undefined
  }
}

/** Prints why the node is not ready, as reported by its /readyz endpoint, and exits with 1. */
function reportNotReady() {
  const [port = '9404'] = /\d+$/.exec(process.env.KAFKA_SAMSA_HTTP_ADDRESS ?? '') ?? []
  const socket = connect(Number(port), 'localhost', () =>
    socket.write('GET /readyz HTTP/1.0\r\n\r\n'),
  )
  let response = ''
  socket.on('data', (bytes) => (response += bytes))
  socket.on('error', () => end(1, 'the node is not ready yet'))
  socket.on('close', () =>
    end(1, response.split('\r\n\r\n')[1]?.trim() ?? 'the node is not ready yet'),
  )
  socket.setTimeout(responseMsMax, () =>
    end(1, `the node did not respond within ${responseMsMax} ms`),
  )
}

function probeApiVersions(address) {
  const where = `${address.host}:${address.port}`
  const socket = connect(address, () => socket.write(request))
  let response = Buffer.alloc(0)
  socket.on('data', (bytes) => {
    response = Buffer.concat([response, bytes])
    if (response.length < 10) return
    const isSuccess = response.toString('hex', 4, 10) === success
    end(isSuccess ? 0 : 1, `${where} responded${isSuccess ? '' : ' with an error'}`)
  })
  socket.on('error', ({ message }) => end(1, message))
  socket.on('close', () => end(1, `${where} closed the connection`))
  socket.setTimeout(responseMsMax, () =>
    end(1, `${where} did not respond within ${responseMsMax} ms`),
  )
}

/**
 * Probes a TLS listener or a service. A request may need a client certificate or a login, so this only connects and
 * closes its side. A working server then closes its side too.
 */
function probeConnection(address) {
  const where = `${address.host}:${address.port}`
  const socket = connect(address, () => socket.end().resume())
  socket.on('error', ({ message }) => end(1, message))
  socket.on('end', () => end(0, `${where} responded`))
  socket.setTimeout(responseMsMax, () =>
    end(1, `${where} did not respond within ${responseMsMax} ms`),
  )
}

/** A registry listens before it has read its topic, and cannot serve schemas until then. */
function probeRegistry({ host, port, isSecure }) {
  const { get } = process.getBuiltinModule(isSecure ? 'https' : 'http')
  // The certificate need not name this address, and the request carries no secret.
  const options = { host, port, path: '/ready', rejectUnauthorized: false, timeout: responseMsMax }
  get(options, ({ statusCode }) => {
    if (statusCode === 200) end(0, 'the registry is ready')
    else end(1, 'the registry has not read its topic yet: see its log')
  })
    .on('error', ({ message }) => end(1, message))
    .on('timeout', () => end(1, `${host}:${port} did not respond within ${responseMsMax} ms`))
}

const address = readAddress(process.argv[2])
// The image's entry point leaves this file when the container runs another program, such as a shell or a tool.
const runsOtherProgram = existsSync('/dev/shm/samsa.program')
if (address === undefined && runsOtherProgram) end(0, 'the container runs its own command')
else if (address === undefined) reportNotReady()
else if (address.speaksKafka) probeApiVersions(address)
else if (address.service === 'registry') probeRegistry(address)
else probeConnection(address)
