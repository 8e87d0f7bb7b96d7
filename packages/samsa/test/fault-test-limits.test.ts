// @module-tag slow
/** Whatever hangs in a fault test, the test ends and says what it waited for. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { text } from 'node:stream/consumers'
import { NodeClock, NodeNet, NodeRandom } from '@samsa/base/node'
import { createBatchTools, loadNodeAccelerators } from '@samsa/broker/accelerators'
import { Producer } from '@samsa/client'
import { expect, onTestFinished, test } from 'vitest'
import { createFunctionLauncher } from '../src/fault-test/application/function-launcher.ts'
import { listWithShell, resolveSettings, runSeeds } from '../src/fault-test/index.ts'
import type { StartCluster } from '../src/fault-test/run-seed.ts'
import { type HookedCluster, startHookedCluster } from '../src/testing/hooked-cluster.ts'
import type * as api from '../types/testing.d.ts'

const never = (): Promise<never> => new Promise(() => {})

const startProducer: api.FaultTestOptions['start'] = ({ brokers }) => {
  const producer = new Producer({
    clock: new NodeClock(),
    random: new NodeRandom(),
    net: new NodeNet(),
    tools: createBatchTools(loadNodeAccelerators()),
    bootstrap: brokers.map((it) => ({ host: '127.0.0.1', port: Number(it.split(':')[1]) })),
    clientId: 'billing',
  })
  return {
    send: ({ key, value }) => producer.send({ topic: 'invoices', key, value }),
    stop: () => producer.abort(),
  }
}

/** Runs a producer with one second for each wait for the cluster, which `hang` changes after it has started. */
async function runWithHang(plan: string[], hang: (cluster: HookedCluster) => void) {
  const options = {
    output: 'invoices',
    guarantee: 'at-least-once',
    plan,
    timeoutMs: 10_000,
    log: false,
    start: startProducer,
  } as const
  const settings = resolveSettings(options)
  let hook: Parameters<StartCluster>[1] | undefined
  const cluster = await startHookedCluster(settings.kafka, (...request) => hook?.(...request))
  onTestFinished(cluster.kafka.kill.bind(cluster.kafka) as () => Promise<void>)
  hang(cluster)
  const kafka = { ...settings.kafka, timeoutMs: 1000 }
  return runSeeds({ ...settings, kafka }, createFunctionLauncher(options), async (_, given) => {
    hook = given
    return cluster
  })
}

test('a broker that does not stop ends the seed with the name of the fault', async () => {
  const { isBroken, result } = await runWithHang(['rolling-restart:Produce:1'], ({ kafka }) =>
    Object.assign(kafka.nodes[0]!, { stop: never }),
  )
  expect([isBroken, result.outcome]).toEqual([false, 'not-run'])
  expect(result.report).toContain('The fault rolling-restart:Produce:1 did not end in 11000 ms.')
})

test('a cluster that cannot be killed ends the seed', async () => {
  const { result } = await runWithHang([], ({ kafka }) => Object.assign(kafka, { kill: never }))
  expect(result.report).toContain("The test's cluster did not stop in 1000 ms.")
})

test.for([
  [false, 'the cluster of seed 1 to start'],
  [true, 'the schema registry to start'],
] as const)('with registry: %s, a start that hangs ends the test', async ([registry, what]) => {
  const options = { output: 'a', guarantee: 'at-least-once', registry, start: never } as const
  const settings = resolveSettings(options)
  const kafka = { ...settings.kafka, timeoutMs: 10 }
  await expect(
    runSeeds({ ...settings, kafka }, createFunctionLauncher(options), never),
  ).rejects.toThrow(`timed out after 10 ms waiting for ${what}`)
})

test('a blocked event loop is reported with its code, and the process ends', async () => {
  const entry = JSON.stringify(new URL('../src/fault-test/index.ts', import.meta.url))
  const script = `
    async function retryAtOnce() {
      for (;;) await Array.from({ length: 10 }, Math.random)
    }
    import(${entry}).then(({ resolveSettings, runSeeds }) => {
      const settings = resolveSettings({ output: 'a', guarantee: 'at-least-once', seeds: [7], timeoutMs: 1000 })
      return runSeeds({ ...settings, kafka: { timeoutMs: 1000 } }, {}, retryAtOnce)
    })`
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'ignore', 'pipe'] })
  onTestFinished(() => void child.kill('SIGKILL'))
  const [report] = await Promise.all([text(child.stderr), once(child, 'close')])
  expect(report).toMatch(/^Seed 7: the test cannot continue[^]*blocked for 1000 ms[^]*retryAtOnce/)
})

test('a listing that hangs is killed with the programs of its pipeline', async () => {
  await using server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const command = `"${process.execPath}" -e "net.connect(${port}, '127.0.0.1')" | cat`
  const options = { environment: process.env, timeoutMs: 5000, isInteractive: false }
  const list = listWithShell(command, options)!
  const outcome = Promise.resolve(list({ run: 'a' })).catch(String)
  const [socket] = (await once(server, 'connection')) as [Socket]
  await once(socket.resume(), 'close')
  expect(await outcome).toContain('The command did not end in 5000 ms')
})

test("on a terminal, a listing stays in the test's session, in which it can ask for a password", async ({
  skip,
}) => {
  skip(process.platform !== 'linux', 'reads /proc')
  const options = { environment: process.env, timeoutMs: 5000, isInteractive: true }
  const list = listWithShell(`cut -d ' ' -f 6 /proc/$$/stat /proc/${process.pid}/stat`, options)!
  const [shellSession, testSession] = await list({ run: 'a' })
  expect([shellSession, testSession]).toEqual([expect.stringMatching(/^\d+$/), shellSession])
})
