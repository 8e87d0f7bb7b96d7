import { BrokerError } from '@samsa/base'
import { initNode, mountPaths, openKubeApi } from '@samsa/operator/node'
import { CommandError } from '../frame/command-error.ts'
import { createLogger } from '../frame/create-logger.ts'
import { command, type Command } from '../frame/command.ts'
import { text } from '../frame/option.ts'
import { systemError } from '../frame/system-error.ts'

export const operatorInitNodeCommand: Command = command({
  options: {
    'output-dir': text({
      value: 'DIR',
      about: 'directory to write the rack and addresses to, for the Kafka container to read',
      without: mountPaths.init,
    }),
  },
  notes:
    "Runs as the init container kafka-init. NODE_NAME is the pod's Kubernetes Node, RACK_TOPOLOGY_KEY is the label that holds the rack, and EXTERNAL_ADDRESS=TRUE also looks up the Node's addresses for NodePort listeners.",

  async run({ options, terminal: { environment } }) {
    const nodeName = environment['NODE_NAME']
    if (!nodeName) throw new CommandError("set NODE_NAME to the name of the pod's Kubernetes Node.")
    const directory = options['output-dir'] ?? mountPaths.init
    const { api, close } = await openKubeApi({}, environment)
    try {
      const findings = await initNode(api, {
        nodeName,
        topologyKey: environment['RACK_TOPOLOGY_KEY'] || undefined,
        wantsAddress: environment['EXTERNAL_ADDRESS']?.toUpperCase() === 'TRUE',
        directory,
      })
      createLogger('info').log('info', 'read the Kubernetes Node', { nodeName, ...findings })
      return 0
    } catch (error) {
      if (error instanceof BrokerError) throw error
      throw systemError(error, `cannot write to ${directory}`, 'Mount an emptyDir volume there.')
    } finally {
      close()
    }
  },
})
