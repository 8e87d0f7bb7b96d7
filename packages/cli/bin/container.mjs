// What a container runs. Its first process does not hear a signal that it has not asked for, and the
// program asks for them once it runs a node: until then they end it here.
import { constants } from 'node:os'
import { fileURLToPath } from 'node:url'
import { prepare } from './prepare.mjs'
import { runBundle } from './run-bundle.mjs'

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.on(signal, () => {
    if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal])
  })
}

/** The arguments in Strimzi's Deployments, which so need no other change than the image. */
const strimziScripts = new Map([
  ['/opt/strimzi/bin/cluster_operator_run.sh', 'run'],
  ['/opt/strimzi/bin/topic_operator_run.sh', 'topics'],
  ['/opt/strimzi/bin/user_operator_run.sh', 'users'],
])
const operator = strimziScripts.get(process.argv[2])
if (operator !== undefined) process.argv.splice(2, 1, 'operator', operator)

// The image has the compiled code of a broker, and a pod's node is one.
const isPodNode = process.argv[2] === 'operator' && process.argv[3] === 'start-node'

prepare()
runBundle(
  fileURLToPath(new URL('samsa.cjs', import.meta.url)),
  [fileURLToPath(new URL('code', import.meta.url))],
  isPodNode ? 'broker' : undefined,
)
