import { array, int8, shape, string, struct, structs } from '../dsl/index.ts'
import type { Shape } from '../dsl/index.ts'

/**
 * Defines the processor graph of a Kafka Streams application (KIP-1331). Two APIs carry the graph, each from its own
 * version `since`.
 */
export function defineTopologyDescription(since: number): Shape {
  const node = shape('TopologyDescriptionNode', {
    name: string({ about: 'Name of the node.', since }),
    nodeType: int8({ about: '1 source, 2 processor, 3 sink.', since }),
    sourceTopics: array('string', { about: 'Topics that a source node reads.', since }),
    sinkTopic: string({
      about: 'Topic that a sink node writes to; null for other nodes.',
      since,
      nullable: `${since}+`,
      default: null,
    }),
    stores: array('string', { about: 'State stores that a processor node uses.', since }),
    successors: array('string', {
      about: "Names of the nodes that receive this node's output.",
      since,
    }),
  })
  const subtopology = shape('TopologyDescriptionSubtopology', {
    subtopologyId: string({ about: 'Id of the subtopology.', since }),
    nodes: structs({ about: 'Nodes of the subtopology.', since }, node),
  })
  const globalStore = shape('TopologyDescriptionGlobalStore', {
    source: struct({ about: "The node that reads the store's topic.", since }, node),
    processor: struct({ about: 'The node that updates the store.', since }, node),
  })
  return shape('TopologyDescription', {
    subtopologies: structs(
      { about: 'The subtopologies, which run independently.', since },
      subtopology,
    ),
    globalStores: structs(
      { about: 'State stores that every instance holds in full.', since },
      globalStore,
    ),
  })
}
