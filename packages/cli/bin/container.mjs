// What a container runs. Its first process does not hear a signal that it has not asked for, and the
// program asks for them once it runs a node: until then they end it here.
import { constants } from 'node:os'
import { fileURLToPath } from 'node:url'
import v8 from 'node:v8'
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

const word = process.argv[2] === 'operator' ? process.argv[3] : undefined
const isOperator = ['run', 'topics', 'users', 'init-node'].includes(word)

prepare()
if (isOperator) {
  // Operators mostly wait. Optimising compilers and a growing young generation would cost them 12 MB for nothing.
  for (const flag of ['--no-turbofan', '--no-maglev', '--semi-space-growth-factor=1']) {
    v8.setFlagsFromString(flag)
  }
}
runBundle(
  fileURLToPath(new URL(isOperator ? 'operator.cjs' : 'samsa.cjs', import.meta.url)),
  [fileURLToPath(new URL('code', import.meta.url))],
  // The image has the compiled code of a broker, and a pod's node is one.
  word === 'start-node' ? 'broker' : undefined,
)
