// The container's entry point. As PID 1 it would ignore SIGTERM and SIGINT, because Samsa installs its signal
// handlers only when it starts a node. So this file adds handlers that exit the process until then.
// `pnpm bundle` combines this file and its imports into dist/container.mjs, which the image runs.
import { accessSync, constants as fileConstants } from 'node:fs'
import { constants } from 'node:os'
import { fileURLToPath } from 'node:url'
import v8 from 'node:v8'
import { chooseCommand } from '../src/container/choose-command.ts'
import { services } from '../src/services.table.ts'
import { prepare } from './prepare.mjs'
import { runBundle } from './run-bundle.mjs'

for (const signal of ['SIGTERM', 'SIGINT']) {
  process.on(signal, () => {
    if (process.listenerCount(signal) === 1) process.exit(128 + constants.signals[signal])
  })
}

/**
 * The script paths that Strimzi's Deployments pass as arguments. Accepting them means that only the image has to
 * change.
 */
const strimziScripts = new Map([
  ['/opt/strimzi/bin/cluster_operator_run.sh', 'run'],
  ['/opt/strimzi/bin/topic_operator_run.sh', 'topics'],
  ['/opt/strimzi/bin/user_operator_run.sh', 'users'],
])
const operator = strimziScripts.get(process.argv[2])
if (operator !== undefined) process.argv.splice(2, 1, 'operator', operator)

process.argv.splice(2, Infinity, ...chooseCommand(process.argv.slice(2), process.env))

function isWritable(directory) {
  try {
    accessSync(directory, fileConstants.W_OK)
    return true
  } catch {
    return false
  }
}

const serviceWords = Object.values(services).map(({ commands }) => commands[0].words)
const service = [...serviceWords, ['container', 'registry']].find((words) =>
  words.every((each, at) => process.argv[2 + at] === each),
)

// The image's health check finds a service through its ready file. A --ready-file from the user comes later and wins.
if (service !== undefined && isWritable('/dev/shm')) {
  process.argv.splice(2 + service.length, 0, '--ready-file=/dev/shm/samsa.json')
}

const word = process.argv[2] === 'operator' ? process.argv[3] : undefined
const isOperator = ['run', 'topics', 'users', 'init-node'].includes(word)

prepare()
if (isOperator) {
  // Kubernetes operator processes are mostly idle. V8's optimising compilers and a growing young generation would
  // cost 12 MB for no gain.
  for (const flag of ['--no-turbofan', '--no-maglev', '--semi-space-growth-factor=1']) {
    v8.setFlagsFromString(flag)
  }
}

/** Names the V8 code cache to use. The image has one for a broker, one for each service, and one for all other commands. */
function chooseCodeCache(command) {
  if (command === 'container' && process.argv[3] === 'registry') return 'registry'
  if (serviceWords.some(([first]) => first === command)) return command
  const brokerCommands = ['broker', 'container', 'kafka-server-start']
  return word === 'start-node' || brokerCommands.includes(command) ? 'broker' : 'command'
}

runBundle(
  fileURLToPath(new URL('samsa.cjs', import.meta.url)),
  [fileURLToPath(new URL('code', import.meta.url))],
  chooseCodeCache(process.argv[2]),
)
