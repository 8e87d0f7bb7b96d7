import type { Servers } from '../kafka/clients.ts'
import { CPU, openJob, startJobClient } from '../loads/jobs/job-client.ts'
import { CLUSTER_JOBS, type Job, NODE_JOBS } from '../loads/jobs/jobs.table.ts'
import { measure, session, startSides } from '../runner/measure.ts'
import { defineOptions, selectByName } from '../runner/options.ts'
import type { Target } from '../runner/results.ts'
import type { Benchmark } from '../runner/run.ts'
import { withScope } from '../runner/scope.ts'
import { tabulateForManual } from '../runner/tables.ts'
import {
  APACHE,
  bothProducts,
  type NodeOptions,
  type Product,
  SAMSA,
  startBroker,
  startCluster,
} from '../sides/brokers.ts'
import { beforeOptions, samsaOptions } from '../sides/samsa-program.ts'

const JOBS = [...CLUSTER_JOBS, ...NODE_JOBS]
const NODE: NodeOptions = { settings: ['log.cleaner.backoff.ms=500'] }

const options = defineOptions({
  job: ['', 'run only the jobs whose name matches this regular expression'],
})

export const benchmark: Benchmark = {
  about: `Measures the brokers' CPU time for fixed amounts of work by Java clients. Offset commits, logins, idle partitions and
starts are in compare-coordinators, compare-security, compare-operations and starts. A job that takes seconds is warmed up
with --warm-rounds, and the others with --warm-seconds. The jobs:\n${JOBS.map(({ name }) => `  ${name}`).join('\n')}`,
  options: [options, beforeOptions, samsaOptions],
  plan: { rounds: 5, seconds: 2, warmSeconds: 6, warmSecondsMax: 40, warmRounds: 5 },
  async run() {
    await withScope(() => measureJobs(CLUSTER_JOBS, '≤ 0.5×', startPair))
    await withScope(() => measureJobs(NODE_JOBS, '≤ 0.7×', (product) => startBroker(product, NODE)))
  },
  record: (results) => ({ jobs: tabulateForManual(results, SAMSA, APACHE) }),
}

/** Starts a cluster, of which only the first two nodes are measured. */
async function startPair(product: Product): Promise<Servers> {
  const cluster = await startCluster(product, NODE)
  return { ...cluster, pids: cluster.pids.slice(0, 2) }
}

async function measureJobs(
  table: readonly Job[],
  target: Target,
  start: (product: Product) => Promise<Servers>,
): Promise<void> {
  const jobs = selectByName('--job', options.job, JOBS).filter((job) => table.includes(job))
  if (jobs.length === 0) return
  const sides = await startSides(
    bothProducts(async (product) => {
      const { bootstrap, pids } = await start(product)
      return { pids, send: await startJobClient(bootstrap) }
    }),
  )
  for (const job of jobs)
    await measure({
      name: job.name,
      sides,
      load: ({ pids, send }) => openJob(job, send, pids),
      plan: job.isSlow
        ? { warmSeconds: 0 }
        : { warmRounds: 0, windowSeconds: session.plan.seconds },
      // The warm-up prints its rate without decimals.
      speedOf: (figures) => 1000 / figures[CPU]!,
      targets: { [CPU]: target },
    })
}
