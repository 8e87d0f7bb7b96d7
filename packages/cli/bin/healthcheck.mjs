// What a container is asked with every few seconds: `node healthcheck.mjs READY_FILE` exits 0 when the
// node answers. By itself, since loading the whole program would cost three times as much.
import { readFileSync } from 'node:fs'
import { connect } from 'node:net'

const answerMsMax = 4000
/** As every client begins, ApiVersions: size 10, api key 18, version 0, correlation id 1, no client id. */
const request = Buffer.from('0000000a0012000000000001ffff', 'hex')
/** Behind the size: correlation id 1, no error. */
const success = '000000010000'

function end(exitCode, what) {
  console.log(what)
  process.exit(exitCode)
}

/** The node writes its addresses there once it serves; undefined before. */
function addressIn(readyFile) {
  try {
    const { listeners, tlsListeners = [] } = JSON.parse(readFileSync(readyFile, 'utf8'))
    const [[name, first]] = Object.entries(listeners)
    const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(first)
    return {
      host: ['::', '0.0.0.0'].includes(host) ? 'localhost' : host,
      port: Number(port),
      hasTls: tlsListeners.includes(name),
    }
  } catch {
    return undefined
  }
}

/** What the node waits for, as its port for monitors tells it. */
function askWhy() {
  const [port = '9404'] = /\d+$/.exec(process.env.KAFKA_SAMSA_HTTP_ADDRESS ?? '') ?? []
  const socket = connect(Number(port), 'localhost', () =>
    socket.write('GET /readyz HTTP/1.0\r\n\r\n'),
  )
  let answer = ''
  socket.on('data', (bytes) => (answer += bytes))
  socket.on('error', () => end(1, 'the node is not ready yet'))
  socket.on('close', () =>
    end(1, answer.split('\r\n\r\n')[1]?.trim() ?? 'the node is not ready yet'),
  )
  socket.setTimeout(answerMsMax, () => end(1, `the node says nothing for ${answerMsMax} ms`))
}

function ask(address) {
  const where = `${address.host}:${address.port}`
  const socket = connect(address, () => socket.write(request))
  let answer = Buffer.alloc(0)
  socket.on('data', (bytes) => {
    answer = Buffer.concat([answer, bytes])
    if (answer.length < 10) return
    const isFine = answer.toString('hex', 4, 10) === success
    end(isFine ? 0 : 1, `${where} answers${isFine ? '' : ' with an error'}`)
  })
  socket.on('error', ({ message }) => end(1, message))
  socket.on('close', () => end(1, `${where} closed the connection`))
  socket.setTimeout(answerMsMax, () => end(1, `${where} did not answer in ${answerMsMax} ms`))
}

/** A handshake may need a certificate. So it hangs up at once: a node that is at work then hangs up too. */
function knock(address) {
  const where = `${address.host}:${address.port}`
  const socket = connect(address, () => socket.end().resume())
  socket.on('error', ({ message }) => end(1, message))
  socket.on('end', () => end(0, `${where} answers`))
  socket.setTimeout(answerMsMax, () => end(1, `${where} did not answer in ${answerMsMax} ms`))
}

const address = addressIn(process.argv[2])
if (address === undefined) askWhy()
else if (address.hasTls) knock(address)
else ask(address)
