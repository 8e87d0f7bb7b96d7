const SCRIPTS = 'Samsa runs no Groovy or JavaScript expressions from a config.'

/** Well-known Java plug-ins that Samsa lacks, with the reason and the nearest alternative. */
export const missingPlugins: ReadonlyMap<string, string> = new Map([
  [
    'io.apicurio.registry.utils.converter.ExtJsonConverter',
    "It wraps JSON in an object with an ID of Apicurio's, which no converter of Samsa writes or reads. For a new topic, use io.confluent.connect.json.JsonSchemaConverter.",
  ],
  [
    'io.apicurio.registry.utils.converter.ProtobufConverter',
    "Its bytes name the message type, where Confluent's have indexes. For a new topic, use io.confluent.connect.protobuf.ProtobufConverter.",
  ],
  [
    'io.debezium.transforms.Filter',
    `${SCRIPTS} Use io.confluent.connect.transforms.Filter$Value with a JSON path.`,
  ],
  [
    'io.debezium.transforms.ContentBasedRouter',
    `${SCRIPTS} Use io.confluent.connect.transforms.ExtractTopic$Value, or write a plug-in.`,
  ],
])
