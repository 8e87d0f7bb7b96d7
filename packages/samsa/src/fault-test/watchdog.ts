/**
 * The brokers and every timeout of a fault test share one event loop with a `start` function. If code never lets that
 * loop run, as in a client that retries without a pause, only another thread can report it. Nothing can resume such a
 * test, so that thread kills the process.
 */
import { url as inspectorUrl } from 'node:inspector'
import { isMainThread, Worker } from 'node:worker_threads'
import type { Clock } from '@samsa/base'

const BEAT_MS = 500
const STACK_MS_MAX = 10_000
const KAFKAJS_CAUSE =
  'A kafkajs consumer loops forever if it is disconnected just as its list of brokers changes.'

/**
 * The thread counts its own ticks instead of reading a clock, so that a process that was suspended does not count as
 * blocked. The inspector interrupts running JavaScript, but not a synchronous system call. Between two promise
 * callbacks the stack has only Node's own frames, so it is then read again.
 */
const THREAD_SOURCE = `
const { parentPort, workerData: { blockedMsMax, readsStack } } = require('node:worker_threads')
let seed
let ticks = 0
let isDebugged = false
parentPort.on('message', (beat) => {
  ;({ seed, isDebugged } = beat)
  ticks = 0
})
const ticking = setInterval(() => {
  if (isDebugged || ++ticks * ${BEAT_MS} <= blockedMsMax) return
  clearInterval(ticking)
  setTimeout(report, readsStack ? ${STACK_MS_MAX} : 0)
  if (!readsStack) return
  const session = new (require('node:inspector').Session)()
  session.connectToMainThread()
  const sample = () =>
    session.post('Runtime.evaluate', { expression: 'new Error().stack' }, (_, found) => {
      const stack = found?.result.value ?? ''
      const isOfNode = stack.split('\\n').slice(2).every((frame) => /[( ]node:/.test(frame))
      if (isOfNode) setTimeout(sample, 5)
      else report(stack)
    })
  sample()
}, ${BEAT_MS})
function report(stack = '') {
  const frames = stack.split('\\n').slice(2).map((frame) => '  ' + frame.trim())
  // A handler that blocks also has the consumer on its stack, but not on top.
  const top = frames.find((frame) => !/[( ]node:|<anonymous>/.test(frame)) ?? ''
  const isInKafkajs = /kafkajs.src/.test(top) && /kafkajs.src.consumer/.test(stack)
  require('node:fs').writeSync(2, [
    'Seed ' + seed + ': the test cannot continue, and kills its process.',
    '  The event loop has been blocked for ' + blockedMsMax + ' ms, by synchronous code or by promises that never wait',
    '  for I/O or a timer. Run the application as a command to give it a process of its own.',
    '  If a step needs that long, raise the option timeoutMs.',
    ...(frames.length === 0 ? [] : ['', 'The running code', ...frames]),
    ...(isInKafkajs ? ['', 'Likely cause', '  ' + ${JSON.stringify(KAFKAJS_CAUSE)}] : []),
    '',
  ].join('\\n'))
  process.kill(process.pid, 'SIGKILL')
}
`

export interface Watchdog {
  /** Sets the seed that a report names. */
  beginSeed(seed: number): void
  stop(): void
}

export function startWatchdog(clock: Clock, blockedMsMax: number, firstSeed: number): Watchdog {
  const workerData = { blockedMsMax, readsStack: isMainThread }
  const worker = new Worker(THREAD_SOURCE, { eval: true, execArgv: [], workerData })
  // The test works without its watchdog.
  worker.on('error', () => {}).unref()
  let seed = firstSeed
  // A breakpoint blocks the event loop too, and a debugger can attach at any time.
  const sendBeat = (): void =>
    worker.postMessage({ seed, isDebugged: inspectorUrl() !== undefined })
  const beat = (): void => {
    sendBeat()
    timer = clock.setTimer(BEAT_MS, beat)
  }
  let timer = clock.setTimer(0, beat)
  sendBeat()
  return {
    beginSeed(next) {
      seed = next
      sendBeat()
    },
    stop() {
      timer.cancel()
      void worker.terminate()
    },
  }
}
