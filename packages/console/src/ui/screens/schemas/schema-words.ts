const formats: Readonly<Record<string, string>> = {
  AVRO: 'Avro',
  PROTOBUF: 'Protobuf',
  JSON: 'JSON Schema',
}
const extensions: Readonly<Record<string, string>> = { AVRO: 'avsc', PROTOBUF: 'proto' }

export const formatNameOf = (format: string): string => formats[format] ?? format
export const fileNameOf = (format: string): string => `schema.${extensions[format] ?? 'json'}`

/** Says what a compatibility level demands of a new version. */
export function explainLevel(level: string): string {
  const older = level.endsWith('_TRANSITIVE') ? 'every earlier version' : 'the previous version'
  if (level.startsWith('BACKWARD'))
    return `A new version must read the records of ${older}. Upgrade consumers first.`
  if (level.startsWith('FORWARD'))
    return `The records of a new version must be readable by ${older}. Upgrade producers first.`
  if (level.startsWith('FULL')) return `A new version and ${older} must read each other's records.`
  return 'New versions are not checked.'
}
