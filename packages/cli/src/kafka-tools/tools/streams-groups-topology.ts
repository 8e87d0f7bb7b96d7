/** The output of `kafka-streams-groups --describe --topology`, in the layout of Kafka Streams' `Topology.describe`. */
import type { StreamsGroupDescription, TopologyDescription, TopologyNode } from '@samsa/client'
import { JavaException } from '../java-exception.ts'
import type { ToolContext } from '../tool.ts'

const NodeType = { source: 1, processor: 2, sink: 3 } as const

/** Prints a group's processor graph, or why the broker returned none. Returns whether there was one. */
export function printTopology({ print }: ToolContext, group: StreamsGroupDescription): boolean {
  const { topologyDescription, topologyDescriptionStatus: status } = group
  if (topologyDescription !== null) {
    print(formatTopology(topologyDescription))
    return true
  }
  const name = `streams group '${group.groupId}'`
  if (status === 'NOT_STORED') print(`\nError: No topology description is stored for ${name}.`)
  else if (status === 'ERROR') {
    print(
      `\nError: The broker failed to fetch the topology description for ${name}. See the broker logs for details.`,
    )
  } else print(`\nError: No topology description is available for ${name} (status: ${status}).`)
  return false
}

export function formatTopology({ subtopologies, globalStores }: TopologyDescription): string {
  const sections = [
    ...subtopologies.map(({ subtopologyId, nodes }) => formatSection(subtopologyId, nodes)),
    ...globalStores.map(({ source, processor }, at) => {
      const title = `${subtopologies.length + at} for global store (will not generate tasks)`
      return formatSection(title, [source, processor])
    }),
  ]
  return `Topologies:\n${sections.join('')}`
}

function formatSection(title: string, nodes: readonly TopologyNode[]): string {
  const lines = nodes.map((node) => `    ${formatNode(node, nodes).join('\n      ')}\n`)
  return `   Sub-topology: ${title}\n${lines.join('')}\n`
}

function formatNode(node: TopologyNode, nodes: readonly TopologyNode[]): readonly string[] {
  const { name, nodeType } = node
  const predecessors = nodes.filter((it) => it.successors.includes(name)).map((it) => it.name)
  const outputs = `--> ${joinSorted(node.successors) || 'none'}`
  const inputs = `<-- ${joinSorted(predecessors) || 'none'}`
  if (nodeType === NodeType.source)
    return [`Source: ${name} (topics: [${joinSorted(node.sourceTopics)}])`, outputs]
  if (nodeType === NodeType.processor)
    return [`Processor: ${name} (stores: [${joinSorted(node.stores)}])`, outputs, inputs]
  if (nodeType === NodeType.sink) return [`Sink: ${name} (topic: ${node.sinkTopic})`, inputs]
  const message = `Unknown topology node type: ${nodeType}`
  throw new JavaException('java.lang.IllegalStateException', message)
}

function joinSorted(names: readonly string[]): string {
  return [...new Set(names)].sort().join(', ')
}
